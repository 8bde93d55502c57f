#ifndef IMPORT_PLAN_MATCH_H
#define IMPORT_PLAN_MATCH_H

#include "server/import/plan/plan.h"

/*
 * Match - who is in a class, in the words of network.yaml
 *
 * A condition may be a part of several others. Every maker returns NULL when a part is NULL, which
 * stands for what cannot be said here, or when out of memory: so a condition is whole or not there.
 */
enum match_how {
    MATCH_EQUALS,
    MATCH_STARTS_WITH,
    MATCH_CONTAINS,
    MATCH_PRESENT, /* whatever its value is */
};

/* Is compared: option 60, one of the others, or a sub-option of the relay. */
struct match_source {
    const char *key;  /* "vendor-class", "user-class", "option", "relay-agent-information" */
    const char *name; /* of the option or sub-option; NULL: the key says it */
};

/* Returns text as it is, unless a reader would take it for hex, or it is none. */
const char *match_octets(struct plan *p, struct bytes value);

/* { known: yes } */
struct plan_node *match_is(struct plan *p, const char *key);

/* True for every client; of several conditions that are all true it says nothing. */
struct plan_node *match_everybody(struct plan *p);

/* Clients of BOOTP, whose messages have no type. */
struct plan_node *match_bootp(struct plan *p);

/* { architecture: 7 }, { class: phones } */
struct plan_node *match_says(struct plan *p, const char *key, const char *text);

/* Clients in one of these classes; NULL: there are none. */
struct plan_node *match_class(struct plan *p, const struct plan_name *classes);

/* Clients in @network, whatever it will be called. */
struct plan_node *match_network(struct plan *p, const struct plan_network *network);

/* Clients in any of them; the last one comes first. NULL: there is none. */
struct plan_node *match_networks(struct plan *p, const struct plan_member *list);

struct plan_node *match_compares(
    struct plan *p, struct match_source source, enum match_how how, struct bytes value);

/* @source is equal to @hex, "0x0a0b". */
struct plan_node *match_equals_hex(struct plan *p, struct match_source source, const char *hex);

struct plan_node *match_not(struct plan *p, struct plan_node *condition);

/* @how is "all" or "any" of them; one alone is itself, none at all is NULL. */
struct plan_node *match_join(
    struct plan *p, const char *how, struct plan_node *const *conditions, unsigned n);

/* The option of @code as a source of conditions. */
struct match_source match_option(struct plan *p, uint16_t code);

#endif
