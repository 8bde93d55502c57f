#ifndef SERVER_DNS_UPDATE_UPDATER_STATE_H
#define SERVER_DNS_UPDATE_UPDATER_STATE_H

#include <sys/queue.h>

#include "server/services/dns/update/updater.h"
#include "storage/lease/row_index.h"

/* Internal state of the DDNS scheduler, shared by updater.c and updater_*.c. */

constexpr int WAIT_MIN_MS = 1000; /* backoff after a failure */
constexpr int WAIT_MAX_MS = 60000;
constexpr int ZONE_BUCKETS = 1024;
constexpr int LATE_SLOTS = 4096;

TAILQ_HEAD(entry_list, updater_entry);
TAILQ_HEAD(zone_list, updater_zone);

/* The next message for a row (RFC 4703 5). Steps from DO_COMPARE_PTR on concern its PTR record. */
enum updater_step {
    DO_COMPARE_ADDRESS,
    DO_COMPARE_DHCID,
    DO_NEW,
    DO_FIND_STALE,
    DO_EXCHANGE,
    DO_FIND_TXT,
    DO_ADOPT,
    DO_REMOVE_ADDRESS,
    DO_REMOVE_DHCID,
    DO_FIND_OWNER,
    DO_COMPARE_PTR,
    DO_NEW_PTR,
    DO_FIND_PTR,
    DO_FIND_TARGET_DHCID,
    DO_FIND_TARGET_TXT,
    DO_PUT_PTR,
    DO_FIND_OWN_PTR,
    DO_REMOVE_PTR,
};

/* A row and its progress: first its forward records (A or AAAA, and DHCID), then its PTR record. */
struct updater_entry {
    struct ddns_row row;                    /* row.dns is the state reported last */
    struct updater_zone *forward, *reverse; /* `reverse` may be nullptr */
    uint32_t number;
    bool is_active; /* false: idle until it changes or is compared */
    enum updater_step step;
    bool is_in_flight;
    bool is_parked;    /* until another row with its name or address advances */
    bool begins_again; /* restart when the response arrives */
    bool is_repeated;  /* this run repeats one that a delayed UPDATE may undo */
    bool uses_twin;
    bool has_address;    /* DO_FIND_STALE has found it under the name */
    uint8_t n_rounds;    /* restarts because the name changed between two steps */
    uint8_t n_adoptions; /* DO_ADOPT attempts in this round */
    char interim_txt[DDNS_TXT_SIZE];
    uint8_t n_stale; /* stale addresses; in the PTR steps, the length of stale_label */

    union {
        struct ip stale[DDNS_STALE_MAX];
        uint8_t stale_label[DNS_LABEL_MAX];
    };

    bool has_failed; /* since `failed_since`; `n_worked` is the zone's count then */
    uint64_t n_worked;
    struct instant began, failed_since, due;
    struct entry_list *list; /* the list that it is in, or nullptr */
    TAILQ_ENTRY(updater_entry) link;
};

struct updater_host {
    struct ddns_server server;
    unsigned n_in_flight;
    bool is_silent;
    struct updater_host *next;
};

enum zone_state { ZONE_UNKNOWN, ZONE_FOUND, ZONE_MISSING };

/* A forward zone of the settings, or the reverse zone of a /24 or /64, on one list of servers. */
struct updater_zone {
    struct dns_name name;
    const struct ddns_upstream *upstream;
    struct updater_host *hosts[NAMES_SERVERS_MAX];
    unsigned server_index; /* the server in use */
    bool is_reverse;
    bool is_current;      /* the active settings name it */
    bool may_be_obsolete; /* no live row with these settings: its subnet may be gone */
    unsigned n_entries, n_in_flight, n_writing;

    struct entry_list fresh, due, backoff, compared; /* due, backoff: entries that have failed */
    bool wants_compare;

    enum zone_state state;
    struct dns_name apex; /* of the server's zone that contains `name` */
    bool had_names;       /* if so, removals wait while the zone is missing */
    bool is_querying_soa, must_query_soa, got_notauth;
    struct instant soa_due, missing_since;
    uint64_t n_soa_queries;
    uint32_t serial;
    bool has_grown; /* a name was added since the serial was last read */
    bool had_grown; /* has_grown when the pending SOA query was sent */
    struct instant suspects_at;

    uint64_t n_worked;
    bool is_failing; /* then one request at a time, not before `open_at` */
    bool was_silent, has_new_rows;
    unsigned n_failed, n_tried; /* entries failed, servers tried since the last success */
    struct instant failing_since, failed_at, open_at;
    enum ddns_result result;
    unsigned failed_index;

    bool is_ready; /* in the updater's `ready` list: may have something to send */
    TAILQ_ENTRY(updater_zone) all_link, ready_link;
    struct updater_zone *next; /* in its hash bucket */
};

struct updater {
    struct updater_ops ops;
    uint64_t seed;
    bool is_started;
    struct instant started_at;

    struct updater_entry **entries; /* by number, from 1 */
    uint32_t *vacant;
    uint32_t n_numbers, n_vacant, size;
    struct row_index by_version, by_name, by_address;

    struct entry_list again; /* finished, but to be repeated: a delayed UPDATE may undo them */
    struct instant
        late_until[LATE_SLOTS]; /* a delayed UPDATE may arrive; by hash of name or address */
    /* The periodic comparison with the DNS server: its position, and how many names are still to be
     * compared at full speed. */
    uint32_t cursor, n_urgent;
    struct instant compared_at;

    const struct ddns_target **targets;
    unsigned n_targets, n_zones, n_ready;
    struct zone_list zones, ready;
    struct updater_zone *buckets[ZONE_BUCKETS];
    struct updater_host *hosts;
};

/* updater_entries.c: the rows and their indexes */
struct updater_entry *entry_find(const struct updater *u, uint64_t version);
[[nodiscard]] int entry_new(
    struct updater *u, const struct ddns_row *row, struct updater_entry **ret_entry);
void entry_free(struct updater *u, struct updater_entry *e);
/* nullptr: no list */
void entry_move(struct updater_entry *e, struct entry_list *to, bool is_first);

/* Iterate over the other rows with the name, or the address, of @e; nullptr ends. Start with
 * *@cursor = 0. */
struct updater_entry *entry_next_of_name(
    const struct updater *u, const struct updater_entry *e, uint32_t *cursor);
struct updater_entry *entry_next_of_address(
    const struct updater *u, const struct updater_entry *e, uint32_t *cursor);

/* Record, and test, that a delayed UPDATE for the name or address of @e may still arrive. */
void entry_expect_late(struct updater *u, const struct updater_entry *e, struct instant now);
bool entry_expects_late(const struct updater *u, const struct updater_entry *e, struct instant at);

/* updater_steps.c: the state machine of one row (RFC 4703) */
enum step_result {
    STEP_GOES_ON,
    STEP_FAILED,
    STEP_NAME_IS_DONE, /* the PTR record comes next */
    STEP_IS_TAKEN,
    STEP_ALL_IS_DONE,
};

bool step_is_reverse(const struct updater_entry *e);
bool step_compares(const struct updater_entry *e);
struct updater_zone *step_zone(const struct updater_entry *e); /* where the message goes */
void step_first(struct updater_entry *e); /* goes to the first step for the forward records */
void step_first_reverse(struct updater_entry *e); /* goes to the first step for the PTR record */
/* Forgets that the name was in conflict, because a removal may have freed it. */
void step_forget_conflict(struct updater_entry *e);
bool step_must_wait(const struct updater *u, const struct updater_entry *e);
bool step_is_needless(const struct updater *u, const struct updater_entry *e);
void step_message(const struct updater *u, const struct updater_entry *e, struct ddns_message *m);
enum step_result step_answer(
    const struct updater *u, struct updater_entry *e, const struct ddns_answer *a);

/* updater_zones.c: zone discovery, choice of the server, and backoff */
struct updater_zone *zone_get(/* nullptr: out of memory */
                              struct updater *u,
                              const struct dns_name *name,
                              const struct ddns_upstream *upstream,
                              bool is_reverse);
void zone_free(struct updater *u, struct updater_zone *z);
bool zone_is_current(const struct updater *u, const struct updater_zone *z);
void zone_wake(struct updater *u, struct updater_zone *z);
void zone_retry_now(struct updater *u, struct updater_zone *z);
int64_t zone_wait_ms(struct instant since, struct instant now, int64_t max_ms);
struct updater_host *zone_choose_host(struct updater_zone *z);
bool zone_may_send(const struct updater_zone *z, bool is_fresh, struct instant now);
bool zone_wants_soa(const struct updater_zone *z, struct instant now);
bool zone_is_given_up(const struct updater_zone *z, struct instant now);
void zone_worked(struct updater *u, struct updater_zone *z, bool is_update, struct instant now);
void zone_failed(const struct updater_request *r, enum ddns_result result, struct instant now);
void zone_soa_answered(
    struct updater *u,
    const struct updater_request *r,
    const struct ddns_answer *a,
    struct instant now);

static inline bool result_is_silence(enum ddns_result result)
{
    return result >= DDNS_TIMEOUT;
}

#endif
