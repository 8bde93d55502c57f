#ifndef SERVER_POLICY_CLASSIFY_H
#define SERVER_POLICY_CLASSIFY_H

#include "base/ip4.h"
#include "proto/settings.h"

/*
 * Classify - which classes of the settings a client is in
 *
 * Pure, and bounded by SETTINGS_TERMS_MAX for all classes together. The
 * conditions are those of settings that settings_check() has passed.
 */
struct classify_facts {
    /* Reads what a term looks at. False: nobody knows, for a lease does not remember it. */
    bool (*read)(const void *message, const struct class_term *term, struct bytes *ret_value);
    /* Judges such a term instead, for a client of IPv6; else NULL. */
    bool (*matches)(const void *message, const struct class_term *term);
    const void *message;
    struct bytes network;   /* its name */
    struct ip4 relay;       /* of the message, or of the lease it renews; IP4_ANY: none */
    bool is_known;          /* the client has a reservation in the network */
    struct class_set given; /* the classes that its reservations put it into */
};

/* Classes are judged in the order of the document: a condition may name those before its own. */
struct class_set classify(const struct settings *settings, const struct classify_facts *facts);

/*
 * Does the same. *@ret_possible has those too that a client whose lease remembers less may be in.
 */
struct class_set classify_sure(
    const struct settings *settings,
    const struct classify_facts *facts,
    struct class_set *ret_possible);

/* Compare @value with @term: as its kind wants, or as a text that may end with NULs. */
bool classify_value_matches(const struct class_term *term, struct bytes value);
bool classify_text_matches(const struct class_term *term, struct bytes value);

/* Adds the classes that @reservation names; a name that is no class is none. */
void classify_add_given(
    const struct settings *settings, const struct reservation *reservation, struct class_set *set);

/* True when one of @classes is blocked. */
bool classify_is_blocked(const struct settings *settings, const struct class_set *classes);

#endif
