#ifndef STORAGE_SETTINGS_RESERVATION_ID_H
#define STORAGE_SETTINGS_RESERVATION_ID_H

#include "proto/settings.h"

/*
 * Derives the id of a reservation of the settings from its place, identifiers and addresses. Its
 * name, options and comment can change without changing the id. Pure.
 *
 * @subnet is NULL for one that is for IPv6 only, and @network too for a global one. Returns 0 or
 * ERR_NOMEM.
 */
int reservation_settings_id(
    const struct network *network,
    const struct subnet *subnet,
    const struct reservation *r,
    uint64_t *ret_id);

#endif
