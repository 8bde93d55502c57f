#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/own.h"
#include "server/config/settings_notes.h"
#include "server/manage/ctl/api/change.h"
#include "server/manage/ctl/api/find_node.h"
#include "server/manage/ctl/api/listing.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/manage/ctl/output/review_text.h"
#include "server/manage/ctl/settings/settings.h"
#include "server/manage/ctl/settings/settings_outdated.h"
#include "server/services/json/member.h"

/* `leasehold settings apply`, `rollback`, `show` and `history`. */

constexpr int SETTINGS_QUERY_MAX = 1200;
constexpr int ETAG_MAX = 24;
constexpr int UNCONFIRMED_CLIENTS_MAX = 3; /* affected clients that need no confirmation */

/* --- apply and roll back --- */

static void print_examples(const json_t *forecast, const char *effect, const char *sentence)
{
    json_t *list = json_object_get(json_object_get(forecast, "examples"), effect);
    long long n = (long long)json_integer_value(json_object_get(forecast, effect));
    size_t i = 0;
    json_t *e = nullptr;

    json_array_foreach(list, i, e) {
        const char *address = json_string_value(json_object_get(e, "address"));
        const char *to = json_string_value(json_object_get(e, "to"));

        (void)printf(
            "  %s %s%s%s\n",
            address == nullptr ? "" : address,
            sentence,
            to == nullptr ? "" : " ",
            to == nullptr ? "" : to);
    }
    if (n > (long long)json_array_size(list)) {
        (void)printf("  and %lld more\n", n - (long long)json_array_size(list));
    }
}

/* The notes on whole settings need no node, so they appear whatever it answers. */
static void print_notes(const struct settings_put *put)
{
    struct config_problems *problems =
        put->network != nullptr ? nullptr : calloc(1, sizeof *problems);
    struct settings_file *settings = nullptr;

    if (problems != nullptr && settings_file_parse(put->text, problems, &settings) == 0 &&
        settings_notes(settings, put->text, problems) == 0) {
        ctl_print_notes(problems, put->name);
    }
    settings = settings_file_free(settings);
    free(problems);
}

/* Those on one network depend on the other settings, so they come from the node. */
static void print_network_notes(const struct settings_put *put, const json_t *answer)
{
    if (put->network != nullptr) {
        node_print_places(json_object_get(answer, "notes"), put->name, "note: ");
    }
}

static void print_forecast(const json_t *forecast, const char *begin)
{
    long long n_until_boot = member_number(forecast, "until_boot");
    long long n_by_class = member_number(forecast, "by_class");

    (void)printf(
        "%sof the clients that hold an address it moves %lld, refuses %lld at"
        " their next renewal, no longer serves %lld, and leaves %lld as they are\n",
        begin,
        member_number(forecast, "moves"),
        member_number(forecast, "refused"),
        member_number(forecast, "dropped"),
        member_number(forecast, "stays"));
    if (member_number(forecast, "stays") > 0) {
        (void)printf(
            "those left as they are keep their address, and get new values when they renew\n");
    }
    if (n_until_boot > 0) {
        (void)printf(
            "%lld keep their address as long as they renew it, and get another one when they start "
            "again\n",
            n_until_boot);
    }
    if (n_by_class > 0) {
        (void)printf(
            "%lld may lose their address: that depends on their classes, which a lease does not "
            "tell\n",
            n_by_class);
    }
    if (member_number(forecast, "rebinds") > 0) {
        (void)printf(
            "the server DUID changes: the clients of %lld IPv6 leases renew in vain until they "
            "rebind; to spare them that, add %s to former-duids\n",
            member_number(forecast, "rebinds"),
            json_string_value(json_object_get(forecast, "lost_duid")));
    }
    print_examples(forecast, "moves", "moves to");
    print_examples(forecast, "refused", "is refused");
    print_examples(forecast, "dropped", "is no longer served");
    print_examples(forecast, "until_boot", "is kept until its client starts again");
    print_examples(forecast, "by_class", "depends on the classes of its client");
}

static void print_applied(const struct ctl_line *line, const json_t *answer)
{
    (void)printf(
        "%ssettings %lld are active (log index %lld)\n",
        json_is_true(json_object_get(answer, "unchanged")) ? "unchanged: " : "",
        (long long)json_integer_value(json_object_get(answer, "version")),
        (long long)json_integer_value(json_object_get(answer, "index")));
    ctl_warn_of_lagging(line, answer);
}

/* Returns the stream to read a confirmation from, /dev/tty if the settings are piped in; or
 * nullptr. */
static FILE *open_answers(const struct ctl_line *line, bool is_piped)
{
    if (!is_piped) {
        return ctl_is_interactive(line) ? stdin : nullptr;
    }
    return isatty(STDOUT_FILENO) == 1 && !ctl_wants_json(line) ? fopen("/dev/tty", "re") : nullptr;
}

static const char *format_etag(uint64_t version, char out[ETAG_MAX])
{
    (void)snprintf(out, ETAG_MAX, "\"%llu\"", (unsigned long long)version);
    return version == SETTINGS_ANY_VERSION ? "*" : out;
}

bool ctl_print_review(const json_t *forecast, const char *file)
{
    long long n_hit = member_number(forecast, "moves") + member_number(forecast, "refused") +
                      member_number(forecast, "dropped") + member_number(forecast, "rebinds");
    bool is_cut_off = json_array_size(json_object_get(forecast, "misplaced")) > 0;
    const json_t *moves = json_object_get(forecast, "renumbered");
    bool is_risky =
        member_is_true(json_array_get(json_object_get(forecast, "changes"), 0), "risky");

    for (size_t i = 0; i < json_array_size(moves); i++) {
        is_risky |= member_number(json_array_get(moves, i), "reservations") > 0;
    }
    ctl_print_undone(forecast, file);
    if (is_cut_off ||
        n_hit + member_number(forecast, "until_boot") + member_number(forecast, "by_class") > 0) {
        print_forecast(forecast, "");
    }
    review_text_print(forecast);
    node_print_warnings(forecast);
    return node_finds_harm(forecast) || n_hit > UNCONFIRMED_CLIENTS_MAX || is_risky;
}

struct consent {
    char etag[ETAG_MAX]; /* of the version that may be replaced */
    bool is_forced;      /* also by a harmful change */
};

/*
 * Shows the result of a dry run, and asks for confirmation if the change is harmful or its effect
 * is large. Pins @request to the version that was reviewed, and fills in @c. Returns
 * CTL_DONE to proceed, or another exit code.
 */
static int review_interactively(
    const struct ctl_line *line,
    struct node_request *request,
    const struct settings_put *put,
    FILE *answers,
    struct consent *c)
{
    struct node_request ahead = *request;
    struct node_response answer;
    uint64_t version = put->version;
    int exit =
        version == SETTINGS_ANY_VERSION ? ctl_get_settings_version(line, &version) : CTL_DONE;

    if (exit != CTL_DONE) {
        return exit;
    }
    ahead.query = "dry-run=yes";
    exit = node_call(&ahead, put->name, &answer);
    if (exit != CTL_DONE) {
        return exit;
    }

    print_network_notes(put, answer.body);

    bool needs_confirmation = ctl_print_review(answer.body, put->name);
    bool is_refused = line->values[CTL_OPTION_STRICT] != nullptr && node_finds_harm(answer.body);

    c->is_forced = node_finds_harm(answer.body);
    node_response_deinit(&answer);
    request->if_match = format_etag(version, c->etag);
    return !is_refused &&
                   (!needs_confirmation || ctl_confirm(answers, "apply these settings?", false))
               ? CTL_DONE
               : ctl_fail(CTL_REFUSED, "nothing is changed");
}

/* Prints the node's response. @is_reviewed: the user has already seen the dry run. */
static int print_answer(
    const struct ctl_line *line, json_t *answer, const struct settings_put *put, bool is_reviewed)
{
    const char *file = put->name;
    int exit = CTL_DONE;

    if (!is_reviewed) {
        print_network_notes(put, answer);
        node_print_warnings(answer);
    }
    if (line->values[CTL_OPTION_DRY_RUN] == nullptr) {
        ctl_warn_of_undone(answer, file, !is_reviewed);
    }
    if (ctl_wants_json(line)) {
        exit = ctl_print_json(json_incref(answer));
    } else if (line->values[CTL_OPTION_DRY_RUN] != nullptr && member_is_true(answer, "unchanged")) {
        (void)puts("unchanged: these are the current settings");
    } else if (line->values[CTL_OPTION_DRY_RUN] != nullptr) {
        ctl_print_undone(answer, file);
        print_forecast(answer, "nothing is changed; ");
        review_text_print(answer);
    } else {
        if (!is_reviewed) {
            review_text_print_moves(answer);
        }
        print_applied(line, answer);
        if (put->network != nullptr) {
            ctl_offer_undo(answer);
        }
    }
    return line->values[CTL_OPTION_STRICT] != nullptr && node_finds_harm(answer) ? CTL_REFUSED
                                                                                 : exit;
}

static const struct ctl_request *route_of(const struct settings_put *put)
{
    if (put->network == nullptr) {
        return REQUEST(put_settings);
    }
    return put->text.n > 0 ? REQUEST(put_network) : REQUEST(delete_network);
}

int ctl_put_settings(const struct ctl_line *line, const struct settings_put *put)
{
    char query[SETTINGS_QUERY_MAX] = "";
    struct consent consent = { .is_forced = line->values[CTL_OPTION_FORCE] != nullptr };
    const char *given = line->values[CTL_OPTION_COMMENT];
    const char *comment = given != nullptr ? given : put->comment;
    bool is_dry = line->values[CTL_OPTION_DRY_RUN] != nullptr;
    bool is_strict = line->values[CTL_OPTION_STRICT] != nullptr && !is_dry;
    struct node_response answer;
    struct node_request request = {
        .socket = ctl_socket(line),
        .route = route_of(put),
        .values = { put->network },
        .query = query,
        .accept = line->values[CTL_OPTION_ACCEPT],
        .body = put->text,
        .type = "application/yaml",
        .if_match = format_etag(put->version, consent.etag),
        .file = put->file,
    };

    if ((comment != nullptr && !url_add_parameter(query, sizeof query, "comment", comment)) ||
        (is_dry && !url_add_parameter(query, sizeof query, "dry-run", "yes")) ||
        (is_strict && !url_add_parameter(query, sizeof query, "strict", "yes"))) {
        return ctl_fail(CTL_USAGE, "--comment: expected at most %d bytes", COMMENT_MAX);
    }

    print_notes(put);

    bool may_prompt = !is_dry && !consent.is_forced && line->values[CTL_OPTION_YES] == nullptr;
    bool is_piped = strcmp(put->name, "-") == 0;
    FILE *answers = may_prompt ? open_answers(line, is_piped) : nullptr;
    bool is_reviewed = answers != nullptr;
    int exit =
        is_reviewed ? review_interactively(line, &request, put, answers, &consent) : CTL_DONE;

    if (answers != nullptr && is_piped) {
        (void)fclose(answers);
    }
    if (exit != CTL_DONE) {
        return exit;
    }
    if (consent.is_forced && !is_dry) {
        (void)url_add_parameter(query, sizeof query, "force", "yes"); /* or the node refuses */
    }
    exit = node_call(&request, put->name, &answer);
    if (exit != CTL_DONE) {
        return exit;
    }
    exit = print_answer(line, answer.body, put, is_reviewed);
    node_response_deinit(&answer);
    return exit;
}

int ctl_apply_file(const struct ctl_line *line, const char *path, const char *network)
{
    uint8_t *text = nullptr;
    size_t n = 0;
    int exit = CTL_REFUSED;

    if (!ctl_read_text(path, &text, &n)) {
        return CTL_REFUSED;
    }
    if (n == 0) {
        (void)ctl_fail(0, "%s: the file is empty", path);
    } else {
        char file[CTL_FILE_NAME_MAX];
        const struct settings_put put = {
            .text = bytes_of(text, n),
            .name = path,
            .network = network,
            .file = network != nullptr ? nullptr : ctl_name_file(line, path, file),
            .version = SETTINGS_ANY_VERSION,
        };

        exit = ctl_put_settings(line, &put);
    }
    free(text);
    return exit;
}

int ctl_settings_apply(const struct ctl_line *line)
{
    return ctl_apply_file(line, line->arguments[0], nullptr);
}

int ctl_get_settings_version(const struct ctl_line *line, uint64_t *ret_version)
{
    struct node_response answer;
    int exit = ctl_call(line, REQUEST(list_settings), nullptr, nullptr, &answer);

    if (exit == CTL_DONE) {
        *ret_version = (uint64_t)member_number(
            json_array_get(json_object_get(answer.body, "versions"), 0), "version");
        node_response_deinit(&answer);
    }
    return exit;
}

int ctl_settings_rollback(const struct ctl_line *line)
{
    struct node_response answer;
    char comment[64];
    int exit = ctl_get_settings(line, line->arguments[0], &answer);

    if (exit != CTL_DONE) {
        return exit;
    }

    const char *source = json_string_value(json_object_get(answer.body, "source"));
    const struct settings_put put = {
        .text = bytes_of_text(source == nullptr ? "" : source),
        .name = "settings",
        .comment = comment,
        .version = SETTINGS_ANY_VERSION,
    };

    (void)snprintf(comment, sizeof comment, "back to version %s", line->arguments[0]);
    exit = source == nullptr ? ctl_fail(CTL_REFUSED, "these settings are no text")
                             : ctl_put_settings(line, &put);
    node_response_deinit(&answer);
    return exit;
}

/* --- show and history --- */

int ctl_settings_show(const struct ctl_line *line)
{
    struct node_response answer;
    int exit =
        ctl_get_settings(line, line->n_arguments > 0 ? line->arguments[0] : nullptr, &answer);

    if (exit != CTL_DONE) {
        return exit;
    }
    if (ctl_wants_json(line)) {
        exit = ctl_print_json(json_incref(answer.body));
    } else {
        const char *source = json_string_value(json_object_get(answer.body, "source"));

        (void)fputs(source == nullptr ? "" : source, stdout);
    }
    node_response_deinit(&answer);
    return exit;
}

static const char *const headings[] = { "VERSION", "IN FORCE", "SINCE", "AUTHOR", "COMMENT" };

static json_t *text_of(const json_t *row, const char *key)
{
    json_t *value = json_object_get(row, key);

    return json_is_string(value) ? json_incref(value) : json_string("");
}

static void cells(const json_t *row, json_t **ret_cells)
{
    bool is_active = json_integer_value(json_object_get(row, "in_force")) != 0;

    ret_cells[0] = json_incref(json_object_get(row, "version"));
    ret_cells[1] = json_string(is_active ? "yes" : "");
    ret_cells[2] = text_of(row, "applied_at");
    ret_cells[3] = text_of(row, "author");
    ret_cells[4] = text_of(row, "comment");
}

int ctl_settings_history(const struct ctl_line *line)
{
    static const struct listing_kind kind = {
        .route = REQUEST(list_settings),
        .member = "versions",
        .headings = headings,
        .n_columns = ARRAY_LENGTH(headings),
        .cells = cells,
    };

    return ctl_list(line, &kind);
}
