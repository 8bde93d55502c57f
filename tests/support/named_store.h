#ifndef SUPPORT_NAMED_STORE_H
#define SUPPORT_NAMED_STORE_H

#include "proto/settings.h"
#include "storage/store_names.h"

/*
 * Fixture for tests of DNS names: one store with the networks 10.1.0.0/16 and 10.2.0.0/16.
 *
 * With `has_ipv6` they also have 2001:db8:1::/64 and 2001:db8:2::/64. Client N has the MAC address
 * 02:00:00:00:N/256:N%256. A lease lasts for a minute, and is held for two.
 */
#define NAMED_LAN  UINT32_C(0x0a010000)
#define NAMED_WIFI UINT32_C(0x0a020000)

struct named_store {
    struct store *store;
    int64_t s; /* cluster time of the next entry, in seconds from its start */
    /* These go into the next named_settings(). */
    struct names_settings names;
    bool has_ipv6;
    unsigned n_reservations;
    const struct reservation *reservations; /* of the first network */
    unsigned n_global;
    const struct reservation *global;
    struct bytes wifi_zone; /* of the second network; empty: that of `names` */
};

extern struct named_store named;

/* For cmocka. The store begins without settings; `names` has the zone "office.example". */
int named_set_up(void **state);
int named_set_up_at(unsigned level);
int named_tear_down(void **state);

struct instant named_now(void);
struct result named_apply(struct command c);
void named_settings(void);
void named_open_again(void);
const char *named_path(void); /* of the database */

/* Returns the Bind of a client with the host name @label, or none if NULL. It is valid until the
 * next call. */
struct command named_bind(unsigned client, uint32_t address, const char *label);

/* Applies the Bind @c, and returns the label for its ACK. */
const char *named_ack(struct command c);
const char *named_get(unsigned client, uint32_t address, const char *label);
void named_release(unsigned client, uint32_t address);

/* Return the rows of @sql, and all names as "anna 10.1.0.10;...", sorted by address. */
const char *named_query(const char *sql);
const char *named_all(void);

#endif
