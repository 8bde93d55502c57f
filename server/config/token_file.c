#include "server/config/token_file.h"

#include <stdio.h>
#include <string.h>

#include "base/own.h"

static const char *const role_names[] = { "none", "read", "operate", "admin" };

const char *role_name(enum role role)
{
    return role <= ROLE_ADMIN ? role_names[role] : "none";
}

enum role role_by_name(const char *name)
{
    for (unsigned i = ROLE_READ; i < ARRAY_LENGTH(role_names); i++) {
        if (strcmp(role_names[i], name) == 0) {
            return (enum role)i;
        }
    }
    return ROLE_NONE;
}

bool token_name_is_good(const char *name)
{
    return cluster_token_name_is_valid(bytes_of_text(name));
}

static int digit(char c)
{
    return c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

static bool read_hash(const char *text, uint8_t hash[TOKEN_FILE_HASH])
{
    if (strlen(text) != 2 * (size_t)TOKEN_FILE_HASH) {
        return false;
    }
    for (unsigned i = 0; i < TOKEN_FILE_HASH; i++) {
        int high = digit(text[2 * i]);
        int low = digit(text[2 * i + 1]);

        if (high < 0 || low < 0) {
            return false;
        }
        hash[i] = (uint8_t)(high * 16 + low);
    }
    return true;
}

/* Consumes the next word of *@rest, and terminates it with a NUL in place. */
static char *next_word(char **rest)
{
    char *word = *rest + strspn(*rest, " \t");
    size_t n = strcspn(word, " \t");

    *rest = word + n + (word[n] != '\0');
    word[n] = '\0';
    return word;
}

/* Parses a line into @entry, and returns false if it is invalid. Sets *@ret_is_empty for a blank or
 * comment line. */
static bool read_line(struct bytes line, struct token_entry *entry, bool *ret_is_empty)
{
    char text[TOKEN_LINE_MAX];
    char *rest = text;

    if (line.n >= sizeof text || (line.n > 0 && memchr(line.at, 0, line.n) != NULL)) {
        return false;
    }
    if (line.n > 0) {
        memcpy(text, line.at, line.n);
    }
    text[line.n] = '\0';
    text[strcspn(text, "\r")] = '\0';

    const char *name = next_word(&rest);

    *ret_is_empty = name[0] == '\0' || name[0] == '#';
    if (*ret_is_empty) {
        return true;
    }

    const char *role = next_word(&rest);
    const char *hash = next_word(&rest);

    entry->role = role_by_name(role);
    if (!token_name_is_good(name) || entry->role == ROLE_NONE || !read_hash(hash, entry->hash)) {
        return false;
    }
    (void)snprintf(entry->name, sizeof entry->name, "%s", name);
    return rest[strspn(rest, " \t")] == '\0';
}

unsigned token_file_parse(struct bytes text, struct token_file *ret_file)
{
    unsigned line = 0;
    size_t at = 0;

    ret_file->n = 0;
    while (at < text.n) {
        const uint8_t *end = memchr(text.at + at, '\n', text.n - at);
        size_t n = end == NULL ? text.n - at : (size_t)(end - text.at) - at;
        struct token_entry entry = { .role = ROLE_NONE };
        bool is_empty = false;

        line++;
        if (!read_line(bytes_slice(text, at, n), &entry, &is_empty) ||
            (!is_empty && ret_file->n == TOKENS_MAX)) {
            return line;
        }
        if (!is_empty) {
            ret_file->entries[ret_file->n++] = entry;
        }
        at += n + 1;
    }
    return 0;
}

char *token_line(const struct token_entry *entry, char out[TOKEN_LINE_MAX])
{
    char hex[2 * TOKEN_FILE_HASH + 1];

    (void)snprintf(
        out,
        TOKEN_LINE_MAX,
        "%s %s %s\n",
        entry->name,
        role_name(entry->role),
        bytes_format_hex(bytes_of(entry->hash, sizeof entry->hash), 0, hex, sizeof hex));
    return out;
}
