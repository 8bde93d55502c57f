#include "server/config/names_notes.h"

#include <netinet/in.h>
#include <string.h>

#include "base/own.h"

/*
 * `settings check` queries a resolver only with `--ask`, since a query from a laptop or a pipeline
 * leaks an internal zone name. The warning about public domains uses a short list of private ones,
 * because the public list changes monthly.
 */

enum { LOOPBACK = 127 };

/* Top-level domains that will never be public: RFC 6761, and those reserved by ICANN or long used
 * in private networks. */
static const char *const private_domains[] = {
    "corp", "example", "home",        "internal", "intranet", "invalid",
    "lan",  "mail",    "localdomain", "private",  "test",
};

static bool is_private(struct bytes top)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(private_domains); i++) {
        if (bytes_equal(top, bytes_of_text(private_domains[i]))) {
            return true;
        }
    }
    return false;
}

/* A zone of three or more labels, or of two with a DDNS server, is assumed to belong to the
 * operator. */
static void check_zone(struct problem_list *f, const struct names_settings *n)
{
    const uint8_t *dot = memrchr(n->zone.at, '.', n->zone.n);
    struct bytes top =
        bytes_slice(n->zone, dot == NULL ? 0 : (size_t)(dot + 1 - n->zone.at), SIZE_MAX);
    bool is_high = dot == NULL || (n->n_servers == 0 && dot == memchr(n->zone.at, '.', n->zone.n));

    if (bytes_equal(top, bytes_of_text("local"))) {
        problem_add(
            f,
            "many clients resolve names in .local by multicast alone (RFC 6762), and will not find "
            "these; take a zone like office.internal or home.arpa");
    } else if (is_high && !is_private(top) && !bytes_equal(n->zone, bytes_of_text("home.arpa"))) {
        problem_add(
            f,
            "%.*s is or may become a public top-level domain, and the zone hides what the Internet "
            "has in %.*s; take a zone like office.internal, or one below a domain of yours",
            (int)top.n,
            (const char *)top.at,
            (int)n->zone.n,
            (const char *)n->zone.at);
    }
}

static bool is_loopback(struct bytes address)
{
    return address.n == sizeof(uint32_t)
               ? address.at[0] == LOOPBACK
               : bytes_equal(address, bytes_of(&in6addr_loopback, sizeof in6addr_loopback));
}

static void check_names(struct problem_list *f, const struct names_settings *n)
{
    bool has_loopback = is_loopback(n->reverse_server.address);

    if (n->zone.n == 0) {
        return;
    }
    check_zone(f, n);
    for (unsigned i = 0; i < n->n_servers; i++) {
        has_loopback = has_loopback || is_loopback(n->servers[i].address);
    }
    if (has_loopback) {
        problem_add(
            f,
            "a DNS server on loopback is the node itself, and updates go to whichever node leads; "
            "write an address that all nodes reach");
    }
}

void names_notes_collect(struct problem_list *found, const struct settings *s)
{
    found->here = problem_nowhere();
    found->here.is_in_names = true;
    check_names(found, &s->names);
    for (unsigned i = 0; i < s->n_networks; i++) {
        found->here.network = (int)i;
        check_names(found, &s->networks[i].names);
    }
    found->here = problem_nowhere();
}
