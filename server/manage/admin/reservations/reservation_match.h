#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_MATCH_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_MATCH_H

#include "server/config/settings_reservation.h"
#include "server/manage/admin/reservations/reservation_csv.h"

/*
 * Finds the stored reservation that each row of a CSV file stands for. Pure.
 *
 * A row has no ID, and any of its cells may be edited. So rows and reservations are paired in
 * rounds, from the surest sign to the weakest, and each at most once: by client, then by address.
 * In an export, whose rows all were reservations, a host name or one identifier is enough, and a
 * client may have moved to another subnet.
 */
enum match_key {
    MATCH_CLIENT_AT_ADDRESS,
    MATCH_CLIENT, /* those of its identifiers that the file has columns for */
    MATCH_ADDRESS,
    MATCH_IDENTIFIER, /* the first of them */
    MATCH_HOSTNAME,
    MATCH_KEYS,
};

enum match_scope {
    MATCH_ANY,       /* a row without address and subnet */
    MATCH_SOMEWHERE, /* such a row with a network or an IPv6 address: it is not global */
    MATCH_SUBNET,
    MATCH_IPV6,
    MATCH_EVERYWHERE,
};

/* What the pairing needs of a row or of a stored reservation. One that is all zero gets no
 * partner. */
struct match_entry {
    uint64_t keys[MATCH_KEYS]; /* hashes; 0: it has none */
    enum match_scope scope;
    struct ip4_prefix subnet; /* of a row with an address, that address */
    uint64_t network;         /* the hash of its name; 0: not named */
    struct match_entry *partner;
    bool is_ambiguous; /* a row without a partner: several reservations fit it */
};

struct match_entry match_entry_of_stored(
    const struct reservation_csv *csv, const struct single_reservation *r);

/* @r is what the @fields of a row give on their own. */
struct match_entry match_entry_of_row(
    const struct reservation_csv *csv, const json_t *fields, const struct single_reservation *r);

struct match_list {
    struct match_entry *at;
    size_t n;
};

/* Sets the partners in both lists. Returns false when out of memory. */
bool match_pair(
    const struct reservation_csv *csv, struct match_list rows, struct match_list stored);

#endif
