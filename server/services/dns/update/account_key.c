#include "server/services/dns/update/account_key.h"

#include <string.h>

#include "base/reader.h"
#include "server/config/base64.h"
#include "storage/settings/names.h"

/*
 * The secret of the key is one of these, in base64. It is stored, so the forms stay.
 *   FORM_PASSWORD, and the password in UTF-8
 *   FORM_KEYS, and for each key its encryption type (2 octets), its length (1) and its value
 *
 * The keytab is read here, because the library reads only files, and the static program has to
 * accept one for the other nodes.
 */
enum { FORM_PASSWORD = 1, FORM_KEYS };

constexpr int PACKED_MAX = 1 + ACCOUNT_PASSWORD_MAX;
constexpr int KEYTAB_VERSION = 0x0502; /* of MIT, Heimdal, Samba and ktpass */

static_assert(BASE64_SIZE(PACKED_MAX) <= TSIG_SECRET_MAX);
static_assert(1 + ACCOUNT_KEYS_MAX * (3 + ACCOUNT_KEY_MAX) <= PACKED_MAX);
static_assert(NAMES_ACCOUNT_MAX == TSIG_NAME_MAX);

static const char no_account[] =
    "the account must be a user with the DNS name of its domain, like dhcp@corp.example";

static bool name_key(const char *account, struct tsig_key *key)
{
    *key = (struct tsig_key){ .algorithm = TSIG_GSS ".", .algorithm_word = TSIG_GSS };
    if (!names_parse_account(bytes_of_text(account), key->name)) {
        return false;
    }
    for (char *at = key->name; *at != '\0'; at++) {
        *at = ascii_lower(*at);
    }
    return true;
}

static void pack(const struct account_secret *s, struct tsig_key *key)
{
    uint8_t packed[PACKED_MAX];
    struct writer w = writer_of(packed, sizeof packed);

    writer_u8(&w, s->n_keys == 0 ? FORM_PASSWORD : FORM_KEYS);
    writer_bytes(&w, bytes_of_text(s->password));
    for (unsigned i = 0; i < s->n_keys; i++) {
        writer_u16(&w, s->keys[i].type);
        writer_u8(&w, s->keys[i].n);
        writer_bytes(&w, bytes_of(s->keys[i].at, s->keys[i].n));
    }
    base64_encode(writer_done(&w), key->secret);
    explicit_bzero(packed, sizeof packed);
}

/* Adds a key to @s, in place of one of the same type. Skips one that no type in use could be. */
static void put_key(struct account_secret *s, uint16_t type, struct bytes value)
{
    unsigned i = 0;

    while (i < s->n_keys && s->keys[i].type != type) {
        i++;
    }
    if (i < ACCOUNT_KEYS_MAX && value.n > 0 && value.n <= ACCOUNT_KEY_MAX) {
        s->keys[i] = (struct account_secret_key){ .type = type, .n = (uint8_t)value.n };
        memcpy(s->keys[i].at, value.at, value.n);
        s->n_keys += i == s->n_keys;
    }
}

bool account_key_open(const struct tsig_key *key, struct account_secret *ret_secret)
{
    uint8_t packed[PACKED_MAX];
    struct writer w = writer_of(packed, sizeof packed);
    const bool is_decoded = base64_decode(key->secret, &w) && !w.overrun;
    struct reader r = reader_of(is_decoded ? writer_done(&w) : (struct bytes){});
    const uint8_t form = reader_u8(&r);

    *ret_secret = (struct account_secret){};
    if (form == FORM_PASSWORD && r.rest.n > 0) {
        memcpy(ret_secret->password, r.rest.at, r.rest.n);
    }
    while (form == FORM_KEYS && r.rest.n > 0 && !r.overrun) {
        const uint16_t type = reader_u16(&r);

        put_key(ret_secret, type, reader_take(&r, reader_u8(&r)));
    }
    explicit_bzero(packed, sizeof packed);
    return ret_secret->password[0] != '\0' || ret_secret->n_keys > 0;
}

const char *account_key_domain(const struct tsig_key *key)
{
    const char *at = strchr(key->name, '@');

    return at == nullptr ? key->name : at + 1;
}

const char *account_key_of_password(
    const char *account, const char *password, struct tsig_key *ret_key)
{
    struct account_secret s = {};
    const size_t n = strlen(password);

    if (!name_key(account, ret_key)) {
        return no_account;
    }
    if (n == 0 || n > ACCOUNT_PASSWORD_MAX) {
        return n == 0 ? "the password is empty" : "the password is too long";
    }
    memcpy(s.password, password, n);
    pack(&s, ret_key);
    explicit_bzero(&s, sizeof s);
    return nullptr;
}

/* --- keytabs --- */

bool account_is_keytab(struct bytes file)
{
    struct reader r = reader_of(file);

    return reader_u16(&r) == KEYTAB_VERSION;
}

static struct bytes take_counted(struct reader *r)
{
    return reader_take(r, reader_u16(r));
}

/* Reads the principal of an entry, and returns whether it is the account of @key. */
static bool is_of_account(struct reader *r, const struct tsig_key *key)
{
    uint8_t name[TSIG_NAME_MAX];
    struct writer w = writer_of(name, sizeof name);
    const unsigned n_components = reader_u16(r);
    const struct bytes realm = take_counted(r);

    for (unsigned i = 0; i < n_components && !r->overrun; i++) {
        writer_bytes(&w, take_counted(r));
        writer_u8(&w, i + 1 < n_components ? '/' : '@');
    }
    writer_bytes(&w, realm);
    return !w.overrun && bytes_equal_nocase(writer_done(&w), bytes_of_text(key->name));
}

/* Takes the key of @entry, if it is the account's and none so far has a higher version. */
static void read_entry(
    struct bytes entry, const struct tsig_key *key, struct account_secret *s, uint32_t *newest)
{
    struct reader r = reader_of(entry);
    const bool is_own = is_of_account(&r, key);

    (void)reader_u64(&r); /* the type of the name, and a timestamp */

    const uint8_t low_version = reader_u8(&r);
    const uint16_t type = reader_u16(&r);
    const struct bytes value = take_counted(&r);
    const uint32_t long_version = r.rest.n >= sizeof(uint32_t) ? reader_u32(&r) : 0;
    const uint32_t version = long_version == 0 ? low_version : long_version;

    if (is_own && !r.overrun && version >= *newest) {
        s->n_keys = version > *newest ? 0 : s->n_keys;
        *newest = version;
        put_key(s, type, value);
    }
}

const char *account_key_of_keytab(
    const char *account, struct bytes keytab, struct tsig_key *ret_key)
{
    struct reader r = reader_of(bytes_slice(keytab, sizeof(uint16_t), SIZE_MAX));
    struct account_secret s = {};
    uint32_t newest = 0;

    if (!name_key(account, ret_key)) {
        return no_account;
    }
    if (!account_is_keytab(keytab)) {
        return "this is not a keytab";
    }
    while (r.rest.n > 0 && !r.overrun) {
        const uint32_t size = reader_u32(&r);

        if (size > INT32_MAX) { /* a deleted entry has a negative size */
            (void)reader_take(&r, 0 - size);
        } else {
            read_entry(reader_take(&r, size), ret_key, &s, &newest);
        }
    }

    const char *problem = r.overrun       ? "the keytab is cut off"
                          : s.n_keys == 0 ? "the keytab has no key of this account"
                                          : nullptr;

    pack(&s, ret_key);
    explicit_bzero(&s, sizeof s);
    return problem;
}
