#include "server/services/pki/token.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/array.h"
#include "base/own.h"
#include "server/config/node_home.h"
#include "server/config/read_file.h"
#include "server/config/token_file.h"
#include "server/manage/ctl/cluster/token_cluster.h"
#include "server/manage/ctl/common/server_file.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/services/json/object.h"

/* `leasehold token`: chooses between the cluster's tokens (token_cluster.c) and those of a file on
 * this host, and edits such a file, for which no node has to run. */

/* Returns the name of an option that is only for the cluster's tokens, or nullptr. */
static const char *cluster_option(const struct ctl_line *line)
{
    static const enum ctl_option of_cluster[] = {
        CTL_OPTION_FOR,        CTL_OPTION_SOCKET, CTL_OPTION_NODE,
        CTL_OPTION_TOKEN_FILE, CTL_OPTION_CA,     CTL_OPTION_NETWORKS,
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(of_cluster); i++) {
        if (line->values[of_cluster[i]] != nullptr) {
            return ctl_options[of_cluster[i]].name;
        }
    }
    return nullptr;
}

static bool names_file(const struct ctl_line *line)
{
    return line->values[CTL_OPTION_TOKENS] != nullptr;
}

/* Returns false after printing an error if there are options for both kinds of token, so that
 * nobody changes the local file in the belief of changing a node or the cluster. */
static bool check_options(const struct ctl_line *line)
{
    const char *other = names_file(line) ? cluster_option(line) : nullptr;

    if (other != nullptr) {
        (void)ctl_fail(0, "a cluster token is in no file: leave out --tokens or --%s", other);
    }
    return other == nullptr;
}

static int refuse_name(void)
{
    return ctl_fail(
        CTL_USAGE, "expected a name of 1 to %d of a-z, 0-9, -, _ and .", TOKEN_NAME_MAX);
}

static const char *path_of(const struct ctl_line *line)
{
    const char *given = line->values[CTL_OPTION_TOKENS];

    if (given != nullptr) {
        return given;
    }
    return node_home_is_in_use() ? NODE_HOME_TOKENS : TOKEN_FILE_DEFAULT;
}

/* Points to this host's token file if it has the token @name, or any if that is nullptr. It says
 * nothing if an option has asked for the cluster. */
static void note_own_file(const struct ctl_line *line, const char *name)
{
    AUTO_FREE struct token_file *file =
        cluster_option(line) == nullptr ? malloc(sizeof *file) : nullptr;

    if (file != nullptr && token_file_read(path_of(line), file) &&
        (name == nullptr ? file->n > 0 : token_file_find(file, name) != nullptr)) {
        (void)ctl_fail(
            0,
            "note: this node %s in a file: leasehold token %s%s --tokens %s",
            name == nullptr ? "also has tokens" : "has a token of this name",
            name == nullptr ? "list" : "remove ",
            name == nullptr ? "" : name,
            path_of(line));
    }
}

/* The token file with its text, so that a change keeps the comments and the order. */
struct edited_file {
    struct token_file tokens;
    size_t n;
    char text[TOKEN_FILE_MAX];
};

static int append(struct edited_file *file, struct bytes text)
{
    if (text.n > sizeof file->text - file->n) {
        return ctl_fail(CTL_REFUSED, "a token file has at most %d bytes", TOKEN_FILE_MAX);
    }
    memcpy(file->text + file->n, text.at, text.n);
    file->n += text.n;
    return CTL_DONE;
}

/* Fills in the zeroed @file. A missing file counts as empty. Returns the exit code. */
static int read_tokens(const char *path, struct edited_file *file)
{
    uint8_t *text = nullptr;
    size_t n = 0;
    int r = config_read_text(path, TOKEN_FILE_MAX, &text, &n);

    if (r == ENOENT) {
        return CTL_DONE;
    }
    if (r != 0) {
        return ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, TOKEN_FILE_MAX));
    }

    int exit = token_file_parse(bytes_of(text, n), &file->tokens) == 0
                   ? append(file, bytes_of(text, n))
                   : ctl_fail(CTL_REFUSED, "%s: %s", path, file->tokens.problem);

    free(text);
    return exit;
}

/* Makes commands take turns, so that none writes back a token that another has just removed. It
 * locks the directory, because the file is replaced. Returns a descriptor to close, or -1. */
static int take_turn(const char *path)
{
    char copy[PATH_MAX];

    (void)snprintf(copy, sizeof copy, "%s", path);

    int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    if (fd >= 0) {
        (void)flock(fd, LOCK_EX);
    }
    return fd;
}

/* Runs @action on the token file. Returns the exit code. */
static int with_file(
    const struct ctl_line *line, int (*action)(const struct ctl_line *, struct edited_file *))
{
    struct edited_file *file = calloc(1, sizeof *file);

    if (file == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }

    int lock = take_turn(path_of(line));
    int exit = read_tokens(path_of(line), file);

    if (exit == CTL_DONE) {
        exit = action(line, file);
    }
    if (lock >= 0) {
        (void)close(lock);
    }
    free(file);
    return exit;
}

/* Generates a token for @name into @ret_text; only its hash is stored. Returns the exit code. */
static int add(
    struct edited_file *file, const char *name, enum role role, char ret_text[TOKEN_TEXT_MAX])
{
    const bool lacks_newline = file->n > 0 && file->text[file->n - 1] != '\n';
    struct token_entry entry = { .role = role };
    char added[1 + TOKEN_LINE_MAX] = "\n";

    if (token_file_find(&file->tokens, name) != nullptr) {
        return ctl_fail(CTL_REFUSED, "there is a token %s; remove it first", name);
    }
    if (file->tokens.n == TOKENS_MAX) {
        return ctl_fail(CTL_REFUSED, "there are %d tokens; remove some", TOKENS_MAX);
    }
    if (!token_new(ret_text) || !token_hash(ret_text, entry.hash)) {
        return ctl_fail(CTL_REFUSED, "no token can be made: out of memory, or of randomness");
    }
    (void)snprintf(entry.name, sizeof entry.name, "%s", name);
    (void)token_line(&entry, lacks_newline ? added + 1 : added);
    return append(file, bytes_of_text(added));
}

static int add_to_file(const struct ctl_line *line, struct edited_file *file)
{
    const char *name = line->arguments[0];
    const char *path = path_of(line);
    const enum role role = token_role_by_name(line->values[CTL_OPTION_ROLE]);
    char text[TOKEN_TEXT_MAX] = "";
    int exit = add(file, name, role, text);

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = server_file_write(path, bytes_of(file->text, file->n));
    if (exit != CTL_DONE) {
        return exit;
    }
    if (ctl_wants_json(line)) {
        (void)printf(
            "{\"name\":\"%s\",\"role\":\"%s\",\"token\":\"%s\"}\n", name, role_name(role), text);
    } else {
        (void)printf("%s\n", text);
        (void)fprintf(stderr, "it is shown this once: only its hash is kept, in %s\n", path);
    }
    return CTL_DONE;
}

int ctl_token_add(const struct ctl_line *line)
{
    const char *name = line->arguments[0];
    const char *wanted = line->values[CTL_OPTION_ROLE];
    enum role role = wanted == nullptr ? ROLE_NONE : token_role_by_name(wanted);

    if (!token_name_is_good(name)) {
        return refuse_name();
    }
    if (role == ROLE_NONE) {
        return ctl_fail(
            CTL_USAGE, "token add needs --role read, operate, admin, prefix or metrics");
    }
    if (!check_options(line)) {
        return CTL_USAGE;
    }
    return names_file(line) ? with_file(line, add_to_file) : ctl_cluster_token_add(line);
}

static int list_file(const struct ctl_line *line, struct edited_file *file)
{
    bool is_json = ctl_wants_json(line);

    (void)fputs(is_json ? "[" : "", stdout);
    for (unsigned i = 0; i < file->tokens.n; i++) {
        const struct token_entry *e = &file->tokens.entries[i];

        if (is_json) {
            (void)printf(
                "%s{\"name\":\"%s\",\"role\":\"%s\"}",
                i == 0 ? "" : ",",
                e->name,
                role_name(e->role));
        } else {
            (void)printf("%-*s %s\n", TOKEN_NAME_MAX, e->name, role_name(e->role));
        }
    }
    (void)fputs(is_json ? "]\n" : "", stdout);
    return CTL_DONE;
}

int ctl_token_list(const struct ctl_line *line)
{
    if (!check_options(line)) {
        return CTL_USAGE;
    }
    if (names_file(line)) {
        return with_file(line, list_file);
    }
    note_own_file(line, nullptr);
    return ctl_cluster_token_list(line);
}

/* A line that was copied under another name keeps the token of @removed valid. */
static void warn_of_copies(const struct token_file *tokens, const struct token_entry *removed)
{
    FOREACH(e, tokens->entries, tokens->n) {
        if (token_hash_equal(e->hash, removed->hash) && strcmp(e->name, removed->name) != 0) {
            (void)fprintf(stderr, "warning: the same token stays valid as %s\n", e->name);
        }
    }
}

static int remove_from_file(const struct ctl_line *line, struct edited_file *file)
{
    const char *name = line->arguments[0];

    if (token_file_find(&file->tokens, name) == nullptr) {
        return ctl_fail(CTL_REFUSED, "there is no token of this name in %s", path_of(line));
    }
    for (unsigned i = file->tokens.n; i > 0; i--) { /* backwards, so that the offsets stay right */
        const struct token_entry *e = &file->tokens.entries[i - 1];

        if (strcmp(e->name, name) == 0) {
            memmove(file->text + e->start, file->text + e->end, file->n - e->end);
            file->n -= e->end - e->start;
            warn_of_copies(&file->tokens, e);
        }
    }

    int exit = server_file_write(path_of(line), bytes_of(file->text, file->n));

    if (exit == CTL_DONE && ctl_wants_json(line)) {
        exit = ctl_print_json(JSON_OBJ(J_TEXT("removed", name)));
    } else if (exit == CTL_DONE) {
        (void)printf(
            "removed; the node notices at the next request\n"
            "a token of this name in another node's file, or of the cluster, stays valid\n");
    }
    return exit;
}

int ctl_token_remove(const struct ctl_line *line)
{
    if (!check_options(line)) {
        return CTL_USAGE;
    }
    if (names_file(line)) {
        return with_file(line, remove_from_file);
    }
    if (!token_name_is_good(line->arguments[0])) {
        return refuse_name();
    }
    note_own_file(line, line->arguments[0]);
    return ctl_cluster_token_remove(line);
}
