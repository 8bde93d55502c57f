#include "server/manage/ctl/import/import_file.h"

#include <errno.h>
#include <iconv.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/err.h"
#include "base/recode.h"
#include "base/strbuf.h"
#include "server/config/read_file.h"
#include "server/import/export/export.h"
#include "server/import/export/rsc_out.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/settings_text.h"
#include "server/manage/ctl/import/import_ask.h"
#include "server/manage/ctl/import/import_notes.h"
#include "server/manage/ctl/output/escape.h"
#include "server/services/json/member.h"

constexpr int NAMES_MAX = 500; /* octets of the list of names in an error message */

/* Returns true if each --map has the form THEIRS=OURS; else prints an error. */
static bool are_maps(const struct ctl_line *line)
{
    for (unsigned i = 0; i < line->n_map; i++) {
        const char *equals = strchr(line->map[i], '=');

        if (equals == nullptr || equals == line->map[i] || equals[1] == '\0') {
            (void)ctl_fail(0, "--map %s: expected THEIRS=OURS", line->map[i]);
            return false;
        }
    }
    return true;
}

static bool maps_to_network(const char *map, const struct settings *settings)
{
    for (unsigned i = 0; i < settings->n_networks; i++) {
        if (rsc_maps_to(map, settings->networks[i].name)) {
            return true;
        }
    }
    return false;
}

static bool can_write(const char *charset)
{
    AUTO_FREE uint8_t *text = nullptr;
    size_t n = 0;

    return recode_from_utf8(charset, bytes_of_text("a"), &text, &n) == 0 && n == 1;
}

int import_check_way_back(const struct ctl_line *line, bool is_rsc, const struct settings *settings)
{
    const char *charset = line->values[CTL_OPTION_CHARSET];

    if (line->n_map > 0 && !is_rsc) {
        return ctl_fail(CTL_USAGE, "--map needs --format rsc");
    }
    if (charset != nullptr && !is_rsc) {
        return ctl_fail(CTL_USAGE, "--charset is only for a script for RouterOS");
    }
    if (charset != nullptr && !can_write(charset)) {
        return ctl_fail(
            CTL_USAGE, "--charset %s: expected an encoding like utf-8 or windows-1251", charset);
    }
    if (!are_maps(line)) {
        return CTL_USAGE;
    }
    for (unsigned i = 0; settings != nullptr && i < line->n_map; i++) {
        if (!maps_to_network(line->map[i], settings)) {
            return ctl_fail(
                CTL_REFUSED,
                "--map %s: the settings have no network %s",
                line->map[i],
                strchr(line->map[i], '=') + 1);
        }
    }
    return CTL_DONE;
}

bool import_is_charset(const char *name)
{
    iconv_t from = iconv_open("UTF-8", name);

    if (from == (iconv_t)-1) {
        (void)ctl_fail(0, "--charset %s: no such encoding; iconv -l lists them", name);
        return false;
    }
    return iconv_close(from) == 0;
}

static struct instant now(void)
{
    return (struct instant){ (int64_t)time(nullptr) * 1000 };
}

int import_check_maps(const struct plan *plan, const struct import_options *options)
{
    char names[NAMES_MAX];
    struct strbuf list = strbuf_of(names, sizeof names);
    int exit = CTL_DONE;

    for (const struct plan_name *m = plan->mappable; m != nullptr; m = m->next) {
        strbuf_printf(&list, "%s%s", list.n == 0 ? "; it has: " : ", ", m->name);
    }

    char *shown = escape_text(names);

    for (unsigned i = 0; i < options->n_map; i++) {
        if (!options->map_used[i]) {
            exit = ctl_fail(
                CTL_REFUSED,
                "--map %s: the file has nothing of that name%s",
                options->map[i],
                shown == nullptr ? "" : shown);
        }
    }
    free(shown);
    return exit;
}

/* Appends the file whose name is @path plus @suffix to *@ret_text. Returns 0 or an errno. */
static int add_file(const char *path, const char *suffix, uint8_t **ret_text, size_t *ret_n)
{
    char whole[PATH_MAX];
    uint8_t *text = nullptr;
    uint8_t *joined = nullptr;
    size_t n = 0;
    int r = snprintf(whole, sizeof whole, "%s%s", path, suffix) >= (int)sizeof whole
                ? ENOENT
                : config_read_text(whole, PLAN_LEASES_TEXT_MAX, &text, &n);

    if (r == 0) {
        joined = realloc(*ret_text, *ret_n + n + 1);
        r = joined == nullptr ? ERR_NOMEM : 0;
    }
    if (joined != nullptr) {
        memcpy(joined + *ret_n, text, n);
        joined[*ret_n + n] = '\n';
        *ret_text = joined;
        *ret_n += n + 1;
    }
    free(text);
    return r;
}

int import_read_older_leases(const char *path, uint8_t **ret_text, struct bytes *ret_older)
{
    size_t n = 0;
    int r = 0;

    r = add_file(path, ".completed", ret_text, &n);
    if (r == ENOENT) {
        r = add_file(path, ".2", ret_text, &n);
        r = r == ENOENT || r == 0 ? add_file(path, ".1", ret_text, &n) : r;
    }
    if (r != ENOENT && r != 0) {
        return ctl_fail(CTL_REFUSED, "%s.*: %s", path, config_read_error(r, PLAN_LEASES_TEXT_MAX));
    }
    *ret_older = bytes_of(*ret_text, n);
    return CTL_DONE;
}

void import_note_no_older_leases(struct plan *p, const char *path)
{
    plan_note(
        p,
        PLAN_CHANGED,
        0,
        "Kea has its older leases in %s.2 or %s.completed; there is none beside this file: if the "
        "old server has one, copy it too and import again",
        path,
        path);
}

/* The cluster that is to get the settings. Without one, it is a new cluster. */
struct import_target {
    bool pair_serves_alone; /* its settings have that key, which an import must not drop */
    unsigned n_voters;
    struct ip4 servers[IMPORT_NODES_MAX];
    unsigned n_servers;
};

static struct import_target target_of(const json_t *status)
{
    const json_t *members = json_object_get(status, "members");
    struct import_target target = {
        .pair_serves_alone = member_is_true(json_object_get(status, "holds"), "pair_serves_alone"),
    };

    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        const char *endpoint = member_text(member, "address");
        char address[IP4_TEXT_MAX];

        (void)snprintf(address, sizeof address, "%.*s", (int)strcspn(endpoint, ":"), endpoint);
        target.n_voters += strcmp(member_text(member, "role"), "voter") == 0;
        if (target.n_servers < IMPORT_NODES_MAX && !member_is_true(member, "witness") &&
            ip4_parse(address, &target.servers[target.n_servers])) {
            target.n_servers++;
        }
    }
    return target;
}

static struct import_target ask_target(const struct ctl_line *line)
{
    struct import_target target = target_of(nullptr);
    struct node_response answer;

    if (node_get_status(ctl_socket(line), NODE_QUIET, &answer) == CTL_DONE) {
        target = target_of(answer.body);
        node_response_deinit(&answer);
    }
    return target;
}

int import_choose_features(
    const struct ctl_line *line, bool is_for_cluster, struct import_options *options)
{
    const char *given = line->values[CTL_OPTION_NAMES];
    const struct import_target target = is_for_cluster ? ask_target(line) : target_of(nullptr);

    options->account = line->values[CTL_OPTION_ACCOUNT];
    options->may_be_pair = target.n_voters == 2;
    options->pair_serves_alone = target.pair_serves_alone;
    options->n_nodes = target.n_servers;
    memcpy(options->nodes, target.servers, sizeof options->nodes);
    if (given != nullptr && strcmp(given, "no") == 0) {
        options->why_no_names = "you said --names no";
    } else if (given != nullptr && strcmp(given, "yes") != 0) {
        return ctl_fail(CTL_USAGE, "--names: expected yes or no");
    }
    return CTL_DONE;
}

void import_spare_ipv4(const struct ctl_line *line, struct plan *p)
{
    struct settings_file *file = plan_has_both_families(p) ? ctl_try_settings(line) : nullptr;

    if (file != nullptr && !export_has_ipv6(&file->value)) {
        plan_drop_ipv6(p);
    }
    (void)settings_file_free(file);
}

int import_options_of(
    const struct ctl_line *line, bool map_used[CTL_WHERE_MAX], struct import_options *ret_options)
{
    const char *charset = line->values[CTL_OPTION_CHARSET];

    memset(map_used, 0, CTL_WHERE_MAX * sizeof *map_used);
    *ret_options = (struct import_options){ .charset = charset,
                                            .map = line->map,
                                            .n_map = line->n_map,
                                            .map_used = map_used,
                                            .now = now() };
    return are_maps(line) && (charset == nullptr || import_is_charset(charset)) ? CTL_DONE
                                                                                : CTL_USAGE;
}

/* Returns the exit code. *@ret_plan may be set even on failure. */
static int make_plan(
    const struct ctl_line *line,
    const struct import_format *format,
    struct bytes text,
    struct import_options options,
    struct plan **ret_plan)
{
    const bool has_comments = import_format_by_name(format->name) == format;

    while (import_plan(format, text, &options, ret_plan) == 0) {
        if (!has_comments || !(*ret_plan)->lacks_charset) {
            return CTL_DONE;
        }

        const int exit =
            import_ask_charset(line, options.name, &(*ret_plan)->sample, &options.charset);

        if (exit != CTL_DONE) {
            return exit;
        }
        *ret_plan = plan_free(*ret_plan);
    }
    return ctl_fail(CTL_REFUSED, "out of memory");
}

/* The same for the file at options.name. */
static int read_plan(
    const struct ctl_line *line,
    const struct import_format *format,
    size_t max,
    struct import_options options,
    struct plan **ret_plan)
{
    const char *path = options.name;
    const bool is_kea = format == lease_format_by_name("kea") && strcmp(path, "-") != 0;
    struct bytes *older = &options.extra_files[0].text;
    uint8_t *beside = nullptr;
    uint8_t *text = nullptr;
    size_t n = 0;
    const int r = config_read_text(path, max, &text, &n);
    int exit = r != 0   ? ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, max))
               : is_kea ? import_read_older_leases(path, &beside, older)
                        : CTL_DONE;

    if (exit == CTL_DONE) {
        exit = import_ask_wide(line, path, &options.charset, &text, &n);
    }
    if (exit == CTL_DONE) {
        exit = make_plan(line, format, bytes_of(text, n), options, ret_plan);
    }
    if (exit == CTL_DONE && is_kea && older->n == 0) {
        import_note_no_older_leases(*ret_plan, path);
    }
    free(beside);
    free(text);
    return exit;
}

int import_file_read(
    const struct ctl_line *line,
    const struct import_format *format,
    const char *path,
    size_t max,
    struct plan **ret_plan)
{
    bool map_used[CTL_WHERE_MAX];
    struct import_options options;
    int exit = import_options_of(line, map_used, &options);

    if (exit != CTL_DONE) {
        return exit;
    }
    options.is_for_hosts = true;
    options.name = path;
    exit = read_plan(line, format, max, options, ret_plan);
    if (exit != CTL_DONE) {
        return exit;
    }
    import_spare_ipv4(line, *ret_plan);
    import_notes_print(*ret_plan, path, true);
    if ((*ret_plan)->n_notes[PLAN_PROBLEM] > 0 && line->values[CTL_OPTION_PARTIAL] == nullptr) {
        return ctl_fail(
            CTL_REFUSED,
            "there are problems: nothing is made of the file; next step: correct these lines, or "
            "import the others with --partial");
    }
    return import_check_maps(*ret_plan, &options);
}
