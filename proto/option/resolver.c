#include <string.h>

#include "base/own.h"
#include "proto/option/item.h"

/*
 * Encrypted DNS resolver options (DNR, RFC 9463).
 *
 * An instance in option 162 (RFC 9463 5) has its length, the priority, and the length-prefixed
 * name. Unless only the name is given, the length-prefixed addresses follow, and the service
 * parameters sorted by key (RFC 9460 2.2). In DHCPv6 option 144 (RFC 9463 4) all lengths have two
 * octets.
 */
constexpr int PARAMETERS_MAX = 8;
constexpr int PARAMETER_MAX = 254;
constexpr int KEY_MANDATORY = 0;
constexpr int KEY_ALPN = 1;
constexpr int KEY_NO_DEFAULT_ALPN = 2;
constexpr int KEY_PORT = 3;
constexpr int KEY_IPV4_HINT = 4;
constexpr int KEY_IPV6_HINT = 6;
constexpr int KEY_DOHPATH = 7;

static const struct option_spec any_number = { .max = UINT32_MAX };

struct parameter {
    uint32_t key;
    size_t value; /* where that begins in @text */
    char text[PARAMETER_MAX];
};

static const struct {
    const char *name;
    uint32_t key;
} known_keys[] = {
    { "alpn",            KEY_ALPN            },
    { "no-default-alpn", KEY_NO_DEFAULT_ALPN },
    { "port",            KEY_PORT            },
    { "dohpath",         KEY_DOHPATH         },
};

/* Parses "keyN". Rejects `mandatory` and the address hints, which are redundant here. */
static bool parse_numbered_key(const char *name, uint32_t *ret_key)
{
    uint8_t octets[2];
    struct writer w = writer_of(octets, sizeof octets);

    if (strncmp(name, "key", 3) != 0 || option_build_u16(&any_number, name + 3, &w) != 0) {
        return false;
    }
    *ret_key = (uint32_t)(octets[0] << 8 | octets[1]);
    return *ret_key != KEY_MANDATORY && *ret_key != KEY_IPV4_HINT && *ret_key != KEY_IPV6_HINT;
}

/* Splits the text of @p into its key and value. Returns false for an unknown key. */
static bool parse_parameter(struct parameter *p)
{
    char *equals = strchr(p->text, '=');

    p->value = strcspn(p->text, "=") + (equals != nullptr);
    if (equals != nullptr) {
        *equals = '\0';
    }
    for (size_t i = 0; i < ARRAY_LENGTH(known_keys); i++) {
        if (strcmp(known_keys[i].name, p->text) == 0) {
            p->key = known_keys[i].key;
            return true;
        }
    }
    return parse_numbered_key(p->text, &p->key);
}

/* Writes the comma-separated ALPN ids, each with its length. */
static bool build_alpn(const char *names, struct writer *out)
{
    for (const char *at = names; at != nullptr;) {
        const char *comma = strchr(at, ',');
        size_t n = comma == nullptr ? strlen(at) : (size_t)(comma - at);

        if (n == 0 || n > UINT8_MAX) {
            return false;
        }
        writer_u8(out, (uint8_t)n);
        writer_bytes(out, (struct bytes){ (const uint8_t *)at, n });
        at = comma == nullptr ? nullptr : comma + 1;
    }
    return true;
}

static bool build_parameter_value(const struct parameter *p, struct writer *out)
{
    const char *value = p->text + p->value;

    if (p->key == KEY_ALPN) {
        return build_alpn(value, out);
    }
    if (p->key == KEY_NO_DEFAULT_ALPN) {
        return *value == '\0';
    }
    if (p->key == KEY_PORT) {
        return option_build_u16(&any_number, value, out) == 0;
    }
    return *value != '\0' && option_build_data(value, out) == 0;
}

static bool build_parameters(struct parameter *list, unsigned n, struct writer *out)
{
    for (uint32_t least = 0; n > 0; n--) {
        unsigned first = 0;

        for (unsigned i = 1; i < n; i++) {
            first = list[i].key < list[first].key ? i : first;
        }
        if (list[first].key < least) {
            return false; /* the same key twice */
        }
        least = list[first].key + 1;
        writer_u16(out, (uint16_t)list[first].key);

        size_t at = writer_open_u16(out);

        if (!build_parameter_value(&list[first], out)) {
            return false;
        }
        writer_close_u16(out, at);
        list[first] = list[n - 1];
    }
    return true;
}

/* Fills in the length field before @from: one octet, or two in IPv6. Returns false if it
 * overflows. */
static bool close_length(struct writer *out, size_t from, bool is_ipv6)
{
    if (is_ipv6) {
        writer_close_u16(out, from);
    } else if (out->n - from > UINT8_MAX) {
        return false;
    } else if (!out->overrun) {
        out->at[from - 1] = (uint8_t)(out->n - from);
    }
    return true;
}

static size_t open_length(struct writer *out, bool is_ipv6)
{
    writer_fill(out, 0, is_ipv6 ? 2 : 1);
    return out->n;
}

/* Writes the comma-separated addresses, after their total length. */
static bool build_addresses(char *addresses, bool is_ipv6, struct writer *out)
{
    size_t from = open_length(out, is_ipv6);

    for (char *next = addresses; next != nullptr;) {
        char *comma = strchr(next, ',');

        if (comma != nullptr) {
            *comma = '\0';
        }
        if ((is_ipv6 ? option_build_ip6 : option_build_ip4)(&any_number, next, out) != 0) {
            return false;
        }
        next = comma == nullptr ? nullptr : comma + 1;
    }
    return !out->overrun && close_length(out, from, is_ipv6);
}

/* Writes the optional addresses and service parameters. */
static bool build_service(const char *rest, bool is_ipv6, struct writer *out)
{
    struct parameter list[PARAMETERS_MAX];
    char addresses[PARAMETER_MAX];
    unsigned n = 0;

    if (*rest == '\0') {
        return true;
    }
    if (!option_next_word(&rest, addresses, sizeof addresses) ||
        !build_addresses(addresses, is_ipv6, out)) {
        return false;
    }
    for (; *rest != '\0'; n++) {
        if (n == PARAMETERS_MAX || !option_next_word(&rest, list[n].text, sizeof list[n].text) ||
            !parse_parameter(&list[n])) {
            return false;
        }
    }
    return build_parameters(list, n, out);
}

int option_build_resolver(const struct option_spec *spec, const char *item, struct writer *out)
{
    bool is_ipv6 = spec->type == OPTION_TYPE_RESOLVERS6;
    const char *rest = item;
    char word[PARAMETER_MAX];
    size_t whole = writer_open_u16(out);
    size_t name = 0;

    if (!option_next_word(&rest, word, sizeof word) ||
        option_build_u16(&any_number, word, out) != 0 ||
        !option_next_word(&rest, word, sizeof word)) {
        return OPTION_VALUE_NOT_A_RESOLVER;
    }
    name = open_length(out, is_ipv6);
    if (option_build_labels(&any_number, word, out) != 0 || !close_length(out, name, is_ipv6)) {
        return OPTION_VALUE_NOT_A_DOMAIN;
    }
    if (!build_service(rest, is_ipv6, out)) {
        return OPTION_VALUE_NOT_A_RESOLVER;
    }
    writer_close_u16(out, whole);
    return 0;
}
