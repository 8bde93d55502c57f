#include "server/manage/admin/cluster/account_keeper.h"

#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "server/manage/admin/cluster/backup_passphrase.h"
#include "server/manage/admin/common/call.h"
#include "server/services/pki/first_account.h"
#include "storage/store_accounts.h"

#define AUTHOR "set-up"

struct account_keeper {
    const struct admin_sources *sources;
    struct tokens *tokens;
    struct secret_watch watch;
    /* More than ACCOUNTS_MAX, which simultaneous requests can exceed. */
    struct cluster_token accounts[CLUSTER_TOKENS_MAX];

    bool has_first;
    struct first_account first;
    struct proposal proposal;
};

static void on_secrets(void *data, const struct store *store)
{
    struct account_keeper *k = data;
    const struct cluster_secret *account = nullptr;
    unsigned cursor = 0;
    unsigned n = 0;

    while (n < CLUSTER_TOKENS_MAX &&
           (account = store_next_secret(store, ACCOUNT_KIND, &cursor)) != nullptr) {
        struct cluster_token *t = &k->accounts[n++];
        const struct account_role role = account_role_of(account->shown);

        t->role = (uint8_t)role_by_name(role.name);
        memcpy(t->networks, role.networks, sizeof t->networks);
        account_token(account, t->hash);
    }
    tokens_set_accounts(k->tokens, k->accounts, n);
}

int account_keeper_new(
    struct account_keeper **ret_keeper, const struct admin_sources *sources, struct tokens *tokens)
{
    struct account_keeper *k = calloc(1, sizeof *k);

    if (k == nullptr) {
        return ERR_NOMEM;
    }
    k->sources = sources;
    k->tokens = tokens;
    k->watch = (struct secret_watch){ .changed = on_secrets, .data = k };
    k->has_first = first_account_read(node_text(sources->config->data), &k->first);
    store_watch_secrets(sources->store, &k->watch);
    *ret_keeper = k;
    return 0;
}

struct account_keeper *account_keeper_free(struct account_keeper *k)
{
    if (k == nullptr) {
        return nullptr;
    }
    replica_cancel(k->sources->replica, &k->proposal);
    store_unwatch_secrets(k->sources->store, &k->watch);
    free(k);
    return nullptr;
}

/* The next tick sees in the store whether it has worked. */
static void propose(struct account_keeper *k, const struct command *command)
{
    (void)replica_propose(k->sources->replica, &k->proposal, command, CALL_PROPOSE_MS);
}

static void propose_first(struct account_keeper *k)
{
    const struct secret_change account = {
        .kind = bytes_of_text(ACCOUNT_KIND),
        .name = bytes_of_text(k->first.name),
        .shown = bytes_of_text(role_name(ROLE_ADMIN)),
        .hidden = bytes_of_text(k->first.hash),
        .expects = SECRET_ABSENT,
        .is_quiet = true,
    };
    struct secret_change changes[] = { account,
                                       backup_passphrase_change(&k->first.key, k->first.name) };
    const struct command command = {
        .kind = COMMAND_CHANGE_SECRETS,
        .author = bytes_of_text(AUTHOR),
        .change_secrets = { .n_items = k->first.has_key ? 2 : 1, .items = changes },
    };

    changes[1].is_quiet = true; /* the account has an event */
    propose(k, &command);
}

void account_keeper_tick(struct account_keeper *k)
{
    if (!k->has_first || proposal_is_pending(&k->proposal) ||
        !replica_has_majority(k->sources->replica)) {
        return;
    }
    if (tokens_has_accounts(k->tokens)) {
        first_account_remove(node_text(k->sources->config->data));
        explicit_bzero(&k->first, sizeof k->first);
        k->has_first = false;
    } else if (store_has(k->sources->store, FEATURE_SECRETS)) {
        propose_first(k);
    }
}
