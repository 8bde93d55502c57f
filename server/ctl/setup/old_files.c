#include "server/ctl/setup/old_files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "server/config/read_file.h"
#include "server/ctl/api/settings_text.h"
#include "server/ctl/import/import_notes.h"
#include "server/ctl/output/table.h"
#include "server/ctl/setup/self.h"
#include "server/import/compare/compare.h"

enum { FD_PATH_MAX = 32 };

static struct import_options usual_options(void)
{
    return (struct import_options){ .charset = "windows-1252",
                                    .now = { (int64_t)time(NULL) * 1000 } };
}

/* --- recognition: the reader that takes the most from a file is the right one --- */

/* The leases of a RouterOS count even if none is bound, as on a standby router. */
static bool is_rest_list(struct bytes text, const struct import_options *o)
{
    CLEANUP(plan_freep) struct plan *p = NULL;

    return plan_new(&p) == 0 && lease_format_by_name("rest")->read(p, text, o) == 0 &&
           p->n_notes[PLAN_PROBLEM] == 0;
}

static void find_leases(struct old_file *file, struct bytes text, const struct import_options *o)
{
    for (unsigned i = 0; i < lease_n_formats; i++) {
        CLEANUP(plan_freep) struct plan *p = NULL;

        if (plan_new(&p) == 0 && lease_formats[i].read(p, text, o) == 0 &&
            p->n_leases > file->n_leases) {
            file->leases = &lease_formats[i];
            file->n_leases = p->n_leases;
        }
    }
    if (file->leases == NULL && is_rest_list(text, o)) {
        file->leases = lease_format_by_name("rest");
    }
}

static void find_settings(struct old_file *file, struct bytes text, const struct import_options *o)
{
    unsigned most = 0;

    for (unsigned i = 0; i < import_n_formats && text.n <= PLAN_TEXT_MAX; i++) {
        CLEANUP(plan_freep) struct plan *p = NULL;
        const struct import_format *format = &import_formats[i];

        if ((o->extra_files[0].text.n == 0 || format->read == import_openwrt) &&
            plan_new(&p) == 0 && import_configuration(p, format, text, o) == 0 &&
            p->networks != NULL && (file->settings == NULL || p->n_notes[PLAN_TAKEN] > most)) {
            file->settings = format;
            most = p->n_notes[PLAN_TAKEN];
        }
    }
}

/* Names the lines of a lease file that are lost. A JSON list without any lease is taken for that of
 * RouterOS. */
static void report_losses(const struct old_file *file, struct bytes text)
{
    CLEANUP(plan_freep) struct plan *p = NULL;
    const bool is_list = file->leases == NULL && text.n > 0 && text.at[0] == '[';
    const struct import_format *format = is_list ? lease_format_by_name("rest") : file->leases;
    struct import_options options = usual_options();

    options.is_for_hosts = true;
    if (format != NULL && plan_new(&p) == 0 && format->read(p, text, &options) == 0) {
        import_notes_print_losses(p, file->path);
    }
}

static void recognise(struct old_files *f, unsigned i, const struct bytes *texts)
{
    struct old_file *file = &f->at[i];
    struct import_options options = usual_options();

    options.is_for_hosts = true;
    find_leases(file, texts[i], &options);
    options.is_for_hosts = false;
    find_settings(file, texts[i], &options);

    /* OpenWrt has its subnets in a second file. */
    for (unsigned k = 0; k < f->n && file->settings == NULL && file->leases == NULL; k++) {
        if (k != i && texts[k].n <= PLAN_TEXT_MAX) {
            options.extra_files[0] = (struct import_extra_file){ texts[k], f->at[k].path };
            find_settings(file, texts[i], &options);
        }
    }
    f->main = f->main == NULL && file->settings != NULL ? file : f->main;
}

/* Returns whether @file belongs to the main configuration, as that for IPv6 does. */
static bool is_part(const struct old_files *f, const struct old_file *file)
{
    const struct import_format *format = f->main == NULL ? NULL : f->main->settings;

    return format != NULL && file != f->main && file->leases == NULL &&
           (file->settings == NULL || file->settings == format) &&
           (format->read == import_kea || format->read == import_dhcpd ||
            format->read == import_openwrt);
}

static bool is_second_router(const struct old_files *f, const struct old_file *file)
{
    return file != f->main && file->settings != NULL && file->settings->read == import_rsc;
}

static int check_use(const struct old_files *f, const struct old_file *file)
{
    if (file == f->main || file->leases != NULL || is_part(f, file) || is_second_router(f, file)) {
        return CTL_DONE;
    }
    return ctl_fail(
        CTL_REFUSED,
        "the file %s %s; next step: leave it out, or export it again",
        file->path,
        file->settings != NULL
            ? "is a second configuration"
            : "is damaged, or has neither subnets nor leases of a known DHCP server");
}

int old_files_recognise(struct old_files *f)
{
    uint8_t *buffers[OLD_FILES_MAX] = { NULL };
    struct bytes texts[OLD_FILES_MAX] = { 0 };
    int exit = CTL_DONE;

    for (unsigned i = 0; i < f->n && exit == CTL_DONE; i++) {
        const char *path = f->at[i].path;
        size_t n = 0;
        const int r = config_read_text(path, PLAN_LEASES_TEXT_MAX, &buffers[i], &n);

        texts[i] = bytes_of(buffers[i], n);
        if (r != 0) {
            exit =
                ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, PLAN_LEASES_TEXT_MAX));
        }
    }
    for (unsigned i = 0; i < f->n && exit == CTL_DONE; i++) {
        recognise(f, i, texts);
        report_losses(&f->at[i], texts[i]);
    }
    for (unsigned i = 0; i < f->n; i++) {
        exit = exit == CTL_DONE ? check_use(f, &f->at[i]) : exit;
        free(buffers[i]);
    }
    return exit;
}

/* --- the imports --- */

/* Returns a file in memory with its path, or -1 after printing an error. */
static int open_scratch(char ret_path[FD_PATH_MAX])
{
    const int fd = memfd_create("settings", MFD_CLOEXEC);

    (void)snprintf(ret_path, FD_PATH_MAX, "/proc/self/fd/%d", fd);
    return fd >= 0 ? fd : ctl_fail(-1, "no scratch file: %s", strerror(errno));
}

int old_files_convert(const struct old_files *f, char **ret_settings)
{
    const char *words[SELF_WORDS_MAX] = { "import", f->main->settings->name, "--", f->main->path };
    char path[FD_PATH_MAX];
    const int fd = open_scratch(path);
    uint8_t *text = NULL;
    size_t n = 0;

    if (fd < 0) {
        return CTL_REFUSED;
    }
    for (unsigned i = 0, n_words = 4; i < f->n; i++) {
        if (is_part(f, &f->at[i])) {
            words[n_words++] = f->at[i].path;
        }
    }

    /* The import also prints settings that it refuses, so that they can be corrected. */
    const bool has_text =
        self_run(words, fd) <= CTL_REFUSED && ctl_read_text(path, &text, &n) && n > 0;

    *ret_settings = has_text ? strndup((const char *)text, n) : NULL;
    free(text);
    (void)close(fd);
    return *ret_settings == NULL ? CTL_REFUSED : CTL_DONE;
}

static void compare(const struct old_file *file, const struct settings_file *settings)
{
    CLEANUP(plan_freep) struct plan *p = NULL;
    const struct import_options options = usual_options();
    struct compare_result result = { .rows = NULL };
    uint8_t *text = NULL;
    size_t n = 0;
    int r = config_read_text(file->path, PLAN_TEXT_MAX, &text, &n);

    r = r == 0 ? plan_new(&p) : r;
    r = r == 0 ? import_configuration(p, file->settings, bytes_of(text, n), &options) : r;
    r = r == 0 ? compare_settings(p, settings->encoded, &result) : r;
    free(text);
    if (r != 0) {
        (void)ctl_fail(0, "%s could not be compared with the settings", file->path);
        return;
    }
    import_notes_print_losses(p, file->path);
    (void)ctl_fail(
        0, "%s: adds only its static leases; differences before that: %u", file->path, result.n);
    for (const struct compare_row *d = result.rows; d != NULL; d = d->next) {
        table_print_error(
            "",
            plan_text(
                p,
                "%s, %s: had %s %s, the settings give %s",
                d->subnet,
                d->clients,
                d->what,
                d->had,
                d->has));
    }
}

void old_files_compare(const struct old_files *f, const char *settings)
{
    for (unsigned i = 0; i < f->n; i++) {
        CLEANUP(settings_file_freep) struct settings_file *parsed = NULL;

        if (is_second_router(f, &f->at[i]) &&
            ctl_parse_settings(bytes_of_text(settings), "network.yaml", &parsed) == CTL_DONE) {
            compare(&f->at[i], parsed);
        }
    }
}

bool old_files_have_leases(const struct old_files *f)
{
    for (unsigned i = 0; i < f->n; i++) {
        if (f->at[i].n_leases > 0 || is_second_router(f, &f->at[i])) {
            return true;
        }
    }
    return false;
}

/* Returns the graver of @exit and the import's exit code. */
static int import(int exit, const char *format, const char *path)
{
    const int own =
        self_run(SELF_WORDS("lease", "import", "--partial", "--", format, path), STDERR_FILENO);

    return own > exit ? own : exit;
}

int old_files_import_leases(const struct old_files *f, bool *ret_is_whole)
{
    int exit = CTL_DONE;

    for (unsigned i = 0; i < f->n; i++) {
        exit = is_second_router(f, &f->at[i]) ? import(exit, "rsc", f->at[i].path) : exit;
    }
    for (unsigned i = 0; i < f->n; i++) {
        exit = f->at[i].n_leases > 0 ? import(exit, f->at[i].leases->name, f->at[i].path) : exit;
    }
    *ret_is_whole = exit == CTL_DONE;
    return exit <= CTL_REFUSED
               ? CTL_DONE
               : ctl_fail(
                     exit, "the cluster lacks old leases, and serves nobody; next step: try again");
}
