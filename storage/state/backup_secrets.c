#include "storage/state/backup_secrets.h"

#include "base/err.h"
#include "base/own.h"
#include "storage/state/image_tables.h"
#include "storage/store_accounts.h"

/*
 * Only the secrets of a backup are sealed, because a forgotten passphrase must not cost the leases
 * and settings. The cluster keeps the derived key as one of its secrets, so nobody types anything
 * for a backup. A public key would gain little, since each node has the secrets themselves.
 */

const struct backup_key *store_backup_key(const struct store *s)
{
    const struct cluster_secret *row = store_secret(s, BACKUP_KEY_KIND, BACKUP_KEY_NAME);

    if (row == nullptr || row->hidden.n != sizeof(struct backup_key)) {
        return nullptr;
    }
    return (const struct backup_key *)row->hidden.at;
}

const char *store_backup_account(const struct store *s)
{
    const struct cluster_secret *row = store_secret(s, BACKUP_KEY_KIND, BACKUP_KEY_NAME);

    return row == nullptr ? nullptr : (const char *)row->shown.at;
}

const char *store_backup_former_account(const struct store *s)
{
    const struct cluster_secret *row = store_secret(s, BACKUP_KEY_END_KIND, BACKUP_KEY_NAME);

    return row == nullptr || store_backup_key(s) != nullptr ? nullptr : (const char *)row->shown.at;
}

bool backup_secrets_include(struct bytes kind)
{
    static const char *const kinds[] = {
        ACCOUNT_KIND, "receiver", "tsig-key", "sign-in", BACKUP_KEY_KIND,
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(kinds); i++) {
        if (bytes_equal(kind, bytes_of_text(kinds[i]))) {
            return true;
        }
    }
    return false;
}

int store_backup_visit(struct bytes image, backup_item_visitor *visit, void *data)
{
    constexpr int NETWORKS_COLUMN = 7;

    struct image_reader *from = nullptr;
    struct image_header header;
    struct image_table t;
    struct image_row row = {};
    const struct image_value *v = row.at; /* in the order of db/rows.def */
    int r = image_reader_new(&from, image, &header);

    while (r == 0 && (r = image_table_next(from, &t, &row)) == 0) {
        if (t.of.select == STATEMENT_SECRET_SELECT && row.n >= 3) {
            const struct backup_item secret = { v[0].bytes, v[1].bytes, v[2].bytes, 0 };

            visit(data, &secret);
        } else if (t.of.select == STATEMENT_TOKEN_SELECT && row.n >= 2) {
            const struct backup_item token = {
                .kind = bytes_of_text("token"),
                .name = v[0].bytes,
                .shown = row.n > NETWORKS_COLUMN ? v[NETWORKS_COLUMN].bytes : bytes_of(nullptr, 0),
                .token_role = (unsigned)v[1].integer,
            };

            visit(data, &token);
        }
    }
    (void)image_reader_free(from);
    if (r != IMAGE_END) {
        return r < 0 ? r : ERR_CORRUPT;
    }
    return 0;
}
