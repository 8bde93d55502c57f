#include "server/services/json/items.h"

static bool is_blank(uint8_t c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static struct bytes after_blanks(struct bytes text)
{
    while (text.n > 0 && is_blank(text.at[0])) {
        text = bytes_of(text.at + 1, text.n - 1);
    }
    return text;
}

static struct bytes trimmed(struct bytes text)
{
    while (text.n > 0 && is_blank(text.at[text.n - 1])) {
        text.n--;
    }
    return after_blanks(text);
}

bool items_open(struct bytes text, char open, struct bytes *ret_items)
{
    text = trimmed(text);
    if (text.n < 2 || text.at[0] != (uint8_t)open ||
        text.at[text.n - 1] != (open == '[' ? ']' : '}')) {
        return false;
    }
    text = trimmed(bytes_of(text.at + 1, text.n - 2));
    *ret_items = text.n == 0 ? bytes_of(nullptr, 0) : text;
    return true;
}

/* Returns the offset of the quote that ends the string which begins at @at, or text.n. */
static size_t end_of_string(struct bytes text, size_t at)
{
    for (at++; at < text.n && text.at[at] != '"'; at++) {
        at += text.at[at] == '\\';
    }
    return at < text.n ? at : text.n;
}

/* Returns the offset of the comma or bracket that ends the item which begins at @at, or text.n. */
static size_t end_of_item(struct bytes text, size_t at)
{
    for (size_t depth = 0; at < text.n; at++) {
        const uint8_t c = text.at[at];
        const bool closes = c == ']' || c == '}';

        if (depth == 0 && (closes || c == ',')) {
            return at;
        }
        if (c == '"') {
            at = end_of_string(text, at);
        } else if (c == '[' || c == '{') {
            depth++;
        } else if (closes) {
            depth--;
        }
    }
    return text.n;
}

bool items_next(struct bytes *items, struct bytes *ret_item)
{
    if (items->at == nullptr) {
        return false;
    }

    size_t at = end_of_item(*items, 0);

    while (at < items->n && items->at[at] != ',') { /* a stray bracket spoils only its item */
        at = end_of_item(*items, at + 1);
    }
    *ret_item = trimmed(bytes_of(items->at, at));
    *items = at < items->n ? bytes_of(items->at + at + 1, items->n - at - 1) : bytes_of(nullptr, 0);
    return true;
}

struct bytes items_take(struct bytes *text)
{
    const struct bytes item = bytes_of(text->at, end_of_item(*text, 0));

    *text = bytes_slice(*text, item.n, SIZE_MAX);
    return trimmed(item);
}

bool items_skip(struct bytes *text, char mark)
{
    *text = after_blanks(*text);
    if (text->n == 0 || text->at[0] != (uint8_t)mark) {
        return false;
    }
    *text = after_blanks(bytes_of(text->at + 1, text->n - 1));
    return true;
}

static bool is_plain(uint8_t c)
{
    return c >= ' ' && c <= '~' && c != '"' && c != '\\';
}

size_t items_plain_length(struct bytes text)
{
    size_t n = 0;

    while (n < text.n && is_plain(text.at[n])) {
        n++;
    }
    return n;
}

bool items_is_plain(struct bytes text)
{
    return items_plain_length(text) == text.n;
}
