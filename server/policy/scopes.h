#ifndef SERVER_POLICY_SCOPES_H
#define SERVER_POLICY_SCOPES_H

#include "proto/dhcp/reply.h"
#include "proto/settings.h"

/*
 * Scopes - which option counts, of all that the settings around a client say; for any family
 *
 * The more specific scope goes first: reservation, pool, subnet, network, all. Classes stand behind
 * the reservation, or where they say. The first value of an option counts, and so does the first
 * word that there is none.
 */
enum scope_kind {
    SCOPE_RESERVATION,
    SCOPE_POOL,
    SCOPE_SUBNET,
    SCOPE_NETWORK,
    SCOPE_ALL,
    SCOPE_KINDS,
    SCOPE_CLASS = SCOPE_KINDS,
};

/* The words of one scope; none, if the client is in none of the kind. */
struct scope_words {
    struct option_list options;
    const struct boot_settings *boot; /* of IPv4, or NULL */
};

struct scopes {
    struct scope_words at[SCOPE_KINDS];
    const struct settings *settings;
    const struct class_set *classes; /* of the client */
    bool is_ipv6;                    /* which options of a class count */
};

/* Calls @visit with each scope, in their order. */
typedef void scope_visitor(void *data, enum scope_kind kind, const struct scope_words *words);
void scopes_visit(const struct scopes *s, scope_visitor *visit, void *data);

enum { CHOSEN_MAX = 254 }; /* each code once */

/* The options that count. */
struct chosen {
    size_t n, n_withheld;
    struct reply_option at[CHOSEN_MAX];
    uint16_t withheld[CHOSEN_MAX]; /* codes that no later scope can give */
};

/* Adds an option, unless it is there or withheld. */
void chosen_add(struct chosen *c, uint16_t code, bool is_forced, struct bytes value);
void chosen_add_all(struct chosen *c, struct option_list list);

/* Withholds an option from now on, unless it is there. */
void chosen_withhold(struct chosen *c, uint16_t code);

/* Sends an option unasked: what a scope says of it, else @value. */
void chosen_force(struct chosen *c, uint16_t code, struct bytes value);

/* Gives an option that is there another value. */
void chosen_replace(struct chosen *c, uint16_t code, struct bytes value);

/* Finds the option of @code, or NULL. */
const struct reply_option *chosen_find(const struct chosen *c, uint16_t code);

#endif
