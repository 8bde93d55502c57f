#ifndef STORAGE_SETTINGS_RESERVATION6_CHECK_H
#define STORAGE_SETTINGS_RESERVATION6_CHECK_H

#include "storage/settings/network6.h"
#include "storage/settings/problem_list.h"

/* Reservation6 check - what IPv6 asks of a reservation, be it of the settings or of a command */

/* Checks what @r, a reservation in @n, says for IPv6. Looks at no other reservation. */
void reservation6_check(
    struct problem_list *f,
    const struct network_map *m,
    const struct network *n,
    const struct reservation *r);

/* Checks the rest of one that is for IPv6 alone. */
void reservation6_check_alone(struct problem_list *f, const struct reservation *r);

/* Another reservation that is in the way of one. */
struct reservation6_clash {
    const struct reservation *other; /* NULL: there is none */
    struct prefix6 what;             /* that both want; with length 0: they have the same client */
};

/* Finds what is in the way of @r in @n. @but, which may be NULL, is not. */
struct reservation6_clash reservation6_clash_of(
    const struct network_map *m,
    const struct network *n,
    const struct reservation *r,
    const struct reservation *but);

/* True when both name the same addresses and prefixes of IPv6, in the same order. */
bool reservation6_gives_the_same(const struct reservation *a, const struct reservation *b);

#endif
