#include <stdio.h>
#include <string.h>

#include "server/manage/admin/cluster/backup_heirs.h"
#include "server/manage/admin/cluster/sign_in_password.h"
#include "server/manage/admin/common/limited_roles.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/secret_call.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "server/services/pki/password.h"
#include "storage/store_accounts.h"

/* /v1/accounts: the people who sign in with a password. /v1/password: their own change of it. */

/* --- listing --- */

static bool read_accounts(struct call *call, const struct admin_sources *sources)
{
    const struct cluster_secret *account = nullptr;
    json_t *list = json_array();
    unsigned cursor = 0;

    while ((account = store_next_secret(sources->store, ACCOUNT_KIND, &cursor)) != nullptr) {
        const struct account_role role = account_role_of(account->shown);
        char time[INSTANT_TEXT_MAX];

        (void)json_array_append_new(
            list,
            JSON_OBJ(
                J_TEXT("name", (const char *)account->name.at),
                J_TEXT("role", role.name),
                J_TEXT_OR_NULL("networks", role.networks[0] == '\0' ? nullptr : role.networks),
                J_VALUE("author", rows_text((const char *)account->author.at)),
                J_TEXT(
                    "put_at",
                    instant_format(wall_of(store_wall(sources->store), account->put_at), time))));
    }
    call->json = JSON_OBJ(J_VALUE("accounts", list));
    return true;
}

void api_list_accounts(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { read_accounts, nullptr };
    struct call *call = call_new(CALL_READ);

    if (call != nullptr) {
        call->task = &task;
    }
    call = handler_call(request, call, CALL_WAIT_MS, answer);
    if (call != nullptr) {
        http_answer_json(answer, MHD_HTTP_OK, json_incref(call->json));
    }
    (void)call_free(call);
}

/* --- changing: the event loop's part --- */

enum action { ADD, CHANGE, REMOVE };

struct change_input {
    enum action action;
    char name[TOKEN_NAME_MAX + 1];
    enum role role;                          /* ROLE_NONE: it stays */
    char shown[sizeof(struct account_role)]; /* the role with its networks; empty: it stays */
    char hash[PASSWORD_HASH_MAX];            /* empty: it stays */
    bool has_key; /* the password may become the passphrase of the backups */
    struct backup_key key;
    char changed_by[TOKEN_NAME_MAX + 1]; /* the caller's account, or empty */
};

static void explain(struct call *call, const struct admin_sources *sources)
{
    const struct change_input *input = call->input;
    const size_t size = sizeof call->detail;

    if (call->result.outcome == OUTCOME_CONFLICT) {
        (void)snprintf(call->detail, size, "there is already an account %s", input->name);
    } else if (
        call->result.outcome == OUTCOME_UNKNOWN &&
        store_secret(sources->store, ACCOUNT_KIND, input->name) != nullptr) {
        call->result.outcome = OUTCOME_STALE; /* a key has gone meanwhile (backup_heirs.h) */
    } else if (call->result.outcome == OUTCOME_UNKNOWN) {
        (void)snprintf(call->detail, size, "there is no account %s", input->name);
    } else if (call->result.outcome == OUTCOME_LIMITED) {
        (void)snprintf(call->detail, size, "at most %d accounts fit; remove some", ACCOUNTS_MAX);
    }
}

static bool is_full(const struct store *store)
{
    unsigned cursor = 0;
    unsigned n = 0;

    while (store_next_secret(store, ACCOUNT_KIND, &cursor) != nullptr) {
        n++;
    }
    return n >= ACCOUNTS_MAX;
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    const struct change_input *input = call->input;
    const struct cluster_secret *old = store_secret(sources->store, ACCOUNT_KIND, input->name);
    struct secret_change change = {
        .kind = bytes_of_text(ACCOUNT_KIND),
        .name = bytes_of_text(input->name),
        .shown = bytes_of_text(input->shown),
        .hidden = bytes_of_text(input->hash),
        .expects = input->action == ADD ? SECRET_ABSENT : SECRET_ANY,
        .removes = input->action == REMOVE,
        .is_quiet = true, /* accounts have events of their own */
    };

    if (input->action == CHANGE && old != nullptr) {
        change.shown = change.shown.n > 0 ? change.shown : old->shown;
        change.hidden = change.hidden.n > 0 ? change.hidden : old->hidden;
        change.expects = SECRET_AT_VERSION;
        change.version = old->version;
    } else if (input->action == CHANGE || (input->action == ADD && is_full(sources->store))) {
        call->result.outcome = input->action == ADD ? OUTCOME_LIMITED : OUTCOME_UNKNOWN;
        explain(call, sources);
        return false;
    }
    secret_call_add(call, change);
    backup_heirs_follow(
        call,
        sources->store,
        (struct heirs_account){
            .name = input->name,
            .hash = change.hidden,
            .is_admin = role_by_name(account_role_of(change.shown).name) == ROLE_ADMIN,
            .key = input->has_key ? &input->key : nullptr,
            .changed_by = input->changed_by,
        });
    return true;
}

/* --- changing: the HTTP thread's part --- */

/* What a request asks for. A nullptr role or password stays as it is. */
struct wish {
    enum action action;
    const char *name, *role, *password;
    bool is_own; /* the caller's own password */
};

/* Returns nullptr, or why @wish is invalid. */
static const char *check(struct wish wish)
{
    const char *why = password_check_name(wish.name);

    if (why != nullptr) {
        return why;
    }
    if (wish.role != nullptr && role_by_name(wish.role) == ROLE_NONE) {
        return "role: expected read, operate or admin";
    }
    if (wish.action == CHANGE && (wish.role == nullptr) == (wish.password == nullptr)) {
        return "expected either \"role\" or \"password\"";
    }
    return wish.password == nullptr ? nullptr : password_check(wish.name, wish.password);
}

struct key_question {
    bool is_of_new_admin, is_wanted;
};

static bool read_want_of_key(struct call *call, const struct admin_sources *sources)
{
    struct key_question *q = call->input;

    q->is_wanted = backup_heirs_want_key(sources->store, q->is_of_new_admin);
    return true;
}

/* Sets *@ret_may to whether the password of @wish may become the passphrase. Returns false, with
 * @answer filled in, on failure. */
static bool ask_for_key(
    const struct http_request *request, struct http_answer *answer, struct wish wish, bool *ret_may)
{
    static const struct call_task task = { read_want_of_key, nullptr };
    const struct key_question q = {
        .is_of_new_admin = wish.action == ADD && role_by_name(wish.role) == ROLE_ADMIN,
    };
    struct call *read = handler_read(request, &task, &q, sizeof q, answer);

    if (read == nullptr) {
        return false;
    }
    *ret_may = ((const struct key_question *)read->input)->is_wanted;
    (void)call_free(read);
    return true;
}

static void carry_out(
    const struct http_request *request, struct http_answer *answer, struct wish wish)
{
    static const struct call_task task = { prepare, explain };
    const char *why = check(wish);
    const enum role role = wish.role == nullptr ? ROLE_NONE : role_by_name(wish.role);
    struct role_networks networks;
    struct grant own;
    bool needs_key = false;

    if (why != nullptr) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, why, nullptr);
        return;
    }
    if (!limited_role_read(request, answer, role, &networks) ||
        (wish.password != nullptr && !ask_for_key(request, answer, wish, &needs_key))) {
        return;
    }

    struct call *call = secret_call_new();
    struct change_input *input =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *input);

    if (input == nullptr ||
        (wish.password != nullptr && !password_hash(wish.password, input->hash)) ||
        (needs_key && !password_make_key(wish.password, &input->key))) {
        (void)call_free(call);
        return;
    }
    input->action = wish.action;
    input->has_key = needs_key;
    input->role = role;
    if (role != ROLE_NONE) {
        const char *space = networks.text[0] == '\0' ? "" : " ";

        (void)snprintf(
            input->shown, sizeof input->shown, "%s%s%s", role_name(role), space, networks.text);
    }
    (void)snprintf(input->name, sizeof input->name, "%s", wish.name);
    if (sessions_find(&request->credentials, moment_now(), &own)) {
        (void)snprintf(input->changed_by, sizeof input->changed_by, "%s", own.account);
    }
    call->is_own_password = wish.is_own;
    call->input = input;
    call->task = &task;
    handler_answer_change(request, answer, call);
}

void api_add_account(const struct http_request *request, struct http_answer *answer)
{
    const struct wish wish = {
        .action = ADD,
        .name = member_text(request->object, "name"),
        .role = member_text(request->object, "role"),
        .password = member_text(request->object, "password"),
    };

    carry_out(request, answer, wish);
}

/* Administrators manage only the accounts of others, so that one of them always remains. */
static void manage(const struct http_request *request, struct http_answer *answer, struct wish wish)
{
    struct grant own;

    if (sessions_find(&request->credentials, moment_now(), &own) &&
        strcmp(own.account, wish.name) == 0) {
        http_problem(
            answer,
            MHD_HTTP_CONFLICT,
            "this is your own account; ask another admin to do it",
            nullptr);
    } else {
        carry_out(request, answer, wish);
    }
}

void api_change_account(const struct http_request *request, struct http_answer *answer)
{
    const struct wish wish = {
        .action = CHANGE,
        .name = request->captures[0],
        .role = json_string_value(json_object_get(request->object, "role")),
        .password = json_string_value(json_object_get(request->object, "password")),
    };

    manage(request, answer, wish);
}

void api_remove_account(const struct http_request *request, struct http_answer *answer)
{
    manage(request, answer, (struct wish){ .action = REMOVE, .name = request->captures[0] });
}

static void change_own(
    const struct http_request *request,
    struct http_answer *answer,
    const char *current,
    const char *password)
{
    struct grant own;
    struct grant proven;

    if (!sessions_find(&request->credentials, moment_now(), &own) || own.account[0] == '\0') {
        http_problem(answer, MHD_HTTP_CONFLICT, "you have not signed in with a password", nullptr);
        return;
    }

    int r = sign_in_check_password(request, answer, own.account, current, &proven);

    if (r == SIGN_IN_WRONG) {
        http_problem(answer, MHD_HTTP_FORBIDDEN, "the current password is wrong", nullptr);
    } else if (r == 0) {
        const struct wish wish = {
            .action = CHANGE, .name = own.account, .password = password, .is_own = true
        };

        carry_out(request, answer, wish);
        answer->is_of_change = true;
    }
}

void api_change_password(const struct http_request *request, struct http_answer *answer)
{
    json_t *body = http_json_body(request, answer);
    const char *current = nullptr;
    const char *password = nullptr;

    if (body == nullptr) {
        return;
    }
    if (json_unpack(body, "{s:s, s:s !}", "current", &current, "password", &password) == 0) {
        change_own(request, answer, current, password);
    } else {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "expected only the texts \"current\" and \"password\"; nothing is changed",
            nullptr);
    }
    json_decref(body);
}
