#ifndef SERVER_CTL_RESERVATION_RESERVATION_IMPORT_H
#define SERVER_CTL_RESERVATION_RESERVATION_IMPORT_H

#include <jansson.h>

#include "server/import/plan/plan.h"
#include "server/manage/ctl/common/command.h"

struct import_counts {
    unsigned n_new, n_changed, n_removed, n_same, n_refused;
    unsigned n_differing; /* neither applied nor refused */
};

/* Prints the last line of an import, or its JSON. @answer is the node's for a CSV file, or NULL,
 * and @results the text of its `results`, or empty. Returns the exit code. */
[[nodiscard]] int reservation_import_report(
    const struct ctl_line *line,
    const struct import_counts *c,
    bool is_done,
    const json_t *answer,
    struct bytes results);

/* `lease import rsc FILE`: imports the static leases of a RouterOS export as reservations. Returns
 * the exit code. */
[[nodiscard]] int ctl_reservation_import(const struct ctl_line *line);

/* The same with the reservations of @plan, which are from the file @path. */
[[nodiscard]] int reservation_import_plan(
    const struct ctl_line *line, const char *path, const struct plan *plan);

/* Does `reservation import` with @text, the CSV file @path in UTF-8. It asks nothing; the chosen
 * @columns may be NULL. */
[[nodiscard]] int reservation_import_table(
    const struct ctl_line *line, const char *path, struct bytes text, const char *columns);

#endif
