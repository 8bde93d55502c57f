#ifndef IMPORT_EXPORT_RSC_LISTS_H
#define IMPORT_EXPORT_RSC_LISTS_H

#include "server/import/rsc_script.h"

/* The address lists of a lease, binding or server in a script for RouterOS. */

/* Returns false if `address-lists` cannot name @list, because a comma would split its name. */
bool rsc_can_name(const struct address_list *list);

/* Writes " address-lists=" with those of @all that are in @set, and nothing if there is none.
 * Returns their number. */
unsigned rsc_out_lists(
    FILE *to, const struct address_lists *all, uint64_t set, struct rsc_charset *charset);

#endif
