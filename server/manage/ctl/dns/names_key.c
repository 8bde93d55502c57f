#include "server/manage/ctl/dns/names_key.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/base64.h"
#include "server/config/read_file.h"
#include "server/manage/ctl/api/change.h"
#include "server/manage/ctl/api/listing.h"
#include "server/manage/ctl/dns/names.h"
#include "server/services/dns/update/account_key.h"
#include "server/services/json/object.h"

/* `leasehold names key`: the TSIG keys for DDNS that the cluster keeps for all nodes. */

/* Makes the request's body from the keys in @text, without its comments, which may have any
 * encoding. Errors are printed under the name @source. Returns the exit code. */
static int make_body(const char *source, struct bytes text, json_t **ret_body)
{
    static struct tsig_keys keys; /* these two are too large for the stack */
    static char statements[TSIG_KEYS_MAX * TSIG_STATEMENT_MAX];
    char *end = statements;

    tsig_keys_parse(text, &keys);
    if (keys.problem[0] != '\0') {
        return ctl_fail(CTL_REFUSED, "%s: %s", source, keys.problem);
    }
    for (unsigned i = 0; i < keys.n; i++) {
        end += strlen(tsig_key_format(&keys.at[i], end));
    }
    *ret_body = JSON_OBJ(J_TEXT("text", statements));
    return *ret_body == nullptr ? ctl_fail(CTL_REFUSED, "out of memory") : CTL_DONE;
}

int names_key_store(const struct ctl_line *line, struct bytes text)
{
    json_auto_t *body = nullptr;
    struct node_response answer;
    int exit = make_body("the TSIG keys", text, &body);

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = ctl_call(line, REQUEST(add_dns_keys), nullptr, body, &answer);
    if (exit != CTL_DONE) {
        return exit;
    }
    node_response_deinit(&answer);
    return CTL_DONE;
}

/* Makes the request's body from the keytab or the password in the file @path. Returns the exit
 * code. */
static int make_account_body(const char *account, const char *path, json_t **ret_body)
{
    static char base64[BASE64_SIZE(TSIG_FILE_MAX)];
    AUTO_FREE uint8_t *file = nullptr;
    size_t n = 0;
    int r = config_read_input(path, TSIG_FILE_MAX, &file, &n);

    if (r == 0 && account_is_keytab(bytes_of(file, n))) {
        base64_encode(bytes_of(file, n), base64);
        *ret_body = JSON_OBJ(J_TEXT("account", account), J_TEXT("keytab", base64));
    } else if (r == 0 && config_decode_text(&file, &n) == 0) {
        struct bytes line = bytes_of(file, 0);

        while (line.n < n && file[line.n] != '\r' && file[line.n] != '\n') {
            line.n++;
        }
        *ret_body = JSON_OBJ(J_TEXT("account", account), J_BYTES("password", line));
    }
    if (r != 0) {
        return ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, TSIG_FILE_MAX));
    }
    return *ret_body != nullptr
               ? CTL_DONE
               : ctl_fail(CTL_REFUSED, "%s: expected a keytab, or a password in UTF-8", path);
}

static int make_keys_body(const char *path, json_t **ret_body)
{
    AUTO_FREE uint8_t *text = nullptr;
    size_t n = 0;
    const int r = config_read_text(path, TSIG_FILE_MAX, &text, &n);

    if (r != 0) {
        return ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, TSIG_FILE_MAX));
    }
    if (account_is_keytab(bytes_of(text, n))) {
        return ctl_fail(CTL_USAGE, "%s: this is a keytab; name its user with --account", path);
    }
    return make_body(path, bytes_of(text, n), ret_body);
}

int ctl_names_key_add(const struct ctl_line *line)
{
    const struct node_request request = { .route = REQUEST(add_dns_keys) };
    const char *path = line->arguments[0];
    json_auto_t *body = nullptr;
    const char *account = line->values[CTL_OPTION_DNS_ACCOUNT];
    const int exit =
        account == nullptr ? make_keys_body(path, &body) : make_account_body(account, path, &body);

    return exit == CTL_DONE ? ctl_change(line, &request, body, "stored for all nodes") : exit;
}

static void cells_of(const json_t *row, json_t **ret_cells)
{
    ret_cells[0] = json_incref(json_object_get(row, "name"));
    ret_cells[1] = json_incref(json_object_get(row, "algorithm"));
    ret_cells[2] = json_incref(json_object_get(row, "author"));
}

int ctl_names_key_list(const struct ctl_line *line)
{
    static const char *const headings[] = { "NAME", "ALGORITHM", "AUTHOR" };
    const struct listing_kind kind = {
        .route = REQUEST(list_dns_keys),
        .member = "keys",
        .headings = headings,
        .n_columns = ARRAY_LENGTH(headings),
        .cells = cells_of,
    };

    return ctl_list(line, &kind);
}

/* The name may be longer than other commands' arguments, so it is left to the node to check. */
int ctl_names_key_remove(const struct ctl_line *line)
{
    const char *const values[NODE_VALUES_MAX] = { line->arguments[0] };

    return ctl_change_at(line, values);
}
