#ifndef SUPPORT_NEW_STORE_H
#define SUPPORT_NEW_STORE_H

#include "storage/store.h"

/* Opens the store of node 1 in the file @name of @folder; an empty one if there is no file. */
struct store *new_store(const char *folder, const char *name);

/* Restores @to from a snapshot of @from. */
void copy_store(struct store *to, struct store *from);

#endif
