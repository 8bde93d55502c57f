#ifndef STORAGE_STATE_NAME_LEASE_H
#define STORAGE_STATE_NAME_LEASE_H

#include "storage/lease6/lease.h"
#include "storage/state/state.h"

/* Name lease - what names need to know of a lease, in either family; lent by its table */
struct name_lease {
    struct ip address;
    struct tenure tenure;
    struct bytes hostname; /* its client's own */

    union { /* by the family of the address */
        struct lease v4;
        struct lease6 v6;
    };
};

/* Lends the lease of @address, in whatever state. */
bool name_lease_find(const struct store *s, struct ip address, struct name_lease *l);

/* Lends it only if it is bound and its promise not over at @now. */
bool name_lease_of(
    const struct store *s, struct ip address, struct instant now, struct name_lease *ret_lease);

/* True when the row of @address still counts on a lease whose promise is over at @now. */
bool name_is_over(const struct store *s, struct ip address, struct instant now);

/* Returns what the client is known by. Without @has_line, relays say nothing of it. */
struct client_identity name_lease_client(const struct name_lease *l, bool has_line);

/* Returns the DUID of @who, also that in a client identifier (RFC 4361); or nothing. */
struct bytes name_duid_of(const struct client_identity *who);

/* Returns the reservation of the client in the subnet or network of @address, or NULL. */
const struct reservation *name_lease_reservation(
    const struct store *s, const struct name_lease *l, struct ip address, bool has_line);

/* True when the two are of one machine: by their DUID, or by one card in the two families. */
bool name_leases_are_kin(const struct name_lease *a, const struct name_lease *b);

/* True when two leases of one machine are on different interfaces, as far as they show it. */
bool name_leases_are_apart(
    const struct store *s, const struct name_lease *a, const struct name_lease *b);

/* True when @address is of IPv6, and in the network of one of the @n of @list. */
bool name_is_beside(const struct store *s, struct ip address, const struct ip4 *list, unsigned n);

#endif
