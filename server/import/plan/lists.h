#ifndef IMPORT_PLAN_LISTS_H
#define IMPORT_PLAN_LISTS_H

#include "server/import/plan/plan.h"

/*
 * The address lists and queues that a router has tied to its leases.
 *
 * A list becomes one of the setting `address-lists`, and its static leases get a tag. Leases and
 * networks may yet be dropped after the reader has named their lists, so the members are counted
 * and reported last.
 */
constexpr int PLAN_LIST_RULES_NAMED = 3;

struct plan_list {
    struct plan_list *next;
    unsigned line;       /* of its first member */
    const char *name;    /* in UTF-8 */
    struct bytes theirs; /* the same, as the router has it */
    const char *tag;
    struct plan_member *networks;
    struct plan_member *networks6; /* of the IPv6 plan; in the end they are among `networks` */
    unsigned n_hosts;
    unsigned n_rules;       /* of the firewall, which name it */
    unsigned rule_lines[2]; /* of a rule of IPv4, and of one of IPv6; or 0 */
    const char *when_empty; /* what the first of these do then */
    bool guards_router;     /* while it is empty, its members may be locked out of the router */
};

/* The queue that takes the place of a lease's `rate-limit`. */
struct plan_queue {
    struct plan_queue *next;
    struct ip4 address;
    const char *about; /* the property and its client, for a note */
    const char *command;
};

struct plan_lists {
    struct plan_list *first;
    struct plan_name *routers; /* the addresses from which they ask */
    bool are_routers_guessed;
    const char *secret;        /* the settings have no lists until the caller has chosen it */
    struct plan_queue *queues; /* of the leases that have stayed */
};

/* Returns p->lists, which it creates on first use; or nullptr when out of memory. */
struct plan_lists *plan_lists_of(struct plan *p);

/* Returns the list @name, or nullptr. */
struct plan_list *plan_find_list(const struct plan *p, const char *name);

/* The same, but adds it if it is new. Returns nullptr after a note in the import report. */
struct plan_list *plan_add_list(
    struct plan *p, const char *name, struct bytes theirs, unsigned line);

/* Adds @network to the list of members at @at, unless it is there. */
void plan_add_member(struct plan *p, struct plan_member **at, const struct plan_network *network);

/* Reports that the list @name loses @what, which are delegated prefixes. */
void plan_note_unlisted(struct plan *p, unsigned line, const char *name, const char *what);

/* Gives @r the @tag, or reports that it has no room for that. */
void plan_add_tag(struct plan *p, struct plan_reservation *r, const char *tag);

/* Gives @r the tags of @other, which is merged into it. */
void plan_join_tags(
    struct plan *p, struct plan_reservation *r, const struct plan_reservation *other);

/* Drops the lists without members, collects the queues, and reports both. If the plan
 * @is_for_hosts, it makes no settings, and so publishes no list. */
void plan_finalize_lists(struct plan *p, bool is_for_hosts);

/* Returns true if the settings get lists, once they have a secret. */
bool plan_has_lists(const struct plan *p);

void plan_write_lists(struct yaml_out *y, const struct plan *p);

#endif
