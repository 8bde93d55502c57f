#ifndef SERVER_ADMIN_STATUS_ADVICE_H
#define SERVER_ADMIN_STATUS_ADVICE_H

#include "base/strbuf.h"
#include "server/manage/admin/status/status.h"

/* The words that depend on a node's host and installation, and on what is possible now. Pure. */

/* Returns "systemd", "container" or "other". */
const char *advice_installation_name(uint32_t installation);

/* Returns the first label of a host's @name, or NULL if that would tell a person nothing. */
const char *advice_host_name(struct arena *arena, const char *name);

/* Returns the address in @endpoint, which is like "10.0.0.1:6767" or "[fd00::1]:6767", or NULL. */
const char *advice_address(struct arena *arena, const char *endpoint);

/* Returns "node 2 (attic)", for somebody who has to find the host. A node goes by its number
 * everywhere. The brackets have its address unless its host name is known and unique. */
const char *advice_host(const struct status *status, struct arena *arena, long long node);

/* Adds the values that all templates about @node may use; alert_spec.h lists them. */
void advice_set_values(
    const struct status *status, struct arena *arena, long long node, json_t *values);

/* Writes "a", "a and b" or "a, b and c". */
void advice_put_list(struct strbuf *t, const struct status_texts *list);

/* Writes the local time "03:04 CET", with the date unless that is the day of @now_ms. With
 * status->iso_times, it writes RFC 3339, for a reader that shows times in its own zone. */
void advice_put_time(
    struct strbuf *t, const struct status *status, long long at_ms, long long now_ms);

/* Returns whether the host of @m has a name, and no other member has the same. */
bool advice_has_unique_name(const struct status *status, const struct status_member *m);

#endif
