#include "server/services/dns/update/ddns_target.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/log.h"
#include "proto/dns/reverse.h"

constexpr int DNS_PORT = 53;

struct ddns_server ddns_server_of(const struct names_endpoint *endpoint)
{
    return (struct ddns_server){
        .address = ip_of_bytes(endpoint->address),
        .port = endpoint->port,
    };
}

static void fill_upstream(
    struct ddns_upstream *upstream,
    const struct names_settings *names,
    const struct names_endpoint *servers,
    unsigned n)
{
    const struct bytes key = names->account.n > 0 ? names->account : names->key;

    upstream->n_servers = (uint8_t)n;
    upstream->is_unsigned = names->is_unsigned;
    upstream->has_account = names->account.n > 0;
    if (key.n > 0) {
        memcpy(upstream->key, key.at, bytes_slice(key, 0, sizeof upstream->key - 1).n);
    }
    for (unsigned i = 0; i < n; i++) {
        upstream->servers[i] = ddns_server_of(&servers[i]);
    }
}

bool ddns_target_of(const struct names_settings *names, struct ddns_target *ret_target)
{
    struct ddns_target *t = ret_target;

    memset(t, 0, sizeof *t);
    if (names == nullptr || names->n_servers == 0 ||
        !dns_name_make(names->zone, (struct bytes){}, &t->zone)) {
        return false;
    }
    memset(t->zone.at + t->zone.n, 0, sizeof t->zone.at - t->zone.n);
    t->ttl = names->ttl.value;
    fill_upstream(&t->forward, names, names->servers, names->n_servers);
    if (names->reverse_server.address.n > 0) {
        fill_upstream(&t->reverse, names, &names->reverse_server, 1);
    } else if (!names->without_reverse) {
        t->reverse = t->forward;
    }
    return true;
}

char *ddns_server_format(const struct ddns_server *s, char out[DDNS_SERVER_TEXT_MAX])
{
    char address[IP_TEXT_MAX];
    bool is_v4 = !ip_is6(s->address);

    (void)ip_format(s->address, address);
    if (s->port == DNS_PORT) {
        (void)snprintf(out, DDNS_SERVER_TEXT_MAX, "%s", address);
    } else {
        (void)snprintf(out, DDNS_SERVER_TEXT_MAX, is_v4 ? "%s:%d" : "[%s]:%d", address, s->port);
    }
    return out;
}

static void make_reverse(struct ip a, unsigned length, struct dns_name *ret_name)
{
    char text[DNS_REVERSE_TEXT_MAX];

    (void)dns_reverse_format(ip_prefix_of(a, length), text);
    ensure(dns_name_make(bytes_of_text(text), (struct bytes){}, ret_name));
}

void ddns_reverse_name(struct ip a, struct dns_name *ret_name)
{
    make_reverse(a, 8U * a.n, ret_name);
}

void ddns_reverse_zone(struct ip a, struct dns_name *ret_name)
{
    make_reverse(a, ip_is6(a) ? 64 : 24, ret_name);
}

char *ddns_name_format(const struct dns_name *name, char out[DDNS_TEXT_MAX])
{
    uint8_t text[DNS_NAME_MAX];

    memcpy(text, name->at, sizeof text);
    for (unsigned at = 0; at < name->n; at += name->at[at] + 1u) {
        text[at] = '.';
    }
    return log_text(bytes_of(text + 1, name->n < 2 ? 0 : name->n - 2u), out, DDNS_TEXT_MAX);
}
