#ifndef CONFIG_SETTINGS_RESERVATION_H
#define CONFIG_SETTINGS_RESERVATION_H

#include "proto/settings.h"
#include "server/config/walk.h"

/* Settings reservation - the keys of a reservation, in network.yaml and by itself */

/* A reservation by itself; `value` comes first. */
struct single_reservation {
    struct reservation value;
    struct ip4_prefix subnet; /* for a reservation without an address */
    bool is_ipv6_alone;       /* then `value.network` is empty where the text has not said it */
    const char *note;         /* the first value that was probably meant otherwise; NULL: none */
};

/* In a subnet of IPv4, where it may be for both families, and in `ipv6`. */
extern const struct schema settings_reservation_schema;
extern const struct schema settings_reservation6_schema;

/* The same two for the API; their record is a struct single_reservation. */
extern const struct schema single_reservation_schema;
extern const struct schema single_reservation6_schema;

#endif
