#ifndef SERVER_JSON_ROW_READER_H
#define SERVER_JSON_ROW_READER_H

#include "base/arena.h"

/*
 * Reads the rows of a long list, each a JSON array or object, as cells of text. A tree of each row
 * would take jansson most of a command's time. So it gets only the values that do not stand for
 * themselves, such as strings with escapes.
 */

constexpr int ROW_CELLS_MAX = 256; /* more than a query may have */

struct row_cell {
    const char *text; /* nullptr: null */
    bool is_literal;  /* the JSON of something that is no string, such as a number */
};

/* Begins zeroed. Its contents are valid until the next row is read. */
struct row_reader {
    unsigned n;
    struct row_cell cells[ROW_CELLS_MAX];
    struct bytes names[ROW_CELLS_MAX]; /* of an object's cells; borrowed from its text */
    struct arena texts;
};

/* Reads the row with which @text begins, and moves @text behind it. Returns false if it is
 * malformed or memory has run out. */
[[nodiscard]] bool row_read(struct row_reader *r, struct bytes *text);
void row_reader_deinit(struct row_reader *r);

/* Returns the text of the member @name, or nullptr if that is missing or null. */
const char *row_find(const struct row_reader *r, const char *name);

/* The same, with "" in place of nullptr. */
const char *row_text(const struct row_reader *r, const char *name);

#endif
