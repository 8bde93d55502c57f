#include "server/manage/admin/networks/network_text.h"

#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/own.h"
#include "server/config/read_file.h"
#include "server/config/yaml_json.h"
#include "server/config/yaml_path.h"
#include "server/manage/admin/networks/yaml_update.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

static json_t *tree_of(struct bytes text, struct config_problems *problems)
{
    AUTO_FREE char *json = yaml_as_json(text, problems);

    return json == nullptr ? nullptr : json_loads(json, JSON_DECODE_ANY, nullptr);
}

/* Returns the index of the network @name, or the length of the list. */
static unsigned index_of(const json_t *networks, const char *name)
{
    unsigned i = 0;

    while (i < json_array_size(networks) &&
           strcmp(member_text(json_array_get(networks, i), "name"), name) != 0) {
        i++;
    }
    return i;
}

/* --- a network in a text of its own --- */

static int mapping_of(const struct yaml_splice *s)
{
    return yaml_splice_length(s, YAML_SPLICE_ROOT) > 0 ? yaml_splice_item(s, YAML_SPLICE_ROOT, 0)
                                                       : YAML_SPLICE_ROOT;
}

bool network_draft_read(struct network_draft *d, struct config_problems *problems)
{
    static const struct config_position start = { 1, 1 };
    json_auto_t *tree = tree_of(d->text, problems);
    json_t *given = json_array_size(tree) == 1 ? json_array_get(tree, 0) : tree;

    if (tree == nullptr) {
        return false;
    }
    if (!json_is_object(given) || json_object_get(given, "networks") != nullptr) {
        problems_add(problems, start, "expected the keys of one network, such as subnets");
        return false;
    }
    if (json_object_get(given, "name") != nullptr &&
        strcmp(member_text(given, "name"), d->name) != 0) {
        problems_add(
            problems, start, "name: expected %s; to rename a network, edit the settings", d->name);
        return false;
    }

    json_auto_t *value = JSON_OBJ(J_TEXT("name", d->name));

    d->value = json_object_update(value, given) == 0 ? json_incref(value) : nullptr;
    return d->value != nullptr;
}

static bool begins_with(struct bytes line, const char *word)
{
    return line.n >= strlen(word) && memcmp(line.at, word, strlen(word)) == 0;
}

/* Returns @line without its first @indent columns, as far as these are blanks or a list's dash, and
 * without a carriage return. */
static struct bytes unindented(struct bytes line, unsigned indent)
{
    size_t from = 0;
    const size_t to = line.n - (line.n > 0 && line.at[line.n - 1] == '\r');

    while (from < to && from < indent && (line.at[from] == ' ' || line.at[from] == '-')) {
        from++;
    }
    return bytes_of(line.at + from, to - from);
}

/* Prints the lines of the block in @text whose first key is at @first. Before that key it adds
 * @name, unless that is nullptr. */
static void print_lines(FILE *to, struct bytes text, struct config_position first, const char *name)
{
    unsigned n_breaks = 0; /* that are due before the next line */

    for (unsigned number = 1; text.n > 0; number++) {
        const uint8_t *end = memchr(text.at, '\n', text.n);
        const struct bytes whole =
            bytes_of(text.at, end == nullptr ? text.n : (size_t)(end - text.at));
        const struct bytes line = unindented(whole, first.column - 1);
        const bool is_marker =
            begins_with(whole, "---") || begins_with(whole, "...") || begins_with(whole, "%");

        text = end == nullptr ? bytes_of(nullptr, 0) : bytes_of(end + 1, text.n - whole.n - 1);
        if (line.n == 0 || is_marker) {
            n_breaks += n_breaks > 0 && !is_marker;
            continue;
        }
        for (; n_breaks > 0; n_breaks--) {
            (void)fputc('\n', to);
        }
        if (number == first.line && name != nullptr) {
            (void)fprintf(to, "%s\n", name);
        }
        (void)fwrite(line.at, 1, line.n, to);
        n_breaks = 1;
    }
}

/* Returns the network in @text as its author has laid it out, as a block for yaml_splice.h. Returns
 * nullptr if it is no block, or does not mean @value on its own. */
static char *as_written(struct bytes text, json_t *value)
{
    struct yaml_splice *s = yaml_splice_new(text);

    if (s == nullptr) {
        return nullptr;
    }

    const int mapping = mapping_of(s);
    const bool is_block = yaml_splice_is_block(s, mapping);
    const bool has_name = yaml_splice_find(s, mapping, "name") != 0;
    const struct config_position first = yaml_splice_position(s, mapping);

    yaml_splice_free(s);

    json_auto_t *named = JSON_OBJ(J_TEXT("name", member_text(value, "name")));
    AUTO_FREE char *name = has_name ? nullptr : yaml_update_write(named, true);
    AUTO_FREE char *block = nullptr;
    size_t n = 0;
    FILE *to = is_block ? open_memstream(&block, &n) : nullptr;

    if (to == nullptr) {
        return nullptr;
    }
    print_lines(to, config_without_bom(text), first, name);

    json_auto_t *meant = fclose(to) == 0 ? tree_of(bytes_of(block, n), nullptr) : nullptr;

    return json_equal(meant, value) ? TAKE(block) : nullptr;
}

static size_t count_hashes(struct bytes text)
{
    size_t n = 0;

    for (size_t i = 0; i < text.n; i++) {
        n += text.at[i] == '#';
    }
    return n;
}

static bool has_comments(const struct network_draft *d)
{
    AUTO_FREE char *values = json_dumps(d->value, JSON_COMPACT);

    return values != nullptr && count_hashes(d->text) > count_hashes(bytes_of_text(values));
}

/* --- the network in the settings --- */

static int list_of(const struct yaml_splice *s)
{
    return yaml_splice_find(s, YAML_SPLICE_ROOT, "networks");
}

/* Like as_written(), for network @i of the settings in @s. */
static char *stored_block(const struct yaml_splice *s, unsigned i, json_t *value)
{
    return yaml_splice_is_block(s, list_of(s))
               ? as_written(yaml_splice_lines(s, list_of(s), i), value)
               : nullptr;
}

static char *source_of(struct bytes settings, unsigned i, json_t *value)
{
    struct yaml_splice *s = yaml_splice_new(settings);
    AUTO_FREE char *block = s == nullptr ? nullptr : stored_block(s, i, value);
    char *source = nullptr;

    yaml_splice_free(s);
    block = block != nullptr ? block : yaml_update_write(value, true);
    return block == nullptr || asprintf(&source, "%s\n", block) < 0 ? nullptr : source;
}

int network_text_find(
    struct bytes settings, const char *name, json_t **ret_value, char **ret_source)
{
    json_t *tree = tree_of(settings, nullptr);
    const json_t *networks = json_object_get(tree, "networks");
    const unsigned i = index_of(networks, name);

    *ret_value = json_incref(json_array_get(networks, i));
    if (tree == nullptr) {
        return ERR_NOMEM;
    }
    json_decref(tree);
    if (*ret_value == nullptr || ret_source == nullptr) {
        return 0;
    }
    *ret_source = source_of(settings, i, *ret_value);
    return *ret_source == nullptr ? ERR_NOMEM : 0;
}

/* What an edit is to do. */
struct plan {
    struct bytes settings;
    unsigned index;
    json_t *former, *value; /* nullptr: it is added, or removed */
    json_t *wanted;         /* the whole settings afterwards */
};

/* Adds the network, as @block unless that is nullptr or has no place. */
static bool add(struct yaml_splice *s, const struct plan *p, const char *block)
{
    const bool is_block = yaml_splice_is_block(s, p->index > 0 ? list_of(s) : YAML_SPLICE_ROOT);
    AUTO_FREE char *made = yaml_update_write(p->value, is_block);
    const char *item = is_block && block != nullptr ? block : made;

    if (item != nullptr) {
        yaml_splice_append(s, YAML_SPLICE_ROOT, "networks", &item, 1);
    }
    return item != nullptr;
}

static bool change(struct yaml_splice *s, const struct plan *p, const char *block)
{
    AUTO_FREE char *stored = block == nullptr ? nullptr : stored_block(s, p->index, p->former);

    if (stored == nullptr || strcmp(stored, block) == 0) {
        return yaml_update_item(s, list_of(s), p->index, p->former, p->value);
    }
    yaml_splice_replace(s, list_of(s), p->index, block);
    return true;
}

/* Returns the edited settings, or nullptr unless they mean what is wanted. */
static char *attempt(const struct plan *p, const char *block)
{
    struct yaml_splice *s = yaml_splice_new(p->settings);
    bool is_good = true;

    if (s == nullptr) {
        return nullptr;
    }
    yaml_splice_ignore_anchors(s);
    if (p->value == nullptr) {
        yaml_splice_replace(s, list_of(s), p->index, nullptr);
    } else {
        is_good = (p->former == nullptr ? add : change)(s, p, block);
    }

    AUTO_FREE char *text = yaml_splice_end(s);
    json_auto_t *meant =
        is_good && text != nullptr ? tree_of(bytes_of_text(text), nullptr) : nullptr;

    return json_equal(meant, p->wanted) ? TAKE(text) : nullptr;
}

int network_text_edit(
    struct bytes settings, const struct network_draft *d, struct network_edit *ret)
{
    json_auto_t *tree = tree_of(settings, nullptr);
    json_t *networks = json_object_get(tree, "networks");
    const unsigned i = index_of(networks, d->name);
    json_auto_t *former = json_incref(json_array_get(networks, i));
    const struct plan p = { settings, i, former, d->value, tree };

    *ret = (struct network_edit){ .index = i, .is_new = former == nullptr };
    if (!json_is_array(networks)) {
        return NETWORK_TEXT_UNEDITABLE;
    }
    if (former == nullptr && d->value == nullptr) {
        return NETWORK_TEXT_MISSING;
    }
    if ((former != nullptr && json_array_remove(networks, i) != 0) ||
        (d->value != nullptr && json_array_insert(networks, i, d->value) != 0)) {
        return ERR_NOMEM;
    }

    AUTO_FREE char *block =
        d->value != nullptr && has_comments(d) ? as_written(d->text, d->value) : nullptr;

    ret->text = block == nullptr ? nullptr : attempt(&p, block);
    ret->text = ret->text != nullptr ? ret->text : attempt(&p, nullptr);
    return ret->text == nullptr ? NETWORK_TEXT_UNEDITABLE : 0;
}

/* --- the places of problems --- */

struct relocation {
    struct yaml_splice *draft; /* nullptr for a removal */
    char prefix[sizeof "networks/4294967295"];
    json_t *before, *after;
    bool are_notes;
    unsigned n_done;
};

/* Returns the place in the draft for the @rest of a path, which is empty or begins with a slash. */
static struct config_position place_in(const struct yaml_splice *draft, const char *rest)
{
    char path[YAML_PATH_MAX + sizeof "0"];

    (void)snprintf(path, sizeof path, "0%s", rest);

    const bool is_list = mapping_of(draft) != YAML_SPLICE_ROOT;
    const int node = yaml_splice_at(draft, is_list ? path : rest + (rest[0] == '/'));

    return yaml_splice_position(draft, node != 0 ? node : mapping_of(draft));
}

static void relocate(void *data, const char *path, const struct config_problem *)
{
    struct relocation *r = data;
    json_t *one = json_array_get(r->before, r->n_done++);
    const size_t n = strlen(r->prefix);
    struct config_position at = {};

    if (r->draft != nullptr && strncmp(path, r->prefix, n) == 0 &&
        strchr("/", path[n]) != nullptr) {
        at = place_in(r->draft, path + n);
    } else if (r->are_notes && strncmp(path, "networks/", strlen("networks/")) == 0) {
        return;
    } else if (path[0] != '\0') {
        (void)json_object_set_new(
            one,
            "text",
            json_sprintf("in the settings, at %s: %s", path, member_text(one, "text")));
    }
    (void)json_object_set_new(one, "line", json_integer(at.line));
    (void)json_object_set_new(one, "column", json_integer(at.column));
    (void)json_array_append(r->after, one);
}

void network_text_relocate(
    const struct network_edit *e, const struct network_draft *d, json_t *list, bool are_notes)
{
    json_auto_t *before = json_copy(list);
    struct config_problems *places =
        json_array_size(before) == 0 ? nullptr : calloc(1, sizeof *places);

    if (places == nullptr) {
        return;
    }

    struct relocation r = { .draft = d->value == nullptr ? nullptr : yaml_splice_new(d->text),
                            .before = before,
                            .after = list,
                            .are_notes = are_notes };

    (void)snprintf(r.prefix, sizeof r.prefix, "networks/%u", e->index);
    for (size_t i = 0; i < json_array_size(before); i++) {
        const json_t *one = json_array_get(before, i);
        const struct config_position at = { (unsigned)member_number(one, "line"),
                                            (unsigned)member_number(one, "column") };

        problems_add(places, at, "%s", member_text(one, "text"));
    }
    (void)json_array_clear(list);
    if (yaml_path_of_problems(bytes_of_text(e->text), places, relocate, &r) != 0) {
        (void)json_array_extend(list, before);
    }
    yaml_splice_free(r.draft);
    free(places);
}
