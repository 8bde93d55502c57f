#include "storage/settings/names.h"

#include <stdlib.h>
#include <string.h>

#include "proto/option/text.h"
#include "storage/settings/network6.h"
#include "storage/settings/network_state.h"

constexpr int ANSWER_TTL_S = 60;
constexpr int UPDATE_TTL_MIN_S = 600; /* RFC 4702 5 */
constexpr int ENDLESS_TTL_S = 86400;  /* for an infinite lease */

const struct names_settings *settings_names(const struct settings *s, const struct network *n)
{
    if (n->names.is_off) {
        return nullptr;
    }
    return n->names.zone.n > 0 ? &n->names : s->names.zone.n > 0 ? &s->names : nullptr;
}

const struct names_settings *network_map_names(const struct network_map *m, const struct network *n)
{
    return m->has_names ? settings_names(network_map_settings(m), n) : nullptr;
}

const struct network *names_network_of(const struct network_map *m, struct ip a)
{
    const struct network *n = nullptr;

    if (ip_is6(a)) {
        return network6_locate(m, prefix6_of(ip_as6(a), IP6_BITS)).network;
    }
    return network_map_subnet_of(m, ip_as4(a), &n) == nullptr ? nullptr : n;
}

const struct names_settings *network_map_names_of(const struct network_map *m, struct ip a)
{
    const struct network *n = m->has_names ? names_network_of(m, a) : nullptr;

    return n == nullptr ? nullptr : network_map_names(m, n);
}

const struct reservation *names_reservation_of(const struct network_map *m, struct ip a)
{
    if (!ip_is6(a)) {
        return network_map_reservation_of_address(m, ip_as4(a));
    }

    const struct prefix6 p = prefix6_of(ip_as6(a), IP6_BITS);
    const struct reservation *r = network6_reservation_of(m, p);
    const struct subnet6 *s = r == nullptr ? nullptr : network6_locate_in_pools(m, p).subnet;
    struct ip6 given;

    return s != nullptr && reservation_address6(r, s, &given) && ip6_equal(given, p.address)
               ? r
               : nullptr;
}

unsigned names_n_subnets(const struct network *n)
{
    return n->n_subnets + n->ipv6.n_subnets + n->ipv6.n_ending;
}

struct ip_prefix names_subnet(const struct network *n, unsigned i)
{
    if (i >= n->n_subnets + n->ipv6.n_subnets) {
        return ip_prefix_of6(n->ipv6.ending[i - n->n_subnets - n->ipv6.n_subnets]);
    }
    return i < n->n_subnets ? ip_prefix_of4(n->subnets[i].prefix)
                            : ip_prefix_of6(n->ipv6.subnets[i - n->n_subnets].prefix);
}

bool network_map_has_names(const struct network_map *m)
{
    return m->has_names;
}

/* Returns whether some network uses the global `names`. */
static bool top_level_counts(const struct settings *s)
{
    for (unsigned i = 0; i < s->n_networks; i++) {
        if (settings_names(s, &s->networks[i]) == &s->names) {
            return true;
        }
    }
    return false;
}

const struct names_settings *settings_next_names(const struct settings *s, unsigned *at)
{
    while (*at <= s->n_networks) {
        unsigned i = (*at)++;

        if (i == 0 ? top_level_counts(s) : s->networks[i - 1].names.zone.n > 0) {
            return i == 0 ? &s->names : &s->networks[i - 1].names;
        }
    }
    return nullptr;
}

/* For bsearch(). @item is a label, or a record, whose first member is its name. */
static int compare_name(const void *name, const void *item)
{
    return bytes_compare(*(const struct bytes *)name, *(const struct bytes *)item);
}

const struct name_record *names_record(const struct names_settings *n, struct bytes name)
{
    return n->n_records == 0
               ? nullptr
               : bsearch(&name, n->records, n->n_records, sizeof *n->records, compare_name);
}

bool names_is_never(const struct names_settings *n, struct bytes label)
{
    return n->n_never > 0 &&
           bsearch(&label, n->never, n->n_never, sizeof *n->never, compare_name) != nullptr;
}

struct seconds names_ttl(const struct names_settings *n, struct seconds lease)
{
    uint32_t ttl = lease.value == UINT32_MAX ? ENDLESS_TTL_S : lease.value / 3;

    if (n->ttl.value > 0) {
        return n->ttl;
    }
    if (n->n_servers == 0) {
        return (struct seconds){ ANSWER_TTL_S };
    }
    ttl = ttl < UPDATE_TTL_MIN_S ? UPDATE_TTL_MIN_S : ttl;
    return (struct seconds){ ttl < lease.value ? ttl : lease.value };
}

bool names_is_domain(struct bytes name)
{
    char text[TEXT_HOST_NAME_MAX];

    if (name.n == 0 || name.n >= sizeof text) {
        return false;
    }
    for (size_t i = 0; i < name.n; i++) {
        text[i] = (char)name.at[i];
        if (text[i] == '\0' || text[i] != ascii_lower(text[i])) {
            return false;
        }
    }
    text[name.n] = '\0';
    return text_is_domain(text);
}

bool names_parse_account(struct bytes text, char out[NAMES_ACCOUNT_MAX])
{
    const uint8_t *at = text.n == 0 ? nullptr : memchr(text.at, '@', text.n);

    if (at == nullptr || at == text.at || text.n >= NAMES_ACCOUNT_MAX) {
        return false;
    }

    const size_t n_user = (size_t)(at - text.at);

    for (size_t i = 0; i < text.n; i++) {
        out[i] = i < n_user ? (char)text.at[i] : ascii_lower((char)text.at[i]);
        if (text.at[i] <= ' ' || text.at[i] > '~' || strchr("\"\\/;{}", out[i]) != nullptr) {
            return false;
        }
    }
    out[text.n] = '\0';
    return names_is_domain(bytes_of_text(out + n_user + 1));
}
