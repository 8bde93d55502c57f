#include <string.h>

#include "proto/option/text.h"
#include "storage/settings/names.h"
#include "storage/settings/problem_list.h"

/* Validation of the `names` settings: zones, DDNS servers and keys, and static records. */

#define TEXT(b) (int)(b).n, (const char *)(b).at

static bool is_address(struct bytes address)
{
    return address.n == sizeof(uint32_t) || address.n == IP6_SIZE;
}

static bool is_endpoint(const struct names_endpoint *e)
{
    return is_address(e->address) && e->port != 0;
}

static void check_account(struct problem_list *f, const struct names_settings *n)
{
    char account[NAMES_ACCOUNT_MAX];

    if (!names_parse_account(n->account, account) ||
        !bytes_equal(n->account, bytes_of_text(account))) {
        problem_add(f, "an account: expected user@domain, with the domain in lowercase");
    } else if (n->n_servers == 0) {
        problem_add(f, "\"account\" is for updates: expected \"server\" as well");
    } else if (n->key.n > 0 || n->is_unsigned) {
        problem_add(f, "\"account\" signs the updates: expected no \"key\" beside it");
    }
}

static void check_servers(struct problem_list *f, const struct names_settings *n)
{
    bool has_reverse_server = n->reverse_server.address.n > 0;
    bool is_good = !has_reverse_server || is_endpoint(&n->reverse_server);

    for (unsigned i = 0; i < n->n_servers; i++) {
        is_good = is_good && is_endpoint(&n->servers[i]);
    }
    if (!is_good) {
        problem_add(f, "a DNS server: expected an address and a port");
    }
    if (n->key.n > 0 && !names_is_domain(n->key)) {
        problem_add(f, "the name of a key: expected a domain name in lowercase");
    }
    if (n->n_servers == 0 && (n->key.n > 0 || has_reverse_server)) {
        problem_add(
            f,
            "%s is for updates: expected \"server\" as well",
            has_reverse_server ? "an address in \"reverse\"" : "\"key\"");
    }
    if (n->n_servers > 0 && n->n_records > 0) {
        problem_add(
            f, "\"records\" are for a zone that the nodes answer: with \"server\", add them there");
    }
}

/* Returns the record that the alias @r points to, or nullptr if that is not in this zone's
 * records. */
static const struct name_record *target_of(
    const struct names_settings *n, const struct name_record *r)
{
    size_t dot = r->target.n > n->zone.n ? r->target.n - n->zone.n - 1 : 0;

    if (dot == 0 || r->target.at[dot] != '.' ||
        !bytes_equal(bytes_slice(r->target, dot + 1, n->zone.n), n->zone)) {
        return nullptr;
    }
    return names_record(n, bytes_slice(r->target, 0, dot));
}

static bool is_record(const struct names_settings *n, const struct name_record *r)
{
    bool is_good = names_is_domain(r->name) && r->name.n + 1 + n->zone.n < TEXT_HOST_NAME_MAX &&
                   (r->n_addresses > 0 ? r->target.n == 0 : names_is_domain(r->target));

    for (unsigned i = 0; i < r->n_addresses; i++) {
        is_good = is_good && is_address(r->addresses[i]);
    }
    return is_good;
}

static void check_records(struct problem_list *f, const struct names_settings *n)
{
    for (unsigned i = 0; i < n->n_records; i++) {
        const struct name_record *r = &n->records[i];

        if (!is_record(n, r) || (i > 0 && bytes_compare(r[-1].name, r->name) >= 0)) {
            problem_add(f, "records: expected names in order, each with addresses or a name");
            return;
        }
    }
    for (unsigned i = 0; i < n->n_records; i++) {
        const struct name_record *r = &n->records[i];

        for (unsigned steps = 0; r != nullptr && steps <= NAME_ALIASES_MAX; steps++) {
            r = target_of(n, r);
        }
        if (r != nullptr) {
            problem_add(
                f,
                "the record %.*s leads in a circle, or through more than %d other names",
                TEXT(n->records[i].name),
                NAME_ALIASES_MAX);
        }
    }
}

static void check_never(struct problem_list *f, const struct names_settings *n)
{
    for (unsigned i = 0; i < n->n_never; i++) {
        struct bytes label = n->never[i];

        if (!names_is_domain(label) || memchr(label.at, '.', label.n) != nullptr ||
            (i > 0 && bytes_compare(n->never[i - 1], label) >= 0)) {
            problem_add(f, "never: expected names without dots, in order");
            return;
        }
    }
}

static void check_names(struct problem_list *f, const struct names_settings *n)
{
    if (n->zone.n == 0) {
        return;
    }
    if (!names_is_domain(n->zone) || n->is_off) {
        problem_add(f, "the zone of names: expected a domain name in lowercase");
        return;
    }
    check_servers(f, n);
    if (n->account.n > 0) {
        check_account(f, n);
    }
    check_records(f, n);
    check_never(f, n);
}

static bool have_same_servers(const struct names_settings *a, const struct names_settings *b)
{
    bool is_same = a->n_servers == b->n_servers && bytes_equal(a->key, b->key) &&
                   bytes_equal(a->account, b->account) &&
                   (a->n_servers == 0 || a->is_unsigned == b->is_unsigned);

    for (unsigned i = 0; is_same && i < a->n_servers; i++) {
        is_same = a->servers[i].port == b->servers[i].port &&
                  bytes_equal(a->servers[i].address, b->servers[i].address);
    }
    return is_same;
}

/* Checks that @n has the same servers as the first `names` with its zone, because all networks that
 * share a zone must use the same. */
static void check_same_zone(struct problem_list *f, const struct names_settings *n)
{
    const struct names_settings *first = nullptr;
    unsigned at = 0;

    do {
        first = settings_next_names(f->settings, &at);
    } while (first != nullptr && !bytes_equal(first->zone, n->zone));
    if (first != nullptr && names_is_domain(n->zone) && !have_same_servers(first, n)) {
        problem_add(
            f,
            "another network has the zone %.*s too: expected the same \"server\", \"key\" "
            "and \"account\"",
            TEXT(n->zone));
    }
}

void settings_check_names(struct problem_list *f)
{
    const struct settings *s = f->settings;

    f->here = problem_nowhere();
    f->here.is_in_names = true;
    check_names(f, &s->names);
    for (unsigned i = 0; i < s->n_networks; i++) {
        const struct names_settings *n = &s->networks[i].names;

        f->here.network = (int)i;
        if (n->zone.n > 0) {
            check_names(f, n);
            check_same_zone(f, n);
        }
    }
    f->here = problem_nowhere();
}
