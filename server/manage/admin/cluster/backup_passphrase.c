#include "server/manage/admin/cluster/backup_passphrase.h"

#include <stdio.h>
#include <string.h>

#include "server/services/json/member.h"
#include "server/services/pki/password.h"
#include "storage/store_accounts.h"

/* /v1/snapshot/passphrase. The cluster keeps only the key that is derived from it, so that every
 * node can seal its backups unattended. */

struct secret_change backup_passphrase_change(const struct backup_key *key, const char *account)
{
    return (struct secret_change){
        .kind = bytes_of_text(BACKUP_KEY_KIND),
        .name = bytes_of_text(BACKUP_KEY_NAME),
        .shown = bytes_of_text(account),
        .hidden = key == nullptr ? bytes_of_text("") : bytes_of(key, sizeof *key),
        .removes = key == nullptr,
    };
}

struct secret_change backup_passphrase_end(const char *account)
{
    return (struct secret_change){
        .kind = bytes_of_text(BACKUP_KEY_END_KIND),
        .name = bytes_of_text(BACKUP_KEY_NAME),
        .shown = bytes_of_text(account),
        .is_quiet = true,
    };
}

/* Sets the account in @ret_own to the caller's if @passphrase is its password, and else empties it.
 * The key then follows that account, or the password would open the backups after its removal.
 * Returns false, with @answer filled in, on failure. */
static bool find_owner(
    const struct http_request *request,
    struct http_answer *answer,
    const char *passphrase,
    struct grant *ret_own)
{
    struct secret_list accounts;

    if (!sessions_find(&request->credentials, moment_now(), ret_own)) {
        ret_own->account[0] = '\0';
        return true;
    }

    struct call *read = secret_call_read(request, ACCOUNT_KIND, answer, &accounts);

    if (read == nullptr) {
        return false;
    }

    const struct cluster_secret *own = secret_list_find(accounts, ret_own->account);
    const int r =
        own == nullptr ? PASSWORD_WRONG : password_verify((const char *)own->hidden.at, passphrase);

    if (r != 0) {
        ret_own->account[0] = '\0';
    }
    (void)call_free(read);
    return r >= 0;
}

void api_set_backup_passphrase(const struct http_request *request, struct http_answer *answer)
{
    const char *passphrase = member_text(request->object, "passphrase");
    const char *why = password_check_passphrase(passphrase);
    struct backup_key key;
    struct grant own;
    struct call *call = nullptr;

    if (why != nullptr) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, why, nullptr);
        return;
    }
    if (!find_owner(request, answer, passphrase, &own)) {
        return;
    }
    if (password_make_key(passphrase, &key)) {
        call = secret_call_new();
        secret_call_add(call, backup_passphrase_change(&key, own.account));
    }
    explicit_bzero(&key, sizeof key);
    handler_answer_change(request, answer, call);
}

/* A cluster without a key takes the request too, once, and then no longer asks for one. */
static bool prepare_removal(struct call *call, const struct admin_sources *sources)
{
    const char *former = store_backup_former_account(sources->store);

    if (former != nullptr && former[0] == '\0') {
        call->result.outcome = OUTCOME_UNKNOWN;
        (void)snprintf(call->detail, sizeof call->detail, "the cluster has no backup passphrase");
        return false;
    }
    if (store_backup_account(sources->store) != nullptr) {
        secret_call_add(call, backup_passphrase_change(nullptr, ""));
    }
    secret_call_add(call, backup_passphrase_end(""));
    return true;
}

void api_remove_backup_passphrase(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { prepare_removal, nullptr };
    struct call *call = secret_call_new();

    if (call != nullptr) {
        call->task = &task;
    }
    handler_answer_change(request, answer, call);
}
