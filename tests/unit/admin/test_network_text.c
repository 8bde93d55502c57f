#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "server/config/yaml_json.h"
#include "server/manage/admin/networks/network_text.h"
#include "server/manage/admin/networks/yaml_update.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "support/random.h"
#include "support/test.h"

/* An edit changes only its network, in meaning and in text. */

static json_t *tree_of(const char *text)
{
    AUTO_FREE char *json = yaml_as_json(bytes_of_text(text), nullptr);

    assert_non_null(json);
    return json_loads(json, 0, nullptr);
}

/* Gives the network @name the @body, or removes it. Returns nullptr if that is refused. */
static char *edit(const char *settings, const char *name, const char *body)
{
    AUTO_FREE struct config_problems *problems = calloc(1, sizeof *problems);
    struct network_draft d = { .name = name, .text = bytes_of_text(body == nullptr ? "" : body) };
    struct network_edit e;

    assert_true(body == nullptr || network_draft_read(&d, problems));

    const int r = network_text_edit(bytes_of_text(settings), &d, &e);

    assert_true(r == 0 || r == NETWORK_TEXT_UNEDITABLE);
    json_decref(d.value);
    return e.text;
}

/* clang-format off */
TEST(the_smallest_edit_is_made)
{
#define A  "networks:\n- name: a\n"
#define R1 "  r:\n  # первый\n  - {address: 1}\n"
#define R2 "  - {address: 2} # второй\n"
    static const struct {
        const char *settings, *name, *body, *result;
    } rows[] = {
        { "networks: [] # none\nz: 1\n", "a", "{s: [{p: [{x: 1}]}]}",
          "networks: # none\n  - name: a\n    s:\n      - p:\n          - {x: 1}\nz: 1\n" },
        { "{\"networks\": []}", "a", "k: 1 # c", "{\"networks\": [{name: a, k: 1}]}\n" },
        { A "  # of a\n\n# end\n", "b", "{}", A "  # of a\n- name: b\n\n# end\n" },
        { A "  k: 1", "a", "{\"k\": 1}", A "  k: 1" },
        { A "  k: 1 # c\n", "a", "k: 'no #1'", A "  k: \"no #1\" # c\n" },
        { A "  k: 1\n", "a", "{k: null, 'a b': 'null'}", A "  k: null\n  \"a b\": \"null\"\n" },
        { A R1 R2, "a", "r: [{address: 0}, {address: 1}]", A "  r:\n  - {address: 0}\n  # первый\n  - {address: 1}\n" },
        { A R1 R2, "a", "r: [{address: 1}, {address: 3}]", A R1 "  - {address: 3}\n" },
        { A "  p: [range: 1]\n", "a", "p: [{range: 1, k: 2}]", A "  p: [{range: 1, k: 2}]\n" },
        { A "z: 1\n", "a", nullptr, "networks: []\nz: 1\n" },
        /* with comments of its own */
        { A, "b", "\xef\xbb\xbf---\r\n# Склад\r\nk: 1 # c\r\n\r\n# end\r\n", A "- # Склад\n  name: b\n  k: 1 # c\n\n  # end\n" },
        { A "  k: 1 # old\n  # old\n# next\n", "a", "  - name: a # new\n    k: 1\n", "networks:\n- name: a # new\n  k: 1\n# next\n" },
        { "o: &o 1\n" A "  k: *o # old\n", "a", "k: 1 # new\n", "o: &o 1\n" A "  k: *o # old\n" },
        { "o: &o 1\n" A "z: *o\n", "b", "k: &o 2 # c\n", "o: &o 1\n" A "- name: b\n  k: 2\nz: *o\n" },
        /* anchors */
        { "networks:\n- &a\n  name: a\n  k: 1\n- {<<: *a, name: b, k: 1}\n", "a", "k: 2",
          "networks:\n- &a\n  name: a\n  k: 2\n- {<<: *a, name: b, k: 1}\n" },
        { "networks:\n- &a {name: a, k: 1, l: 1}\n- {<<: *a, name: b}\n", "b", "l: 1",
          "networks:\n- &a {name: a, k: 1, l: 1}\n- {name: b, l: 1}\n" },
        { "networks: &n\n  - {name: a}\n", "b", "{}", "networks: &n\n  - {name: a}\n  - name: b\n" },
        { A "  k: &k [1]\n  l: *k\n- name: b\n", "a", nullptr, "networks:\n- name: b\n" },
        { A "  k: &k [1]\n- {name: b, k: *k}\n", "a", nullptr, nullptr },
        { A "  k: &k [1]\n- {name: b, k: *k}\n", "a", "k: [2]", nullptr },
        { "o: &k 0\n" A "  k: &k 1\n- {name: b, k: *k}\n", "a", nullptr, nullptr },
    };

    FOREACH(row, rows, ARRAY_LENGTH(rows)) {
        AUTO_FREE char *result = edit(row->settings, row->name, row->body);
        AUTO_FREE char *again = result == nullptr || row->body == nullptr ? nullptr : edit(result, row->name, row->body);

        assert_string_equal(result == nullptr ? "refused" : result, row->result == nullptr ? "refused" : row->result);
        assert_true(again == nullptr || strcmp(again, result) == 0);
    }
}

/* clang-format on */

TEST(a_draft_is_one_network_of_this_name)
{
    static const char *const bodies[] = { "",
                                          "[",
                                          "a",
                                          "[{}, {}]",
                                          "name: b",
                                          "networks: []",
                                          "{k: 1, k: 2}",
                                          "k: \"\\0\"",
                                          "k: [[::1]: 2]" };

    FOREACH(body, bodies, ARRAY_LENGTH(bodies)) {
        AUTO_FREE struct config_problems *problems = calloc(1, sizeof *problems);
        struct network_draft d = { .name = "a", .text = bytes_of_text(*body) };

        assert_false(network_draft_read(&d, problems));
        assert_int_not_equal(problems->n, 0);
    }
}

TEST(a_value_that_lacks_a_change_takes_it_back)
{
    static const struct {
        const char *base, *current, *value;
        bool takes_back;
    } rows[] = {
        { "{a: 1, b: 1}",   "{a: 2, b: 1}",                 "{a: 1, b: 2}",                 true  },
        { "{a: 1, b: 1}",   "{a: 2, b: 1}",                 "{a: 2, b: 2}",                 false },
        { "{a: 1}",         "{a: 2}",                       "{a: 3}",                       false },
        { "{a: 1}",         "{a: 1, b: 1}",                 "{a: 2}",                       true  },
        { "{a: 1, b: 1}",   "{a: 1}",                       "{a: 2, b: 1}",                 true  },
        { "[{range: 1}]",   "[{range: 2}]",                 "[{range: 3}]",                 false },
        { "[{address: 1}]", "[{address: 1}, {address: 2}]", "[{address: 1}, {address: 3}]", true  },
        { "[{address: 1}]", "[{address: 1}, {address: 2}]", "[{address: 2}]",               false },
        { "[]",             "[{address: 2}]",               "[{address: 3}]",               true  },
    };

    FOREACH(row, rows, ARRAY_LENGTH(rows)) {
        json_auto_t *base = tree_of(row->base);
        json_auto_t *current = tree_of(row->current);
        json_auto_t *value = tree_of(row->value);

        assert_int_equal(yaml_update_takes_back(base, current, value), row->takes_back);
    }
}

/* --- seeded --- */

static uint32_t seed;
static unsigned serial;

static bool one_in(unsigned n)
{
    return random_below(&seed, n) == 0;
}

static json_t *unique(const char *start)
{
    return json_sprintf("%s%u.", start, ++serial);
}

static json_t *any_text(void)
{
    static const char *const texts[] = {
        "Бухгалтерия: #3", "no", "a, b", "[x]", "🖨", "1h", "'\"\\"
    };

    return json_string(texts[random_below(&seed, ARRAY_LENGTH(texts))]);
}

static json_t *any_reservation(void)
{
    return JSON_OBJ(
        J_VALUE("address", unique("at")), J_VALUE_IF("comment", one_in(2) ? any_text() : nullptr));
}

static json_t *any_list(json_t *(*item)(void))
{
    json_t *list = json_array();

    for (unsigned n = random_below(&seed, 4); n > 0; n--) {
        assert_int_equal(json_array_append_new(list, item()), 0);
    }
    return list;
}

/* `dns` is what the anchor has. */
static json_t *any_subnet(void)
{
    json_t *options = JSON_OBJ(
        J_TEXT("dns", "d"), J_VALUE_IF("routers", one_in(2) ? any_list(any_text) : nullptr));

    return JSON_OBJ(
        J_VALUE("subnet", unique("net")),
        J_VALUE("options", options),
        J_VALUE("reservations", any_list(any_reservation)));
}

static json_t *any_network(const char *name)
{
    return JSON_OBJ(
        J_TEXT("name", name),
        J_VALUE_IF("boot-file", one_in(2) ? any_text() : nullptr),
        J_VALUE("subnets", any_list(any_subnet)));
}

/* Changes, adds and removes some values anywhere in @v. */
static void mutate(json_t *v, json_t *(*item)(void))
{
    static const char *const keys[] = { "boot-file", "comment", "dns",         "routers",
                                        "options",   "subnets", "reservations" };

    for (size_t i = json_array_size(v) + 1; json_is_array(v) && i-- > 0;) {
        mutate(json_array_get(v, i), nullptr);
        if (one_in(5)) {
            (void)json_array_remove(v, i);
        }
        if (one_in(5)) {
            assert_int_equal(json_array_insert_new(v, i, item()), 0);
        }
    }
    for (unsigned i = 0; json_is_object(v) && i < ARRAY_LENGTH(keys); i++) {
        json_t *inner = json_object_get(v, keys[i]);

        if (one_in(12)) {
            (void)json_object_del(v, keys[i]);
        } else if (one_in(20)) {
            (void)json_object_set_new(
                v, keys[i], one_in(2) ? any_text() : any_list(any_reservation));
        } else {
            mutate(
                inner,
                keys[i][0] == 's'                 ? any_subnet
                : strcmp(keys[i], "routers") == 0 ? any_text
                                                  : any_reservation);
        }
    }
}

/* How a person has saved the file. */
struct layout {
    FILE *to;
    const char *newline;
    int step;
};

static void print_flow(const struct layout *l, json_t *v, int indent)
{
    AUTO_FREE char *text = json_dumps(v, JSON_ENCODE_ANY | (one_in(4) ? JSON_INDENT(1) : 0));

    for (const char *c = text; *c != '\0'; c++) {
        if (*c == '\n') {
            (void)fprintf(l->to, "%s%*s", l->newline, indent + 1, "");
        } else {
            (void)fputc(*c, l->to);
        }
    }
    if (json_object_get(v, "address") != nullptr) {
        (void)fprintf(l->to, " # про %s", member_text(v, "address"));
    }
    (void)fputs(l->newline, l->to);
}

static void print_value(const struct layout *l, json_t *v, int indent);

static void print_item(const struct layout *l, json_t *v, int indent)
{
    const char *key = nullptr;
    json_t *inner = nullptr;
    int blanks = l->step - 1;

    (void)fprintf(l->to, "%*s-", indent, "");
    if (json_object_size(v) == 0 || json_object_get(v, "address") != nullptr || one_in(5)) {
        (void)fputc(' ', l->to);
        print_flow(l, v, indent);
        return;
    }
    if (one_in(6)) {
        (void)fprintf(l->to, " %s%s", one_in(2) ? "&unused" : "# ёж", l->newline);
        blanks = indent + l->step;
    }
    json_object_foreach(v, key, inner) {
        (void)fprintf(l->to, "%*s%s:", blanks, "", key);
        blanks = indent + l->step;
        print_value(l, inner, blanks);
    }
}

static void print_value(const struct layout *l, json_t *v, int indent)
{
    const int inside = indent + (json_is_array(v) && one_in(2) ? 0 : l->step);

    if (json_array_size(v) > 0 && !one_in(5)) {
        (void)fprintf(l->to, "%s%s", one_in(5) ? " &unused # list" : "", l->newline);
        for (size_t i = 0; i < json_array_size(v); i++) {
            print_item(l, json_array_get(v, i), inside);
        }
    } else if (json_object_size(v) == 1 && one_in(2)) {
        (void)fprintf(l->to, " *dns%s", l->newline);
    } else if (json_object_size(v) == 2 && one_in(2)) {
        (void)fprintf(
            l->to,
            "%s%*s%s%s",
            l->newline,
            inside,
            "",
            one_in(2) ? "<<: *dns" : "dns: d",
            l->newline);
        (void)fprintf(l->to, "%*srouters:", inside, "");
        print_value(l, json_object_get(v, "routers"), inside);
    } else {
        (void)fputc(' ', l->to);
        print_flow(l, v, indent);
    }
}

struct file {
    char *text;
    size_t n, from, to; /* the chosen network lies between these */
};

static struct file any_file(json_t *networks, size_t chosen)
{
    struct file f = {};
    const struct layout l = { open_memstream(&f.text, &f.n),
                              one_in(3) ? "\r\n" : "\n",
                              2 + (int)random_below(&seed, 3) };
    const int indent = one_in(2) ? 0 : l.step;
    const bool is_flow = one_in(5), has_tail = is_flow || one_in(2);

    (void)fprintf(l.to, "%so: &dns {dns: d}%s", one_in(3) ? "\xef\xbb\xbf" : "", l.newline);
    (void)fprintf(l.to, "networks:%s # Сети%s", is_flow ? " [" : "", l.newline);
    for (size_t i = 0; i <= json_array_size(networks); i++) {
        json_t *network = json_array_get(networks, i);

        (void)fprintf(l.to, "%s", network != nullptr && one_in(2) ? l.newline : "");
        if (network != nullptr) {
            (void)fprintf(l.to, "%*s# Этаж %zu%s", indent, "", i, l.newline);
        }
        f.from = i == chosen ? (size_t)ftell(l.to) : f.from;
        if (network != nullptr && is_flow) {
            AUTO_FREE char *line = json_dumps(network, 0);

            (void)fprintf(l.to, "  %s,%s", line, l.newline);
        } else if (network != nullptr) {
            print_item(&l, network, indent);
        }
        f.to = i == chosen ? (size_t)ftell(l.to) : f.to;
    }
    if (has_tail) {
        (void)fprintf(l.to, "%s# end%sz: *dns%s", is_flow ? " ] " : "", l.newline, l.newline);
    }
    assert_int_equal(fclose(l.to), 0);
    return f;
}

/* Each comment on a reservation that stays is still behind it, and the others have gone. */
static void assert_comments_follow(const char *before, const char *after, const char *body)
{
    for (const char *at = before; (at = strstr(at, "# про ")) != nullptr; at++) {
        const char *address = at + strlen("# про ");
        AUTO_FREE char *own = strndup(address, strcspn(address, "\r\n"));
        AUTO_FREE char *comment = strndup(at, strcspn(at, "\r\n"));
        const char *value = strstr(after, own), *kept = strstr(after, comment);

        if (strstr(body, own) != nullptr) {
            assert_non_null(kept);
            assert_ptr_equal(strstr(strchr(value, '}'), "# про "), kept);
        } else if (kept != nullptr) {
            assert_true(value < kept);
        }
    }
}

static void assert_text_stays(const struct file *f, const char *result)
{
    const size_t n = strlen(result), n_tail = f->n - f->to;
    const bool has_returns = strchr(f->text, '\r') != nullptr;

    assert_true(n >= f->from + n_tail);
    assert_memory_equal(result, f->text, f->from);
    assert_memory_equal(result + n - n_tail, f->text + f->to, n_tail);
    for (const char *c = result; (c = strchr(c + 1, '\n')) != nullptr;) {
        assert_int_equal(c[-1] == '\r', has_returns);
    }
}

/* What is shown of the network changes nothing when it comes back. */
static void assert_round_trip(const char *text, const char *name, const json_t *expected)
{
    json_auto_t *value = nullptr;
    AUTO_FREE char *source = nullptr;

    assert_int_equal(network_text_find(bytes_of_text(text), name, &value, &source), 0);
    assert_true(json_equal(value, expected));

    AUTO_FREE char *same = edit(text, name, source);

    assert_string_equal(same, text);
}

static void try_one_edit(void)
{
    static const char *const names[] = { "a", "b", "c", "new" };
    json_auto_t *networks = JSON_ARRAY(any_network("a"), any_network("b"), any_network("c"));
    const size_t chosen = random_below(&seed, 4);
    const struct file f = any_file(networks, chosen);
    AUTO_FREE char *text = f.text;
    json_auto_t *wanted = tree_of(text);
    json_t *list = json_object_get(wanted, "networks");

    assert_true(json_equal(list, networks));
    if (chosen == 3) {
        (void)json_array_append_new(list, any_network("new"));
    }

    json_t *network = chosen < 3 && one_in(5) ? nullptr : json_array_get(list, chosen);

    mutate(network, nullptr);
    if (network == nullptr) {
        (void)json_array_remove(list, chosen);
    }
    if (f.to < f.n && one_in(3)) {
        text[f.n - 1 - (text[f.n - 2] == '\r')] =
            '\0'; /* an edit brings the last line break back */
    }

    AUTO_FREE char *body = network == nullptr ? nullptr : json_dumps(network, JSON_SORT_KEYS);
    AUTO_FREE char *result = edit(text, names[chosen], body);

    assert_non_null(result);

    json_auto_t *meant = tree_of(result);
    const bool is_same = strcmp(result, text) == 0;

    assert_true(json_equal(meant, wanted));
    assert_int_equal(is_same, json_equal(list, networks));
    if (strlen(text) < f.n) {
        (void)strcat(text, strchr(text, '\r') != nullptr ? "\r\n" : "\n");
    }
    assert_text_stays(&f, is_same ? text : result);
    if (network != nullptr) {
        assert_comments_follow(text, result, body);
        assert_round_trip(result, names[chosen], network);
    }
}

TEST(a_seeded_edit_changes_only_its_network)
{
    const char *more = getenv("SEEDS");
    const unsigned long n = more == nullptr ? 1000 : strtoul(more, nullptr, 10);

    for (unsigned i = 1; i <= n; i++) {
        seed = i * 2654435761u;
        try_one_edit();
    }
}
