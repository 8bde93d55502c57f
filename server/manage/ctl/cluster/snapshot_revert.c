#include <stdlib.h>

#include "server/config/read_file.h"
#include "server/manage/admin/http/api.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/manage/ctl/output/terminal.h"
#include "server/manage/ctl/settings/settings.h"
#include "server/services/json/member.h"

/* `leasehold snapshot revert`. */

constexpr int ETAG_MAX = 24;

static void print_value(const char *before, const json_t *value)
{
    char *dumped = json_is_string(value) ? nullptr : json_dumps(value, JSON_ENCODE_ANY);
    const char *raw = dumped != nullptr ? dumped : json_string_value(value);
    char *text = raw == nullptr ? nullptr : escape_text(raw);

    (void)printf("%s%s", before, text == nullptr ? "" : text);
    free(text);
    free(dumped);
}

static void print_keys(const char *title, json_t *row)
{
    const char *key = nullptr;
    json_t *value = nullptr;

    json_object_foreach(row, key, value) {
        (void)printf("%s%s", title, key);
        print_value(" ", value);
        title = ", ";
    }
}

static void print_change(const json_t *change)
{
    json_t *backup = json_object_get(change, "backup");

    (void)printf("%s %s", member_text(change, "action"), member_text(change, "kind"));
    print_keys(": ", backup);
    print_keys(
        json_is_null(backup) ? ": " : "\n  instead of: ", json_object_get(change, "current"));
    if (json_is_string(json_object_get(change, "reason"))) {
        print_value("\n  because ", json_object_get(change, "reason"));
    }
    (void)putchar('\n');
}

static long long count_of(const json_t *result, const char *action)
{
    return member_number(json_object_get(result, "counts"), action);
}

static void print_counts(const char *title, const json_t *result)
{
    (void)printf(
        "%s: settings %s; reservations, blocks and labels: %lld added, %lld changed, %lld removed, "
        "%lld skipped\n",
        title,
        json_is_null(json_object_get(result, "settings")) ? "unchanged" : "replaced",
        count_of(result, "add"),
        count_of(result, "change"),
        count_of(result, "remove"),
        count_of(result, "skip"));
}

static void print_plan(const struct ctl_line *line, const json_t *plan)
{
    const json_t *changes = json_object_get(plan, "changes");
    char time[TERMINAL_TIME_MAX];

    print_value("a backup of the cluster ", json_object_get(plan, "cluster"));
    (void)printf(", of %s\n", terminal_time(member_text(plan, "saved_at"), true, time));
    if (member_is_true(plan, "foreign")) {
        (void)puts("warning: it is of another cluster, or older than the restore of this one");
    }
    if (json_is_string(json_object_get(plan, "settings"))) {
        ctl_print_difference(line, member_text(plan, "settings"), line->arguments[0]);
    }
    for (size_t i = 0; i < json_array_size(changes); i++) {
        print_change(json_array_get(changes, i));
    }
    (void)ctl_print_review(json_object_get(plan, "review"), line->arguments[0]);
    print_counts("planned", plan);
}

/* Shows a dry run of @request, and writes its ETag and its verdict. Returns the exit code. */
static int review(
    const struct ctl_line *line,
    struct node_request request,
    char etag[ETAG_MAX],
    bool *ret_is_harmful)
{
    struct node_response answer;

    request.query = "dry-run=yes";

    int exit = node_call(&request, line->arguments[0], &answer);

    if (exit != CTL_DONE) {
        return exit;
    }
    (void)snprintf(etag, ETAG_MAX, "\"%lld\"", member_number(answer.body, "plan"));
    *ret_is_harmful = node_finds_harm(json_object_get(answer.body, "review"));
    if (!ctl_wants_json(line)) {
        print_plan(line, answer.body);
    } else if (line->values[CTL_OPTION_DRY_RUN] != nullptr) {
        exit = ctl_print_json(json_incref(answer.body));
    }
    node_response_deinit(&answer);
    return exit;
}

static int confirm(const struct ctl_line *line)
{
    if (line->values[CTL_OPTION_YES] != nullptr || line->values[CTL_OPTION_FORCE] != nullptr) {
        return CTL_DONE;
    }
    if (!ctl_is_interactive(line)) {
        return ctl_fail(CTL_REFUSED, "nothing is changed; add --yes to revert");
    }
    return ctl_confirm(stdin, "revert to this backup?", false)
               ? CTL_DONE
               : ctl_fail(CTL_REFUSED, "nothing is changed");
}

static int revert(const struct ctl_line *line, struct bytes image)
{
    struct node_request request = {
        .socket = ctl_socket(line),
        .route = REQUEST(revert_to_snapshot),
        .accept = line->values[CTL_OPTION_ACCEPT],
        .body = image,
        .type = "application/octet-stream",
    };
    struct node_response answer;
    char etag[ETAG_MAX];
    bool is_harmful = false;
    int exit = review(line, request, etag, &is_harmful);

    if (exit != CTL_DONE || line->values[CTL_OPTION_DRY_RUN] != nullptr) {
        return exit;
    }
    /* --yes skips the question, and so is no answer to it. */
    if (is_harmful &&
        (line->values[CTL_OPTION_FORCE] != nullptr || line->values[CTL_OPTION_YES] == nullptr)) {
        request.query = "force=yes";
    }
    request.if_match = etag;
    exit = confirm(line);
    if (exit != CTL_DONE) {
        return exit;
    }
    exit = node_call(&request, line->arguments[0], &answer);
    if (exit != CTL_DONE) {
        return exit;
    }
    if (ctl_wants_json(line)) {
        exit = ctl_print_json(json_incref(answer.body));
    } else {
        print_counts("done", answer.body);
    }
    exit = count_of(answer.body, "skip") > 0 ? CTL_REFUSED : exit;
    node_response_deinit(&answer);
    return exit;
}

int ctl_snapshot_revert(const struct ctl_line *line)
{
    const char *path = line->arguments[0];
    uint8_t *image = nullptr;
    size_t n = 0;
    const int r = config_read_file(path, API_BACKUP_MAX, &image, &n);

    if (r != 0) {
        return ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, API_BACKUP_MAX));
    }

    const int exit = revert(line, bytes_of(image, n));

    free(image);
    return exit;
}
