#include "server/manage/admin/cluster/backup_heirs.h"

#include <stdio.h>
#include <string.h>

#include "server/services/pki/password.h"
#include "storage/store_accounts.h"

/*
 * A key in reserve is a secret of this kind, with the name of its account. No backup includes it,
 * or a former admin would find the key of later backups in one that he can open. For the same
 * reason, no key is derived from the stored hash of a password.
 *
 * Its hidden part is the key, and then that hash. So it is void once an older version, which knows
 * no such records, has changed the password.
 *
 * Each change of an account also changes its record, and an heir's record is removed, both at the
 * version that was read. So of two nodes, one cannot choose an heir whom the other is removing.
 */
#define HEIR_KIND "backup-heir"

#define REPLACE_COPIES "; replace the copies that you keep elsewhere"

constexpr int SIGN_IN_WAIT_MS = 2000; /* the proposal goes on after that */

static bool is_admin(const struct cluster_secret *account)
{
    return role_by_name(account_role_of(account->shown).name) == ROLE_ADMIN;
}

static bool is_followed(const struct store *s, const char *name)
{
    const char *followed = store_backup_account(s);

    return followed != nullptr && strcmp(followed, name) == 0;
}

/* Returns whether the key follows an account, or has done so until it was lost for lack of an
 * heir. */
static bool goes_by_accounts(const struct store *s)
{
    const char *followed = store_backup_account(s);
    const char *account = followed != nullptr ? followed : store_backup_former_account(s);

    return account != nullptr && account[0] != '\0';
}

/* Returns whether the password of any admin becomes the passphrase now. */
static bool is_vacant(const struct store *s)
{
    unsigned cursor = 0;

    if (store_backup_account(s) != nullptr || !store_has(s, FEATURE_SEALED_BACKUPS)) {
        return false;
    }
    return store_backup_former_account(s) != nullptr
               ? goes_by_accounts(s)
               : store_next_secret(s, ACCOUNT_KIND, &cursor) == nullptr;
}

bool backup_heirs_want_key(const struct store *s, bool is_of_new_admin)
{
    return goes_by_accounts(s) || (is_of_new_admin && is_vacant(s));
}

/* Returns the stored key of the account @name if its password has @hash, or else nullptr. */
static const struct backup_key *stored_key(
    const struct store *s, const char *name, struct bytes hash)
{
    const struct cluster_secret *account = store_secret(s, ACCOUNT_KIND, name);
    const struct cluster_secret *heir = store_secret(s, HEIR_KIND, name);

    if (account == nullptr || !bytes_equal(account->hidden, hash)) {
        return nullptr;
    }
    if (is_followed(s, name)) {
        return store_backup_key(s);
    }

    const bool fits = heir != nullptr && heir->hidden.n == sizeof(struct backup_key) + hash.n &&
                      memcmp(heir->hidden.at + sizeof(struct backup_key), hash.at, hash.n) == 0;

    return fits ? (const struct backup_key *)heir->hidden.at : nullptr;
}

/* Adds @change, which is refused if its record is no longer as in @s. */
static void add_change(struct call *call, const struct store *s, struct secret_change change)
{
    const struct cluster_secret *old =
        store_secret(s, (const char *)change.kind.at, (const char *)change.name.at);

    if (old != nullptr) {
        change.expects = SECRET_AT_VERSION;
        change.version = old->version;
    }
    if (old != nullptr || !change.removes) {
        secret_call_add(call, change);
    }
}

/* Keeps @key in reserve for the account @name, whose password has @hash; with nullptr, none. */
static void reserve(
    struct call *call,
    const struct store *s,
    const char *name,
    const struct backup_key *key,
    struct bytes hash)
{
    uint8_t hidden[sizeof *key + PASSWORD_HASH_MAX];
    struct secret_change change = {
        .kind = bytes_of_text(HEIR_KIND),
        .name = bytes_of_text(name),
        .removes = key == nullptr || hash.n > PASSWORD_HASH_MAX,
        .is_quiet = true,
    };

    if (!change.removes) {
        memcpy(hidden, key, sizeof *key);
        memcpy(hidden + sizeof *key, hash.at, hash.n);
        change.hidden = bytes_of(hidden, sizeof *key + hash.n);
    }
    add_change(call, s, change);
    explicit_bzero(hidden, sizeof hidden);
}

/* Returns the admin who makes the change, or else the one whose account has been as it is for the
 * longest; or nullptr if no other admin has a key. */
static const struct cluster_secret *choose_heir(const struct store *s, struct heirs_account leaving)
{
    const struct cluster_secret *account = nullptr, *heir = nullptr;

    for (unsigned cursor = 0; (account = store_next_secret(s, ACCOUNT_KIND, &cursor)) != nullptr;) {
        const char *name = (const char *)account->name.at;

        if (!is_admin(account) || strcmp(name, leaving.name) == 0 ||
            stored_key(s, name, account->hidden) == nullptr) {
            continue;
        }
        if (strcmp(name, leaving.changed_by) == 0) {
            return account;
        }
        heir = heir == nullptr || account->version < heir->version ? account : heir;
    }
    return heir;
}

static void pass_on(struct call *call, const struct store *s, struct heirs_account leaving)
{
    const struct cluster_secret *heir = choose_heir(s, leaving);

    if (heir == nullptr) {
        add_change(call, s, backup_passphrase_change(nullptr, ""));
        secret_call_add(call, backup_passphrase_end(leaving.name));
        call->note = "later backups lack accounts, tokens and receivers, until an admin signs in "
                     "with a password or sets a passphrase";
        return;
    }

    const char *name = (const char *)heir->name.at;
    char note[CALL_DETAIL_MAX];

    add_change(call, s, backup_passphrase_change(stored_key(s, name, heir->hidden), name));
    reserve(call, s, name, nullptr, heir->hidden);
    (void)snprintf(
        note,
        sizeof note,
        "later backups need the password of %s, and earlier ones still need that of "
        "%s" REPLACE_COPIES,
        name,
        leaving.name);
    call->note = (const char *)secret_copy_text(&call->arena, bytes_of_text(note)).at;
}

void backup_heirs_follow(struct call *call, const struct store *s, struct heirs_account account)
{
    const struct backup_key *key =
        account.key != nullptr ? account.key : stored_key(s, account.name, account.hash);
    const bool was_followed = is_followed(s, account.name);
    const bool is_now = account.is_admin && key != nullptr && (was_followed || is_vacant(s));

    if (is_now && key != store_backup_key(s)) {
        struct secret_change change = backup_passphrase_change(key, account.name);

        /* The event of the account says enough, unless a lost passphrase is replaced. */
        change.is_quiet = was_followed || !goes_by_accounts(s);
        add_change(call, s, change);
        if (was_followed) {
            call->note = "later backups need the new password, and earlier ones still need the old "
                         "one" REPLACE_COPIES;
        }
    } else if (was_followed && !is_now) {
        pass_on(call, s, account);
    }
    reserve(call, s, account.name, is_now ? nullptr : key, account.hash);
}

/* --- at a sign-in --- */

struct signed_in {
    char name[TOKEN_NAME_MAX + 1];
    bool lacks_key;
    struct backup_key key;
};

static bool look_for_key(struct call *call, const struct admin_sources *sources)
{
    struct signed_in *input = call->input;
    const struct cluster_secret *account = store_secret(sources->store, ACCOUNT_KIND, input->name);

    input->lacks_key = account != nullptr && replica_has_majority(sources->replica) &&
                       goes_by_accounts(sources->store) &&
                       (is_vacant(sources->store) ||
                        stored_key(sources->store, input->name, account->hidden) == nullptr);
    return input->lacks_key;
}

static bool prepare_key(struct call *call, const struct admin_sources *sources)
{
    const struct signed_in *input = call->input;
    const struct cluster_secret *account = store_secret(sources->store, ACCOUNT_KIND, input->name);

    if (account == nullptr || !look_for_key(call, sources)) {
        return false;
    }
    backup_heirs_follow(
        call,
        sources->store,
        (struct heirs_account){ input->name, account->hidden, true, &input->key, "" });
    return true;
}

/* Gives @call, which may be nullptr, its @task for the account of @grant. Returns the input, or
 * nullptr when out of memory. */
static struct signed_in *give_task(
    struct call *call, const struct call_task *task, const struct grant *grant)
{
    struct signed_in *input =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *input);

    if (input != nullptr) {
        (void)snprintf(input->name, sizeof input->name, "%s", grant->account);
        call->input = input;
        call->task = task;
    }
    return input;
}

static bool lacks_key(const struct http_request *request, const struct grant *grant)
{
    static const struct call_task task = { look_for_key, nullptr };
    struct call *call = call_new(CALL_READ);
    const struct signed_in *input = give_task(call, &task, grant);
    const bool ret = input != nullptr && call_make(request->calls, call, SIGN_IN_WAIT_MS) == 0 &&
                     input->lacks_key;

    (void)call_free(call);
    return ret;
}

void backup_heirs_note_sign_in(
    const struct http_request *request, const struct grant *grant, const char *password)
{
    static const struct call_task task = { prepare_key, nullptr };

    if (grant->role != ROLE_ADMIN || !lacks_key(request, grant)) {
        return;
    }

    struct call *call = secret_call_new();
    struct signed_in *input = give_task(call, &task, grant);

    if (input != nullptr && password_make_key(password, &input->key)) {
        /* With this token, the change is refused if the account has changed since the check. */
        call->has_token = true;
        memcpy(call->token, grant->token.hash, sizeof call->token);
        (void)snprintf(call->author, sizeof call->author, "%s", grant->author);
        (void)call_make(request->calls, call, SIGN_IN_WAIT_MS);
    }
    (void)call_free(call);
}
