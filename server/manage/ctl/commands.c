#include "server/manage/ctl/commands.h"

#include "base/own.h"
#include "server/import/import.h"
#include "server/manage/ctl/cluster/account.h"
#include "server/manage/ctl/common/command.h"
#include "server/manage/ctl/dns/names.h"
#include "server/manage/ctl/settings/network.h"

#define OPT(id) CTL_OPTION_##id
#define OPTIONS(...)                 \
    (const enum ctl_option[])        \
    {                                \
        __VA_ARGS__, CTL_OPTION_HELP \
    }
#define API OPT(SOCKET), OPT(NODE), OPT(TOKEN_FILE), OPT(CA)
#define RESERVATION_OPTIONS                                                                  \
    API, OPT(JSON), OPT(SUBNET), OPT(HW_ADDRESS), OPT(HW_TYPE), OPT(CLIENT_ID), OPT(DUID),   \
        OPT(CIRCUIT_ID), OPT(REMOTE_ID), OPT(HOSTNAME), OPT(OPTION), OPT(NEXT_SERVER),       \
        OPT(BOOT_FILE), OPT(SERVER_NAME), OPT(CLASS), OPT(COMMENT), OPT(TAG), OPT(ADDRESS6), \
        OPT(PREFIX), OPT(INTERFACE_ID), OPT(SUBSCRIBER_ID), OPT(RELAY_ID), OPT(NETWORK),     \
        OPT(EDIT_SETTINGS)
#define MANY_OPTIONS OPT(WHERE), OPT(DRY_RUN), OPT(YES)
#define MANY_MORE(list)                        \
    "\n\nWith --where it takes all that " list \
    " selects. It shows them and asks; a script adds --yes."
#define BLOCK_OPTIONS \
    API, OPT(JSON), OPT(CLIENT_ID), OPT(HW_ADDRESS), OPT(HW_PREFIX), OPT(ADDRESS), OPT(DUID)

/* clang-format off */
static const char import_more[] =
    "Needs no server and changes nothing: check the result, and then run leasehold "
    "settings apply. Standard error reports what clients would miss, with the line "
    "of the file and what to write instead; then what was written differently; and "
    "last how many lines give clients nothing. Lines that cannot be read are "
    "skipped; with --strict the import fails (exit code 1).\n\n"
    "Name all files of the old server, in any order: those of IPv4 and IPv6, included files, "
    "static leases, and the file with its DUID, such as kea-dhcp6-serverid or a lease file, so "
    "that its clients renew with the cluster. Of two partners, the first gives the DUID.\n\n"
    "Names in DNS become the key names. The secrets of their keys go to a file beside "
    "--output, network.keys for network.yaml. If a node runs here and its cluster cannot "
    "take names yet, the import leaves them out; --names yes or no decides it. With "
    "--account, the nodes sign the updates as that user of Active Directory, and the names of "
    "Windows Server stay in their zone.\n\n"
    "--json prints one value with the settings, these reports (notes), and the "
    "errors that settings check would report (problems).";

const struct ctl_command ctl_commands[] = {
    {
        .name = "setup",
        .arguments = "[FILE...]",
        .text = "make this host the first node of a new cluster, and start to serve",
        .more = "Does what the set-up page does: it starts the node, adds a receiver of notifications and "
                "the account admin, and applies the first settings. On a terminal it asks for what "
                "you do not give as an option. Otherwise it uses the suggestions of init.\n\n"
                "Each FILE is a configuration or a lease file of your old DHCP server, in any format "
                "of import and lease import, or a CSV file of reservations, in any order. Or give "
                "one network.yaml, whose text becomes the first settings.\n\n"
                "It prints what clients will get, and asks what the files leave open. Without a terminal "
                "it only warns of that; --router and --dns answer such questions. It stops at an "
                "unknown encoding or column, and prints the --charset or --columns to add.\n\n"
                "While another DHCP server answers, it stops before the settings, unless you add "
                "--force. Turn that server off, and run the same command again. A problem in "
                "the files, a missing file, and a value that cannot work each need a yes, or --force too. "
                "leasehold node invite "
                "adds more nodes, before or after.\n\n"
                "The settings get pair-serves-alone: yes unless you decline. It takes effect while exactly two nodes vote.",
        .options = OPTIONS(OPT(INTERFACE), OPT(POOL), OPT(ROUTER), OPT(DNS), OPT(SUBNET6), OPT(ROUTER6), OPT(NAMES),
                   OPT(PAIR_SERVES_ALONE), OPT(NOTIFY), OPT(CLUSTER_NAME), OPT(PASSWORD_FILE), OPT(FORCE), OPT(IN_MEMORY), OPT(CHARSET), OPT(COLUMNS)),
        .run = ctl_setup,
    },
    {
        .name = "init",
        .arguments = "[CLUSTER]",
        .text = "create the first files of a cluster: settings and certificates, for one node "
                "or several",
        .more = "Creates node.yaml, network.yaml and the certificates, and prints the commands "
                "that come next. On a terminal it asks for everything that you do not give as "
                "an option, and suggests what fits this host. Otherwise it uses the "
                "suggestions. CLUSTER is office by default. Without a terminal it serves IPv6 only "
                "for --subnet6.\n\n"
                "The files of this host's node go into the directory of --config "
                "(/etc/leasehold/node.yaml), and those of other nodes and the CA into --folder "
                "(./pki). Existing files stay unless you add --force.\n\n"
                "On a terminal it offers the dashboard over HTTPS, and offers to start a single "
                "node and to sign you in. Without a terminal it opens a port only for --web. "
                "It also offers daily backups; without a terminal they need --backup yes. "
                "With --service-address the network gets that virtual IP, the certificates name it, and "
                "HTTPS answers there too.\n\n"
                "With --join it creates the files of more nodes for the cluster of this "
                "host's node, for example to go from one host to three. It also adds them "
                "to the node.yaml of this host. If init gave this node HTTPS, they get it too. They also get its receivers of notifications.\n\n"
                "Two servers get pair-serves-alone: yes unless you decline. With a witness, changes work too while one is down. That is a third node that stores the leases and votes, but needs no link to the clients. "
                "Name it with --witness, beside --nodes or --join. By itself, --witness adds one to the cluster of this host's node.",
        .options = OPTIONS(OPT(INTERFACE), OPT(SUBNET), OPT(NODES), OPT(POOL), OPT(ROUTER), OPT(DNS),
                   OPT(SUBNET6), OPT(ROUTER6), OPT(JOIN), OPT(WITNESS), OPT(PAIR_SERVES_ALONE), OPT(WEB), OPT(SERVICE_ADDRESS), OPT(BACKUP), OPT(NAMES), OPT(NOTIFY), OPT(CONFIG), OPT(DIR), OPT(FORCE), OPT(JSON)),
        .run = ctl_init,
    },
    {
        .name = "join",
        .arguments = "TOKEN",
        .text = "make this host a node of the cluster that has made the token",
        .more = "leasehold node invite prints the token; - reads it from standard input. The "
                "command verifies the cluster, creates this node's key and files in "
                "/var/lib/leasehold/config, starts the node, and waits until it votes. If it "
                "fails, run it again with the same token.\n\n"
                "The node uses the address by which it reaches the cluster. Behind NAT, give "
                "--address.",
        .options = OPTIONS(OPT(OWN_ADDRESS), OPT(WEB_PORT), OPT(IN_MEMORY)),
        .run = ctl_join,
    },
    {
        .name = "serve",
        .text = "run a node until SIGTERM",
        .more = "Reads node.yaml and joins its cluster. Logs to standard error. If the same "
                "directory contains a network.yaml and the cluster has no settings yet, the first "
                "leader applies it.\n\n"
                "Without --config it takes node.yaml from /etc/leasehold or /var/lib/leasehold/config. If "
                "there is none, it serves no client, and logs a link to its set-up page. With a token in "
                "LEASEHOLD_JOIN it joins that cluster instead; LEASEHOLD_ADDRESS is then the address at "
                "which the members reach it.\n\n"
                "To stop, the node hands over the leadership and notifies the other nodes, which "
                "takes less than two seconds. A second signal ends it at once. On SIGHUP it "
                "reads its certificates again.",
        .options = OPTIONS(OPT(CONFIG), OPT(LOG_LEVEL)),
        .run = ctl_serve,
    },
    {
        .name = "status",
        .text = "show the cluster on one screen: nodes, leader, networks, pools, last events",
        .more = "On a terminal it begins with the problems that need attention, and the steps that fix them. "
                "There, Raft's term and index, the digest, and the alerts that follow from another one need --verbose. --watch updates the screen every two seconds. "
                "--check prints one line for monitoring; the exit code is 0 if all is well, 1 "
                "for a warning, and 2 for a critical problem or when the node does not answer.\n\n"
                "Without quorum, it says when the first and the last client will lose their "
                "addresses, provided that they keep renewing. With --json, these times are in "
                "outage.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(WATCH), OPT(VERBOSE), OPT(CHECK)),
        .run = ctl_status,
    },
    {
        .name = "dashboard",
        .text = "print a link that opens the dashboard in a browser, and signs you in",
        .more = "The link works once, for two minutes. The browser then stays signed in at this "
                "node for 12 hours, or until the node restarts. It gets the role admin, or that "
                "of --role. On a terminal the command waits and says who used the link; if "
                "nobody does, the exit code is 1.\n\n"
                "If the node has no HTTPS, the command shows the way through SSH.",
        .options = OPTIONS(API, OPT(ROLE), OPT(SIGN_OUT), OPT(JSON)),
        .run = ctl_dashboard,
    },
    {
        .name = "trust",
        .text = "print the certificates that a program must trust to reach the nodes over HTTPS",
        .more = "Save them in a file, and name that as the program's CA file. It covers all nodes, "
                "and stays valid when they renew their certificates. Repeat this after a node has "
                "joined or was removed. If the certificate of a node is missing, the others are "
                "printed, and the exit code is 1.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_trust,
    },
    {
        .name = "platform check",
        .arguments = "[DIRECTORY]",
        .text = "check whether a node can run on this host, and print what to report",
        .more = "Tries the kernel, the sockets, and the file system of DIRECTORY "
                "(" CTL_DATA_DIR "). It needs no node and no settings, sends no packet, and "
                "removes the files that it writes. Run it as root. The exit code is 1 if a check "
                "fails.\n\n"
                "If a line says limited, a node runs with the restriction that it names. If one says "
                "failed, a server cannot run; a witness needs neither raw sockets nor port 67. To "
                "report a platform, send the whole output with the device's model and system "
                "version, and the node's log if it does not start.",
        .options = OPTIONS(OPT(JSON)),
        .run = ctl_platform_check,
    },
    {
        .name = "probe",
        .arguments = "[NETWORK]",
        .text = "send a DISCOVER to the other nodes as a client does, on the links of this node",
        .more = "Shows who offers what. The exit code is 1 if a node that serves offers "
                "nothing: its port may be in the wrong VLAN, or a firewall may block the "
                "messages. The nodes keep the offered addresses for a minute, and no lease "
                "results. If delay-source is observed, only the first node answers. Needs root, "
                "on the host of the node.",
        .options = OPTIONS(OPT(SOCKET), OPT(FORMAT), OPT(JSON)),
        .run = ctl_probe,
    },
#include "server/manage/ctl/lease/lease_commands.def"
    {
        .name = "reservation export",
        .text = "write the reservations as a table, or as static leases of RouterOS",
        .more = "--format is csv, which has all of each reservation and which reservation import "
                "reads; spreadsheet, which is csv with an apostrophe before what a spreadsheet would "
                "convert; or rsc. Standard error reports what RouterOS cannot express. --charset is the "
                "router's encoding, which rsc needs if a comment is not ASCII.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(OUTPUT), OPT(MAP), OPT(CHARSET), OPT(WHERE)),
        .run = ctl_reservation_export,
    },
    {
        .name = "reservation import",
        .arguments = "FILE",
        .text = "add or change the reservations of a CSV file: all of them, or none",
        .more = "The file is from reservation export, or from a spreadsheet whose header names "
                "columns like IP address, MAC address, Host name and Comment. If the encoding or "
                "a column is unclear, the command asks, or prints the option to add. If a row is "
                "refused, the command names its line and imports nothing, unless you add "
                "--partial. It shows how rows differ from their reservations, and applies that "
                "only with --update. --prune does that too, and removes the reservations that "
                "--where selects and the file lacks; it asks first, or needs --yes. IMPORT.md in "
                "/usr/share/doc/leasehold has the details.",
        .options = OPTIONS(API, OPT(JSON), OPT(CHARSET), OPT(COLUMNS), OPT(DRY_RUN), OPT(PARTIAL), OPT(UPDATE), OPT(PRUNE),
                   OPT(WHERE), OPT(YES), OPT(EDIT_SETTINGS), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_reservation_import_csv,
    },
    {
        .name = "reservation list",
        .text = "list the reservations, including those in the settings",
        .more = "The origin is file for those in the settings, and command for those that "
                "somebody added. Keys of --where: network, tag, address, hostname, hw-address, comment, "
                "origin and more; * stands for any text.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(WHERE)),
        .run = ctl_reservation_list,
    },
    {
        .name = "reservation add",
        .arguments = "[ADDRESS]",
        .text = "reserve an address for a client, on every node",
        .more = "The client must match all identifiers that you give: --hw-address, "
                "--client-id, --duid, --circuit-id, --remote-id. Without an address, --subnet "
                "says where the client gets its host name and options; without that too, it "
                "gets them in every network. When the command "
                "returns, every node knows the reservation; if a serving node has not confirmed "
                "this within three seconds, the command names it.\n\n"
                "With --address6 or --prefix the reservation is for IPv6 too, or without an IPv4 "
                "address and --subnet for IPv6 alone. There, one of --hw-address and --duid is "
                "enough to match.\n\n"
                "Repeat --hw-address for a device with several MAC addresses. With "
                "--edit-settings, such a reservation is written into the settings.\n\n"
                "In --option, [A, B] is a list, and routers={send: no} gives the client no gateway.",
        .options = OPTIONS(RESERVATION_OPTIONS, OPT(ADDRESS), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_reservation_add,
    },
    {
        .name = "reservation set",
        .arguments = "ADDRESS|ID",
        .request = REQUEST(put_reservation),
        .text = "change a reservation",
        .more = "What you do not give stays as it is; an empty value removes it. New tags "
                "replace all old ones. --address moves the reservation. If somebody else "
                "changes it at the same time, one of the two changes is refused.\n\n"
                "A reservation of the settings is changed in their text, as a new version. If "
                "they are kept in a file, change it there, or add --edit-settings.",
        .options = OPTIONS(RESERVATION_OPTIONS, OPT(ADDRESS), OPT(OLD_DEVICE_GONE), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_reservation_set,
    },
    {
        .name = "reservation remove",
        .arguments = "[ADDRESS|ID]",
        .request = REQUEST(delete_reservation),
        .done = "removed reservation",
        .more = "The client keeps the address only if that is in a pool which admits it. For a reservation of the "
                "settings, see reservation set." MANY_MORE("reservation list"),
        .options = OPTIONS(API, OPT(JSON), OPT(EDIT_SETTINGS), OPT(FORCE), OPT(ACCEPT), MANY_OPTIONS),
        .run = ctl_act,
        .many = { REQUEST(remove_reservations), "removed", "reservation", "reservations" },
    },
    {
        .name = "block list",
        .text = "list the blocked clients and addresses",
        .more = "Keys of --where: network, tag, kind, address, hw-address, comment, author and more; "
                "* stands for any text.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(WHERE)),
        .run = ctl_block_list,
    },
    {
        .name = "block add",
        .request = REQUEST(put_block),
        .done = "blocked",
        .more = "Give one of --client-id, --hw-address, --hw-prefix, --duid, --address. A blocked "
                "client keeps its address until its lease ends. A prefix that hits running clients needs --force.",
        .options = OPTIONS(BLOCK_OPTIONS, OPT(COMMENT), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_block_change,
    },
    {
        .name = "block remove",
        .request = REQUEST(delete_block),
        .done = "unblocked",
        .more = "Name the block as for block add." MANY_MORE("block list"),
        .options = OPTIONS(BLOCK_OPTIONS, OPT(EDIT_SETTINGS), MANY_OPTIONS),
        .run = ctl_block_remove,
        .many = { REQUEST(remove_blocks), "removed", "block", "blocks" },
    },
    {
        .name = "undo",
        .arguments = "CHANGE",
        .request = REQUEST(undo),
        .text = "take back a change of reservations, blocks, labels or settings",
        .more = "CHANGE is a number that `leasehold events --audit` shows for it, or a file with what "
                "it has printed with --json; - is the standard input. The node refuses if somebody "
                "has changed the same things since. An undo that is harmful needs --force.",
        .options = OPTIONS(API, OPT(JSON), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_undo,
    },
    {
        .name = "node list",
        .text = "list the nodes: what they do, how far they are, when they were last seen",
        .more = "Says whether each one serves, is drained or is silent (unreachable), who leads, how far each "
                "has applied the log and how many entries it lags behind, and its delay "
                "thresholds.\n\n"
                "With an offline CA, it keeps showing the old address of a node that has moved.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON)),
        .run = ctl_node_list,
    },
    {
        .name = "node invite",
        .request = REQUEST(add_join_token),
        .more = "Prints one line. Run it on the new host, paste it into its set-up page, or set it "
                "as LEASEHOLD_JOIN in its container. Keep it secret until then: a node has full "
                "control of the cluster.\n\n"
                "If one of two nodes is dead, the other has no quorum. With --replace, it then "
                "asks whether the dead one is off for good, and first restarts as a cluster of one, "
                "as leasehold recover does. Wipe the disk of a node that you have replaced.\n\n"
                "A script answers that question with --yes. The set-up page can also replace or remove a "
                "node that has joined and no longer answers. A new node cannot join at the address "
                "and port with which an existing node was added.",
        .options = OPTIONS(API, OPT(JSON), OPT(AS_WITNESS), OPT(STANDBY), OPT(REPLACE), OPT(JOIN_FOR), OPT(YES)),
        .run = ctl_node_invite,
    },
    {
        .name = "node invitations",
        .request = REQUEST(list_join_tokens),
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON)),
        .run = ctl_node_invitations,
    },
    {
        .name = "node uninvite",
        .arguments = "NAME",
        .request = REQUEST(withdraw_join_token),
        .done = "withdrawn",
        .more = "node invitations shows the names. This also undoes a join that was cut off.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "node add",
        .arguments = "NODE ADDRESS",
        .request = REQUEST(add_node),
        .done = "added",
        .more = "ADDRESS is where it listens for the other nodes. The node needs a number that "
                "no node ever had, an empty data directory, and join: yes in its node.yaml. You "
                "can start it before or after this command. It first receives everything. Then "
                "it votes and answers clients; node list shows the progress.\n\n"
                "With --standby it never does: it is a copy for SQL queries. Run the command "
                "again without this option to turn it into a voter.",
        .options = OPTIONS(API, OPT(JSON), OPT(STANDBY)),
    },
    {
        .name = "node remove",
        .arguments = "NODE",
        .request = REQUEST(remove_node),
        .done = "removed",
        .more = "Use it for a node that is dead or not needed. If it leads, it hands over "
                "first. The node stops when it learns of its removal. Its number is never used "
                "again: a replacement needs a new one. The command is refused if the remaining "
                "voters that are up would have no quorum. If one of two nodes is dead, first run "
                "leasehold recover on the other.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "node rejoin",
        .arguments = "NODE",
        .request = REQUEST(rejoin_node),
        .done = "coming back",
        .run = ctl_node_rejoin,
        .more = "After leasehold recover, run it on the new cluster for each old node, before or "
                "after that node returns.\n\n"
                "If a node has lost its disk, first start it with an empty data directory and join: "
                "yes in its node.yaml. The cluster then removes it and adds it again. It votes when "
                "it has received everything. A node with a damaged log does this by itself.\n\n"
                "If a recovery has left two clusters, compare their events --audit and lease list. "
                "Then run this on the one that you keep, for each node of the other, while that "
                "node runs. Do so even if you have run it before. If the one that you keep does not "
                "serve, first stop all nodes that serve, and run leasehold recover on one of its "
                "nodes.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "node drain",
        .arguments = "NODE",
        .request = REQUEST(drain_node),
        .done = "drained",
        .more = "You can then stop the node without clients noticing. It stays a member, keeps "
                "its data, and still answers clients that renew directly at its address. It "
                "stays drained, even over restarts, until node resume. The command is refused "
                "if no other node would answer, unless you add --force.\n\n"
                "It also needs --force while the witness is down, because no server may fail then.",
        .options = OPTIONS(API, OPT(JSON), OPT(FORCE)),
    },
    {
        .name = "node resume",
        .arguments = "NODE",
        .request = REQUEST(resume_node),
        .done = "resumed",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "node serve-anyway",
        .request = REQUEST(serve_anyway),
        .done = "this node now serves alone",
        .more = "One of a pair that starts alone serves nobody if its data directory is a copy, or "
                "if a node of another cluster answers at the other node's address. Run this on that "
                "node only if no other server has given out addresses since its data was stored, "
                "or two clients may get one address. If its data is old, restore it as a backup "
                "instead.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "node off",
        .arguments = "NODE",
        .request = REQUEST(declare_node_off),
        .done = "declared off",
        .more = "Released addresses stay held while a server is "
                "unreachable, because it may be serving alone. This ends that an hour later, when "
                "its last leases have run out. It lasts until the node starts again, and also "
                "works for a removed node. A node that was stopped cleanly does not need it.\n\n"
                "Make sure that the node is really off. If it is only cut off, two clients may "
                "get the same address.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "node transfer",
        .arguments = "NODE",
        .request = REQUEST(transfer_leadership),
        .done = "node {leader} leads",
        .more = "The node with the lowest delay thresholds takes over again after 10 seconds. "
                "Among nodes with equal thresholds, your choice stays.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "upgrade finish",
        .request = REQUEST(finish_upgrade),
        .done = "the cluster is at feature level {version}",
        .more = "Raises the feature level to the highest that all members support. Before this, "
                "you can go back to the previous version on each node; after it, the cluster "
                "refuses that version. The settings get the defaults of the new version, and the command says what that changes. If a node does not support a higher level yet, the "
                "command names it. leasehold status shows the level, and whether a higher one "
                "is possible.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "events",
        .text = "show what happened to leases and to the cluster",
        .more = "Shows the last 50 events, or --limit; with --since those after a number, which "
                "is the same on every node, or from a time on, like 2026-01-02T03:04:05Z. On a terminal each event is a sentence. --type selects kinds, separated by commas: "
                "bound,expired,peer-down. --follow also prints new events, one per line, until "
                "you interrupt it or no node answers. Keys of --where: network, tag, address, hostname, "
                "hw-address, author and more.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(LIMIT), OPT(FOLLOW), OPT(SINCE),
                   OPT(TYPE), OPT(AUDIT), OPT(WHERE)),
        .run = ctl_events,
    },
    {
        .name = "client list",
        .text = "list the clients, each once, also those without a lease",
        .more = "Keys of --where: network, tag, address, hostname, hw-address and more; * stands for any "
                "text. online=yes, static=yes, blocked=yes and unseen=yes select as the dashboard does.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(WHERE)),
        .run = ctl_client_list,
    },
    {
        .name = "client wake",
        .arguments = "ADDRESS|MAC|NAME",
        .text = "wake a client by Wake-on-LAN",
        .more = "A node on the client's link sends the packet. If there is none, the command "
                "prints the line for a RouterOS router, and exits with 1.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_client_wake,
    },
    {
        .name = "who",
        .arguments = "[ADDRESS|MAC|NAME]",
        .text = "show the lease history of an address or a client, or why a client has no address",
        .more = "Says from when to when, how the lease ended, the network, and the switch "
                "and port. For a MAC address, in any "
                "notation, or a host name: which addresses the client had, and, when it got "
                "none in the last 24 hours, why, and what to do. If no client is called exactly "
                "so, any part of a name, label, address, MAC address, vendor or port will do. "
                "With --at, only who had the "
                "address in that second, minute or day; an offset like +02:00 may follow. Shows at most 100 "
                "rows, or --limit, the newest first.\n\n"
                "An IPv6 address, a prefix or a DUID will do, too. An address finds the prefix "
                "around it. Of a client with IPv6, the table ends with all that it has now.\n\n"
                "With --probe, the node asks whether one client is on now. A name must then be whole.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(LIMIT), OPT(AT), OPT(HW_ADDRESS),
                   OPT(CLIENT_ID), OPT(DUID), OPT(PROBE)),
        .run = ctl_who,
    },
    {
        .name = "snapshot save",
        .arguments = "FILE",
        .text = "write everything that the cluster knows into a file",
        .more = "Leases, history, settings, reservations, blocks and events. The snapshot comes "
                "from a running node, or with --config from the data directory of a stopped one. "
                "It then contains the whole log, including entries that the other nodes may not "
                "have. An existing FILE stays unless you add --force.",
        .options = OPTIONS(API, OPT(CONFIG), OPT(FORCE), OPT(JSON)),
        .run = ctl_snapshot_save,
    },
    {
        .name = "snapshot rotate",
        .arguments = "DIRECTORY",
        .text = "save a snapshot in a directory, and delete the oldest ones there",
        .more = "leasehold-backup.timer runs this every night. The snapshot comes from the running "
                "node of this host or of --config, and is named after the cluster, the "
                "node and the time in UTC. Only such files of this node are deleted, and only "
                "after the new one is on disk. If the command fails, the cluster has the alert "
                "backup-failed until it succeeds again.\n\n"
                "Only a run that cannot read node.yaml raises no alert. The dashboard's page "
                "Backups shows the last backup of each node. Several nodes can share a directory. "
                "Rename a file to keep it for good. For another time of day, clear and set "
                "OnCalendar= with systemctl edit leasehold-backup.timer.",
        .options = OPTIONS(OPT(CONFIG), OPT(KEEP), OPT(JSON)),
        .run = ctl_snapshot_rotate,
    },
    {
        .name = "snapshot passphrase set",
        .text = "choose the passphrase under which backups keep accounts and other secrets",
        .more = "It asks for the passphrase, or reads one line from standard input. All nodes then "
                "seal their backups by themselves, and only a restore needs it. Keep it outside "
                "the cluster: nobody can read it back. Earlier backups do not change.\n\n"
                "Until then, the password of an admin is the passphrase.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_snapshot_passphrase,
    },
    {
        .name = "snapshot passphrase remove",
        .request = REQUEST(remove_backup_passphrase),
        .done = "removed",
        .more = "Earlier backups keep theirs, under their passphrase. The cluster no longer asks for one.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "snapshot missing dismiss",
        .request = REQUEST(dismiss_missing_secrets),
        .done = "dismissed",
        .more = "Use it if you do not need what leasehold status still names.",
        .options = OPTIONS(API, OPT(JSON)),
    },
    {
        .name = "snapshot revert",
        .arguments = "FILE",
        .text = "go back to the settings, reservations, blocks and labels of a snapshot",
        .more = "Use it to undo a mistake. The cluster keeps running, and leases stay. It shows "
                "what would come back, change and be removed, and asks; a script needs --yes, "
                "or --force if the change of the settings is harmful. If "
                "it is cut off, run it again. It exits with 1 if something could not come back.",
        .options = OPTIONS(API, OPT(DRY_RUN), OPT(YES), OPT(FORCE), OPT(ACCEPT), OPT(JSON)),
        .run = ctl_snapshot_revert,
    },
    {
        .name = "snapshot inspect",
        .arguments = "FILE",
        .text = "check a snapshot, and show which cluster it belongs to",
        .more = "It restores the file on trial, in memory. It also shows up to which log entry it "
                "goes, and whether it has sealed secrets. With --passphrase-file, it lists them.",
        .options = OPTIONS(OPT(PASSPHRASE_FILE), OPT(JSON)),
        .run = ctl_snapshot_inspect,
    },
    {
        .name = "snapshot restore",
        .arguments = "FILE",
        .text = "create the data directory of a node from a snapshot, for a new cluster",
        .more = "Use it when a cluster has lost more than half of its nodes for good. Stop the "
                "remaining nodes, and run it on a host without a node. That becomes node 1, at its "
                "main address or at --address, and starts. It refuses while another DHCP server "
                "answers, unless you add --force. Then add the others with node invite.\n\n"
                "Accounts, tokens and other secrets come back with the passphrase of the backup, "
                "which is an admin's password unless you have set another. A terminal asks for "
                "it; a script adds --passphrase-file, or goes on without them. After a "
                "wrong passphrase or an interruption, run the command again.\n\n"
                "With an offline CA, restore the same FILE on every member of the new cluster, and "
                "start them. --config names the member's node.yaml, and this the directory, which "
                "must be missing or empty. If you run the command as root, the new files get the "
                "same owner as the directory.\n\n"
                "Nodes of the old cluster cannot join the new one, and are rejected as another cluster "
                "of the same name. New clients first get the addresses that the old cluster has "
                "probably not given out since the backup.\n\n"
                "The new cluster keeps the server DUID, so IPv6 clients go on renewing. For a "
                "copy that runs beside the original, add --new-identity on every member.",
        .options = OPTIONS(OPT(CONFIG), OPT(ADDRESS), OPT(FORCE), OPT(IN_MEMORY), OPT(NEW_IDENTITY), OPT(PASSPHRASE_FILE), OPT(YES), OPT(JSON)),
        .run = ctl_snapshot_restore,
    },
    {
        .name = "recover",
        .text = "make the last node a working cluster, when the others are off or lost",
        .more = "Run it on the surviving node, while its server runs. It refuses if that node "
                "reaches a majority. You must confirm that the other nodes are off: two clusters "
                "would give out the same addresses. The node then restarts as a cluster of one, "
                "and keeps its old files in the data directory. Nothing is lost unless the others "
                "went on without it; for that case, it holds leases longer and probes addresses first.\n\n"
                "An old node that returns stops serving as soon as it reaches the new cluster. "
                "After --for-now, it then takes its old place by itself. Otherwise "
                "leasehold node rejoin takes it in again. Until then it has no accounts. To "
                "recover it in a browser, sign in as after a forgotten password.\n\n"
                "The command also refuses if it reaches a node with newer leases. If it is "
                "interrupted, run it again. The next node that joins may get a number that is a "
                "hundred higher.",
        .options = OPTIONS(API, OPT(FOR_NOW), OPT(DRY_RUN), OPT(YES), OPT(JSON)),
        .run = ctl_recover,
    },
    {
        .name = "verify",
        .request = REQUEST(verify),
        .more = "Reads every page and row while the node runs. Reports damage and changes by "
                "other programs, with exit code 1; restart the node to rebuild the database "
                "from its snapshot and its log. With --all-nodes the other nodes must be up, "
                "and must have the same digest at the same log entry. Run the command on each "
                "node to read their databases.\n\n"
                "The lease history is not compared between nodes.",
        .options = OPTIONS(API, OPT(JSON), OPT(ALL_NODES)),
        .run = ctl_verify,
    },
    {
        .name = "notify add",
        .request = REQUEST(put_receiver),
        .arguments = "NAME KEY=VALUE [KEY=VALUE...]",
        .more = "The keys are those of a receiver in node.yaml, except program. This command reads "
                "the files that they name, and the cluster keeps the contents; - is standard "
                "input. The name heartbeat takes heartbeat=URL.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_notify_add,
    },
    {
        .name = "notify list",
        .request = REQUEST(list_receivers),
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON)),
        .run = ctl_notify_list,
    },
    {
        .name = "notify remove",
        .request = REQUEST(remove_receiver),
        .arguments = "NAME",
        .options = OPTIONS(API, OPT(JSON)),
        .done = "removed the receiver",
    },
    {
        .name = "notify test",
        .request = REQUEST(test_notify),
        .more = "Prints the result for each receiver, and for the heartbeat. The exit "
                "code is 1 if one fails. Each node sends by itself, with its own files and routes, "
                "so run the command on each.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_notify_test,
    },
    {
        .name = "sql",
        .arguments = "STATEMENT",
        .text = "run a read-only SQL query on the node's database",
        .more = "Views: leases, active_leases, history, events, reservations, blocks, labels, pools, "
                "networks, settings, nodes, cluster; see leasehold-sql(5). A query may take 8 "
                "seconds. A terminal gets at most 10000 rows. Without --limit, a pipe or a file "
                "gets a minute and every row, or the command fails.",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON), OPT(LIMIT)),
        .run = ctl_sql,
    },
    {
        .name = "token add",
        .request = REQUEST(add_token),
        .arguments = "NAME",
        .text = "create a token for the HTTPS API, and print it",
        .more = "--role is read (see everything), operate (also change leases, reservations, "
                "blocks), admin (also change settings and nodes), prefix (nothing but "
                "leasehold prefix set) or metrics (nothing but /metrics). "
                "Every node accepts the token at once. You cannot see it "
                "again, because only its hash is stored. With --tokens, it goes into that file "
                "instead, and no node has to run. Only a node that reads the file accepts such a "
                "token, and the audit log does not show it.",
        .options = OPTIONS(API, OPT(TOKENS), OPT(ROLE), OPT(NETWORKS), OPT(FOR), OPT(JSON)),
        .run = ctl_token_add,
    },
    {
        .name = "token list",
        .text = "list the tokens of the cluster, or those in a file",
        .options = OPTIONS(API, OPT(TOKENS), OPT(JSON)),
        .run = ctl_token_list,
    },
    {
        .name = "token remove",
        .arguments = "NAME",
        .text = "remove a token of the cluster, or one in a file",
        .more = "Every node refuses it from the next request on, and ends its sessions; one that is "
                "down or cut off, once it has caught up. With --tokens, it is removed from "
                "that file instead.",
        .options = OPTIONS(API, OPT(TOKENS), OPT(JSON)),
        .run = ctl_token_remove,
    },
#include "server/manage/ctl/cluster/account_commands.def"
    {
        .name = "sign-in set",
        .request = REQUEST(put_provider),
        .arguments = "KEY=VALUE [KEY=VALUE...]",
        .more = "The keys are those of api: sign-in in node.yaml, with roles.admin=GROUP,GROUP, "
                "roles.operate-in.GROUP=NETWORK,NETWORK and urls.NODE=URL. "
                "This command reads secret-file and ca; - is standard input. Other "
                "keys keep their values, and an empty value removes one. A new issuer, client-id "
                "or ca needs the secret again.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_sign_in_set,
    },
    {
        .name = "sign-in show",
        .request = REQUEST(show_provider),
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_sign_in_show,
    },
    {
        .name = "sign-in remove",
        .request = REQUEST(remove_provider),
        .options = OPTIONS(API, OPT(JSON)),
        .done = "removed the provider",
    },
    {
        .name = "sign-in check",
        .request = REQUEST(check_sign_in),
        .more = "The node reads its secret, and asks its provider for "
                "its configuration and its keys, and whether it knows the client. The command "
                "prints each result, and the redirect URI that the provider must allow. The exit "
                "code is 1 if a check fails. Each node has its own files and its own redirect URI, "
                "so run the command on each.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_sign_in_check,
    },
#include "server/manage/ctl/dns/names_commands.def"
    {
        .name = "lists",
        .request = REQUEST(list_address_lists),
        .text = "show the address lists that the routers' firewalls follow",
        .more = "It prints each list's DNS name, the lines for RouterOS, when each router last "
                "fetched it, and its members. Whoever knows a DNS name can look the members up "
                "through a router, so do not publish the output. --charset is the router's "
                "encoding, which the lines of a list need if its name is not ASCII.",
        .options = OPTIONS(API, OPT(JSON), OPT(CHARSET)),
        .run = ctl_address_lists,
    },
    {
        .name = "pki init",
        .arguments = "CLUSTER",
        .text = "create a CA for the certificates between nodes",
        .more = "CLUSTER is the cluster's name in node.yaml. Only issue, renew and revoke need "
                "the key of the CA, ca.key: keep the directory away from the nodes, and keep a "
                "copy. The CA is valid for 3650 days, or --days.",
        .options = OPTIONS(OPT(DIR), OPT(DAYS), OPT(FORCE), OPT(JSON)),
        .run = ctl_pki_init,
    },
    {
        .name = "pki issue",
        .arguments = "NODE",
        .text = "create a key and a certificate for a node",
        .more = "The certificate is valid for 730 days, or --days. The node warns 14 days "
                "before it expires. With --address it also names this address of the node, and "
                "fits api: https there. --service-address adds the service address of a network.",
        .options = OPTIONS(OPT(ADDRESS), OPT(SERVICE_ADDRESS), OPT(DIR), OPT(DAYS), OPT(FORCE), OPT(JSON)),
        .run = ctl_pki_issue,
    },
    {
        .name = "pki renew",
        .arguments = "NODE",
        .text = "create a new certificate for the existing key of a node",
        .more = "Copy only the certificate, node-N.pem, to the node. It uses the new one within "
                "a minute, or at once after SIGHUP. The old certificate stays valid until it "
                "expires. The new one names the same addresses, or those of --address and "
                "--service-address.\n\n"
                "With ca in place of a node, it writes ca.pem again, with the same key, name and "
                "period. That repairs an old CA that Mbed TLS cannot read.",
        .options = OPTIONS(OPT(ADDRESS), OPT(SERVICE_ADDRESS), OPT(DIR), OPT(DAYS), OPT(JSON)),
        .run = ctl_pki_renew,
    },
    {
        .name = "pki revoke",
        .arguments = "NODE",
        .text = "put all certificates of a node on the revocation list",
        .more = "Copy crl.pem to every other node. They end their connections with the node "
                "within a minute, or at once after SIGHUP. The command deletes the node's files "
                "from the directory.",
        .options = OPTIONS(OPT(DIR), OPT(JSON)),
        .run = ctl_pki_revoke,
    },
    {
        .name = "settings check",
        .arguments = "FILE",
        .text = "report every error in a network.yaml or node.yaml; needs no server",
        .more = "With its line and column, what was expected, and the name that you probably "
                "meant. Notes point to what is allowed but may not be what you want: options "
                "that are too long for the replies to some clients, and pools that contain the "
                "address of a router or server. If a node answers, the command also reports which "
                "links of the nodes lead to a network that the file does not have. With --ask it "
                "checks whether your resolver already has one of the zones.",
        .options = OPTIONS(API, OPT(JSON), OPT(ASK)),
        .run = ctl_settings_check,
    },
    {
        .name = "settings schema",
        .arguments = "[network|node]",
        .text = "print the JSON Schema of a configuration file, for editors; needs no server",
        .more = "The package installs both schemas in /usr/share/leasehold.",
        .run = ctl_settings_schema,
    },
    {
        .name = "settings edit",
        .arguments = "[FILE]",
        .text = "change the current settings in an editor, and apply them on every node",
        .more = "The editor is $VISUAL, $EDITOR, or that of the system. If you change nothing, "
                "or empty the file, nothing is applied. After an error you can edit again. "
                "Changes that others make meanwhile are merged with yours. On a terminal, the "
                "command shows the review and asks, as settings apply does. If you replace a "
                "subnet, it offers to move its addresses along, and --yes agrees to that. "
                "An edit that is not applied stays in a file in $TMPDIR or /var/tmp; give that as "
                "FILE to continue.",
        .options = OPTIONS(API, OPT(JSON), OPT(COMMENT), OPT(DRY_RUN), OPT(YES), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_settings_edit,
    },
    {
        .name = "settings apply",
        .arguments = "FILE",
        .text = "apply a settings file on every node",
        .more = "If the file has an error, nothing changes. With --dry-run nothing changes "
                "either: it shows how many clients would get another address, would be refused "
                "at their next renewal, or would no longer be served, and the first ten of "
                "each. The file replaces all settings.\n\n"
                "A change is harmful if, for example, it undoes changes that were made elsewhere, "
                "has a value that cannot work, or leaves present clients without an address. On a "
                "terminal, the command shows the review, and asks before a harmful change or one "
                "that affects more than three clients. In a script, or with --yes, it refuses a "
                "harmful change unless you add --force.",
        .options = OPTIONS(API, OPT(JSON), OPT(COMMENT), OPT(DRY_RUN), OPT(YES), OPT(FORCE), OPT(ACCEPT), OPT(STRICT)),
        .run = ctl_settings_apply,
    },
    {
        .name = "settings show",
        .arguments = "[VERSION]",
        .text = "print the current settings file, or that of a version",
        .more = "--json adds when it was applied, by whom and why.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_settings_show,
    },
    {
        .name = "settings history",
        .text = "list the last 32 versions of the settings: when, by whom and why",
        .options = OPTIONS(API, OPT(FORMAT), OPT(JSON)),
        .run = ctl_settings_history,
    },
    {
        .name = "settings diff",
        .arguments = "[VERSION|FILE]",
        .text = "compare the current settings with the version before, another version, or a "
                "file",
        .more = "It uses diff(1). With --json its output is in the member diff.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_settings_diff,
    },
    {
        .name = "settings export",
        .arguments = "FORMAT [FILE]",
        .text = "write the settings as a configuration for another server",
        .more = "FORMAT is kea, dhcpd (ISC), dnsmasq, or with --ipv6 rsc (RouterOS). "
                "Exports the current settings with all "
                "reservations that were added by command; or FILE, a network.yaml, which needs no "
                "server. Standard error reports what the other server cannot express. "
                "The other server has a file for each family; --ipv6 writes that of IPv6.",
        .options = OPTIONS(API, OPT(OUTPUT), OPT(JSON), OPT(FAMILY6), OPT(CHARSET)),
        .run = ctl_settings_export,
    },
    {
        .name = "settings radvd",
        .arguments = "NETWORK [FILE]",
        .text = "print router advertisements that match a network, for radvd",
        .more = "The flags and prefixes follow from the current settings; or from FILE, a "
                "network.yaml, which needs no server.",
        .options = OPTIONS(API),
        .run = ctl_settings_radvd,
    },
    {
        .name = "settings rollback",
        .arguments = "VERSION",
        .text = "apply an earlier version of the settings again, as a new version",
        .more = "Reservations that were added by command stay, or move back with a subnet that "
                "was renumbered. If one of them conflicts with the earlier settings, the command "
                "is refused.",
        .options = OPTIONS(API, OPT(JSON), OPT(COMMENT), OPT(DRY_RUN), OPT(YES), OPT(FORCE), OPT(ACCEPT)),
        .run = ctl_settings_rollback,
    },
    {
        .name = "settings address-key",
        .arguments = "[KEY]",
        .text = "show or replace the secret from which IPv6 addresses are derived",
        .more = "KEY is new for a random one, or 64 hex digits. Leases stay, and clients without "
                "one get other addresses than before. --json adds the server DUID.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_settings_address_key,
    },
    {
        .name = "network show",
        .arguments = "NETWORK",
        .text = "print the settings of one network",
        .more = "The output is a file for leasehold network apply. With --json, the member network has "
                "the same values.",
        .options = OPTIONS(API, OPT(JSON)),
        .run = ctl_network_show,
    },
    {
        .name = "network apply",
        .arguments = "NETWORK FILE",
        .text = "add one network to the settings, or replace it",
        .more = "FILE has all keys of the network, as in a network.yaml, in YAML or JSON; - is standard "
                "input. The rest of the settings stays as it is, with its comments. If the network "
                "already has these values, the command says unchanged.\n\n"
                "The change is reviewed like that of leasehold settings apply, and leasehold undo takes "
                "it back.",
        .options = OPTIONS(API, OPT(JSON), OPT(COMMENT), OPT(DRY_RUN), OPT(YES), OPT(FORCE), OPT(ACCEPT), OPT(STRICT)),
        .run = ctl_network_apply,
    },
    {
        .name = "network remove",
        .arguments = "NETWORK",
        .text = "remove one network from the settings",
        .more = "The change is reviewed like that of leasehold settings apply, and leasehold undo takes "
                "it back.",
        .options = OPTIONS(API, OPT(JSON), OPT(COMMENT), OPT(DRY_RUN), OPT(YES), OPT(FORCE), OPT(ACCEPT), OPT(STRICT)),
        .run = ctl_network_remove,
    },
#define X(format, what, ...)                                             \
    {                                                                    \
        .name = "import " #format,                                       \
        .arguments = "FILE [FILE...]",                                   \
        .text = "convert " what " into a network.yaml",                  \
        .more = import_more,                                             \
        .options = OPTIONS(OPT(MAP), OPT(CHARSET), OPT(OUTPUT), OPT(JSON), OPT(STRICT), \
                   OPT(NAMES), OPT(ACCOUNT), OPT(SOCKET)), \
        .run = ctl_import,                                               \
    },
    IMPORT_FORMATS(X)
#undef X
    {
        .name = "import compare",
        .arguments = "FORMAT FILE SETTINGS [FILE...]",
        .text = "compare what clients got from another server with what a network.yaml gives "
                "them",
        .more = "FORMAT is the same word as after import. In each subnet, the same clients ask "
                "both servers: an unknown client (others), one of each class, and every client "
                "with a reservation. Prints the differences in addresses, times, options and "
                "boot fields, and reports what the import left out and the settings do not "
                "contain either. Needs no server. The exit code is 1 if anything differs.",
        .options = OPTIONS(OPT(MAP), OPT(CHARSET), OPT(ACCOUNT), OPT(FORMAT), OPT(JSON)),
        .run = ctl_import_compare,
    },
    {
        .name = "completion",
        .arguments = "[bash|zsh|fish]",
        .text = "print the completion of command lines for a shell; needs no server",
        .more = "The default is bash. The package installs it for all three shells. By hand: "
                "source <(leasehold completion)",
        .run = ctl_completion,
    },
    {
        .name = "help",
        .arguments = "[COMMAND...]",
        .text = "explain a command, or list several",
        .more = "Without COMMAND it shows the common commands and the groups. The name of a group, "
                "the first word of several commands, or all lists those commands.",
        .run = ctl_help,
    },
};
/* clang-format on */

const unsigned ctl_n_commands = ARRAY_LENGTH(ctl_commands);
