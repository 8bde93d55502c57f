#ifndef SERVER_POLICY_LOANS_H
#define SERVER_POLICY_LOANS_H

#include "base/instant.h"
#include "base/ip.h"
#include "storage/lease/period.h"

/*
 * Loans: the leases of both families that this node has given within a hold, and that the log does
 * not have yet. There is at most one for each lease row. Pure. They are lost with the process,
 * unless its run is lasting: then they are saved in the file `loans`. A loan is recorded by a Bind,
 * once the node has quorum.
 */
struct loans;

/* What the limits of a network count leases by: hashes, or 0 if the client has none. */
struct loan_tags {
    uint64_t mac, circuit;
};

enum loan_state {
    LOAN_UNRECORDED,
    LOAN_RECORDED,  /* by the log entry `index` */
    LOAN_ABANDONED, /* the log has refused it, or the client has given it up: it only runs out */
};

struct loan {
    struct ip_prefix at;
    uint64_t client; /* a hash of its key, and in IPv6 of the IAID */
    struct loan_tags tags;
    struct instant until;                  /* monotonic: the end of the client's lease */
    struct instant started_at, renewed_at; /* monotonic, and not before this process began */
    enum loan_state state;
    uint64_t index;
    bool is_spare;
    /* it is within a marked hold, which waits for it only because this node does not vouch */
    bool is_marked;
    bool is_awaited; /* it is abandoned or understated, and the log has its end as a former hold */
    bool is_understated; /* the lease that its Bind records ends before `until` */
    bool is_declined;
    bool is_proposed;  /* a Bind for it waits for its result */
    bool is_outdated;  /* the client has renewed it since that was proposed */
    bool is_uncertain; /* a Bind for it got no result, and may still be applied */
    bool is_noted;     /* the file may say that a Bind for it was proposed */
    bool is_inherited; /* from the last process, and not renewed since */
    uint64_t saved_in; /* the first version of the file that has it as it is; 0: none */
    uint8_t *bind;     /* the encoded command that records it; freed with the loan */
    size_t n_bind;
    struct stay *stay;        /* for the lease history, or nullptr; freed likewise */
    struct loan *prev, *next; /* private: a ring of all loans */
};

[[nodiscard]] int loans_new(struct loans **ret_loans);
struct loans *loans_free(struct loans *t);

struct loan *loans_find(const struct loans *t, struct ip_prefix at); /* or nullptr */

/* Returns the loan of @at, which is zeroed if it is new; nullptr if memory is short. */
struct loan *loans_get(struct loans *t, struct ip_prefix at);
void loans_remove(struct loans *t, struct loan *l);
unsigned loans_count(const struct loans *t);

/* Returns the loan after @l, or the first if that is nullptr. Returns nullptr at the end. */
const struct loan *loans_next(const struct loans *t, const struct loan *l);

/* Returns the next loan in round-robin order. There must be at least one. */
struct loan *loans_rotate(struct loans *t);

/* Returns whether @at must not go to @client: it is lent to another, or was declined. */
bool loans_keep_from(const struct loans *t, struct ip_prefix at, uint64_t client);

/* Returns whether the file needs no new version for a loan of @at to @client: it has that loan
 * already, or a write of it was requested. @is_spare: the address is a spare one now. */
bool loans_have_saved(const struct loans *t, struct ip_prefix at, uint64_t client, bool is_spare);

/* Set and return whether the encoded form is partial: it may lack loans, though none of a spare
 * address. */
void loans_set_partial(struct loans *t, bool is_partial);
bool loans_are_partial(const struct loans *t);

/* Encodes the loans within marked holds for the next process, with the @seed of their clients'
 * hashes. The caller frees *@ret_bytes, which is nullptr if there are none. Returns 0 or
 * ERR_NOMEM. */
[[nodiscard]] int loans_encode(
    const struct loans *t, uint64_t seed, uint8_t **ret_bytes, size_t *ret_n);

/*
 * Adds the loans that loans_encode() has written into @encoded, as running @until, and sets *@seed
 * if there are any. One whose Bind may have been proposed gets `is_uncertain`. Returns 0, ERR_NOMEM
 * or ERR_CORRUPT.
 */
[[nodiscard]] int loans_decode(
    struct loans *t, struct bytes encoded, struct instant until, uint64_t *seed);

/* Lists the Binds of the unrecorded loans that run at @now, as store_pin_add_loans() takes them.
 * The caller frees *@ret_binds, which is NULL if there are none. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int loans_list_binds(
    const struct loans *t, struct instant now, uint8_t **ret_binds, size_t *ret_n);

/* Like loans_list_binds(), for the loans that loans_encode() has written into @encoded. May also
 * return ERR_CORRUPT. */
[[nodiscard]] int loans_list_saved_binds(struct bytes encoded, uint8_t **ret_binds, size_t *ret_n);

/* This node as a lender to one client. */
struct lender {
    const struct loans *loans;
    uint32_t node;
    struct instant since; /* when its run signed on */
    uint64_t client;      /* see struct loan */
    struct loan_tags tags;
    struct instant now; /* monotonic */
    bool has_selected;  /* the client accepts a DHCPv4 offer, and so has no other lease */
};

/* Returns whether @t is a spare address that this node may lend. */
bool lender_owns(const struct lender *l, const struct lease_period *t);

/* Returns whether this node has given @at to the client. */
bool lender_has_lent(const struct lender *l, struct ip_prefix at);

/* Returns whether this node has given @at to the client, and has not abandoned that loan. */
bool lender_is_recording(const struct lender *l, struct ip_prefix at);

/* The leases that count against the limits of a client. */
struct loan_counts {
    uint32_t of_mac, of_circuit;
};

/* Adds the loan of the spare address @at, if there is one, to @counts. */
void lender_count(const struct lender *l, struct ip_prefix at, struct loan_counts *counts);

struct network_limits;

/* Returns whether @counts reach `leases-per-hw-address` or `leases-per-circuit` of @limits. */
bool loan_counts_reach(struct loan_counts counts, const struct network_limits *limits);

#endif
