#include "server/manage/ctl/cluster/snapshot_secrets.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/err.h"
#include "base/own.h"
#include "base/pasted.h"
#include "base/printable.h"
#include "server/config/token_file.h"
#include "server/manage/ctl/api/change.h"
#include "server/manage/ctl/cluster/password_input.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "server/services/pki/password.h"
#include "storage/store_accounts.h"
#include "storage/store_backup.h"

#define SECRETS_TEXT "accounts, tokens, receivers, TSIG keys and single sign-on"
#define SET_COMMAND  "leasehold snapshot passphrase set"

constexpr int SHOWN_MAX = 256;

int ctl_snapshot_passphrase(const struct ctl_line *line)
{
    const struct node_request request = { .route = REQUEST(set_backup_passphrase) };
    char *passphrase = password_input_new(nullptr);

    if (passphrase == nullptr) {
        return CTL_REFUSED;
    }

    json_t *body = JSON_OBJ(J_TEXT("passphrase", passphrase));
    const int exit = ctl_change(line, &request, body, "set");

    if (exit == CTL_DONE && !ctl_wants_json(line)) {
        (void)puts("next: make a backup that has it, with leasehold snapshot save FILE");
    }
    json_decref(body);
    free(passphrase);
    return exit;
}

void snapshot_secrets_advise(const json_t *status)
{
    const json_t *members = json_object_get(status, "members");
    bool has_backup = false;

    for (size_t i = 0; i < json_array_size(members); i++) {
        has_backup = has_backup || member_number(json_array_get(members, i), "backup_saved_ms") > 0;
    }
    if (has_backup && member_is_true(status, "majority") &&
        !member_is_true(status, "backups_declined") &&
        json_is_false(json_object_get(status, "backups_sealed"))) {
        (void)puts("Backups lack accounts and tokens until you run: " SET_COMMAND);
    }
}

/* --- opening --- */

static bool is_sealed(const struct ctl_snapshot *s)
{
    struct backup_key unused;

    return store_backup_is_sealed(bytes_of(s->image, s->n), &unused);
}

/* Before 0.8.0 the blanks around a passphrase counted. So it is also tried as it was typed, and
 * with the space that a phone adds to the last word. Returns what store_backup_unseal() does. */
static int try_spellings(struct bytes image, const char *typed, uint8_t **ret_image, size_t *ret_n)
{
    const struct bytes words = pasted_trim(bytes_of_text(typed));
    char spaced[PASSWORD_BYTES_MAX + 1];
    struct backup_key key;
    int r = STORE_WRONG_KEY;

    (void)snprintf(spaced, sizeof spaced, "%.*s ", BYTES_ARG(words));
    (void)store_backup_is_sealed(image, &key);

    const struct bytes spellings[] = { words, bytes_of_text(spaced), bytes_of_text(typed) };

    for (unsigned i = 0; i < ARRAY_LENGTH(spellings) && r == STORE_WRONG_KEY; i++) {
        r = password_derive_key(spellings[i], &key)
                ? store_backup_unseal(image, &key, ret_image, ret_n)
                : ERR_NOMEM;
    }
    explicit_bzero(&key, sizeof key);
    explicit_bzero(spaced, sizeof spaced);
    return r;
}

int snapshot_secrets_try(struct ctl_snapshot *s, const char *passphrase)
{
    uint8_t *whole = nullptr;
    size_t n = 0;

    if (!is_sealed(s)) {
        return 0;
    }

    const int r = try_spellings(bytes_of(s->image, s->n), passphrase, &whole, &n);

    if (r == 0) {
        free(s->image);
        s->image = whole;
        s->n = n;
        s->is_unsealed = true;
    }
    return r;
}

/* Returns the words for what opens @s, which may be in @out. */
static const char *opener_text(const struct ctl_snapshot *s, char out[SHOWN_MAX])
{
    const struct bytes account = store_backup_opener(bytes_of(s->image, s->n));

    if (!cluster_token_name_is_valid(account)) {
        return "the passphrase of its day, or the first admin's password if you had set none";
    }
    (void)snprintf(
        out, SHOWN_MAX, "the password that %.*s had when it was made", BYTES_ARG(account));
    return out;
}

int snapshot_secrets_refuse(const struct ctl_snapshot *s, int r)
{
    char text[SHOWN_MAX];

    if (r != STORE_WRONG_KEY) {
        return ctl_fail(CTL_REFUSED, "the backup cannot be opened: %s", err_str(r));
    }
    return ctl_fail(
        CTL_REFUSED,
        "this password does not open the backup, and nothing was changed; next step: enter %s",
        opener_text(s, text));
}

static int unseal(struct ctl_snapshot *s, const char *passphrase)
{
    const int r = snapshot_secrets_try(s, passphrase);

    return r == 0 ? CTL_DONE : snapshot_secrets_refuse(s, r);
}

static int ask_and_unseal(struct ctl_snapshot *s, const struct ctl_line *line)
{
    char text[SHOWN_MAX];
    const char *opener = opener_text(s, text);
    const bool has_yes = line->values[CTL_OPTION_YES] != nullptr;

    if (!ctl_is_interactive(line)) { /* a script that names no passphrase has mistyped none */
        return CTL_DONE;
    }
    (void)printf("The backup needs %s.\n", opener);
    (void)fflush(stdout);

    const char *typed = getpass("Passphrase of the backup (empty if you lack it): ");

    if (typed != nullptr && typed[0] != '\0') {
        return unseal(s, typed);
    }
    return has_yes || ctl_confirm(stdin, "Restore it without " SECRETS_TEXT "?", false)
               ? CTL_DONE
               : ctl_fail(CTL_REFUSED, "nothing was changed");
}

int snapshot_secrets_open(struct ctl_snapshot *s, const struct ctl_line *line, bool is_restored)
{
    const char *path = line->values[CTL_OPTION_PASSPHRASE_FILE];

    if (path != nullptr) {
        AUTO_FREE char *passphrase = password_input_read(path);

        return passphrase == nullptr ? CTL_REFUSED : unseal(s, passphrase);
    }
    return is_restored && is_sealed(s) ? ask_and_unseal(s, line) : CTL_DONE;
}

/* --- telling --- */

static json_t *text_of(struct bytes b)
{
    char text[SHOWN_MAX];

    return json_string(printable(b, text, sizeof text));
}

static void add_role(json_t *item, const char *role, struct bytes networks)
{
    char text[ROLE_NETWORKS_MAX + 8];

    (void)json_object_set_new(item, "role", text_of(bytes_of_text(role)));
    if (networks.n > 0) {
        (void)json_object_set_new(
            item, "networks", json_string(printable(networks, text, sizeof text)));
    }
}

static void add_item(void *data, const struct backup_item *item)
{
    /* The record of a TSIG key is named by a hash, and shows the key's name. */
    const bool is_key = bytes_equal(item->kind, bytes_of_text("tsig-key"));
    json_t *name = text_of(is_key ? item->shown : item->name);
    json_t *o = JSON_OBJ(J_VALUE("kind", text_of(item->kind)), J_VALUE("name", name));

    if (item->token_role != 0) {
        add_role(o, role_name((enum role)item->token_role), item->shown);
    } else if (bytes_equal(item->kind, bytes_of_text(ACCOUNT_KIND))) {
        const struct account_role role = account_role_of(item->shown);

        add_role(o, role.name, bytes_of_text(role.networks));
    } else if (bytes_equal(item->kind, bytes_of_text(BACKUP_KEY_KIND)) && item->shown.n > 0) {
        (void)json_object_set_new(o, "account", text_of(item->shown));
    }
    (void)json_array_append_new(data, o);
}

static json_t *list_items(const struct ctl_snapshot *s)
{
    json_t *items = json_array();

    if (s->is_unsealed) {
        (void)store_backup_visit(bytes_of(s->image, s->n), add_item, items);
    }
    return items;
}

static void find_account(void *data, const struct backup_item *item)
{
    *(bool *)data |= bytes_equal(item->kind, bytes_of_text(ACCOUNT_KIND));
}

bool snapshot_secrets_have_account(const struct ctl_snapshot *s)
{
    bool is_found = false;

    return s->is_unsealed &&
           store_backup_visit(bytes_of(s->image, s->n), find_account, &is_found) == 0 && is_found;
}

json_t *snapshot_secrets_describe(const struct ctl_snapshot *s, json_t *object)
{
    json_t *missing = s->is_unsealed ? json_array()
                                     : JSON_ARRAY(
                                           json_string(ACCOUNT_KIND),
                                           json_string("token"),
                                           json_string("receiver"),
                                           json_string("tsig-key"),
                                           json_string("sign-in"));

    (void)json_object_set_new(object, "sealed", json_boolean(s->is_unsealed || is_sealed(s)));
    (void)json_object_set_new(object, "secrets", list_items(s));
    (void)json_object_set_new(object, "missing", missing);
    (void)json_object_set_new(object, "damaged_rows", json_integer(s->n_damaged));
    return object;
}

static const char *unopened_text(const struct ctl_snapshot *s, bool is_restored)
{
    if (!is_sealed(s)) {
        return "missing: " SECRETS_TEXT "\nlater backups have them if you run: " SET_COMMAND;
    }
    return is_restored ? "missing, because you gave no passphrase: " SECRETS_TEXT
                       : "encrypted with your passphrase: " SECRETS_TEXT;
}

void snapshot_secrets_print(const struct ctl_snapshot *s, bool is_restored)
{
    if (s->n_damaged > 0) {
        (void)printf("damaged rows: %u; a restore loses at most that much history\n", s->n_damaged);
    }
    if (!s->is_unsealed) {
        char text[SHOWN_MAX];

        (void)puts(unopened_text(s, is_restored));
        if (is_sealed(s) && !is_restored) {
            (void)printf("the backup needs %s\n", opener_text(s, text));
        }
        return;
    }

    json_t *items = list_items(s);

    (void)puts("the backup brings back these, even if you have removed or changed them since:");
    for (size_t i = 0; i < json_array_size(items); i++) {
        const json_t *item = json_array_get(items, i);
        const char *role = member_text(item, "role");
        const char *networks = member_text(item, "networks");

        (void)printf("  %s %s", member_text(item, "kind"), member_text(item, "name"));
        (void)printf("%s%s", role[0] == '\0' ? "" : ", with the role ", role);
        (void)printf("%s%s\n", networks[0] == '\0' ? "" : " in ", networks);
    }
    json_decref(items);
}
