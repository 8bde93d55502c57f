#include "server/config/settings_names.h"

#include <stdlib.h>
#include <string.h>

#include "base/ip.h"
#include "base/pasted.h"
#include "base/writer.h"
#include "proto/option/text.h"
#include "server/config/node_file.h"
#include "server/config/settings_prefixes.h"
#include "server/config/values.h"
#include "storage/settings/names.h"

constexpr int DNS_PORT = 53;

static bool is_word(const yaml_node_t *node, const char *word)
{
    return node->type == YAML_SCALAR_NODE &&
           bytes_equal(
               bytes_of(node->data.scalar.value, node->data.scalar.length), bytes_of_text(word));
}

static bool is_no(const yaml_node_t *node)
{
    return is_word(node, "no") || is_word(node, "false");
}

/* --- names --- */

/* Returns a domain name in lower case, without the final dot; empty after reporting an error. */
static struct bytes read_domain(
    struct walk *w, const yaml_node_t *node, const char *what, const char *expected)
{
    const char *text = walk_text(w, node, expected);
    char name[TEXT_HOST_NAME_MAX];

    if (text == nullptr) {
        return bytes_of(nullptr, 0);
    }
    if (!text_parse_domain(text, name) || name[strspn(name, "0123456789.")] == '\0') {
        walk_not_address(w, node, what, expected);
        return bytes_of(nullptr, 0);
    }
    for (char *at = name; *at != '\0'; at++) {
        *at = ascii_lower(*at);
    }
    return arena_copy(w->arena, bytes_of_text(name));
}

/* Returns true if the name in @node, which read_domain() has accepted, ends with a dot. */
static bool is_absolute(const yaml_node_t *node)
{
    struct bytes text = pasted_trim(bytes_of(node->data.scalar.value, node->data.scalar.length));

    return text.at[text.n - 1] == '.';
}

WALK_READER(settings_read_zone)
{
    struct names_settings *names = record;
    struct bytes zone = read_domain(w, value, "a zone", "a domain name like office.example");

    if (zone.n > NAMES_ZONE_MAX) {
        walk_problem(
            w,
            value,
            "%s: the name has %zu characters; expected at most %d, to leave space for a host name",
            f->name,
            zone.n,
            NAMES_ZONE_MAX);
        return;
    }
    names->zone = zone;
}

WALK_READER(settings_read_key)
{
    static const char expected[] = "none, or the name of a TSIG key";
    struct names_settings *names = record;

    (void)f;
    names->is_unsigned = is_word(value, "none");
    if (names->is_unsigned) {
        return;
    }
    if (value->type == YAML_SCALAR_NODE &&
        strpbrk((const char *)value->data.scalar.value, "=+/:") != nullptr) {
        /* Do not echo it. */
        walk_problem(w, value, "this looks like a secret; expected %s", expected);
        return;
    }
    names->key = read_domain(w, value, "the name of a key", expected);
}

WALK_READER(settings_read_account)
{
    static const char expected[] = "a user with the DNS name of its domain, like dhcp@corp.example";
    const char *text = walk_trimmed_text(w, value, expected);
    struct names_settings *names = record;
    char account[NAMES_ACCOUNT_MAX];

    (void)f;
    if (text == nullptr) {
        return;
    }
    if (!names_parse_account(bytes_of_text(text), account)) {
        walk_not(w, value, "an account", expected);
        return;
    }
    names->account = arena_copy(w->arena, bytes_of_text(account));
}

/* Compares labels, or records, whose first member is their name. */
static int sort_by_name(const void *a, const void *b)
{
    return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

WALK_READER(settings_read_never)
{
    static const char expected[] = "a host name without dots";
    struct names_settings *names = record;
    bool is_empty = value->type == YAML_SEQUENCE_NODE && walk_item(w, value, 0) == nullptr;
    unsigned n = is_empty ? 0 : walk_count_values(w, value, f->name, NAMES_NEVER_MAX);
    struct bytes *labels = n == 0 ? nullptr : arena_array(w->arena, n, sizeof *labels);

    if (labels == nullptr) {
        return;
    }
    for (unsigned i = 0; i < n; i++) {
        labels[i] = read_domain(w, walk_value_at(w, value, i), "a host name", expected);
        if (labels[i].n > 0 && memchr(labels[i].at, '.', labels[i].n) != nullptr) {
            walk_not(w, walk_value_at(w, value, i), "a host name", expected);
        }
    }
    qsort(labels, n, sizeof *labels, sort_by_name);
    for (unsigned i = 0; i < n; i++) {
        if (i == 0 || !bytes_equal(labels[i], labels[names->n_never - 1])) {
            labels[names->n_never++] = labels[i];
        }
    }
    names->never = labels;
}

/* --- addresses --- */

/* Returns the octets of an IPv4 or IPv6 address; empty if @text is neither. */
static struct bytes parse_address(struct walk *w, const char *text)
{
    struct ip address = IP_NONE;

    (void)ip_parse(text, &address);
    return arena_copy(w->arena, ip_bytes(&address));
}

/* Parses "ADDRESS", "ADDRESS:PORT" or, for IPv6, "[ADDRESS]:PORT". On failure the address is
 * empty. */
static struct names_endpoint parse_endpoint(struct walk *w, const char *text)
{
    struct names_endpoint e = { .address = parse_address(w, text), .port = DNS_PORT };
    const char *colon = strrchr(text, ':');
    size_t n = colon == nullptr ? 0 : (size_t)(colon - text);
    bool has_brackets = n > 2 && text[0] == '[' && text[n - 1] == ']';
    char address[64] = ""; /* longer than any address */
    uint64_t port = 0;

    if (e.address.n > 0 || n == 0 || n >= sizeof address ||
        !values_parse_number(colon + 1, UINT16_MAX, &port) || port == 0) {
        return e;
    }
    memcpy(address, text + has_brackets, has_brackets ? n - 2 : n);
    if (has_brackets == (strchr(address, ':') != nullptr)) {
        e = (struct names_endpoint){ parse_address(w, address), (uint16_t)port };
    }
    return e;
}

static bool is_any(struct bytes address)
{
    static const uint8_t zeroes[IP6_SIZE] = {};

    return bytes_equal(address, bytes_of(zeroes, address.n));
}

static struct names_endpoint read_endpoint(
    struct walk *w, const yaml_node_t *node, const char *expected, bool may_be_any)
{
    const char *text = walk_trimmed_text(w, node, expected);
    struct names_endpoint e = {};

    if (text != nullptr) {
        e = parse_endpoint(w, text);
        if (e.address.n == 0 || (!may_be_any && is_any(e.address))) {
            walk_not_address(w, node, "an address for this key", expected);
        }
    }
    return e;
}

WALK_READER(settings_read_dns_servers)
{
    static const char expected[] = "an address like 192.168.1.53 or 192.168.1.53:5353";
    struct names_settings *names = record;
    unsigned n = walk_count_values(w, value, f->name, NAMES_SERVERS_MAX);
    struct names_endpoint *servers = arena_array(w->arena, n, sizeof *servers);

    for (unsigned i = 0; servers != nullptr && i < n; i++) {
        servers[names->n_servers++] = read_endpoint(w, walk_value_at(w, value, i), expected, false);
    }
    names->servers = servers;
}

WALK_READER(settings_read_reverse)
{
    static const char expected[] = "yes, no, or the address of a DNS server";
    struct names_settings *names = record;

    (void)f;
    names->without_reverse = is_no(value);
    if (!names->without_reverse && !is_word(value, "yes") && !is_word(value, "true")) {
        names->reverse_server = read_endpoint(w, value, expected, false);
    }
}

WALK_READER(node_read_names_listen)
{
    static const char expected[] = "none, or addresses like 192.168.1.2 or 192.168.1.2:5353";
    struct node_names *names = record;
    unsigned n = 0;
    struct names_endpoint *listen = nullptr;

    names->is_silent = is_word(value, "none");
    if (names->is_silent) {
        return;
    }
    n = walk_count_values(w, value, f->name, LINKS_MAX);
    listen = arena_array(w->arena, n, sizeof *listen);
    for (unsigned i = 0; listen != nullptr && i < n; i++) {
        listen[names->n_listen++] = read_endpoint(w, walk_value_at(w, value, i), expected, true);
    }
    names->listen = listen;
}

/* --- records --- */

static const char record_expected[] = "an address, a list of addresses, or another name";

/* Reads the target of an alias. A name without a dot is relative to the zone. */
static struct bytes read_target(struct walk *w, const yaml_node_t *node, struct bytes zone)
{
    struct bytes name = read_domain(w, node, "what a record can have", record_expected);
    uint8_t whole[TEXT_HOST_NAME_MAX];
    struct writer out = writer_of(whole, sizeof whole);

    if (name.n == 0) {
        return name;
    }
    walk_note_typo(w, node, (const char *)node->data.scalar.value);
    if (memchr(name.at, '.', name.n) != nullptr) {
        return name;
    }
    if (is_absolute(node)) {
        walk_note(
            w,
            node,
            "is read as a top-level domain because of its final dot; leave the dot out for the "
            "name in the zone");
        return name;
    }
    writer_bytes(&out, name);
    writer_u8(&out, '.');
    writer_bytes(&out, zone);
    return arena_copy(w->arena, bytes_of(whole, out.n));
}

static void read_record_value(
    struct walk *w, yaml_node_t *value, struct bytes zone, struct name_record *r)
{
    unsigned n = walk_count_values(w, value, "a record", NAME_RECORD_ADDRESSES_MAX);
    struct bytes *addresses = arena_array(w->arena, n, sizeof *addresses);

    for (unsigned i = 0; addresses != nullptr && i < n; i++) {
        const yaml_node_t *item = walk_value_at(w, value, i);
        const char *text = walk_text(w, item, record_expected);

        if (text != nullptr && settings_is_relative(w, text)) {
            text = settings_text6(w, item, record_expected);
        }

        struct bytes address = parse_address(w, text == nullptr ? "" : text);

        if (address.n > 0) {
            addresses[r->n_addresses++] = address;
        } else if (text != nullptr && item == value) {
            r->target = read_target(w, value, zone);
        } else if (text != nullptr) {
            walk_not_address(w, item, "an address", record_expected);
        }
    }
    r->addresses = addresses;
}

/* Reads the name of a record, with or without the zone. Returns it relative to the zone. */
static struct bytes read_record_name(struct walk *w, const yaml_node_t *key, struct bytes zone)
{
    static const char what[] = "the name of a record";
    static const char expected[] = "a name below the zone, like www";
    struct bytes name = read_domain(w, key, what, expected);
    size_t dot = name.n > zone.n ? name.n - zone.n - 1 : 0;

    if (dot > 0 && name.at[dot] == '.' && bytes_equal(bytes_slice(name, dot + 1, zone.n), zone)) {
        return bytes_slice(name, 0, dot);
    }
    if (name.n > 0 && (bytes_equal(name, zone) || name.n + 1 + zone.n >= TEXT_HOST_NAME_MAX ||
                       is_absolute(key))) {
        walk_not(w, key, what, expected);
    }
    return name;
}

static void read_records(struct walk *w, yaml_node_t *value, struct names_settings *names)
{
    const yaml_node_pair_t *pairs = value->data.mapping.pairs.start;
    size_t n = (size_t)(value->data.mapping.pairs.top - pairs);
    struct name_record *records = nullptr;

    if (n > NAME_RECORDS_MAX) {
        walk_problem(w, value, "%zu records; at most %d are possible", n, NAME_RECORDS_MAX);
        return;
    }
    records = n == 0 ? nullptr : arena_array(w->arena, n, sizeof *records);
    if (records == nullptr) {
        return;
    }
    for (size_t i = 0; i < n; i++) {
        records[i].name = read_record_name(w, walk_node(w, pairs[i].key), names->zone);
        read_record_value(w, walk_node(w, pairs[i].value), names->zone, &records[i]);
    }
    qsort(records, n, sizeof *records, sort_by_name);
    for (size_t i = 1; i < n; i++) {
        struct bytes name = records[i].name;

        if (name.n > 0 && bytes_equal(name, records[i - 1].name)) {
            walk_problem(w, value, "the record %.*s appears twice", BYTES_ARG(name));
        }
    }
    names->records = records;
    names->n_records = (unsigned)n;
}

/* Only checks the type. finish_names() reads the records, because `zone` may come later in the
 * file. */
WALK_READER(settings_read_records)
{
    (void)f;
    (void)record;
    (void)walk_is_mapping(w, value, "names and their addresses");
}

static void finish_names(struct walk *w, yaml_node_t *node, void *record)
{
    yaml_node_t *records = walk_find(w, node, "records");

    if (records != nullptr && records->type == YAML_MAPPING_NODE) {
        read_records(w, records, record);
    }
}

/* --- the sections --- */

WALK_READER(settings_read_named_reservations)
{
    struct names_settings *names = record;
    bool has_them = true;

    walk_read_bool(w, value, f, &has_them);
    names->without_reservations = !has_them;
}

WALK_READER(settings_read_ttl)
{
    struct names_settings *names = record;
    struct seconds ttl = { 1 };

    walk_read_seconds(w, value, f, &ttl);
    if (ttl.value == 0 || ttl.value > NAMES_TTL_MAX_S) {
        walk_not(w, value, "a duration for this key", "1s to 1w");
        return;
    }
    names->ttl = ttl;
}

/* clang-format off */
static const struct word taken_words[] = {
    { "follow", NAME_TAKEN_FOLLOW },
    { "number", NAME_TAKEN_NUMBER },
    { .name = nullptr },
};

static const struct field names_fields[] = {
    { .name = "zone", .read = settings_read_zone, .is_required = true },
    { .name = "server", .read = settings_read_dns_servers },
    { .name = "key", .read = settings_read_key },
    { .name = "account", .read = settings_read_account },
    { .name = "reverse", .read = settings_read_reverse },
    { .name = "taken",
      .read = walk_read_word,
      .offset = offsetof(struct names_settings, taken),
      .detail = taken_words },
    { .name = "reservations", .read = settings_read_named_reservations },
    { .name = "records", .read = settings_read_records },
    { .name = "never", .read = settings_read_never },
    { .name = "ttl", .read = settings_read_ttl },
};
/* clang-format on */

const struct schema settings_names_schema = {
    .what = "names",
    SCHEMA_FIELDS(names_fields),
    .size = sizeof(struct names_settings),
    .finish = finish_names,
};

WALK_READER(settings_read_names)
{
    static const char expected[] = "no, or a mapping like {zone: office.example}";
    struct names_settings *names = walk_member(record, f->offset);

    if (value->type == YAML_MAPPING_NODE) {
        walk_mapping(w, value, &settings_names_schema, names);
    } else if (is_no(value)) {
        names->is_off = true;
    } else if (walk_text(w, value, expected) != nullptr) {
        walk_not(w, value, "a names section", expected);
    }
}

static const struct number_range path_length = { 1, TLS_FILE_MAX };

/* clang-format off */
static const struct field node_names_fields[] = {
    { .name = "keys",
      .read = walk_read_string,
      .offset = offsetof(struct node_names, keys),
      .detail = &path_length },
    { .name = "listen", .read = node_read_names_listen },
};
/* clang-format on */

const struct schema node_names_schema = {
    .what = "the names section",
    SCHEMA_FIELDS(node_names_fields),
    .size = sizeof(struct node_names),
};
