#include "server/manage/ctl/help.h"

#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "server/config/node_file.h"
#include "server/manage/ctl/commands.h"
#include "server/manage/ctl/dns/names.h"
#include "server/manage/ctl/output/terminal.h"

/* The width of a line, and the columns at which explanations begin. */
constexpr int WIDTH = 80;
constexpr int OVERVIEW_COLUMN = 17;
constexpr int LIST_COLUMN = 24;
constexpr int OPTION_COLUMN = 27;

/* clang-format off */
static const struct {
    const char *name, *text;
} common[] = {
    { "setup", "make this host the first node, and start to serve" },
    { "status", "show the nodes, networks and pools, and what needs attention" },
    { "dashboard", "print a link that opens the dashboard, and signs you in" },
    { "lease list", "list the leases" },
    { "who", "show who had an address, or why a client has none" },
    { "settings edit", "change the networks, pools and options" },
    { "node invite", "print the line with which another host joins" },
};

/* Each first word of a command is in one group. No group is named like a command. */
static const struct group {
    const char *name;
    const char *const *words;
} groups[] = {
#define WORDS(...) (const char *const[]){ __VA_ARGS__, nullptr }
    { "clients", WORDS("client", "lease", "reservation", "block", "undo", "who", "events", "sql") },
    { "networks", WORDS("settings", "network", "import", "names", "lists", "prefix", "probe") },
    { "cluster", WORDS("status", "node", "notify", "snapshot", "upgrade", "recover", "verify") },
    { "access", WORDS("dashboard", "account", "token", "sign-in", "trust") },
    { "host", WORDS("setup", "join", "serve", "platform", "init", "pki", "completion", "help") },
#undef WORDS
};

/* clang-format on */

const char *ctl_option_text(const struct ctl_command *c, unsigned option)
{
    if (option == CTL_OPTION_FORMAT && ctl_has_option(c, CTL_OPTION_OUTPUT)) {
        return "the format of the file: see above";
    }
    if (option == CTL_OPTION_NAMES && c->run == ctl_init) {
        return "a domain in which clients get DNS names, or no (default)";
    }
    if (option == CTL_OPTION_NODES && c->run != ctl_init) {
        return "where the nodes answer DNS, separated by commas";
    }
    if (option == CTL_OPTION_OUTPUT && c->run == ctl_names_server) {
        return "create this file with the key for the nodes";
    }
    if (option == CTL_OPTION_SUBNET && c->run != ctl_init) {
        return "subnet of a reservation without an address";
    }
    if (option == CTL_OPTION_STRICT && c->run == ctl_settings_apply) {
        return "exit with 1 if the change is harmful, also in a dry run";
    }
    if (option == CTL_OPTION_FORCE &&
        (c->run == ctl_settings_apply || c->run == ctl_settings_edit ||
         c->run == ctl_settings_rollback || c->run == ctl_snapshot_revert)) {
        return "make the change without a question, also if it is harmful";
    }
    if (option == CTL_OPTION_FORCE &&
        (strncmp(c->name, "reservation ", 12) == 0 || strncmp(c->name, "block ", 6) == 0 ||
         strcmp(c->name, "lease import") == 0)) {
        return "make the change also if it is harmful";
    }
    return ctl_options[option].text;
}

const char *ctl_text(const struct ctl_command *c)
{
    return c->text != nullptr ? c->text : c->request->text;
}

/* Prints @text word-wrapped, and keeps its own line breaks. The cursor is at @indent. */
static void print_wrapped(const char *text, int indent)
{
    int column = indent;

    while (*text != '\0') {
        int n = (int)strcspn(text, " \n");

        if (column > indent && column + 1 + n > WIDTH) {
            column = printf("\n%*s", indent, "") - 1;
        }
        column += printf("%s%.*s", column == indent ? "" : " ", n, text);
        text += n;
        if (*text == '\n') {
            column = printf("\n%*s", indent, "") - 1;
        }
        text += *text != '\0';
    }
    (void)putchar('\n');
}

/* Prints @term, and its explanation @text from @column on, or further right after a long term. */
static void print_entry(const char *term, const char *text, int column)
{
    print_wrapped(text, printf("  %-*s  ", column - 4, term));
}

/* --- one command --- */

static void print_usage(const struct ctl_command *c)
{
    (void)printf(
        "usage: leasehold %s [options]%s%s\n",
        c->name,
        c->arguments == nullptr ? "" : " ",
        c->arguments == nullptr ? "" : c->arguments);
}

static void print_examples(const struct ctl_command *c)
{
    size_t n = strlen(c->name);
    bool is_first = true;

    for (unsigned i = 0; i < ctl_n_examples; i++) {
        const char *example = ctl_examples[i];

        if (strncmp(example, c->name, n) == 0 && (example[n] == ' ' || example[n] == '\0')) {
            (void)printf("%s  leasehold %s\n", is_first ? "\nexamples:\n" : "", example);
            is_first = false;
        }
    }
}

static void print_option(const struct ctl_command *c, unsigned option)
{
    const struct ctl_option_text *o = &ctl_options[option];
    const char letter[] = { '-', o->letter, ',', ' ', '\0' };
    char term[40];

    (void)snprintf(
        term,
        sizeof term,
        "%s--%s%s%s",
        o->letter == 0 ? "    " : letter,
        o->name,
        o->argument == nullptr ? "" : " ",
        o->argument == nullptr ? "" : o->argument);
    print_entry(term, ctl_option_text(c, option), OPTION_COLUMN);
}

void help_print_command(const struct ctl_command *c)
{
    print_usage(c);
    (void)putchar('\n');
    print_wrapped(ctl_text(c), 0);
    if (c->more != nullptr) {
        (void)putchar('\n');
        print_wrapped(c->more, 0);
    }
    (void)printf("\noptions:\n");
    for (unsigned i = 0; i < CTL_OPTION_COUNT; i++) {
        if (ctl_has_option(c, i)) {
            print_option(c, i);
        }
    }
    print_examples(c);
    if (ctl_has_option(c, CTL_OPTION_SOCKET)) {
        print_wrapped(
            "\nThe command asks the first node that is named by --node, --socket, $LEASEHOLD_NODE "
            "or $LEASEHOLD_SOCKET; without them, the one at " NODE_FILE_SOCKET ". "
            "$LEASEHOLD_TOKEN_FILE and $LEASEHOLD_CA replace --token-file and --ca.",
            0);
    }
}

/* --- several commands --- */

static void print_beginning_with(int n, char **words)
{
    for (unsigned i = 0; i < ctl_n_commands; i++) {
        if (ctl_name_after(ctl_commands[i].name, n, words) != nullptr) {
            print_entry(ctl_commands[i].name, ctl_text(&ctl_commands[i]), LIST_COLUMN);
        }
    }
}

static void print_group(const struct group *g)
{
    for (const char *const *word = g->words; *word != nullptr; word++) {
        char first[32];

        (void)snprintf(first, sizeof first, "%s", *word);
        print_beginning_with(1, (char *[]){ first });
    }
}

static bool begins_a_command(int n, char **words)
{
    for (unsigned i = 0; i < ctl_n_commands; i++) {
        if (ctl_name_after(ctl_commands[i].name, n, words) != nullptr) {
            return true;
        }
    }
    return false;
}

bool help_print_topic(int n, char **words)
{
    const bool is_all = n == 1 && strcmp(words[0], "all") == 0;
    bool is_known = begins_a_command(n, words);

    print_beginning_with(n, words);
    for (unsigned i = 0; i < ARRAY_LENGTH(groups) && n == 1; i++) {
        if (is_all || strcmp(words[0], groups[i].name) == 0) {
            (void)printf("%s%s\n", is_known ? "\n" : "", groups[i].name);
            print_group(&groups[i]);
            is_known = true;
        }
    }
    if (is_known) {
        (void)puts("\nleasehold help COMMAND explains one of them.");
    }
    return is_known;
}

/* --- the overview --- */

void help_print_overview(FILE *to)
{
    (void)fprintf(to, "usage: leasehold COMMAND [options]\n\nCommon commands\n");
    for (unsigned i = 0; i < ARRAY_LENGTH(common); i++) {
        (void)fprintf(to, "  %-*s%s\n", OVERVIEW_COLUMN - 2, common[i].name, common[i].text);
    }
    (void)fprintf(to, "\nGroups, with the first words of their commands\n");
    FOREACH(g, groups, ARRAY_LENGTH(groups)) {
        (void)fprintf(to, "  %-*s", OVERVIEW_COLUMN - 2, g->name);
        for (const char *const *word = g->words; *word != nullptr; word++) {
            (void)fprintf(to, "%s%s", *word, word[1] == nullptr ? "\n" : ", ");
        }
    }
    (void)fprintf(
        to,
        "\n"
        "leasehold help recover explains a command, help lease or help clients lists\n"
        "several, and help all lists them all. leasehold --version shows the version.\n"
        "\n"
        "exit codes: 0 done, 1 refused, 2 usage, 3 no node answers, 4 no quorum\n");
}

/* Scripts, and the generator of the manual page, read this list: a line for each command. */
static void print_index(void)
{
    (void)printf("\ncommands:\n");
    FOREACH(c, ctl_commands, ctl_n_commands) {
        char term[64];

        (void)snprintf(
            term,
            sizeof term,
            "%s%s%s",
            c->name,
            c->arguments == nullptr ? "" : " ",
            c->arguments == nullptr ? "" : c->arguments);
        (void)printf("  %-30s %s\n", term, ctl_text(c));
    }
    (void)printf(
        "\noptions:\n"
        "  -h, --help                     show this text; after a command: explain it\n"
        "  -V, --version                  show the version\n");
}

void help_print_program(void)
{
    help_print_overview(stdout);
    if (terminal_width(stdout) == 0) {
        print_index();
    }
}
