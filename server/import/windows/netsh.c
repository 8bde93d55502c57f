#include <string.h>
#include <strings.h>

#include "server/import/text/lease.h"
#include "server/import/windows/parts.h"

/*
 * Parses the output of "netsh dhcp server dump", with one command per line: "Dhcp Server \\NAME
 * Scope 10.0.0.0 Add iprange ...". Each command becomes the elements that Export-DhcpServer writes
 * for it.
 */
constexpr int WORDS_MAX = 300;

struct words {
    const char *at[WORDS_MAX];
    unsigned n;
    unsigned line;
};

struct dump {
    struct plan *plan;
    const char *charset;
    struct tree *root, *server, *scopes;
    struct tree *scope;    /* the last one looked up */
    struct tree *reserved; /* its last reservation looked up */
    unsigned n_commands;
};

/* --- words --- */

/* Splits a line at unquoted spaces. Quotes may cover part of a word: comment="a b". */
static void split(struct dump *d, struct bytes line, struct words *w)
{
    uint8_t word[LEASE_TEXT_LINE_MAX];
    size_t i = 0;

    w->n = 0;
    while (w->n < WORDS_MAX) {
        bool is_quoted = false;
        bool is_word = false;
        size_t n = 0;

        while (i < line.n && (line.at[i] == ' ' || line.at[i] == '\t')) {
            i++;
        }
        for (; i < line.n && (is_quoted || (line.at[i] != ' ' && line.at[i] != '\t')); i++) {
            is_word = true;
            if (line.at[i] == '"') {
                is_quoted = !is_quoted;
            } else if (n < sizeof word) {
                word[n++] = line.at[i];
            }
        }
        if (!is_word) {
            return;
        }
        w->at[w->n++] = n == 0 ? "" : plan_decode(d->plan, bytes_of(word, n), d->charset);
    }
}

static const char *word(const struct words *w, unsigned i)
{
    return i < w->n ? w->at[i] : "";
}

static bool is(const struct words *w, unsigned i, const char *text)
{
    return strcasecmp(word(w, i), text) == 0;
}

/* --- elements --- */

/* Returns the child @name of @outer, and creates it if needed. */
static struct tree *holder(struct dump *d, struct tree *outer, const char *name)
{
    struct tree *n = tree_child(outer, name);

    return n != nullptr ? n : tree_add(d->plan, outer, name, "", 0);
}

static struct tree *add(
    struct dump *d, struct tree *outer, const char *list, const char *name, unsigned line)
{
    struct tree *in = outer == nullptr ? nullptr : holder(d, outer, list);

    return in == nullptr ? nullptr : tree_add(d->plan, in, name, "", line);
}

static void set(struct dump *d, struct tree *n, const char *name, const char *text)
{
    if (n != nullptr && text[0] != '\0') {
        (void)tree_add(d->plan, n, name, text, n->line);
    }
}

/* Returns VALUE for the word "@key=VALUE", else nullptr. */
static const char *named(const char *text, const char *key)
{
    size_t n = strlen(key);

    return strncasecmp(text, key, n) == 0 && text[n] == '=' ? text + n + 1 : nullptr;
}

/* ID TYPE [user=NAME] [vendor=NAME] VALUE ... */
static void add_value(struct dump *d, struct tree *outer, const struct words *w, unsigned i)
{
    struct tree *value = add(d, outer, "OptionValues", "OptionValue", w->line);

    set(d, value, "OptionId", word(w, i));
    set(d, value, "Type", word(w, i + 1));
    for (i += 2; i < w->n; i++) {
        const char *user = named(word(w, i), "user");
        const char *vendor = named(word(w, i), "vendor");

        set(d,
            value,
            user != nullptr     ? "UserClass"
            : vendor != nullptr ? "VendorClass"
                                : "Value",
            user != nullptr     ? user
            : vendor != nullptr ? vendor
                                : word(w, i));
    }
}

/* ID NAME TYPE IS-LIST [vendor=NAME] [comment=TEXT] DEFAULT ... */
static void add_definition(struct dump *d, const struct words *w, unsigned i)
{
    struct tree *definition = add(d, d->server, "OptionDefinitions", "OptionDefinition", w->line);

    set(d, definition, "OptionId", word(w, i));
    set(d, definition, "Name", word(w, i + 1));
    set(d, definition, "Type", word(w, i + 2));
    set(d, definition, "MultiValued", is(w, i + 3, "1") ? "true" : "false");
    for (unsigned k = i + 4; k < w->n; k++) {
        if (named(word(w, k), "vendor") != nullptr) {
            set(d, definition, "VendorClass", named(word(w, k), "vendor"));
        }
    }
}

/* --- commands of a scope --- */

static struct tree *find(struct tree *first, const char *key, const char *text)
{
    for (; first != nullptr; first = tree_next_sibling(first)) {
        const char *its = tree_text(first, key);

        if (its != nullptr && strcmp(its, text) == 0) {
            return first;
        }
    }
    return nullptr;
}

/* Starts the search at the last hit, because the wanted element is mostly that or the next one. */
static struct tree *find_from(
    struct tree *last, struct tree *list, const char *key, const char *text)
{
    struct tree *found = last == nullptr ? nullptr : find(last, key, text);

    return found != nullptr || list == nullptr ? found : find(list->inside, key, text);
}

static void add_range(struct dump *d, const struct words *w, unsigned i)
{
    set(d, d->scope, "StartRange", word(w, i));
    set(d, d->scope, "EndRange", word(w, i + 1));
    set(d, d->scope, "Type", word(w, i + 2));
}

static void add_reserved(struct dump *d, const struct words *w, unsigned i)
{
    struct tree *r = add(d, d->scope, "Reservations", "Reservation", w->line);

    set(d, r, "IPAddress", word(w, i));
    set(d, r, "ClientId", word(w, i + 1));
    set(d, r, "Name", word(w, i + 2));
    set(d, r, "Description", word(w, i + 3));
    set(d, r, "Type", word(w, i + 4));
}

/* Reports a command that is not imported, without its values, which may be a password. */
static void note_command(struct dump *d, const struct words *w, unsigned i)
{
    /* These affect no client, or match our behavior. */
    static const struct plan_unread unread_keys[] = {
        { "set auditlog", nullptr },
        { "set bindings", nullptr },
        { "set comment", nullptr },
        { "set database*", nullptr },
        { "set name", nullptr },
        { "set napdeffail", nullptr },
        { "set nappolicy", nullptr },
        { "set server", nullptr },
        { "v6", nullptr }, /* take_line() reports its scopes and options */
        { .word = nullptr },
    };

    plan_note_unread(
        d->plan,
        unread_keys,
        w->line,
        plan_text(d->plan, "%s %s", word(w, i), word(w, i + 1)),
        nullptr);
}

/* Takes a command that the server and a scope both have, for the element @n of either. */
static void take_common_command(struct dump *d, struct tree *n, const struct words *w, unsigned i)
{
    if (is(w, i + 1, "optionvalue")) {
        add_value(d, n, w, i + 2);
    } else if (is(w, i + 1, "napstate")) {
        (void)tree_add(d->plan, n, "NapEnabled", is(w, i + 2, "on") ? "true" : "false", w->line);
    } else if (is(w, i + 1, "dnsconfig")) {
        set(d, tree_add(d->plan, n, "DnsSettings", "", w->line), "DynamicUpdates", word(w, i + 2));
    } else {
        note_command(d, w, i);
    }
}

static void take_scope_command(struct dump *d, const struct words *w, unsigned i)
{
    if (is(w, i + 1, "iprange")) {
        add_range(d, w, i + 2);
    } else if (is(w, i + 1, "excluderange")) {
        struct tree *range = add(d, d->scope, "ExclusionRanges", "IPRange", w->line);

        set(d, range, "StartRange", word(w, i + 2));
        set(d, range, "EndRange", word(w, i + 3));
    } else if (is(w, i + 1, "reservedip")) {
        add_reserved(d, w, i + 2);
    } else if (is(w, i + 1, "reservedoptionvalue")) {
        d->reserved = find_from(
            d->reserved, tree_child(d->scope, "Reservations"), "IPAddress", word(w, i + 2));
        add_value(d, d->reserved, w, i + 3);
    } else if (is(w, i + 1, "state")) {
        set(d, d->scope, "State", is(w, i + 2, "1") || is(w, i + 2, "3") ? "Active" : "Inactive");
    } else if (is(w, i + 1, "superscope")) {
        set(d, d->scope, "SuperScopeName", word(w, i + 2));
    } else if (is(w, i + 1, "delayoffer")) {
        set(d, d->scope, "Delay", word(w, i + 2));
    } else {
        take_common_command(d, d->scope, w, i);
    }
}

/* Scope ADDRESS COMMAND ... */
static void take_scope(struct dump *d, const struct words *w, unsigned i)
{
    struct tree *found = find_from(d->scope, d->scopes, "ScopeId", word(w, i + 1));

    if (found == nullptr) {
        plan_note(
            d->plan,
            PLAN_PROBLEM,
            w->line,
            "the scope %s is not made in the file: the line is skipped",
            word(w, i + 1));
        return;
    }
    d->reserved = found == d->scope ? d->reserved : nullptr;
    d->scope = found;
    take_scope_command(d, w, i + 2);
}

/* --- commands of the server --- */

static void add_scope(struct dump *d, const struct words *w, unsigned i)
{
    d->scope = tree_add(d->plan, d->scopes, "Scope", "", w->line);
    d->reserved = nullptr;
    set(d, d->scope, "ScopeId", word(w, i));
    set(d, d->scope, "SubnetMask", word(w, i + 1));
    set(d, d->scope, "Name", word(w, i + 2));
}

/* NAME TEXT DATA IS-VENDOR */
static void add_class(struct dump *d, const struct words *w, unsigned i)
{
    struct tree *c = add(d, d->server, "Classes", "Class", w->line);

    set(d, c, "Name", word(w, i));
    set(d, c, "Data", word(w, i + 2));
    set(d, c, "Type", is(w, i + 3, "1") ? "Vendor" : "User");
}

/* Add Filter ALLOW|DENY ADDRESS TEXT, and Set Filter enforceallowlist=1 enforcedenylist=0 */
static void take_filter(struct dump *d, const struct words *w, unsigned i, bool is_added)
{
    struct tree *filters = holder(d, d->server, "Filters");
    struct tree *one = is_added && filters != nullptr
                           ? tree_add(d->plan, filters, "Filter", "", w->line)
                           : nullptr;

    set(d, one, "List", word(w, i));
    set(d, one, "MacAddress", word(w, i + 1));
    for (; !is_added && i < w->n; i++) {
        const char *allow = named(word(w, i), "enforceallowlist");
        const char *deny = named(word(w, i), "enforcedenylist");

        if (allow != nullptr || deny != nullptr) {
            set(d,
                filters,
                allow != nullptr ? "Allow" : "Deny",
                strcmp(allow != nullptr ? allow : deny, "1") == 0 ? "true" : "false");
        }
    }
}

static void take_server_command(struct dump *d, const struct words *w, unsigned i)
{
    bool is_added = is(w, i, "add");

    if (is(w, i, "scope")) {
        take_scope(d, w, i);
    } else if (is_added && is(w, i + 1, "scope")) {
        add_scope(d, w, i + 2);
    } else if (is_added && is(w, i + 1, "class")) {
        add_class(d, w, i + 2);
    } else if (is_added && is(w, i + 1, "optiondef")) {
        add_definition(d, w, i + 2);
    } else if (is(w, i + 1, "filter")) {
        take_filter(d, w, i + 2, is_added);
    } else if (is(w, i + 1, "detectconflictretry")) {
        set(d, d->server, "ConflictDetectionAttempts", word(w, i + 2));
    } else {
        take_common_command(d, d->server, w, i);
    }
}

/* Returns the index of the first word after "[netsh] Dhcp Server [NAME] [v4]", or 0 if the line is
 * no such command. */
static unsigned command_of(const struct words *w)
{
    static const char *const verbs[] = { "add", "set", "scope", "v4", "v6", "mscope", "delete" };
    unsigned i = is(w, 0, "netsh");
    bool is_verb = false;

    if (!is(w, i, "dhcp") || !is(w, i + 1, "server")) {
        return 0;
    }
    i += 2;
    for (unsigned k = 0; k < ARRAY_LENGTH(verbs); k++) {
        is_verb = is_verb || is(w, i, verbs[k]);
    }
    i += !is_verb;
    return i + is(w, i, "v4");
}

/* Recognizes the localized status messages of netsh by their full stop, which no command ends
 * with. */
static bool is_sentence(const struct words *w)
{
    static const char *const stops[] = { ".", "。" };
    const char *last = word(w, w->n - 1);
    bool is_stop = false;

    for (unsigned i = 0; i < ARRAY_LENGTH(stops); i++) {
        size_t n = strlen(stops[i]);

        is_stop = is_stop || (strlen(last) >= n && strcmp(last + strlen(last) - n, stops[i]) == 0);
    }
    return is_stop;
}

static void take_line(struct dump *d, const struct words *w)
{
    unsigned i = command_of(w);

    if (i == 0) {
        plan_note(
            d->plan,
            is(w, 0, "dhcp") || is(w, 0, "netsh") || is_sentence(w) ? PLAN_UNRELATED : PLAN_PROBLEM,
            w->line,
            "no command of netsh; expected Dhcp Server ...: the line is skipped");
        return;
    }
    d->n_commands++;
    if (is(w, i, "v6") &&
        (is(w, i + 1, "scope") || is(w, i + 2, "scope") || is(w, i + 2, "optionvalue"))) {
        plan_note(
            d->plan,
            PLAN_LEFT_OUT,
            w->line,
            "DHCPv6 in a dump of netsh: import what Export-DhcpServer writes instead");
    } else {
        take_server_command(d, w, i);
    }
}

struct tree *netsh_parse(struct plan *p, struct bytes text, const char *charset)
{
    struct dump d = { .plan = p, .charset = charset };
    struct lease_lines lines = { .text = text };
    struct bytes line;
    struct words w;

    d.root = tree_add(p, nullptr, "DHCPServer", "", 0);
    d.server = d.root == nullptr ? nullptr : tree_add(p, d.root, "IPv4", "", 0);
    d.scopes = d.server == nullptr ? nullptr : tree_add(p, d.server, "Scopes", "", 0);
    while (d.scopes != nullptr && lease_line(&lines, &line)) {
        w.line = lines.line;
        split(&d, line, &w);
        if (w.n > 0 && w.at[0][0] != '#') {
            take_line(&d, &w);
        }
    }
    plan_note(
        p,
        d.n_commands > 0 ? PLAN_CHANGED : PLAN_PROBLEM,
        0,
        d.n_commands > 0
            ? "netsh dumps no policies: where the server has some, import what Export-DhcpServer "
              "writes instead"
            : "expected what Export-DhcpServer or netsh dhcp server dump has written");
    return d.n_commands > 0 ? d.root : nullptr;
}
