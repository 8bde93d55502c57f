#include "server/ctl/cluster/account.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/own.h"
#include "server/config/read_file.h"
#include "server/config/token_file.h"
#include "server/ctl/api/change.h"
#include "server/ctl/api/listing.h"
#include "server/json/member.h"
#include "server/pki/password.h"

enum { TRIES = 3 }; /* on a terminal */

static bool is_typed_again(const char *password)
{
    const char *typed = getpass("The same again: ");

    return typed != NULL && strcmp(password, typed) == 0;
}

/* This and the next return the password for free(), or NULL after printing an error. */
static char *ask_password(const char *name)
{
    for (unsigned i = 1; i <= TRIES; i++) {
        const char *typed = getpass("New password: ");
        char *password = strdup(typed == NULL ? "" : typed);
        const char *why = password == NULL ? "out of memory" : password_check(name, password);

        if (why == NULL && is_typed_again(password)) {
            return password;
        }
        free(password);
        (void)ctl_fail(
            0,
            "%s%s",
            why != NULL ? why : "the two passwords differ",
            i == TRIES ? "; nothing is changed" : "");
    }
    return NULL;
}

static char *read_password(void)
{
    uint8_t *text = NULL;
    size_t n = 0;
    int r = config_read_text("-", API_CHANGE_MAX, &text, &n);

    if (r != 0) {
        (void)ctl_fail(0, "standard input: %s", config_read_error(r, API_CHANGE_MAX));
        return NULL;
    }
    while (n > 0 && (text[n - 1] == '\n' || text[n - 1] == '\r')) {
        n--;
    }

    char *password = strndup(n == 0 ? "" : (const char *)text, n);

    free(text);
    if (password == NULL) {
        (void)ctl_fail(0, "out of memory");
    }
    return password;
}

/* Gets a new password, and sends it in @request with the other members of @body. */
static int send_password(
    const struct ctl_line *line, const struct node_request *request, json_t *body, const char *done)
{
    const char *name = line->arguments[0];
    const char *why = password_check_name(name);

    if (why != NULL) {
        return ctl_fail(CTL_USAGE, "%s", why);
    }

    char *password = isatty(STDIN_FILENO) ? ask_password(name) : read_password();

    if (password == NULL) {
        return CTL_REFUSED;
    }
    why = password_check(name, password);
    (void)json_object_set_new(body, "password", json_string(password));
    free(password);

    int exit =
        why != NULL ? ctl_fail(CTL_REFUSED, "%s", why) : ctl_change(line, request, body, done);

    if (exit == CTL_NO_MAJORITY) {
        (void)ctl_fail(0, "until quorum is back, `leasehold dashboard` signs you in by a link");
    }
    return exit;
}

int ctl_account_add(const struct ctl_line *line)
{
    const struct node_request request = { .route = REQUEST(add_account) };
    const char *role = line->values[CTL_OPTION_ROLE];

    if (role == NULL || role_by_name(role) == ROLE_NONE) {
        return ctl_fail(CTL_USAGE, "account add needs --role read, operate or admin");
    }

    json_t *body = json_pack("{s:s, s:s}", "name", line->arguments[0], "role", role);
    int exit = send_password(line, &request, body, "added");

    json_decref(body);
    return exit;
}

int ctl_account_password(const struct ctl_line *line)
{
    const struct node_request request = { .route = REQUEST(change_account),
                                          .values = { line->arguments[0] } };
    json_t *body = json_object();
    int exit = send_password(line, &request, body, "changed");

    json_decref(body);
    return exit;
}

static void cells(const json_t *row, json_t **ret_cells)
{
    static const char *const members[] = { "name", "role", "author", "put_at" };

    for (unsigned i = 0; i < ARRAY_LENGTH(members); i++) {
        ret_cells[i] = json_string(member_text(row, members[i]));
    }
}

int ctl_account_list(const struct ctl_line *line)
{
    static const char *const headings[] = { "NAME", "ROLE", "AUTHOR", "CHANGED" };
    static const struct listing_kind kind = {
        .route = REQUEST(list_accounts),
        .member = "accounts",
        .headings = headings,
        .n_columns = ARRAY_LENGTH(headings),
        .cells = cells,
    };

    return ctl_list(line, &kind);
}
