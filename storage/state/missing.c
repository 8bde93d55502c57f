#include <string.h>

#include "base/own.h"
#include "storage/state/apply.h"
#include "storage/state/backup_secrets.h"
#include "storage/state/image.h"
#include "storage/store_accounts.h"
#include "storage/store_missing.h"

/* The list of what a restore has not brought back (store_missing.h). */

static bool is(struct bytes text, const char *word)
{
    return bytes_equal(text, bytes_of_text(word));
}

/* Returns what comes before the next @separator in *@text, and takes both off. */
static struct bytes take_until(struct bytes *text, char separator)
{
    const uint8_t *end = text->n == 0 ? nullptr : memchr(text->at, separator, text->n);
    const struct bytes part =
        bytes_of(text->at, end == nullptr ? text->n : (size_t)(end - text->at));

    *text = end == nullptr ? bytes_of_text("") : bytes_of(end + 1, text->n - part.n - 1);
    return part;
}

bool missing_next(struct bytes *list, struct missing_item *ret_item)
{
    if (list->n == 0) {
        return false;
    }
    ret_item->name = take_until(list, '\n');
    ret_item->kind = take_until(&ret_item->name, ' ');
    return true;
}

void missing_add(struct strbuf *list, struct missing_item item)
{
    if (list->n + item.kind.n + item.name.n + strlen(" \n") < list->size) {
        strbuf_printf(list, "%.*s %.*s\n", BYTES_ARG(item.kind), BYTES_ARG(item.name));
    }
}

struct bytes store_missing(const struct store *s)
{
    const struct cluster_secret *row = store_secret(s, MISSING_KIND, MISSING_NAME);

    return row == nullptr ? bytes_of_text("") : row->shown;
}

/* The kinds of secrets that are listed, the most important first, because a long list is cut
 * off. */
static const char *const secret_kinds[] = { "receiver", "sign-in", "tsig-key", ACCOUNT_KIND };

/* Returns the item that lists the secret @row. The record of a TSIG key is named by a hash, so the
 * key's name comes from its `shown` part. */
static struct missing_item item_of(const struct cluster_secret *row)
{
    return (struct missing_item){ row->kind, is(row->kind, "tsig-key") ? row->shown : row->name };
}

bool store_lacks(const struct store *s, struct missing_item item)
{
    const bool takes_any = is(item.kind, "receiver") || is(item.kind, "sign-in");

    for (unsigned i = 0; i < ARRAY_LENGTH(secret_kinds); i++) {
        const struct cluster_secret *row = nullptr;
        unsigned cursor = 0;

        if (!is(item.kind, secret_kinds[i])) {
            continue;
        }
        do {
            row = store_next_secret(s, secret_kinds[i], &cursor);
        } while (row != nullptr && !takes_any && !bytes_equal(item_of(row).name, item.name));
        return row == nullptr;
    }
    return is(item.kind, "token") && state_token(s, item.name) == nullptr;
}

/* Appends to @list each item of the list @from that @s lacks. */
static void add_lacking(const struct store *s, struct bytes from, struct strbuf *list)
{
    for (struct missing_item item; missing_next(&from, &item);) {
        if (store_lacks(s, item)) {
            missing_add(list, item);
        }
    }
}

struct bytes store_backup_opener(struct bytes image)
{
    struct bytes names = {};
    struct missing_item first;
    const bool is_named = image_part(image, IMAGE_PART_SECRET_NAMES, &names) &&
                          missing_next(&names, &first) && is(first.kind, BACKUP_KEY_KIND);

    return is_named ? first.name : bytes_of_text("");
}

void backup_secrets_list(const struct store *s, struct strbuf *list)
{
    const char *opener = store_backup_account(s);

    /* For store_backup_opener(). No version takes an item of this kind for a missing one. */
    if (opener != nullptr && opener[0] != '\0') {
        missing_add(
            list, (struct missing_item){ bytes_of_text(BACKUP_KEY_KIND), bytes_of_text(opener) });
    }
    add_lacking(s, store_missing(s), list);
    for (unsigned i = 0; i < ARRAY_LENGTH(secret_kinds); i++) {
        const struct cluster_secret *row = nullptr;

        for (unsigned cursor = 0;
             (row = store_next_secret(s, secret_kinds[i], &cursor)) != nullptr;) {
            missing_add(list, item_of(row));
        }
    }
    for (const struct cluster_token *t = s->tokens.at;
         t != nullptr && t < s->tokens.at + s->tokens.n;
         t++) {
        missing_add(list, (struct missing_item){ bytes_of_text("token"), bytes_of_text(t->name) });
    }
}

int backup_secrets_note_missing(struct store *s, struct bytes image)
{
    char text[SECRET_PART_MAX];
    struct strbuf list = strbuf_of(text, sizeof text);
    struct bytes names = bytes_of_text("");

    /* An older backup has no list. Assume that it had a receiver of notifications, or nobody would
     * learn that this is gone. */
    if (!image_part(image, IMAGE_PART_SECRET_NAMES, &names) && store_backup_key(s) == nullptr) {
        names = bytes_of_text("receiver");
    }
    add_lacking(s, names, &list);
    if (list.n == 0 || !store_has(s, FEATURE_SECRETS)) {
        return 0;
    }

    const struct command c = { .author = bytes_of_text("restore") };
    const struct apply_context a = {
        s, &c, s->meta.applied_index, s->meta.cluster_time, store_level(s), nullptr
    };
    const struct secret_change change = {
        .kind = bytes_of_text(MISSING_KIND),
        .name = bytes_of_text(MISSING_NAME),
        .shown = bytes_of(text, list.n),
    };

    return state_change_secret(&a, &change);
}
