#include "server/manage/admin/networks/yaml_update.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/yaml_out.h"

/* --- writing new values --- */

static void emit(struct yaml_out *y, json_t *value)
{
    const char *key = nullptr;
    json_t *inner = nullptr;

    if (json_is_object(value)) {
        yaml_out_map(y, YAML_OUT_FLOW);
        json_object_foreach(value, key, inner) {
            yaml_out_text(y, key);
            emit(y, inner);
        }
        yaml_out_map_end(y);
    } else if (json_is_array(value)) {
        yaml_out_list(y, YAML_OUT_FLOW);
        for (size_t i = 0; i < json_array_size(value); i++) {
            emit(y, json_array_get(value, i));
        }
        yaml_out_list_end(y);
    } else if (json_is_null(value)) {
        yaml_out_null(y);
    } else {
        yaml_out_text(y, json_string_value(value));
    }
}

/* These functions return false when out of memory. */
static bool print_flow(FILE *to, json_t *value)
{
    struct yaml_out *y = yaml_out_new_unwrapped();

    if (y == nullptr) {
        return false;
    }
    emit(y, value);

    AUTO_FREE char *text = yaml_out_end(y);

    (void)yaml_out_free(y);
    return text != nullptr && fprintf(to, "%.*s", (int)strcspn(text, "\n"), text) >= 0;
}

/* Returns true for a list of mappings, and for a mapping that has one. These get lines of their
 * own. */
static bool is_tall(json_t *value)
{
    const char *key = nullptr;
    json_t *inner = nullptr;

    json_object_foreach(value, key, inner) {
        if (is_tall(inner)) {
            return true;
        }
    }
    return json_is_object(json_array_get(value, 0));
}

/* Prints the entries of @value on lines with @indent. The first line has been begun. */
static bool print_block(FILE *to, json_t *value, int indent)
{
    const char *key = nullptr;
    json_t *inner = nullptr;
    bool is_good = true, is_first = true;

    for (size_t i = 0; is_good && i < json_array_size(value); i++) {
        inner = json_array_get(value, i);
        (void)fprintf(to, "%s%*s- ", i == 0 ? "" : "\n", i == 0 ? 0 : indent, "");
        is_good = is_tall(inner) ? print_block(to, inner, indent + 2) : print_flow(to, inner);
    }
    json_object_foreach(value, key, inner) {
        json_auto_t *name = json_string(key);

        (void)fprintf(to, "%s%*s", is_first ? "" : "\n", is_first ? 0 : indent, "");
        is_first = false;
        is_good = is_good && print_flow(to, name);
        if (is_tall(inner)) {
            (void)fprintf(to, ":\n%*s", indent + 2, "");
            is_good = is_good && print_block(to, inner, indent + 2);
        } else {
            (void)fputs(": ", to);
            is_good = is_good && print_flow(to, inner);
        }
    }
    return is_good;
}

enum form { ON_ONE_LINE, BLOCK_OF_ITEM, BLOCK_OF_KEY };

static char *written(json_t *value, enum form form)
{
    AUTO_FREE char *text = nullptr;
    size_t n = 0;
    FILE *to = open_memstream(&text, &n);

    if (to == nullptr) {
        return nullptr;
    }
    (void)fputs(form == BLOCK_OF_KEY ? "\n  " : "", to);

    const bool is_good = form == ON_ONE_LINE ? print_flow(to, value)
                                             : print_block(to, value, form == BLOCK_OF_KEY ? 2 : 0);

    return fclose(to) == 0 && is_good ? TAKE(text) : nullptr;
}

char *yaml_update_write(json_t *value, bool is_block)
{
    return written(value, is_block && json_object_size(value) > 0 ? BLOCK_OF_ITEM : ON_ONE_LINE);
}

static char *written_item(const struct yaml_splice *s, int list, json_t *value)
{
    return yaml_update_write(value, yaml_splice_is_block(s, list) && is_tall(value));
}

/* --- mappings --- */

static bool update_list(struct yaml_splice *s, int list, json_t *former, json_t *value);

static bool have_entries(const json_t *a, const json_t *b)
{
    return (json_object_size(a) > 0 && json_object_size(b) > 0) ||
           (json_array_size(a) > 0 && json_array_size(b) > 0);
}

/* The splice finds a key by its value, and writes a new one as it is given. So a key that needs
 * quotes has them only where it is new. */
static bool set_key(struct yaml_splice *s, int mapping, const char *key, json_t *value)
{
    const bool is_block = yaml_splice_is_block(s, mapping) && is_tall(value);
    json_auto_t *name = json_string(key);
    AUTO_FREE char *quoted = written(name, ON_ONE_LINE);
    AUTO_FREE char *yaml = written(value, is_block ? BLOCK_OF_KEY : ON_ONE_LINE);

    if (quoted == nullptr || yaml == nullptr) {
        return false;
    }
    yaml_splice_set(s, mapping, yaml_splice_find(s, mapping, key) == 0 ? quoted : key, yaml);
    return true;
}

static bool update_mapping(struct yaml_splice *s, int mapping, json_t *former, json_t *value)
{
    const char *key = nullptr;
    json_t *inner = nullptr;
    bool is_good = true, ends_merge = false; /* a merge key would bring back what is to go */

    json_object_foreach(former, key, inner) {
        if (json_object_get(value, key) == nullptr) {
            ends_merge |= yaml_splice_is_merged(s, mapping, key);
            yaml_splice_set(s, mapping, key, nullptr);
        }
    }
    if (ends_merge) {
        yaml_splice_set(s, mapping, "<<", nullptr);
    }
    json_object_foreach(value, key, inner) {
        json_t *old = json_object_get(former, key);
        const int own = yaml_splice_find_own(s, mapping, key);

        if (!is_good || (json_equal(old, inner) && (own != 0 || !ends_merge))) {
            continue;
        }
        if (own == 0 || !have_entries(old, inner)) {
            is_good = set_key(s, mapping, key, inner);
        } else {
            is_good = (json_is_array(old) ? update_list : update_mapping)(s, own, old, inner);
        }
    }
    return is_good;
}

/* --- lists --- */

bool yaml_update_item(struct yaml_splice *s, int list, unsigned i, json_t *former, json_t *value)
{
    const int own = yaml_splice_own_item(s, list, i);

    if (json_equal(former, value)) {
        return true;
    }
    if (own != 0 && json_is_object(former) && have_entries(former, value)) {
        return update_mapping(s, own, former, value);
    }

    AUTO_FREE char *yaml = written_item(s, list, value);

    if (yaml != nullptr) {
        yaml_splice_replace(s, list, i, yaml);
    }
    return yaml != nullptr;
}

/* Returns the text by which @item is known again in the other list, or "". */
static const char *identity_of(const json_t *item)
{
    static const char *const keys[] = { "subnet", "range",   "hw-address", "client-id",
                                        "duid",   "address", "prefix" };
    const char *text = json_string_value(item);

    for (unsigned i = 0; text == nullptr && i < ARRAY_LENGTH(keys); i++) {
        text = json_string_value(json_object_get(item, keys[i]));
    }
    return text == nullptr ? "" : text;
}

/* One of the two lists, while they are compared. */
struct side {
    json_t *items;
    json_t *places; /* the last index of each identity */
    unsigned at, n;
};

static bool side_init(struct side *side, json_t *items)
{
    bool is_good = true;

    *side = (struct side){ items, json_object(), 0, (unsigned)json_array_size(items) };
    for (unsigned i = 0; is_good && i < side->n; i++) {
        const char *identity = identity_of(json_array_get(items, i));

        is_good = json_object_set_new(side->places, identity, json_integer(i)) == 0;
    }
    return is_good;
}

static json_t *next_of(const struct side *side)
{
    return json_array_get(side->items, side->at);
}

/* Returns how far ahead @side has the match of @item, or UINT32_MAX if it has none. */
static uint32_t distance_to(const struct side *side, const json_t *item)
{
    const json_t *place = json_object_get(side->places, identity_of(item));

    return place == nullptr || json_integer_value(place) < side->at
               ? UINT32_MAX
               : (uint32_t)json_integer_value(place) - side->at;
}

enum step { STEP_EDIT, STEP_REMOVE, STEP_INSERT };

/* Keeps each comment with its item. Two items without a match are one that has changed,
 * unless they reserve different addresses. */
static enum step next_step(const struct side *old, const struct side *new)
{
    const json_t *a = next_of(old), *b = next_of(new);

    if (a == nullptr || b == nullptr) {
        return a == nullptr ? STEP_INSERT : STEP_REMOVE;
    }
    if (strcmp(identity_of(a), identity_of(b)) == 0) {
        return STEP_EDIT;
    }

    const uint32_t to_a = distance_to(new, a), to_b = distance_to(old, b);
    const json_t *address = json_object_get(a, "address");

    if (to_a == UINT32_MAX && to_b == UINT32_MAX &&
        (address == nullptr || json_equal(address, json_object_get(b, "address")))) {
        return STEP_EDIT;
    }
    return to_a >= to_b ? STEP_REMOVE : STEP_INSERT;
}

/* Inserts the items of @new from @from up to its next one, before item @i of @list. */
static bool insert_items(
    struct yaml_splice *s, int list, unsigned i, const struct side *new, unsigned from)
{
    for (unsigned k = from; k < new->at; k++) {
        AUTO_FREE char *yaml = written_item(s, list, json_array_get(new->items, k));

        if (yaml == nullptr) {
            return false;
        }
        yaml_splice_insert(s, list, i, yaml);
    }
    return true;
}

static bool update_list(struct yaml_splice *s, int list, json_t *former, json_t *value)
{
    struct side old = {}, new = {};
    bool is_good = side_init(&old, former) && side_init(&new, value);
    unsigned waiting = 0; /* the first new item that waits for one that stays */

    while (is_good && (old.at < old.n || new.at < new.n)) {
        switch (next_step(&old, &new)) {
        case STEP_EDIT:
            is_good = insert_items(s, list, old.at, &new, waiting) &&
                      yaml_update_item(s, list, old.at, next_of(&old), next_of(&new));
            old.at++;
            waiting = ++new.at;
            break;
        case STEP_REMOVE:
            yaml_splice_replace(s, list, old.at++, nullptr);
            break;
        case STEP_INSERT:
            new.at++;
            break;
        }
    }
    json_decref(old.places);
    json_decref(new.places);
    return is_good && insert_items(s, list, old.n, &new, waiting);
}

/* --- lost changes --- */

static bool is_same(const json_t *a, const json_t *b)
{
    return a == b || json_equal(a, b);
}

static bool are_alike(const json_t *a, const json_t *b)
{
    return (json_is_object(a) && json_is_object(b)) || (json_is_array(a) && json_is_array(b));
}

/* Returns a new object with the entries of @value. The items of a list stand under their identity,
 * or under their index. */
static json_t *entries_of(json_t *value, bool by_index)
{
    json_t *entries = json_is_array(value) ? json_object() : json_incref(value);

    for (size_t i = 0; i < json_array_size(value); i++) {
        json_t *item = json_array_get(value, i);
        char index[24];

        (void)snprintf(index, sizeof index, "%zu", i);
        (void)json_object_set(entries, by_index ? index : identity_of(item), item);
    }
    return entries;
}

bool yaml_update_takes_back(json_t *base, json_t *current, json_t *value)
{
    if (is_same(base, current)) {
        return false;
    }
    if (is_same(base, value) || !are_alike(base, current) || !are_alike(base, value)) {
        return is_same(base, value);
    }

    const size_t n = json_array_size(base);
    const bool by_index = json_array_size(current) == n && json_array_size(value) == n;
    json_auto_t *then = entries_of(base, by_index);
    json_auto_t *now = entries_of(current, by_index);
    json_auto_t *next = entries_of(value, by_index);
    const char *key = nullptr;
    json_t *inner = nullptr;
    bool takes_back = false;

    json_object_foreach(then, key, inner) {
        takes_back |=
            yaml_update_takes_back(inner, json_object_get(now, key), json_object_get(next, key));
    }
    json_object_foreach(now, key, inner) {
        takes_back |=
            json_object_get(then, key) == nullptr && json_object_get(next, key) == nullptr;
    }
    return takes_back;
}
