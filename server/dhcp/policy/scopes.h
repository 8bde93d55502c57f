#ifndef SERVER_POLICY_SCOPES_H
#define SERVER_POLICY_SCOPES_H

#include "proto/dhcp/reply.h"
#include "proto/settings.h"

/*
 * Option inheritance for both families: which value applies if several scopes set an option.
 *
 * The more specific scope wins: reservation, pool, subnet, network, global. Classes come after the
 * reservation, unless they specify another position. The first scope that sets an option, or
 * explicitly withholds it, decides.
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

/* The options and boot settings of one scope; empty if the client is in no scope of that kind. */
struct scope_settings {
    struct option_list options;
    const struct boot_settings *boot; /* IPv4 only; may be nullptr */
};

struct scopes {
    struct scope_settings at[SCOPE_KINDS];
    const struct settings *settings;
    const struct class_set *classes; /* the client's classes */
    bool is_ipv6;                    /* selects the classes' DHCPv6 options */
};

/* scopes_visit() calls this for each scope, the most specific first. */
typedef void scope_visitor(void *data, enum scope_kind kind, const struct scope_settings *scope);
void scopes_visit(const struct scopes *s, scope_visitor *visit, void *data);

constexpr int CHOSEN_MAX = 254; /* each option code at most once */

/* The options selected for a client so far. */
struct chosen {
    size_t n, n_withheld;
    struct reply_option at[CHOSEN_MAX];
    uint16_t withheld[CHOSEN_MAX]; /* codes that later scopes may not set */
};

/* Adds an option, unless it is already present or withheld. */
void chosen_add(struct chosen *c, uint16_t code, bool is_forced, struct bytes value);

/* Adds or withholds each option of @list, unless an earlier scope has decided it. */
void chosen_add_all(struct chosen *c, struct option_list list);

/* Keeps later scopes from setting an option. Has no effect if it is already present. */
void chosen_withhold(struct chosen *c, uint16_t code);

/* Makes an option be sent even if not requested. If no scope has set it, it gets @value. */
void chosen_force(struct chosen *c, uint16_t code, struct bytes value);

/* Replaces the value of an option, if it is present. */
void chosen_replace(struct chosen *c, uint16_t code, struct bytes value);

/* Returns the option with @code, or nullptr. */
const struct reply_option *chosen_find(const struct chosen *c, uint16_t code);

#endif
