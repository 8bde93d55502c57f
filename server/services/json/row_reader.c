#include "server/services/json/row_reader.h"

#include <string.h>

#include "base/own.h"
#include "server/services/json/items.h"
#include "server/services/json/real.h"

static bool keep(struct row_reader *r, struct bytes text, bool is_literal)
{
    char *copy = arena_alloc(&r->texts, text.n + 1);

    if (copy == nullptr) {
        return false;
    }
    memcpy(copy, text.at, text.n);
    copy[text.n] = '\0';
    r->cells[r->n++] = (struct row_cell){ copy, is_literal };
    return true;
}

/* Takes a string without escapes from the beginning of @text, if one is there. */
static bool take_plain(struct bytes *text, struct bytes *ret_content)
{
    if (text->n == 0 || text->at[0] != '"') {
        return false;
    }

    const size_t end = 1 + items_plain_length(bytes_slice(*text, 1, SIZE_MAX));

    if (end == text->n || text->at[end] != '"') {
        return false;
    }
    *ret_content = bytes_of(text->at + 1, end - 1);
    *text = bytes_slice(*text, end + 1, SIZE_MAX);
    return true;
}

static bool is_digits(struct bytes json)
{
    size_t n = 0;

    while (n < json.n && json.at[n] >= '0' && json.at[n] <= '9') {
        n++;
    }
    return n > 0 && n == json.n;
}

static bool decode(struct row_reader *r, struct bytes json)
{
    json_auto_t *value = json_loadb((const char *)json.at, json.n, JSON_DECODE_ANY, nullptr);

    if (json_is_string(value)) {
        return keep(r, bytes_of_text(json_string_value(value)), false);
    }

    AUTO_FREE char *dumped = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SHORT_REALS);

    return dumped != nullptr && keep(r, bytes_of_text(dumped), true);
}

static bool read_cell(struct row_reader *r, struct bytes *text)
{
    struct bytes content;

    if (take_plain(text, &content)) {
        return keep(r, content, false);
    }

    const struct bytes json = items_take(text);

    if (bytes_equal(json, bytes_of_text("null"))) {
        r->cells[r->n++] = (struct row_cell){};
        return true;
    }
    return is_digits(json) || bytes_equal(json, bytes_of_text("true")) ? keep(r, json, true)
                                                                       : decode(r, json);
}

/* The API has no name that needs an escape. */
static bool read_name(struct row_reader *r, struct bytes *text)
{
    return take_plain(text, &r->names[r->n]) && items_skip(text, ':');
}

bool row_read(struct row_reader *r, struct bytes *text)
{
    const bool is_object = items_skip(text, '{');
    const char end = is_object ? '}' : ']';

    r->n = 0;
    arena_reset(&r->texts);
    if (!is_object && !items_skip(text, '[')) {
        return false;
    }
    if (items_skip(text, end)) {
        return true;
    }
    do {
        if (r->n == ROW_CELLS_MAX) {
            return false;
        }
        r->names[r->n] = (struct bytes){};
        if ((is_object && !read_name(r, text)) || !read_cell(r, text)) {
            return false;
        }
    } while (items_skip(text, ','));
    return items_skip(text, end);
}

void row_reader_deinit(struct row_reader *r)
{
    arena_deinit(&r->texts);
}

const char *row_find(const struct row_reader *r, const char *name)
{
    const struct bytes wanted = bytes_of_text(name);

    for (unsigned i = 0; i < r->n; i++) {
        if (bytes_equal(r->names[i], wanted)) {
            return r->cells[i].text;
        }
    }
    return nullptr;
}

const char *row_text(const struct row_reader *r, const char *name)
{
    const char *text = row_find(r, name);

    return text == nullptr ? "" : text;
}
