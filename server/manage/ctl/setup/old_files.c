#include "server/manage/ctl/setup/old_files.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/dhcp/io/host.h"
#include "server/manage/ctl/dns/names_key.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/import/import_keys.h"
#include "server/manage/ctl/import/import_lists.h"
#include "server/manage/ctl/import/import_notes.h"
#include "server/manage/ctl/import/import_set.h"
#include "server/manage/ctl/lease/lease_import.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/reservation/reservation_import.h"

/* Each import takes what it can, also a value that cannot work: the old server gave it too. */
static const struct ctl_line partial = { .values[CTL_OPTION_PARTIAL] = "",
                                         .values[CTL_OPTION_FORCE] = "" };

int old_files_recognise(struct old_files *f, const struct ctl_line *asked)
{
    struct host_link links[HOST_LINKS_MAX];
    struct ip4_prefix own[HOST_LINKS_MAX] = { { .length = 0 } };
    unsigned n = 0;

    for (unsigned i = host_links(links); i > 0; i--) {
        if (!links[i - 1].is_private) {
            own[n++] = links[i - 1].subnet;
        }
    }
    return import_set_read(&(struct import_set_source){ &f->charset, asked, own, n }, &f->set);
}

void old_files_deinit(struct old_files *f)
{
    import_set_deinit(&f->set);
}

int old_files_check(const struct old_files *f)
{
    int exit = CTL_DONE;

    if (f->set.lacks_charset) {
        return ctl_fail(
            CTL_REFUSED, "the files are not in UTF-8; next step: choose their encoding");
    }
    for (unsigned i = 0; i < f->set.n; i++) {
        const struct import_file *file = &f->set.at[i];
        char line[sizeof ":4294967295"] = "";

        if (file->refusal_line > 0) {
            (void)snprintf(line, sizeof line, ":%u", file->refusal_line);
        }
        if (file->refusal != nullptr) {
            char *cause = escape_sentence(file->refusal);

            exit =
                ctl_fail(CTL_REFUSED, "%s%s: %s", file->name, line, cause == nullptr ? "" : cause);
            free(cause);
        } else if (file->lacks_columns) {
            exit =
                ctl_fail(CTL_REFUSED, "%s: a column is unclear; next step: choose it", file->name);
        }
    }
    return exit;
}

int old_files_convert(const struct old_files *f, bool pair_serves_alone, char **ret_settings)
{
    const int exit = import_lists_choose_secret(&partial, f->secret_file, f->set.plan);

    if (exit != CTL_DONE) {
        return exit;
    }
    f->set.plan->may_be_pair = true;
    f->set.plan->pair_serves_alone = pair_serves_alone;
    f->set.plan->has_top_keys = true;
    *ret_settings = plan_to_yaml(f->set.plan);
    return *ret_settings != nullptr ? CTL_DONE : ctl_fail(CTL_REFUSED, "out of memory");
}

/* --- the report --- */

void old_files_report(const struct old_files *f)
{
    if (f->set.main != nullptr) {
        import_notes_print(f->set.plan, f->set.name, false);
    }
    for (unsigned i = 0; i < f->set.n; i++) {
        if (f->set.at[i].plan != nullptr) {
            import_notes_print_all(f->set.at[i].plan, f->set.at[i].name, false);
        }
        if (f->set.at[i].router != nullptr) {
            import_notes_print_losses(f->set.at[i].router, f->set.at[i].name, false);
        }
    }
}

/* --- the switch-over --- */

int old_files_store_keys(const struct old_files *f)
{
    char *text = nullptr;
    size_t n = 0;
    FILE *to = open_memstream(&text, &n);

    if (to != nullptr) {
        import_keys_print(to, f->set.plan);
    }

    const int exit = to == nullptr || fclose(to) != 0 ? ctl_fail(CTL_REFUSED, "out of memory")
                     : n > 0                          ? names_key_store(&partial, bytes_of(text, n))
                                                      : CTL_DONE;

    free(text);
    return exit;
}

bool old_files_have_leases(const struct old_files *f)
{
    for (unsigned i = 0; i < f->set.n; i++) {
        if (f->set.at[i].n_leases + f->set.at[i].n_reservations > 0) {
            return true;
        }
    }
    return false;
}

static int import(const struct import_file *file)
{
    if (file->is_table) {
        return reservation_import_table(&partial, file->name, file->table, file->columns);
    }
    import_spare_ipv4(&partial, file->plan);
    import_notes_print_losses(file->plan, file->name, false);

    const int exit = file->role == IMPORT_RESERVATIONS
                         ? reservation_import_plan(&partial, file->name, file->plan)
                         : lease_import_plan(&partial, file->name, file->plan, false);

    return exit == CTL_DONE && file->plan->n_notes[PLAN_PROBLEM] > 0 ? CTL_REFUSED : exit;
}

/* Of two files that disagree, the earlier wins: reservations before leases, and then by name. */
static int by_precedence(const void *a, const void *b)
{
    const struct import_file *x = *(const struct import_file *const *)a;
    const struct import_file *y = *(const struct import_file *const *)b;
    const int order = (x->n_leases > 0) - (y->n_leases > 0);

    return order != 0 ? order : strcmp(x->name, y->name);
}

int old_files_import_leases(const struct old_files *f, bool *ret_is_whole)
{
    const struct import_file *files[IMPORT_FILES_MAX];
    unsigned n = 0;
    int exit = CTL_DONE;

    for (unsigned i = 0; i < f->set.n; i++) {
        if (f->set.at[i].n_leases + f->set.at[i].n_reservations > 0) {
            files[n++] = &f->set.at[i];
        }
    }
    qsort(files, n, sizeof(const struct import_file *), by_precedence);
    for (unsigned i = 0; i < n && exit <= CTL_REFUSED; i++) {
        const int own = import(files[i]);

        exit = own > exit ? own : exit;
    }
    *ret_is_whole = exit == CTL_DONE;
    return exit <= CTL_REFUSED
               ? CTL_DONE
               : ctl_fail(
                     exit, "the cluster lacks old leases, and serves nobody; next step: try again");
}
