#ifndef SERVER_CTL_COMMON_COMMAND_H
#define SERVER_CTL_COMMON_COMMAND_H

#include <stdint.h>
#include <stdio.h>

#include "server/manage/admin/http/api.h"

/* What every command of the CLI uses: exit codes, options, and the parsed command line. */

#define CTL_DATA_DIR "/var/lib/leasehold" /* of the package and the image */

enum ctl_exit {
    CTL_DONE = 0,
    CTL_REFUSED = 1, /* the reason has been printed */
    CTL_USAGE = 2,
    CTL_UNREACHABLE = 3, /* no node answers */
    CTL_NO_MAJORITY = 4,
};

/* X(id, long name, short letter or 0, name of its argument or nullptr, help text) */
/* clang-format off */
#define CTL_OPTIONS(X)                                                                                    \
    X(CONFIG, "config", 'c', "FILE", "the node.yaml of this node")                                        \
    X(FORMAT, "format", 'f', "FORMAT", "table (default), json or csv")                                    \
    X(JSON, "json", 'j', nullptr, "one answer in JSON, for a program")                                       \
    X(WHERE, "where", 'w', "KEY=VALUE", "only rows that match; repeatable")                               \
    X(FAMILY6, "ipv6", '6', nullptr, "IPv6 instead of IPv4")                                                   \
    X(MAP, "map", 'm', "THEIRS=OURS", "rename this network; repeatable")                                  \
    X(CHARSET, "charset", 'C', "NAME", "encoding of texts that are not in UTF-8, like windows-1251")      \
    X(COLUMNS, "columns", 0, "CHOICES", "the columns of a CSV file, like 'address:Server IP,comment:5'")  \
    X(OUTPUT, "output", 'o', "FILE", "write to this file, not to standard output")                        \
    X(LIMIT, "limit", 'n', "N", "at most N rows")                                                         \
    X(LOG_LEVEL, "log-level", 'l', "LEVEL", "error, warning, info (default) or debug")                    \
    X(ADDRESS, "address", 0, "ADDRESS", "an address, IPv4 or IPv6")                                       \
    X(SUBNET, "subnet", 0, "SUBNET", "subnet to serve")                                                   \
    X(HW_ADDRESS, "hw-address", 0, "ADDRESS", "MAC address, 02:00:00:00:00:01")                      \
    X(HW_TYPE, "hw-type", 0, "N", "its type, if it is not Ethernet")                                      \
    X(HW_PREFIX, "hw-prefix", 0, "PREFIX", "MAC addresses that begin like this, 02:00:00")           \
    X(CLIENT_ID, "client-id", 0, "HEX", "client identifier (option 61)")                                  \
    X(DUID, "duid", 0, "HEX", "DUID of DHCPv6, or in a client identifier")                                \
    X(CIRCUIT_ID, "circuit-id", 0, "ID", "circuit id from the relay (option 82.1)")                       \
    X(REMOTE_ID, "remote-id", 0, "ID", "remote id from the relay (option 82.2)")                          \
    X(ADDRESS6, "address6", 0, "ADDRESS", "IPv6 address, or ::10 in each subnet; repeatable")             \
    X(PREFIX, "prefix", 0, "PREFIX", "IPv6 prefix to delegate; repeatable")                               \
    X(VALID, "valid", 0, "DURATION", "valid lifetime, like 2h or 7200 (default: infinite)")               \
    X(PREFERRED, "preferred", 0, "DURATION", "preferred lifetime (default: the valid one)")               \
    X(INTERFACE_ID, "interface-id", 0, "ID", "interface id from the relay (DHCPv6 option 18)")            \
    X(SUBSCRIBER_ID, "subscriber-id", 0, "ID", "subscriber id from the relay (DHCPv6 option 38)")         \
    X(RELAY_ID, "relay-id", 0, "ID", "DUID of the relay (DHCPv6 option 53)")                    \
    X(NETWORK, "network", 0, "NAME", "network of a reservation for IPv6 alone")                           \
    X(HOSTNAME, "hostname", 0, "NAME", "host name for the client")                                        \
    X(OPTION, "option", 0, "NAME=VALUE", "a DHCP option, as in the settings; repeatable")                 \
    X(NEXT_SERVER, "next-server", 0, "ADDRESS", "boot server of the client (siaddr)")                     \
    X(BOOT_FILE, "boot-file", 0, "NAME", "its boot file")                                                 \
    X(SERVER_NAME, "server-name", 0, "NAME", "name of the boot server")                                   \
    X(CLASS, "class", 0, "NAME", "a class for the client; repeatable")                                    \
    X(COMMENT, "comment", 0, "TEXT", "a note for people")                                                 \
    X(TAG, "tag", 0, "NAME", "a word to find the reservation by; repeatable")                             \
    X(BY, "by", 0, "MARK", "match by hw-address (default) or client-id")                                  \
    X(EDIT_SETTINGS, "edit-settings", 0, nullptr, "edit the settings although they are kept in a file")      \
    X(OLD_DEVICE_GONE, "old-device-gone", 0, nullptr, "release the leases of the device that it replaces")   \
    X(DRY_RUN, "dry-run", 0, nullptr, "change nothing; show what would happen to the clients")               \
    X(FOR_NOW, "for-now", 0, nullptr, "the other nodes are off, and rejoin by themselves when they start")   \
    X(PARTIAL, "partial", 0, nullptr, "continue if some parts are refused")                                  \
    X(UPDATE, "update", 0, nullptr, "also change the reservations that differ from their rows")              \
    X(PRUNE, "prune", 0, nullptr, "also remove the reservations of --where that the file lacks") \
    X(STRICT, "strict", 0, nullptr, "fail if the file contains a line that cannot be read")                  \
    X(ALL_NODES, "all-nodes", 'a', nullptr, "also compare the digests of all nodes")                         \
    X(SOCKET, "socket", 's', "PATH", "socket of the node to ask")                                         \
    X(NODE, "node", 0, "NODE", "ask this node over HTTPS: its number, or https://10.0.0.1:8443")          \
    X(TOKEN_FILE, "token-file", 0, "FILE", "file with the token for --node")                              \
    X(CA, "ca", 0, "FILE", "certificate of --node, or of its CA")                                         \
    X(TOKENS, "tokens", 0, "FILE", "use this token file, and not the cluster's tokens")                   \
    X(ROLE, "role", 0, "ROLE", "read, operate or admin; for a token also prefix or metrics")              \
    X(NETWORKS, "networks", 0, "NAME,...", "limit the role operate to these networks") \
    X(FOR, "for", 0, "DURATION", "how long a cluster token is valid, like 90d (default: for ever)")       \
    X(FOLLOW, "follow", 0, nullptr, "also show new events as they happen")                                   \
    X(SINCE, "since", 0, "N", "only events after number N, or from a time")                               \
    X(TYPE, "type", 0, "KINDS", "only these kinds, like bound,expired")                                   \
    X(AUDIT, "audit", 0, nullptr, "only changes by people and tokens")                                       \
    X(AT, "at", 0, "TIME", "a time as tables print it, or a day; UTC without a zone")                        \
    X(PROBE, "probe", 0, nullptr, "ask whether the client is on now, in place of its history")               \
    X(WATCH, "watch", 0, nullptr, "update every two seconds until interrupted")                              \
    X(VERBOSE, "verbose", 'v', nullptr, "also show term, index, digest and every alert")                     \
    X(CHECK, "check", 0, nullptr, "one line for monitoring; exit code 0 (ok), 1 (warning) or 2")             \
    X(DIR, "folder", 'd', "DIR", "directory of the CA (default ./pki)")                                   \
    X(DAYS, "days", 'D', "N", "how long the new certificate is valid")                                    \
    X(FORCE, "force", 'F', nullptr, "continue although something exists or is in use")                       \
    X(ACCEPT, "accept", 0, "KINDS", "accept only these kinds of harm, like file-outdated")                   \
    X(IN_MEMORY, "in-memory", 0, nullptr, "accept a data directory that a reboot erases") \
    X(INTERFACE, "interface", 0, "NAME", "interface in the network to serve, on every node")              \
    X(NODES, "nodes", 0, "ADDRESSES", "addresses of 1, 3 or 5 hosts, separated by commas")             \
    X(CLUSTER_NAME, "cluster-name", 0, "NAME", "name of the new cluster (default office)")                \
    X(PASSPHRASE_FILE, "passphrase-file", 0, "FILE", "file with the passphrase of the backup")            \
    X(PASSWORD_FILE, "password-file", 0, "FILE", "file with the password of the account admin")           \
    X(POOL, "pool", 0, "RANGE", "addresses to give out, 10.0.0.100-10.0.0.200")                           \
    X(ROUTER, "router", 0, "ADDRESS", "router of the clients, or none")                                   \
    X(DNS, "dns", 0, "ADDRESSES", "DNS servers of the clients, or none")                                  \
    X(ROUTER6, "router6", 0, "ADDRESS", "follow the IPv6 prefix of this router; yes: the one that is heard")\
    X(SUBNET6, "subnet6", 0, "PREFIXES", "IPv6 subnets to serve too; yes: those of the interface")        \
    X(JOIN, "join", 0, "ADDRESSES", "addresses of hosts that join this host's cluster")             \
    X(WITNESS, "witness", 0, "ADDRESS", "address of a node that only stores and votes")                   \
    X(PAIR_SERVES_ALONE, "pair-serves-alone", 0, "ANSWER", "one of two servers may serve alone: yes or no")\
    X(SERVICE_ADDRESS, "service-address", 0, "ADDRESS", "the virtual IP that one node at a time has")    \
    X(WEB, "web", 0, "ANSWER", "the dashboard over HTTPS on the new nodes: yes, no, or its port")         \
    X(BACKUP, "backup", 0, "ANSWER", "daily backups on the new nodes: yes or no")                         \
    X(KEEP, "keep", 0, "N", "how many snapshots stay (default 14)")                                       \
    X(NAMES, "names", 0, "ANSWER", "import the DNS names: yes or no")                                    \
    X(ACCOUNT, "account", 0, "USER@DOMAIN", "the user in Active Directory that signs DNS updates")       \
    X(NOTIFY, "notify", 0, "RECEIVER", "who is notified of alerts: a mail address, a URL, or no")         \
    X(SIGN_OUT, "sign-out", 0, nullptr, "end all sessions and links of this node")                           \
    X(ASK, "ask", 0, "ADDRESS", "ask this resolver, 10.0.0.1 or 10.0.0.1:5353")                           \
    X(DNS_ACCOUNT, "account", 0, "ACCOUNT", "FILE has the keytab or password of this user")               \
    X(AS_WITNESS, "witness", 0, nullptr, "for a node that only stores and votes")                            \
    X(REPLACE, "replace", 0, "NODE", "remove this dead node when the new one runs")                       \
    X(JOIN_FOR, "for", 0, "DURATION", "how long the token is valid, at most 7d (default 1h)")             \
    X(OWN_ADDRESS, "address", 0, "ADDRESS", "where the other nodes reach this host, with or without a port")\
    X(WEB_PORT, "web", 0, "PORT", "port of the dashboard (default 8443)")                                 \
    X(STANDBY, "standby", 0, nullptr, "a copy that neither votes nor answers")                               \
    X(NEW_IDENTITY, "new-identity", 0, nullptr, "for a copy: generate another server DUID and address key")      \
    X(YES, "yes", 'y', nullptr, "ask nothing")                                                               \
    X(HELP, "help", 'h', nullptr, "this text")

/* clang-format on */

enum ctl_option {

#define X(id, name, letter, argument, text) CTL_OPTION_##id,
    CTL_OPTIONS(X)
#undef X
        CTL_OPTION_COUNT,
};

constexpr int CTL_WHERE_MAX = 16;
constexpr int CTL_GIVEN_MAX = 64;
constexpr int CTL_REPEATED_MAX = 32; /* arguments for "[WORD...]" */

struct ctl_option_text {
    const char *name;
    char letter;          /* 0: no short form */
    const char *argument; /* its name in the help; nullptr: takes none */
    const char *text;
};

extern const struct ctl_option_text ctl_options[]; /* indexed by enum ctl_option */

struct ctl_line {
    const struct ctl_command *command;
    const char *values[CTL_OPTION_COUNT]; /* nullptr: not given; "": a flag that is set */
    const char *where[CTL_WHERE_MAX];     /* values of --where */
    const char *map[CTL_WHERE_MAX];       /* values of --map */
    unsigned n_where, n_map;

    struct {
        enum ctl_option option;
        const char *value;
    } given[CTL_GIVEN_MAX]; /* all options in order, for the repeatable ones */

    unsigned n_given;
    char **arguments;
    int n_arguments;
    int (*serve)(const char *config_path);
};

/* The routes of the HTTP API, by their names in api.def. */
enum ctl_request_name {

#define ROUTE(method, path, name, ...) CTL_REQUEST_##name,
#include "server/manage/admin/http/api.def"
#undef ROUTE
};

struct ctl_request {
    const char *method, *path, *text;
    struct api_takes takes;
};

extern const struct ctl_request ctl_requests[]; /* indexed by enum ctl_request_name */

#define REQUEST(name) (&ctl_requests[CTL_REQUEST_##name])

struct ctl_command {
    const char *name;                  /* one or two words */
    const char *arguments;             /* as in the usage, "[WORD]" if optional; nullptr: none */
    const char *text;                  /* one-line summary; nullptr: that of the API route */
    const char *more;                  /* further paragraphs of --help, or nullptr */
    const enum ctl_option *options;    /* ends with --help; nullptr: that alone */
    const struct ctl_request *request; /* its API route, or nullptr */
    const char *done;                  /* success message; {name} is a member of the response */
    int (*run)(const struct ctl_line *line); /* nullptr: ctl_request() */

    struct { /* what it does with --where, if that selects rows to change */
        const struct ctl_request *request;
        const char *done, *noun, *nouns;
    } many;
};

/* Returns true if command @c accepts option @i. */
bool ctl_has_option(const struct ctl_command *c, unsigned i);

/* Returns the URL or socket path of the node to contact: the first of --node, --socket,
 * $LEASEHOLD_NODE and $LEASEHOLD_SOCKET that is set, else the default socket. */
const char *ctl_socket(const struct ctl_line *line);

/* Returns true if --json was given. */
bool ctl_wants_json(const struct ctl_line *line);

/* Returns true if the command may prompt: stdin and stdout are terminals, and --json is off. */
bool ctl_is_interactive(const struct ctl_line *line);

/* Asks a yes/no question on standard output, if that is a terminal, or else on standard error.
 * Reads the reply from @answers. EOF means no. */
bool ctl_confirm(FILE *answers, const char *question, bool by_default);

constexpr int CTL_ANSWER_MAX = 512;

/* Prompts on the terminal; an empty line takes @suggested. Returns false at EOF. */
[[nodiscard]] bool ctl_prompt(
    const char *question, const char *suggested, char ret_answer[CTL_ANSWER_MAX]);

/* Prints "leasehold: <text>" to standard error. Returns @exit, for `return ctl_fail(...)`. */
[[nodiscard, gnu::format(printf, 2, 3)]] int ctl_fail(int exit, const char *format, ...);

/* The entry points of the commands, for the table in commands.c. Each returns its exit code. */
[[nodiscard]] int ctl_setup(const struct ctl_line *line);
[[nodiscard]] int ctl_serve(const struct ctl_line *line);
[[nodiscard]] int ctl_init(const struct ctl_line *line);
[[nodiscard]] int ctl_status(const struct ctl_line *line);
[[nodiscard]] int ctl_dashboard(const struct ctl_line *line);
[[nodiscard]] int ctl_sign_in_check(const struct ctl_line *line);
[[nodiscard]] int ctl_sign_in_set(const struct ctl_line *line);
[[nodiscard]] int ctl_sign_in_show(const struct ctl_line *line);
[[nodiscard]] int ctl_platform_check(const struct ctl_line *line);
[[nodiscard]] int ctl_probe(const struct ctl_line *line);
[[nodiscard]] int ctl_act(const struct ctl_line *line);
[[nodiscard]] int ctl_block_remove(const struct ctl_line *line);
[[nodiscard]] int ctl_client_list(const struct ctl_line *line);
[[nodiscard]] int ctl_client_wake(const struct ctl_line *line);
[[nodiscard]] int ctl_lease_list(const struct ctl_line *line);
[[nodiscard]] int ctl_lease_show(const struct ctl_line *line);
[[nodiscard]] int ctl_prefix_list(const struct ctl_line *line);
[[nodiscard]] int ctl_lease_import(const struct ctl_line *line);
[[nodiscard]] int ctl_lease_export(const struct ctl_line *line);
[[nodiscard]] int ctl_reservation_export(const struct ctl_line *line);
[[nodiscard]] int ctl_reservation_import_csv(const struct ctl_line *line);
[[nodiscard]] int ctl_reservation_list(const struct ctl_line *line);
[[nodiscard]] int ctl_reservation_add(const struct ctl_line *line);
[[nodiscard]] int ctl_reservation_set(const struct ctl_line *line);
[[nodiscard]] int ctl_block_list(const struct ctl_line *line);
[[nodiscard]] int ctl_block_change(const struct ctl_line *line);
[[nodiscard]] int ctl_lease_block(const struct ctl_line *line);
[[nodiscard]] int ctl_undo(const struct ctl_line *line);
[[nodiscard]] int ctl_node_list(const struct ctl_line *line);
[[nodiscard]] int ctl_node_invite(const struct ctl_line *line);
[[nodiscard]] int ctl_node_invitations(const struct ctl_line *line);
[[nodiscard]] int ctl_join(const struct ctl_line *line);
[[nodiscard]] int ctl_events(const struct ctl_line *line);
[[nodiscard]] int ctl_who(const struct ctl_line *line);
[[nodiscard]] int ctl_who_probe(const struct ctl_line *line);
[[nodiscard]] int ctl_snapshot_save(const struct ctl_line *line);
[[nodiscard]] int ctl_snapshot_passphrase(const struct ctl_line *line);
[[nodiscard]] int ctl_snapshot_rotate(const struct ctl_line *line);
[[nodiscard]] int ctl_snapshot_revert(const struct ctl_line *line);
[[nodiscard]] int ctl_snapshot_inspect(const struct ctl_line *line);
[[nodiscard]] int ctl_snapshot_restore(const struct ctl_line *line);
[[nodiscard]] int ctl_recover(const struct ctl_line *line);
[[nodiscard]] int ctl_node_rejoin(const struct ctl_line *line);
[[nodiscard]] int ctl_verify(const struct ctl_line *line);
[[nodiscard]] int ctl_notify_add(const struct ctl_line *line);
[[nodiscard]] int ctl_notify_list(const struct ctl_line *line);
[[nodiscard]] int ctl_notify_test(const struct ctl_line *line);
[[nodiscard]] int ctl_sql(const struct ctl_line *line);
[[nodiscard]] int ctl_token_add(const struct ctl_line *line);
[[nodiscard]] int ctl_token_list(const struct ctl_line *line);
[[nodiscard]] int ctl_token_remove(const struct ctl_line *line);
[[nodiscard]] int ctl_trust(const struct ctl_line *line);
[[nodiscard]] int ctl_pki_init(const struct ctl_line *line);
[[nodiscard]] int ctl_pki_issue(const struct ctl_line *line);
[[nodiscard]] int ctl_pki_renew(const struct ctl_line *line);
[[nodiscard]] int ctl_pki_revoke(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_check(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_apply(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_edit(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_show(const struct ctl_line *line);
[[nodiscard]] int ctl_import(const struct ctl_line *line);
int ctl_import_compare(const struct ctl_line *line);
[[nodiscard]] int ctl_help(const struct ctl_line *line);
[[nodiscard]] int ctl_completion(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_schema(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_history(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_export(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_radvd(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_diff(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_address_key(const struct ctl_line *line);
[[nodiscard]] int ctl_settings_rollback(const struct ctl_line *line);

#endif
