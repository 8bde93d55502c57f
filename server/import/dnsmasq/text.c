#include "server/import/dnsmasq/text.h"

#include <string.h>

#include "server/import/text/lease.h"

constexpr int LINE_MAX_N = 4096;

/* A line without quotes and comment. Quoted characters are flagged, because they have no special
 * meaning. */
struct clean {
    uint8_t at[LINE_MAX_N];
    bool is_quoted[LINE_MAX_N];
    size_t n;
    struct bytes comment; /* the text after '#' */
};

static int unescaped(int c)
{
    static const char names[] = "tnebr\"\\";
    static const char values[] = "\t\n\033\b\r\"\\";
    const char *name = c > 0 ? strchr(names, c) : nullptr;

    return name == nullptr ? -1 : values[name - names];
}

static void put(struct clean *c, uint8_t octet, bool is_quoted)
{
    c->at[c->n] = octet;
    c->is_quoted[c->n++] = is_quoted;
}

static bool is_space(uint8_t c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\f' || c == '\v';
}

/* Returns false if a quote is still open at the end of the line. */
static bool clean_line(struct bytes line, struct clean *c)
{
    bool is_quoted = false;
    bool is_after_space = true;

    c->n = 0;
    c->comment = bytes_of(nullptr, 0);
    for (size_t i = 0; i < line.n; i++) {
        uint8_t octet = line.at[i];
        int escaped = is_quoted && octet == '\\' && i + 1 < line.n ? unescaped(line.at[i + 1]) : -1;

        if (escaped >= 0) {
            put(c, (uint8_t)escaped, true);
            i++;
        } else if (octet == '"') {
            is_quoted = !is_quoted;
        } else if (!is_quoted && is_after_space && octet == '#') {
            c->comment = lease_trimmed(bytes_slice(line, i + 1, line.n));
            break;
        } else {
            put(c, !is_quoted && is_space(octet) ? ' ' : octet, is_quoted);
        }
        is_after_space = !is_quoted && is_space(octet);
    }
    while (c->n > 0 && c->at[c->n - 1] == ' ' && !c->is_quoted[c->n - 1]) {
        c->n--;
    }
    return !is_quoted;
}

/* Returns the index of the first unquoted @separator at or after @from, or c->n. */
static size_t find(const struct clean *c, size_t from, char separator)
{
    while (from < c->n && (c->at[from] != (uint8_t)separator || c->is_quoted[from])) {
        from++;
    }
    return from;
}

static struct bytes trimmed(const struct clean *c, size_t from, size_t to)
{
    while (from < to && c->at[from] == ' ' && !c->is_quoted[from]) {
        from++;
    }
    while (to > from && c->at[to - 1] == ' ' && !c->is_quoted[to - 1]) {
        to--;
    }
    return bytes_of(c->at + from, to - from);
}

bool dnsmasq_begins_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool is_among(const char *key, const char *const *list)
{
    while (*list != nullptr && strcmp(*list, key) != 0) {
        list++;
    }
    return *list != nullptr;
}

/* Returns true for an option number, or a name like "option:router". */
static bool is_option(const char *text)
{
    return dnsmasq_begins_with(text, "option:") || dnsmasq_begins_with(text, "option6:") ||
           (text[0] != '\0' && strspn(text, "0123456789") == strlen(text));
}

/* Returns true for the encapsulation items that may appear among the tags of a dhcp-option. */
static bool is_vendor(const char *text)
{
    return dnsmasq_begins_with(text, "vendor:") || dnsmasq_begins_with(text, "encap:") ||
           dnsmasq_begins_with(text, "vi-encap:");
}

/* Normalizes the old tag syntax: "net:red", and in some lines a bare "red", become "tag:red", and
 * "#red" becomes "!red". Only in dhcp-host does "net:" set a tag. */
static void spell_tags(struct plan *p, const char *key, struct dnsmasq_item *items, unsigned n)
{
    static const char *const lists[] = { "dhcp-ignore",       "dhcp-broadcast",
                                         "bootp-dynamic",     "dhcp-generate-names",
                                         "dhcp-ignore-names", nullptr };
    bool is_of_option = dnsmasq_begins_with(key, "dhcp-option");
    bool is_list = is_among(key, lists);

    for (unsigned i = 0; i < n && !(is_of_option && is_option(items[i].text)); i++) {
        const char *name = items[i].text;
        bool is_marked = dnsmasq_begins_with(name, "tag:") || dnsmasq_begins_with(name, "net:") ||
                         (is_of_option && dnsmasq_begins_with(name, "set:"));

        if (strcmp(key, "dhcp-host") == 0 && dnsmasq_begins_with(name, "net:")) {
            items[i].text = plan_text(p, "set:%s", name + 4);
        } else if (
            name[0] != '\0' &&
            (is_marked || is_list || (is_of_option && i + 1 < n && !is_vendor(name)))) {
            name += is_marked ? 4 : 0;
            items[i].text =
                name[0] == '#' ? plan_text(p, "tag:!%s", name + 1) : plan_text(p, "tag:%s", name);
        }
    }
}

static void split(
    struct plan *p, const struct clean *c, size_t from, const char *charset, struct dnsmasq_line *l)
{
    struct dnsmasq_item *items = nullptr;
    unsigned n = 1;

    for (size_t i = find(c, from, ','); i < c->n; i = find(c, i + 1, ',')) {
        n++;
    }
    items = arena_array(&p->arena, n, sizeof *items);
    if (items == nullptr) {
        return;
    }
    for (unsigned i = 0; i < n; i++) {
        size_t end = find(c, from, ',');

        items[i].raw = arena_copy(&p->arena, trimmed(c, from, end));
        items[i].text = plan_decode(p, items[i].raw, charset);
        for (size_t k = from; k < end; k++) {
            items[i].is_quoted |= c->is_quoted[k];
        }
        from = end + 1;
    }
    spell_tags(p, l->key, items, n);
    if (c->comment.n > 0 && strcmp(l->key, "dhcp-host") == 0) {
        l->comment = plan_decode(p, c->comment, charset);
    }
    l->items = items;
    l->n = n;
}

/* Returns true if @text begins with a MAC address or "id:". */
static bool begins_with_client(const char *text)
{
    return strspn(text, "0123456789abcdefABCDEF:") == 17 || dnsmasq_begins_with(text, "id:");
}

/* Infers the key of a keyless line from another of dnsmasq's files: a dhcp-optsfile has options,
 * and a dhcp-hostsfile and /etc/ethers have hosts. Returns nullptr for other lines. */
static const char *missing_key(struct plan *p, const struct clean *c, const char *charset)
{
    const char *text = plan_decode(p, trimmed(c, 0, c->n), charset);
    struct ip4 address = IP4_ANY;

    if (begins_with_client(text)) {
        return "dhcp-host";
    }
    if (find(c, 0, '=') < c->n || find(c, 0, ',') == c->n) {
        return nullptr;
    }
    if (dnsmasq_begins_with(text, "tag:") || dnsmasq_begins_with(text, "option:") ||
        dnsmasq_begins_with(text, "option6:") || text[strspn(text, "0123456789")] == ',') {
        return "dhcp-option";
    }
    for (size_t from = find(c, 0, ',') + 1; from < c->n; from = find(c, from, ',') + 1) {
        const char *item = plan_decode(p, trimmed(c, from, find(c, from, ',')), charset);

        if (item[0] == '[' || ip4_parse(item, &address)) {
            return "dhcp-host";
        }
    }
    return nullptr;
}

/* /etc/ethers separates the MAC address from the host by a space. */
static void divide_ethers(struct clean *c)
{
    size_t space = find(c, 0, ' ');

    if (space < c->n && find(c, 0, ',') == c->n) {
        c->at[space] = ',';
    }
}

/* dnsmasq's keys consist of lower-case letters, digits and dashes. It rejects anything else too. */
static bool is_key(const char *key)
{
    return key[0] != '\0' && strspn(key, "abcdefghijklmnopqrstuvwxyz0123456789-") == strlen(key);
}

struct dnsmasq_line *dnsmasq_parse_line(
    struct plan *p, struct bytes text, unsigned line, const char *charset)
{
    struct clean c = {};
    struct dnsmasq_line *l = nullptr;
    size_t equals = 0;

    if (text.n > LINE_MAX_N || !clean_line(text, &c)) {
        plan_note(
            p,
            PLAN_PROBLEM,
            line,
            "%s",
            text.n > LINE_MAX_N
                ? plan_text(p, "the line has more than %d bytes: it is skipped", LINE_MAX_N)
                : "a quote is not closed: the line is skipped");
        return nullptr;
    }
    if (c.n == 0) {
        return nullptr;
    }
    l = arena_array(&p->arena, 1, sizeof *l);
    if (l == nullptr) {
        return nullptr;
    }
    l->line = line;
    l->key = missing_key(p, &c, charset);
    if (l->key != nullptr) {
        divide_ethers(&c);
        split(p, &c, 0, charset, l);
        return l;
    }
    equals = find(&c, 0, '=');
    l->key = plan_decode(p, trimmed(&c, 0, equals), charset);
    l->key += dnsmasq_begins_with(l->key, "--") ? 2 : 0; /* as on its command line */
    if (equals < c.n) {
        split(p, &c, equals + 1, charset, l);
    }
    if (!is_key(l->key)) {
        plan_note(
            p,
            PLAN_PROBLEM,
            line,
            "no setting of dnsmasq; expected KEY or KEY=VALUE: the line is skipped");
        return nullptr;
    }
    return l;
}

struct dnsmasq_line *dnsmasq_parse(struct plan *p, struct bytes text, const char *charset)
{
    struct dnsmasq_line *first = nullptr;
    struct dnsmasq_line **at = &first;
    unsigned line = 0;

    for (size_t from = 0; from < text.n;) {
        const uint8_t *end = memchr(text.at + from, '\n', text.n - from);
        size_t n = end == nullptr ? text.n - from : (size_t)(end - text.at) - from;

        *at = dnsmasq_parse_line(p, bytes_slice(text, from, n), ++line, charset);
        at = *at == nullptr ? at : &(*at)->next;
        from += n + 1;
    }
    return first;
}
