#include "server/services/dns/update/stored_keys.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"

/*
 * A node reads the file of `names: keys` at each start and reload. If that file has exactly one
 * key, zones without `key` use the key of that name. Where file and cluster have a key of the same
 * name, the node uses the cluster's.
 */

const char *stored_key_id(const char *name, char out[STORED_KEY_ID_MAX])
{
    if (strchr(name, '@') != nullptr) {
        (void)snprintf(
            out, STORED_KEY_ID_MAX, "account..%016" PRIx64, hash64(bytes_of_text(name), 0));
    } else if (strlen(name) < STORED_KEY_ID_MAX) {
        (void)snprintf(out, STORED_KEY_ID_MAX, "%s", name);
    } else { /* no domain name has two dots in a row */
        (void)snprintf(
            out, STORED_KEY_ID_MAX, "%.22s..%016" PRIx64, name, hash64(bytes_of_text(name), 0));
    }
    return out;
}

bool stored_key_find(const struct store *s, struct bytes name, struct tsig_key *ret_key)
{
    const struct cluster_secret *row = nullptr;

    for (unsigned at = 0; (row = store_next_secret(s, SECRET_KIND_TSIG, &at)) != nullptr;) {
        if (bytes_equal_nocase(row->shown, name)) {
            return tsig_key_parse(row->hidden, ret_key);
        }
    }
    return false;
}

void stored_keys_merge(const struct store *s, struct tsig_keys *keys)
{
    const struct cluster_secret *row = nullptr;
    struct tsig_key key;

    for (unsigned at = 0; (row = store_next_secret(s, SECRET_KIND_TSIG, &at)) != nullptr;) {
        if (tsig_key_parse(row->hidden, &key)) {
            tsig_keys_put(keys, &key);
        }
    }
    explicit_bzero(&key, sizeof key);
}

uint64_t stored_keys_revision(const struct store *s)
{
    const struct cluster_secret *row = nullptr;
    uint64_t revision = 0;

    for (unsigned at = 0; (row = store_next_secret(s, SECRET_KIND_TSIG, &at)) != nullptr;) {
        revision += hash64(row->name, row->version);
    }
    return revision;
}
