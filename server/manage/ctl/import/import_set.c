#include "server/manage/ctl/import/import_set.h"

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "base/utf8.h"
#include "server/config/read_file.h"
#include "server/import/files/import_refuse.h"
#include "server/manage/admin/reservations/reservation_csv.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/import/import_keys.h"
#include "server/manage/ctl/import/import_notes.h"

static_assert((int)CTL_REPEATED_MAX < (int)IMPORT_FILES_MAX, "a set has room for all arguments");

static bool is_kea_leases(const struct import_file *file)
{
    return file->kind->type == RECOGNISED_LEASES && strcmp(file->kind->format, "kea") == 0;
}

/* Refuses the file if it cannot be read. */
static int read_file(struct import_set *set, struct import_file *file)
{
    size_t n = 0;
    const int r = config_read_text(file->name, PLAN_LEASES_TEXT_MAX, &file->buffers[0], &n);

    if (r == 0) {
        file->text = bytes_of(file->buffers[0], n);
    } else {
        import_refuse(
            set,
            file,
            0,
            "%s",
            r == EILSEQ ? "it begins like UTF-16, but is cut off or no text; save it again as UTF-8"
                        : config_read_error(r, PLAN_LEASES_TEXT_MAX));
    }
    file->kind = recognise_file(file->text, r == 0 && reservation_csv_has_header(file->text));
    /* A list whose rows begin with a MAC address and a comma is taken for dnsmasq's. */
    if (r == 0 && file->kind->type == RECOGNISED_UNUSABLE && reservation_csv_is_list(file->text)) {
        file->kind = recognise_file(file->text, true);
    }
    return is_kea_leases(file)
               ? import_read_older_leases(file->name, &file->buffers[1], &file->older)
               : CTL_DONE;
}

static void note_rows(struct import_file *file, struct reservation_csv *csv, const json_t *remarks)
{
    struct reservation_csv_row row;

    for (size_t i = 0; i < json_array_size(remarks); i++) {
        plan_note(file->plan, PLAN_CHANGED, 0, "%s", json_string_value(json_array_get(remarks, i)));
    }
    while (reservation_csv_next(csv, &row)) {
        if (row.fault != NULL) {
            plan_note(file->plan, PLAN_PROBLEM, row.line, "%s", json_string_value(row.fault));
        }
        file->n_reservations += row.fault == NULL;
        json_decref(row.fields);
        json_decref(row.fault);
    }
}

/* Converts a CSV file to UTF-8, and reports the rows that cannot be read. The node judges their
 * values when it imports them. */
static int check_table(struct import_set *set, struct import_file *file)
{
    struct reservation_csv csv;
    size_t n = file->text.n;

    if (!utf8_is_valid(file->text) &&
        config_recode(set->charset.name, &file->buffers[0], &n) != 0) {
        import_refuse(
            set, file, 0, "it is neither UTF-8 nor %s; choose its encoding", set->charset.name);
        return CTL_DONE;
    }
    if (plan_new(&file->plan) != 0) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    file->text = bytes_of(file->buffers[0], n);

    json_t *remarks = json_array();
    json_t *fault = reservation_csv_begin(&csv, file->text, 0, remarks);

    if (fault != NULL) {
        import_refuse(set, file, 0, "%s", json_string_value(fault));
    } else {
        note_rows(file, &csv, remarks);
    }
    json_decref(fault);
    json_decref(remarks);
    return CTL_DONE;
}

static int import_all(
    struct import_set *set,
    const struct import_format *format,
    const struct import_options *options)
{
    int exit =
        import_files(set, format, options) == 0 ? CTL_DONE : ctl_fail(CTL_REFUSED, "out of memory");

    for (unsigned i = 0; i < set->n && exit == CTL_DONE; i++) {
        struct import_file *file = &set->at[i];

        if (file->is_table) {
            exit = check_table(set, file);
        } else if (file->role == IMPORT_LEASES && file->older.n == 0 && is_kea_leases(file)) {
            import_note_no_older_leases(file->plan, file->name);
        }
    }
    return exit;
}

static int read_all(
    const struct ctl_line *line,
    bool is_for_cluster,
    struct import_set *set,
    bool map_used[CTL_WHERE_MAX],
    struct import_options *ret_options)
{
    int exit = import_options_of(line, map_used, ret_options);

    arena_init(&set->arena);
    exit = exit == CTL_DONE ? import_choose_features(line, is_for_cluster, ret_options) : exit;
    for (unsigned i = 0; i < set->n && exit == CTL_DONE; i++) {
        exit = read_file(set, &set->at[i]);
    }
    return exit;
}

int import_set_read(
    const struct ctl_line *line,
    const struct ip4_prefix *own_subnets,
    unsigned n,
    struct import_set *set)
{
    bool map_used[CTL_WHERE_MAX];
    struct import_options options;
    const int exit = read_all(line, true, set, map_used, &options);

    options.own_subnets = own_subnets;
    options.n_own_subnets = n;
    return exit == CTL_DONE ? import_all(set, NULL, &options) : exit;
}

/* --- the commands that only convert --- */

static int check_readable(const struct import_set *set)
{
    for (unsigned i = 0; i < set->n; i++) {
        const struct import_file *file = &set->at[i];

        if (file->refusal != NULL) {
            return ctl_fail(CTL_REFUSED, "%s: %s", file->name, file->refusal);
        }
    }
    return set->n == 1 && set->at[0].text.n == 0
               ? ctl_fail(CTL_REFUSED, "%s: the file is empty", set->at[0].name)
               : CTL_DONE;
}

/* Reports a file that the settings do not have. */
static void note_file(struct plan *p, const struct import_file *file)
{
    p->file = file->name;
    if (file->refusal != NULL) {
        plan_note(p, PLAN_PROBLEM, file->refusal_line, "%s", file->refusal);
    } else if (file->is_table) {
        plan_note(p, PLAN_CHANGED, 0, "its reservations are not in the settings");
        plan_advise(p, "when these are applied: leasehold reservation import %s", file->name);
    } else if (file->role == IMPORT_ROUTER) {
        plan_note(p, PLAN_CHANGED, 0, "a second router: only its static leases are taken");
        plan_advise(p, "leasehold import compare shows what its clients get otherwise");
        for (const struct plan_network *n = file->router->networks; n != NULL; n = n->next) {
            if (n->delay != NULL) {
                plan_note(p, PLAN_CHANGED, n->line, "no node waits as this router did");
                plan_advise(p, "write delay-threshold: [{node: N, value: %s}]", n->delay);
            }
        }
    }
}

int import_set_convert(
    const struct ctl_line *line,
    const struct import_format *format,
    bool is_for_cluster,
    struct import_set *set)
{
    bool map_used[CTL_WHERE_MAX];
    char keys_file[PATH_MAX];
    struct import_options options;
    int exit = read_all(line, is_for_cluster, set, map_used, &options);

    options.keys_file = import_keys_path(line, keys_file);
    exit = exit == CTL_DONE ? check_readable(set) : exit;
    exit = exit == CTL_DONE ? import_all(set, format, &options) : exit;
    if (exit != CTL_DONE) {
        return exit;
    }
    set->plan->pieces = NULL; /* the following lines are those of their files */
    for (unsigned i = 0; i < set->n; i++) {
        note_file(set->plan, &set->at[i]);
    }
    if (is_for_cluster) {
        import_notes_print(set->plan, set->name, true);
    }
    if (set->plan->n_notes[PLAN_PROBLEM] > 0 && line->values[CTL_OPTION_STRICT] != NULL) {
        return ctl_fail(CTL_REFUSED, "there are problems: nothing is made of the file");
    }
    return import_check_maps(set->plan, &options);
}
