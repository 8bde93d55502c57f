#include "server/pki/token.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/read_file.h"
#include "server/config/token_file.h"
#include "server/ctl/cluster/token_cluster.h"
#include "server/ctl/common/server_file.h"
#include "server/ctl/output/json_out.h"

/* `leasehold token`: edits the file of API tokens on this host. No node has to run. With
 * --cluster, token_cluster.c does the work. */

static bool is_of_cluster(const struct ctl_line *line)
{
    return line->values[CTL_OPTION_CLUSTER] != NULL;
}

/* Returns false after printing an error if an option is for the other kind of token, so that nobody
 * changes the local file in the belief of changing a node or the cluster. */
static bool check_options(const struct ctl_line *line)
{
    static const enum ctl_option of_cluster[] = {
        CTL_OPTION_FOR, CTL_OPTION_SOCKET, CTL_OPTION_NODE, CTL_OPTION_TOKEN_FILE, CTL_OPTION_CA,
    };

    if (is_of_cluster(line) && line->values[CTL_OPTION_TOKENS] != NULL) {
        (void)ctl_fail(0, "a cluster token is in no file: leave out --tokens or --cluster");
        return false;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(of_cluster) && !is_of_cluster(line); i++) {
        if (line->values[of_cluster[i]] != NULL) {
            (void)ctl_fail(0, "--%s needs --cluster", ctl_options[of_cluster[i]].name);
            return false;
        }
    }
    return true;
}

static int refuse_name(void)
{
    return ctl_fail(
        CTL_USAGE, "expected a name of 1 to %d of a-z, 0-9, -, _ and .", TOKEN_NAME_MAX);
}

static const char *path_of(const struct ctl_line *line)
{
    const char *given = line->values[CTL_OPTION_TOKENS];

    return given == NULL ? TOKEN_FILE_DEFAULT : given;
}

/* Reads the token file. A missing file counts as empty. Returns the exit code. */
static int read_tokens(const char *path, struct token_file *ret_file)
{
    uint8_t *text = NULL;
    size_t n = 0;
    int r = config_read_file(path, TOKEN_FILE_MAX, &text, &n);
    unsigned line = 0;

    ret_file->n = 0;
    if (r == ENOENT) {
        return CTL_DONE;
    }
    if (r != 0) {
        return ctl_fail(CTL_REFUSED, "%s: %s", path, r < 0 ? "out of memory" : strerror(r));
    }
    line = token_file_parse(bytes_of(text, n), ret_file);
    free(text);
    if (line != 0) {
        return ctl_fail(CTL_REFUSED, "%s:%u: expected NAME ROLE HASH", path, line);
    }
    return CTL_DONE;
}

/* Replaces the token file atomically. Returns the exit code. */
static int write_tokens(const char *path, const struct token_file *file)
{
    char *text = malloc((size_t)TOKENS_MAX * TOKEN_LINE_MAX);
    size_t n = 0;
    int exit = CTL_REFUSED;

    if (text == NULL) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    for (unsigned i = 0; i < file->n; i++) {
        n += strlen(token_line(&file->entries[i], text + n));
    }
    exit = server_file_write(path, bytes_of(text, n));
    free(text);
    return exit;
}

static struct token_entry *find(struct token_file *file, const char *name)
{
    for (unsigned i = 0; i < file->n; i++) {
        if (strcmp(file->entries[i].name, name) == 0) {
            return &file->entries[i];
        }
    }
    return NULL;
}

/* Generates a token for @name into @ret_text; only its hash is stored. Returns the exit code. */
static int add(
    struct token_file *file, const char *name, enum role role, char ret_text[TOKEN_TEXT_MAX])
{
    struct token_entry *entry = &file->entries[file->n];

    if (file->n == TOKENS_MAX) {
        return ctl_fail(CTL_REFUSED, "there are %d tokens; remove some", TOKENS_MAX);
    }
    if (!token_new(ret_text) || !token_hash(ret_text, entry->hash)) {
        return ctl_fail(CTL_REFUSED, "no token can be made: out of memory, or of randomness");
    }
    (void)snprintf(entry->name, sizeof entry->name, "%s", name);
    entry->role = role;
    file->n++;
    return CTL_DONE;
}

static int add_to_file(const struct ctl_line *line, struct token_file *file, enum role role)
{
    const char *name = line->arguments[0];
    const char *path = path_of(line);
    char text[TOKEN_TEXT_MAX];
    int exit = read_tokens(path, file);

    if (exit == CTL_DONE && find(file, name) != NULL) {
        return ctl_fail(CTL_REFUSED, "there is a token %s; remove it first", name);
    }
    exit = exit == CTL_DONE ? add(file, name, role, text) : exit;
    exit = exit == CTL_DONE ? write_tokens(path, file) : exit;
    if (exit == CTL_DONE && ctl_wants_json(line)) {
        (void)printf(
            "{\"name\":\"%s\",\"role\":\"%s\",\"token\":\"%s\"}\n", name, role_name(role), text);
    } else if (exit == CTL_DONE) {
        (void)printf("%s\n", text);
        (void)fprintf(stderr, "it is shown this once: only its hash is kept, in %s\n", path);
    }
    return exit;
}

int ctl_token_add(const struct ctl_line *line)
{
    const char *name = line->arguments[0];
    const char *wanted = line->values[CTL_OPTION_ROLE];
    enum role role = wanted == NULL ? ROLE_NONE : role_by_name(wanted);
    struct token_file *file = NULL;
    int exit = CTL_USAGE;

    if (!token_name_is_good(name)) {
        return refuse_name();
    }
    if (role == ROLE_NONE) {
        return ctl_fail(CTL_USAGE, "token add needs --role read, operate or admin");
    }
    if (!check_options(line)) {
        return CTL_USAGE;
    }
    if (is_of_cluster(line)) {
        return ctl_cluster_token_add(line);
    }
    file = calloc(1, sizeof *file);
    if (file == NULL) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    exit = add_to_file(line, file, role);
    free(file);
    return exit;
}

static void print_tokens(const struct ctl_line *line, const struct token_file *file)
{
    bool is_json = ctl_wants_json(line);

    (void)fputs(is_json ? "[" : "", stdout);
    for (unsigned i = 0; i < file->n; i++) {
        const struct token_entry *e = &file->entries[i];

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
}

static int list_file(const struct ctl_line *line)
{
    struct token_file *file = calloc(1, sizeof *file);
    int exit = CTL_REFUSED;

    if (file == NULL) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    exit = read_tokens(path_of(line), file);
    if (exit == CTL_DONE) {
        print_tokens(line, file);
    }
    free(file);
    return exit;
}

int ctl_token_list(const struct ctl_line *line)
{
    if (!check_options(line)) {
        return CTL_USAGE;
    }
    return is_of_cluster(line) ? ctl_cluster_token_list(line) : list_file(line);
}

static int remove_from_file(const struct ctl_line *line, struct token_file *file)
{
    struct token_entry *entry = NULL;
    int exit = read_tokens(path_of(line), file);

    if (exit != CTL_DONE) {
        return exit;
    }
    entry = find(file, line->arguments[0]);
    if (entry == NULL) {
        return ctl_fail(
            CTL_REFUSED,
            "there is no token of this name in %s; a cluster token needs --cluster",
            path_of(line));
    }
    *entry = file->entries[--file->n];
    return write_tokens(path_of(line), file);
}

static int remove_local(const struct ctl_line *line)
{
    struct token_file *file = calloc(1, sizeof *file);
    int exit = file == NULL ? ctl_fail(CTL_REFUSED, "out of memory") : remove_from_file(line, file);

    if (exit == CTL_DONE && ctl_wants_json(line)) {
        exit = ctl_print_json(json_pack("{s:s}", "removed", line->arguments[0]));
    } else if (exit == CTL_DONE) {
        (void)printf("removed; the node notices at the next request\n");
    }
    free(file);
    return exit;
}

int ctl_token_remove(const struct ctl_line *line)
{
    if (!check_options(line)) {
        return CTL_USAGE;
    }
    if (!is_of_cluster(line)) {
        return remove_local(line);
    }
    return token_name_is_good(line->arguments[0]) ? ctl_cluster_token_remove(line) : refuse_name();
}
