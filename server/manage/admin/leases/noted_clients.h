#ifndef SERVER_ADMIN_LEASES_NOTED_CLIENTS_H
#define SERVER_ADMIN_LEASES_NOTED_CLIENTS_H

#include <jansson.h>

#include "server/manage/admin/leases/where.h"
#include "storage/settings/block_table.h"

/* A set of clients, each in all networks or only in that of its reservation. It begins as all
 * zero. */
struct noted_clients {
    struct block_table *everywhere; /* serves as a set of identifiers */
    json_t *placed;                 /* its keys are an identifier and a network each */
};

/*
 * Loads the clients whose label, or whose reservation's or block's comment, matches @search, so
 * that a search of the leases finds them.
 *
 * Returns 0, ERR_*, or a query_outcome with @error. Call noted_clients_deinit() in any case.
 */
[[nodiscard]] int noted_clients_read(
    struct noted_clients *ret_clients,
    const char *database,
    const char *search,
    char error[QUERY_ERROR_MAX]);

/* Likewise, the clients that have a reservation with @tag. */
[[nodiscard]] int tagged_clients_read(
    struct noted_clients *ret_clients,
    const char *database,
    const struct where_condition *tag,
    char error[QUERY_ERROR_MAX]);

void noted_clients_deinit(struct noted_clients *clients);

/* Returns whether the client of @l is among @clients in @network. */
bool noted_clients_have(
    const struct noted_clients *clients, const struct lease *l, bool is_v6, struct bytes network);

#endif
