#ifndef SERVER_CTL_API_PAGES_H
#define SERVER_CTL_API_PAGES_H

#include <jansson.h>
#include <stdio.h>

#include "base/bytes.h"
#include "server/manage/ctl/common/command.h"
#include "server/services/json/row_reader.h"

/* Fetches a list from the API page by page, selected by the command's --where options. */
struct pages {
    const struct ctl_request *route;
    const char *query;   /* what each request begins with, or nullptr */
    const char *columns; /* those that are needed, with commas between; nullptr: all */
    const char *member;  /* the array in the response: "reservations" */
    uint64_t limit;      /* of rows; 0: all */

    /* The first of these that is set gets each row: as cells, as a tree, or as its JSON text. It
     * returns false to abort, and prints its own error. take_cells() is called while the page
     * arrives, so it must not wait for a reader of the output. */
    bool (*take_cells)(void *data, const struct row_reader *row);
    bool (*take)(void *data, const json_t *row);
    bool (*take_text)(void *data, struct bytes row);
    void *data;
};

/* Returns the exit code. */
[[nodiscard]] int pages_read(const struct ctl_line *line, const struct pages *p);

/* Prints the rows to @to as a JSON array, a row on each line. Returns the exit code. */
[[nodiscard]] int pages_print_json(const struct ctl_line *line, struct pages p, FILE *to);

#endif
