#include "server/services/dns/update/tsig_keys.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/err.h"
#include "base/own.h"
#include "base/pasted.h"
#include "proto/dns/name.h"
#include "server/config/base64.h"
#include "server/config/read_file.h"

/* The tokenizer of the key file. `{`, `}` and `;` are tokens of their own. */
struct scanner {
    struct bytes rest;
    unsigned line;
    struct bytes token; /* the current token, unquoted; `at` is nullptr at the end */
    const char *problem;
    bool takes_accounts;
};

static bool refuse(struct scanner *s, const char *problem)
{
    s->problem = s->problem == nullptr ? problem : s->problem;
    return false;
}

static bool begins(const struct scanner *s, const char *text)
{
    return bytes_equal(bytes_slice(s->rest, 0, strlen(text)), bytes_of_text(text));
}

static bool is_one_of(uint8_t c, const char *set)
{
    return c != 0 && strchr(set, c) != nullptr;
}

static void advance(struct scanner *s, size_t n)
{
    for (; n > 0 && s->rest.n > 0; n--) {
        s->line += s->rest.at[0] == '\n';
        s->rest = bytes_slice(s->rest, 1, SIZE_MAX);
    }
}

static void advance_to(struct scanner *s, const char *end)
{
    while (s->rest.n > 0 && !begins(s, end)) {
        advance(s, 1);
    }
}

static void skip_blanks(struct scanner *s)
{
    while (s->rest.n > 0) {
        if (begins(s, "#") || begins(s, "//")) {
            advance_to(s, "\n");
        } else if (begins(s, "/*")) {
            advance_to(s, "*/");
            advance(s, 2);
        } else if (pasted_blanks(s->rest) > 0) {
            advance(s, pasted_blanks(s->rest));
        } else {
            return;
        }
    }
}

/* Returns the length of the quotation mark at @text, or 0. Text from web pages has curly ones. */
static size_t quote_length(struct bytes text)
{
    static const char *const quotes[] = { "\"", "\xe2\x80\x9c", "\xe2\x80\x9d", "\xe2\x80\x9e" };

    for (unsigned i = 0; i < ARRAY_LENGTH(quotes); i++) {
        if (bytes_equal(bytes_slice(text, 0, strlen(quotes[i])), bytes_of_text(quotes[i]))) {
            return strlen(quotes[i]);
        }
    }
    return 0;
}

static bool ends_token(struct bytes rest)
{
    return rest.n == 0 || is_one_of(rest.at[0], "{};") || quote_length(rest) > 0 ||
           pasted_blanks(rest) > 0;
}

static void scan(struct scanner *s)
{
    size_t n = 1;

    skip_blanks(s);
    if (s->rest.n == 0) {
        s->token = (struct bytes){};
    } else if (quote_length(s->rest) > 0) {
        advance(s, quote_length(s->rest));
        s->token = s->rest;
        while (s->rest.n > 0 && quote_length(s->rest) == 0) {
            advance(s, 1);
        }
        s->token.n -= s->rest.n;
        s->token = pasted_trim(s->token);
        (void)(s->rest.n > 0 || refuse(s, "a quotation mark is not closed"));
        advance(s, quote_length(s->rest));
    } else {
        while (!is_one_of(s->rest.at[0], "{};") && !ends_token(bytes_slice(s->rest, n, SIZE_MAX))) {
            n++;
        }
        s->token = bytes_slice(s->rest, 0, n);
        advance(s, n);
    }
}

static bool is_token(struct bytes token, const char *text)
{
    return token.at != nullptr && bytes_equal_nocase(token, bytes_of_text(text));
}

static bool take(struct scanner *s, const char *text)
{
    bool is_there = is_token(s->token, text);

    if (is_there) {
        scan(s);
    }
    return is_there;
}

static struct bytes without_dot(struct bytes name)
{
    return name.n > 0 && name.at[name.n - 1] == '.' ? bytes_slice(name, 0, name.n - 1) : name;
}

static bool read_name(struct scanner *s, struct tsig_key *key)
{
    struct bytes name = without_dot(s->token);
    struct dns_name made;
    bool is_valid = name.n > 0 && name.n < TSIG_NAME_MAX;

    for (size_t i = 0; i < name.n && is_valid; i++) {
        is_valid = name.at[i] > ' ' && name.at[i] < 127 && !is_one_of(name.at[i], "{};\\");
        key->name[i] = ascii_lower((char)name.at[i]);
    }
    if (!is_valid || !(s->takes_accounts || dns_name_make(name, (struct bytes){}, &made))) {
        return refuse(s, "the name of the key is no domain name of at most 253 characters");
    }
    scan(s);
    return true;
}

static bool read_algorithm(struct scanner *s, struct tsig_key *key)
{
    static const struct {
        const char *written, *sent;
    } known[] = {
        { TSIG_GSS,                   TSIG_GSS "."                },
        { "hmac-sha256",              "hmac-sha256."              },
        { "hmac-sha512",              "hmac-sha512."              },
        { "hmac-sha1",                "hmac-sha1."                },
        { "hmac-md5",                 "hmac-md5.sig-alg.reg.int." },
        { "hmac-md5.sig-alg.reg.int", "hmac-md5.sig-alg.reg.int." },
    };

    for (unsigned i = s->takes_accounts ? 0 : 1; i < ARRAY_LENGTH(known); i++) {
        if (is_token(without_dot(s->token), known[i].written)) {
            key->algorithm = known[i].sent;
            key->algorithm_word = known[i].written;
            scan(s);
            return true;
        }
    }
    return refuse(s, "the algorithm is none of hmac-sha256, hmac-sha512, hmac-sha1 and hmac-md5");
}

/* Skips blanks, because older tools print long secrets in groups. */
static bool read_secret(struct scanner *s, struct tsig_key *key)
{
    size_t n = 0;

    for (size_t i = 0; i < s->token.n; i += pasted_blanks(bytes_slice(s->token, i, SIZE_MAX))) {
        if (n + 1 == TSIG_SECRET_MAX) {
            return refuse(s, "the secret is too long: it has more than 1023 characters");
        }
        key->secret[n++] = (char)s->token.at[i++];
    }
    key->secret[n] = '\0';
    if (!base64_is_secret(key->secret)) {
        return refuse(s, "the secret is not in base64, or a part of it is missing");
    }
    scan(s);
    return true;
}

/* Also accepts the syntax of dhcpd, which has no semicolon after the closing brace. */
static bool read_key(struct scanner *s, struct tsig_key *key)
{
    if (!take(s, "key")) {
        return refuse(s, "expected `key NAME { ... };`, as tsig-keygen prints it");
    }
    if (!read_name(s, key) || !take(s, "{")) {
        return refuse(s, "expected `{` after the name of the key");
    }
    while (!is_token(s->token, "}")) {
        bool is_read = take(s, "algorithm") ? read_algorithm(s, key)
                                            : take(s, "secret") && read_secret(s, key);

        if (!is_read) {
            return refuse(s, "expected `algorithm`, `secret` or `}`");
        }
        if (!take(s, ";")) {
            return refuse(s, "a semicolon is missing before this position");
        }
    }
    if (key->algorithm == nullptr || key->secret[0] == '\0') {
        return refuse(s, "a key needs `algorithm` and `secret`");
    }
    scan(s);
    (void)take(s, ";");
    return true;
}

static const struct tsig_key *find(const struct tsig_keys *k, const char *name)
{
    for (unsigned i = 0; i < k->n; i++) {
        if (bytes_equal_nocase(bytes_of_text(k->at[i].name), bytes_of_text(name))) {
            return &k->at[i];
        }
    }
    return nullptr;
}

void tsig_keys_parse(struct bytes text, struct tsig_keys *ret_keys)
{
    struct scanner s = { .rest = text, .line = 1 };
    struct tsig_keys *k = ret_keys;

    memset(k, 0, sizeof *k);
    scan(&s);
    do {
        if (k->n == TSIG_KEYS_MAX) {
            (void)refuse(&s, "there are more than 64 keys");
        } else if (read_key(&s, &k->at[k->n])) {
            (void)(find(k, k->at[k->n].name) == nullptr ||
                   refuse(&s, "two keys have the same name"));
            k->n++;
        }
    } while (s.problem == nullptr && s.token.at != nullptr);
    if (s.problem != nullptr) {
        memset(k, 0, sizeof *k);
        (void)snprintf(k->problem, sizeof k->problem, "line %u: %s", s.line, s.problem);
    }
    k->n_of_file = k->n;
}

bool tsig_key_parse(struct bytes text, struct tsig_key *ret_key)
{
    struct scanner s = { .rest = text, .takes_accounts = true };

    memset(ret_key, 0, sizeof *ret_key);
    scan(&s);
    return read_key(&s, ret_key);
}

const char *tsig_key_format(const struct tsig_key *key, char out[TSIG_STATEMENT_MAX])
{
    (void)snprintf(
        out, TSIG_STATEMENT_MAX, TSIG_STATEMENT, key->name, key->algorithm_word, key->secret);
    return out;
}

bool tsig_key_is_account(const struct tsig_key *key)
{
    return strcmp(key->algorithm, TSIG_GSS ".") == 0;
}

void tsig_keys_put(struct tsig_keys *k, const struct tsig_key *key)
{
    const struct tsig_key *old = find(k, key->name);

    if (old != nullptr) {
        k->at[old - k->at] = *key;
    } else if (k->n < ARRAY_LENGTH(k->at)) {
        k->at[k->n++] = *key;
    }
}

void tsig_keys_read(const char *path, struct tsig_keys *ret_keys)
{
    struct stat about;
    uint8_t *text = nullptr;
    size_t n = 0;
    bool is_there = stat(path, &about) == 0;
    const char *why = "it is not a regular file"; /* reading a FIFO would block the node */

    if (!is_there || S_ISREG(about.st_mode)) {
        int r = config_read_text(path, TSIG_FILE_MAX, &text, &n);

        why = r == 0 ? nullptr : r < 0 ? err_str(r) : config_read_error(r, TSIG_FILE_MAX);
    }
    if (why != nullptr) {
        memset(ret_keys, 0, sizeof *ret_keys);
        (void)snprintf(ret_keys->problem, sizeof ret_keys->problem, "%s", why);
        return;
    }
    tsig_keys_parse(bytes_of(text, n), ret_keys);
    ret_keys->is_exposed = is_there && (about.st_mode & (S_IROTH | S_IWOTH)) != 0;
    explicit_bzero(text, n);
    free(text);
}

bool tsig_keys_choose(const struct tsig_keys *k, const char *name, const struct tsig_key **ret_key)
{
    if (name[0] != '\0') {
        *ret_key = find(k, name);
        return *ret_key != nullptr;
    }

    const struct tsig_key *last = nullptr;
    unsigned n = 0;

    for (unsigned i = 0; i < k->n; i++) {
        if (!tsig_key_is_account(&k->at[i])) {
            last = &k->at[i];
            n++;
        }
    }
    *ret_key = k->n_of_file == 1 ? &k->at[0] : n == 1 ? last : nullptr;
    return *ret_key != nullptr || k->problem[0] == '\0';
}

struct tsig_keys *tsig_keys_free(struct tsig_keys *k)
{
    if (k != nullptr) {
        explicit_bzero(k, sizeof *k);
    }
    free(k);
    return nullptr;
}
