#ifndef SERVER_DNS_UPDATE_DDNS_TARGET_H
#define SERVER_DNS_UPDATE_DDNS_TARGET_H

#include "proto/settings.h"
#include "server/services/dns/update/ddns_message.h"

/*
 * A DDNS target: the zone, servers and key of a network's `names` settings, as a plain value.
 *
 * It outlives the settings, so that records can be removed where they were written. Unused bytes
 * are zero, so targets and their parts can be compared with memcmp().
 */
constexpr int DDNS_SERVER_TEXT_MAX = 56;

struct ddns_server {
    struct ip address;
    uint8_t unused;
    uint16_t port;
};

/* The servers that take the updates of a zone, and the TSIG key for them. */
struct ddns_upstream {
    uint8_t n_servers; /* 0: no updates */
    bool is_unsigned;
    bool has_account; /* `key` is a Kerberos account, so the servers are domain controllers */
    char key[TSIG_NAME_MAX]; /* a name for tsig_keys_choose() */
    uint8_t unused;
    struct ddns_server servers[NAMES_SERVERS_MAX];
};

struct ddns_target {
    struct dns_name zone;
    struct ddns_upstream forward, reverse;
    uint32_t ttl; /* 0: derived from the lease time */
};

/* Fills in the target of @names. Returns false if @names is nullptr or has no server. */
[[nodiscard]] bool ddns_target_of(
    const struct names_settings *names, struct ddns_target *ret_target);

struct ddns_server ddns_server_of(const struct names_endpoint *endpoint);

/* Writes "192.168.1.53", with the port unless that is 53. Returns @out. */
char *ddns_server_format(const struct ddns_server *s, char out[DDNS_SERVER_TEXT_MAX]);

/* Make the owner name of the PTR record of @a, and the reverse name of its /24 or /64, where the
 * search for its zone begins. */
void ddns_reverse_name(struct ip a, struct dns_name *ret_name);
void ddns_reverse_zone(struct ip a, struct dns_name *ret_name);

/* Writes @name without the trailing dot, escaped as one word for the log. Returns @out. */
char *ddns_name_format(const struct dns_name *name, char out[DDNS_TEXT_MAX]);

#endif
