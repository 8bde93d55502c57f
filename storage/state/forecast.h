#ifndef STORAGE_STATE_FORECAST_H
#define STORAGE_STATE_FORECAST_H

#include "base/arena.h"
#include "proto/dhcp6/duid.h"
#include "storage/lease/table.h"
#include "storage/lease6/lease.h"
#include "storage/settings/network.h"

/*
 * Dry run of new settings: predicts their effect on the clients that hold leases.
 *
 * Reads the database of a running node over its own connection, on any thread except the event
 * loop's. Each IPv4 client is evaluated by the code that answers clients
 * (server/dhcp/policy/v4/impact.h). A lease does not store every option of its client, so clients
 * whose classes cannot be determined are counted separately. A client that was matched only by MAC
 * address (`match-client-id: no`) is treated as sending no client identifier.
 */
enum forecast_fate {
    FORECAST_STAYS,
    FORECAST_UNTIL_BOOT, /* can renew, but gets another address at its next boot (on-move: keep) */
    FORECAST_MOVES,      /* moves to its reservation elsewhere in the network */
    FORECAST_REFUSED,    /* gets a NAK: the address is in no pool, or another client's */
    FORECAST_DROPPED,    /* gets no reply, so the lease runs out */
    FORECAST_BY_CLASS,   /* depends on classes that the lease does not reveal */
    FORECAST_FATES,
};

constexpr int FORECAST_HITS_MAX = 4096; /* examples kept per fate except STAYS; all are counted */

/* The state that a client is evaluated against. */
struct forecast_context {
    const struct network_map *map, *before; /* the new and the current settings */
    const struct lease_table *leases; /* the client's lease, and those of reserved addresses */
    struct instant now;               /* cluster time */
    unsigned level;                   /* current feature level */
};

/* Returns the fate of the client of @lease. For FORECAST_MOVES, sets *@ret_to to its new
 * address. */
typedef enum forecast_fate forecast_evaluator(
    void *data,
    const struct forecast_context *context,
    const struct lease *lease,
    struct ip4 *ret_to);

struct forecast {
    /* the new settings, with the operators' reservations and blocks if there is no conflict */
    struct network_map *map;
    struct network_map *kept; /* the current settings, with the operators' reservations */
    struct lease_table *leases;
    uint64_t n[FORECAST_FATES];

    struct forecast_hit {
        struct ip4 address, to;           /* FORECAST_MOVES: where to */
        struct prefix6 prefix, to_prefix; /* used instead for IPv6; length 0 for IPv4 */
        struct bytes hostname;
    } *hits[FORECAST_FATES];
    struct duid lost_duid; /* server DUID that clients use, and that would be dropped; or empty */
    uint64_t n_rebinding;  /* leases whose Renew would then be ignored, until Rebind at T2 */
    struct arena arena;    /* of the hits */
};

enum forecast_outcome {
    FORECAST_CONFLICT = 1, /* an operator's reservation in `kept` conflicts with `map` */
};

/* Predicts the effect of @document, which must have passed settings_check(). Returns 0, ERR_* or
 * FORECAST_CONFLICT. Call forecast_deinit() on @ret_forecast in every case. */
[[nodiscard]] int forecast_run(
    const char *database,
    struct bytes document,
    forecast_evaluator *evaluate,
    void *data,
    struct forecast *ret_forecast);

/* Is shown each lease that is bound and held. Its functions may be nullptr. */
struct forecast_observer {
    void *data;
    void (*see4)(void *data, const struct forecast_context *context, const struct lease *lease);
    /* Returns true if the client would no longer be answered, which the rules of the log, knowing
     * no classes or relays, do not show. */
    bool (*see6)(void *data, const struct forecast_context *context, const struct lease6 *lease);
};

/* A change whose effect is to be predicted. */
struct forecast_change {
    struct bytes document; /* empty: the settings stay */
    /* If not nullptr, its operators' reservations and blocks replace the stored ones. They must fit
     * the document. */
    const struct network_map *rows;
    /* If not nullptr, it changes those of @map instead, so that they fit. Returns 0 or ERR_*. */
    int (*edit_rows)(const void *edits, struct network_map *map);
    const void *edits;
    struct forecast_observer observer;
};

/* Like forecast_run(), for a change that may also replace the operators' reservations and
 * blocks. */
[[nodiscard]] int forecast_run_change(
    const char *database,
    struct forecast_change change,
    forecast_evaluator *evaluate,
    void *data,
    struct forecast *ret_forecast);
void forecast_deinit(struct forecast *f);

#endif
