#include "server/manage/ctl/import/import_set.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/recode.h"
#include "base/utf8.h"
#include "server/config/read_file.h"
#include "server/import/files/import_refuse.h"
#include "server/manage/admin/reservations/reservation_csv.h"
#include "server/manage/ctl/import/import_ask.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/import/import_keys.h"
#include "server/manage/ctl/import/import_lists.h"
#include "server/manage/ctl/import/import_notes.h"

static_assert(CTL_REPEATED_MAX < IMPORT_FILES_MAX, "a set has room for all arguments");

static bool is_kea_leases(const struct import_file *file)
{
    return file->kind->type == RECOGNISED_LEASES && strcmp(file->kind->format, "kea") == 0;
}

/* How the files of a set that are UTF-16 without a byte order mark get their encoding. */
struct wide_files {
    const struct ctl_line *asked; /* nullptr: the set-up page asks, by @sample */
    const char *charset;          /* as it was given */
    bool is_used;                 /* so that is not the encoding of other text */
    struct charset_sample sample;
};

static int decode_wide(
    struct import_set *set, struct import_file *file, struct wide_files *wide, size_t *n)
{
    struct charset_sample sample = {};
    const char *charset = wide->charset;
    const bool fits = charset_decode_wide(charset, &file->buffers[0], n, &sample);

    wide->is_used |= fits && sample.wide != 0;
    if (wide->asked != nullptr) {
        return import_ask_wide(wide->asked, file->name, &charset, &file->buffers[0], n);
    }
    if (!fits && charset != nullptr) { /* the page has one answer for all files */
        import_refuse(set, file, 0, "it is not in %s; save it again as UTF-8", charset);
    } else if (sample.wide != 0) {
        wide->sample = sample;
    }
    return CTL_DONE;
}

/* Refuses the file if it cannot be read. */
static int read_file(struct import_set *set, struct import_file *file, struct wide_files *wide)
{
    size_t n = 0;
    const int r = config_read_text(file->name, PLAN_LEASES_TEXT_MAX, &file->buffers[0], &n);
    const int exit = r == 0 ? decode_wide(set, file, wide, &n) : CTL_DONE;

    if (exit != CTL_DONE) {
        return exit;
    }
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

    const enum reservation_csv_form form = reservation_csv_form_of(file->text);

    /* Without a known heading, rows that begin with a MAC address and a comma are dnsmasq's. */
    file->kind = recognise_file(file->text, form == RESERVATION_CSV_HEADED);
    if (form == RESERVATION_CSV_PERHAPS && file->kind->type == RECOGNISED_UNKNOWN) {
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
        if (row.fault != nullptr) {
            plan_note(file->plan, PLAN_PROBLEM, row.line, "%s", json_string_value(row.fault));
        }
        file->n_reservations += row.fault == nullptr;
        json_decref(row.fields);
        json_decref(row.fault);
    }
}

/* Sets file->table, or set->lacks_charset. */
static void decode_table(struct import_set *set, struct import_file *file, const char *charset)
{
    uint8_t *recoded = nullptr;
    size_t n = 0;

    if (utf8_is_valid(file->text)) {
        file->table = file->text;
        return;
    }
    charset_sample_add(&set->sample, file->text);
    if (charset == nullptr || recode_to_utf8(charset, file->text, &recoded, &n) != 0) {
        set->lacks_charset = true;
        return;
    }
    free(file->buffers[1]);
    file->buffers[1] = recoded;
    file->table = bytes_of(recoded, n);
}

/* Returns true if --columns is for @file: it is the only table, or it has a question. */
static bool takes_columns(const struct import_set *set, const struct import_file *file)
{
    struct reservation_csv csv;
    unsigned n_tables = 0;

    for (unsigned i = 0; i < set->n; i++) {
        n_tables += set->at[i].is_table;
    }
    json_decref(reservation_csv_begin(&csv, file->table, nullptr, nullptr));
    return n_tables == 1 || csv.asked != nullptr;
}

/* Gives a table the --columns of @line, and the answers to what remains. */
static int choose_columns(
    const struct ctl_line *line, struct import_set *set, struct import_file *file)
{
    const char *given = takes_columns(set, file) ? line->values[CTL_OPTION_COLUMNS] : nullptr;
    char *columns = arena_alloc(&set->arena, IMPORT_COLUMNS_MAX);

    if (columns == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    (void)snprintf(columns, IMPORT_COLUMNS_MAX, "%s", given == nullptr ? "" : given);
    file->columns = columns;
    return import_ask_columns(line, file->name, file->table, columns);
}

/* Reports the rows of a CSV file that cannot be read. The node judges their values when it imports
 * them. */
static int check_table(struct import_set *set, struct import_file *file)
{
    struct reservation_csv csv;

    if (plan_new(&file->plan) != 0) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }

    json_t *remarks = json_array();
    json_t *fault = reservation_csv_begin(&csv, file->table, file->columns, remarks);

    file->lacks_columns = csv.asked != nullptr;
    if (fault == nullptr) {
        note_rows(file, &csv, remarks);
    } else if (!file->lacks_columns) {
        import_refuse(set, file, 0, "%s", json_string_value(fault));
    }
    json_decref(fault);
    json_decref(remarks);
    return CTL_DONE;
}

/* Imports the files, and again after each encoding that the command @asked is told. That may be
 * nullptr. With a @format, no table is read. */
static int import_all(
    const struct ctl_line *asked,
    struct import_set *set,
    const struct import_format *format,
    struct import_options *options)
{
    while (import_files(set, format, options) == 0) {
        FOREACH(file, set->at, set->n) {
            if (file->is_table && format == nullptr) {
                decode_table(set, file, options->charset);
            } else if (file->role == IMPORT_LEASES && file->older.n == 0 && is_kea_leases(file)) {
                import_note_no_older_leases(file->plan, file->name);
            }
        }
        if (!set->lacks_charset || asked == nullptr) {
            return CTL_DONE;
        }

        const int exit = import_ask_charset(
            asked, set->n == 1 ? set->at[0].name : nullptr, &set->sample, &options->charset);

        import_set_reset(set);
        if (exit != CTL_DONE) {
            return exit;
        }
    }
    return ctl_fail(CTL_REFUSED, "out of memory");
}

static int read_options(
    const struct ctl_line *line,
    bool is_for_cluster,
    bool map_used[CTL_WHERE_MAX],
    struct import_options *ret_options)
{
    const int exit = import_options_of(line, map_used, ret_options);

    return exit != CTL_DONE ? exit : import_choose_features(line, is_for_cluster, ret_options);
}

static int read_all(struct import_set *set, struct wide_files *wide, struct import_options *options)
{
    wide->charset = options->charset;
    FOREACH(file, set->at, set->n) {
        const int exit = read_file(set, file, wide);

        if (exit != CTL_DONE) {
            return exit;
        }
    }
    options->charset = wide->is_used ? nullptr : wide->charset;
    return CTL_DONE;
}

int import_set_read(const struct import_set_source *source, struct import_set *set)
{
    const struct ctl_line line = { .values[CTL_OPTION_CHARSET] = *source->charset };
    bool map_used[CTL_WHERE_MAX];
    struct import_options options;
    struct wide_files wide = { .asked = source->asked };
    int exit = read_options(&line, true, map_used, &options);

    arena_init(&set->arena);
    if (exit != CTL_DONE) {
        return exit;
    }
    exit = read_all(set, &wide, &options);
    if (exit != CTL_DONE) {
        return exit;
    }
    options.own_subnets = source->own_subnets;
    options.n_own_subnets = source->n_own_subnets;
    exit = import_all(source->asked, set, nullptr, &options);
    *source->charset = options.charset != nullptr ? options.charset : wide.charset;
    if (exit != CTL_DONE) {
        return exit;
    }
    if (wide.sample.n > 0 && (!wide.is_used || set->sample.n == 0)) {
        set->sample = wide.sample;
        set->lacks_charset = !wide.is_used;
    }
    for (unsigned i = 0; i < set->n && !set->lacks_charset; i++) {
        struct import_file *file = &set->at[i];

        if (file->is_table && source->asked != nullptr) {
            exit = choose_columns(source->asked, set, file);
            if (exit != CTL_DONE) {
                return exit;
            }
        }
        if (file->is_table) {
            exit = check_table(set, file);
            if (exit != CTL_DONE) {
                return exit;
            }
        }
    }
    return CTL_DONE;
}

/* --- the commands that only convert --- */

static int check_readable(const struct import_set *set)
{
    for (unsigned i = 0; i < set->n; i++) {
        const struct import_file *file = &set->at[i];

        if (file->refusal != nullptr) {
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
    if (file->refusal != nullptr) {
        plan_note(p, PLAN_PROBLEM, file->refusal_line, "%s", file->refusal);
    } else if (file->is_table) {
        plan_note(p, PLAN_CHANGED, 0, "its reservations are not in the settings");
        plan_advise(p, "when these are applied: leasehold reservation import %s", file->name);
    } else if (file->role == IMPORT_ROUTER) {
        plan_note(p, PLAN_CHANGED, 0, "a second router: only its static leases are taken");
        plan_advise(p, "leasehold import compare shows what its clients get otherwise");
        for (const struct plan_network *n = file->router->networks; n != nullptr; n = n->next) {
            if (n->delay != nullptr) {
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
    struct wide_files wide = { .asked = line };
    int exit = read_options(line, is_for_cluster, map_used, &options);

    arena_init(&set->arena);
    if (exit != CTL_DONE) {
        return exit;
    }
    exit = read_all(set, &wide, &options);
    if (exit != CTL_DONE) {
        return exit;
    }
    options.keys_file = import_keys_path(line, keys_file);
    exit = check_readable(set);
    if (exit != CTL_DONE) {
        return exit;
    }
    exit = import_all(line, set, format, &options);
    if (exit != CTL_DONE) {
        return exit;
    }
    exit = is_for_cluster ? import_lists_choose_secret(line, nullptr, set->plan) : CTL_DONE;
    if (exit != CTL_DONE) {
        return exit;
    }
    set->plan->pieces = nullptr; /* the following lines are those of their files */
    for (unsigned i = 0; i < set->n; i++) {
        note_file(set->plan, &set->at[i]);
    }
    if (is_for_cluster) {
        import_notes_print(set->plan, set->name, true);
    }
    if (set->plan->n_notes[PLAN_PROBLEM] > 0 && line->values[CTL_OPTION_STRICT] != nullptr) {
        return ctl_fail(CTL_REFUSED, "there are problems: nothing is made of the file");
    }
    return import_check_maps(set->plan, &options);
}
