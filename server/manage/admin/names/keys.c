#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "proto/option/text.h"
#include "server/config/base64.h"
#include "server/manage/admin/common/secret_call.h"
#include "server/services/dns/update/account_key.h"
#include "server/services/dns/update/kerberos.h"
#include "server/services/dns/update/stored_keys.h"
#include "server/services/json/object.h"
#include "storage/settings/names.h"

/* /v1/names/keys: the TSIG keys for DDNS that the cluster keeps for all nodes, and among them
 * the secrets of Kerberos accounts. */

static bool is_account(struct bytes name)
{
    return memchr(name.at, '@', name.n) != nullptr;
}

static unsigned count_stored(const struct store *s, bool with_accounts)
{
    const struct cluster_secret *row = nullptr;
    unsigned n = 0;

    for (unsigned at = 0; (row = store_next_secret(s, SECRET_KIND_TSIG, &at)) != nullptr;) {
        n += with_accounts || !is_account(row->shown);
    }
    return n;
}

/* Returns whether the settings sign a zone's updates with the key @name. If it is empty: whether
 * they leave the choice to the nodes. */
static bool is_in_settings(const struct store *s, struct bytes name)
{
    const struct network_map *map = store_map(s);
    const struct names_settings *names = nullptr;

    for (unsigned at = 0;
         network_map_has_names(map) &&
         (names = settings_next_names(network_map_settings(map), &at)) != nullptr;) {
        if (names->n_servers > 0 && !names->is_unsigned &&
            bytes_equal_nocase(names->account.n > 0 ? names->account : names->key, name)) {
            return true;
        }
    }
    return false;
}

/* --- listing --- */

void api_list_dns_keys(const struct http_request *request, struct http_answer *answer)
{
    struct secret_list list;
    struct call *call = secret_call_read(request, SECRET_KIND_TSIG, answer, &list);
    struct tsig_key key;

    if (call == nullptr) {
        return;
    }

    json_t *rows = json_array();

    FOREACH(row, list.at, list.n) {
        (void)json_array_append_new(
            rows,
            JSON_OBJ(
                J_TEXT("name", node_text(row->shown)),
                J_TEXT(
                    "algorithm",
                    tsig_key_parse(row->hidden, &key) ? key.algorithm_word : "unknown"),
                J_VALUE("author", rows_text(node_text(row->author)))));
    }
    explicit_bzero(&key, sizeof key);
    http_answer_json(answer, MHD_HTTP_OK, JSON_OBJ(J_VALUE("keys", rows)));
    (void)call_free(call);
}

/* --- adding --- */

static bool prepare_add(struct call *call, const struct admin_sources *sources)
{
    const struct change_secrets_command *c = &call->command.change_secrets;
    const struct store *s = sources->store;
    unsigned n_new = 0;

    for (unsigned i = 0; i < c->n_items; i++) {
        n_new += store_secret(s, SECRET_KIND_TSIG, node_text(c->items[i].name)) == nullptr;
    }
    if (count_stored(s, true) + n_new > TSIG_KEYS_MAX) {
        call->result.outcome = OUTCOME_LIMITED;
        (void)snprintf(
            call->detail,
            sizeof call->detail,
            "the cluster keeps at most %d TSIG keys; remove some",
            TSIG_KEYS_MAX);
        return false;
    }
    if (is_account(c->items[0].shown)) {
        call->note = kerberos_is_built_in()
                         ? nullptr
                         : "this node runs the static program, which has no Kerberos; the updates "
                           "need a node with the Debian package";
    } else if (count_stored(s, false) + n_new > 1 && is_in_settings(s, bytes_of_text(""))) {
        call->note = "the cluster has several keys now, and signs with none of them where the "
                     "settings name no key; write `key: NAME` beside `server`";
    }
    return true;
}

/* Returns why the cluster cannot keep @keys, or nullptr. */
static const char *why_not(const struct tsig_keys *keys)
{
    if (keys->problem[0] != '\0') {
        return keys->problem;
    }
    for (unsigned i = 0; i < keys->n; i++) {
        if (!text_is_domain(keys->at[i].name)) {
            return "the name of a key may have only letters, digits, hyphens, underscores and dots";
        }
    }
    static_assert(CHANGE_SECRETS_MAX == 16, "the message has the number");
    return keys->n > CHANGE_SECRETS_MAX ? "at most 16 keys can be added at once" : nullptr;
}

static void add_record(struct call *call, const struct tsig_key *key)
{
    char id[STORED_KEY_ID_MAX];
    char statement[TSIG_STATEMENT_MAX];

    secret_call_add(
        call,
        (struct secret_change){
            .kind = bytes_of_text(SECRET_KIND_TSIG),
            .name = bytes_of_text(stored_key_id(key->name, id)),
            .shown = bytes_of_text(key->name),
            .hidden = bytes_of_text(tsig_key_format(key, statement)),
        });
    explicit_bzero(statement, sizeof statement);
}

static void propose_keys(
    const struct tsig_keys *keys, const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { prepare_add, nullptr };
    struct call *call = secret_call_new();

    for (unsigned i = 0; i < keys->n; i++) {
        add_record(call, &keys->at[i]);
    }
    if (call != nullptr) {
        call->task = &task;
    }
    handler_answer_change(request, answer, call);
}

static const char *text_of(const struct http_request *request, const char *member)
{
    return json_string_value(json_object_get(request->object, member));
}

static const char *read_keytab(const char *account, const char *base64, struct tsig_key *ret_key)
{
    const size_t size = strlen(base64) + 1;
    AUTO_FREE uint8_t *file = malloc(size);
    struct writer w = writer_of(file, size);

    if (file == nullptr) {
        return "out of memory";
    }

    const char *why = base64_decode(base64, &w)
                          ? account_key_of_keytab(account, writer_done(&w), ret_key)
                          : "keytab: expected the file in base64";

    explicit_bzero(file, size);
    return why;
}

/* Returns why the body has no keys that the cluster can keep, or nullptr. */
static const char *read_keys(const struct http_request *request, struct tsig_keys *ret_keys)
{
    const char *text = text_of(request, "text"), *account = text_of(request, "account");
    const char *password = text_of(request, "password"), *keytab = text_of(request, "keytab");

    if (account == nullptr && password == nullptr && keytab == nullptr) {
        tsig_keys_parse(bytes_of_text(text == nullptr ? "" : text), ret_keys);
        return why_not(ret_keys);
    }
    if (account == nullptr || text != nullptr || (password == nullptr) == (keytab == nullptr)) {
        return "expected either text, or account with one of password and keytab";
    }
    ret_keys->n = 1;
    return keytab != nullptr ? read_keytab(account, keytab, &ret_keys->at[0])
                             : account_key_of_password(account, password, &ret_keys->at[0]);
}

void api_add_dns_keys(const struct http_request *request, struct http_answer *answer)
{
    struct tsig_keys *keys = malloc(sizeof *keys);

    if (keys == nullptr) {
        return;
    }

    const char *why = read_keys(request, keys);

    if (why != nullptr) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, why, nullptr);
    } else {
        propose_keys(keys, request, answer);
    }
    (void)tsig_keys_free(keys);
}

/* --- removing --- */

static bool prepare_remove(struct call *call, const struct admin_sources *sources)
{
    const struct store *s = sources->store;
    const char *id = node_text(call->command.change_secrets.items[0].name);
    const struct cluster_secret *row = store_secret(s, SECRET_KIND_TSIG, id);

    if (row != nullptr &&
        (is_in_settings(s, row->shown) || (!is_account(row->shown) && count_stored(s, false) == 1 &&
                                           is_in_settings(s, bytes_of_text(""))))) {
        call->note = "the settings still use this key; DDNS updates fail until you add it again, "
                     "unless the nodes have it in a file";
    }
    return true;
}

static void explain_remove(struct call *call, const struct admin_sources *)
{
    if (call->result.outcome == OUTCOME_UNKNOWN) {
        (void)snprintf(
            call->detail,
            sizeof call->detail,
            "the cluster has no TSIG key of this name; see leasehold names key list");
    }
}

void api_remove_dns_key(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { prepare_remove, explain_remove };
    static_assert(NAMES_ACCOUNT_MAX <= TEXT_HOST_NAME_MAX);
    char name[TEXT_HOST_NAME_MAX];
    char id[STORED_KEY_ID_MAX];

    if (!names_parse_account(bytes_of_text(request->captures[0]), name) &&
        !text_parse_domain(request->captures[0], name)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "expected the name of a key", nullptr);
        return;
    }
    for (char *at = name; *at != '\0'; at++) {
        *at = ascii_lower(*at);
    }

    struct call *call = secret_call_new();

    secret_call_add(
        call,
        (struct secret_change){
            .kind = bytes_of_text(SECRET_KIND_TSIG),
            .name = bytes_of_text(stored_key_id(name, id)),
            .removes = true,
        });
    if (call != nullptr) {
        call->task = &task;
    }
    handler_answer_change(request, answer, call);
}
