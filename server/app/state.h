#ifndef SERVER_APP_STATE_H
#define SERVER_APP_STATE_H

#include <net/if.h>
#include <uv.h>

#include "base/event.h"
#include "base/log.h"
#include "replication/event_log.h"
#include "replication/peer/host.h"
#include "server/app/app.h"
#include "server/app/service.h"
#include "server/config/settings_file.h"
#include "server/config/trouble.h"
#include "server/dhcp/exchange/exchange.h"
#include "server/dhcp/io/address.h"
#include "server/dhcp/io/neighbour.h"
#include "server/dhcp/io/udp.h"
#include "server/dhcp/io/udp6.h"
#include "server/dhcp/io/watch.h"
#include "server/dhcp/policy/monitor/conflict.h"
#include "server/dhcp/policy/monitor/evidence.h"
#include "server/dhcp/policy/peer_addresses.h"
#include "server/manage/admin/admin.h"
#include "server/manage/admin/http/file_stamp.h"
#include "server/manage/admin/leases/lent.h"
#include "server/manage/admin/status/outage.h"
#include "server/services/backup/daily.h"
#include "server/services/dns/answer/nameserver.h"
#include "server/services/dns/name_transfer.h"
#include "server/services/dns/update/ddns.h"
#include "server/services/hooks/hooks.h"
#include "server/services/notify/schedule/board.h"

/* The state of the server process, private to the files of server/app. */

/* The network.yaml beside node.yaml, while it is being applied to a cluster without settings. */
struct first_settings {
    bool is_over;   /* the cluster has settings, or the file is unusable */
    bool is_coming; /* the file exists, and no other node is leader */
    struct settings_file *file;
    uint8_t *text;
    size_t n_text;
    struct proposal proposal;
};

struct followed_record {
    struct file_stamp stamp;
    struct backup_record record;
};

/* The state of this node's scheduled backups. */
struct app_backup {
    struct instant started_at, next_look, retry_at; /* monotonic */
    char dir[PATH_MAX];                             /* of the daily ones */
    struct followed_record daily, timer;
    uint64_t saved_ms;              /* of the last success of either */
    const char *error;              /* why the last one of either failed; nullptr if none did */
    int64_t saved_up_ms;            /* as in struct daily_clock */
    bool was_current;               /* the node has caught up with a quorum since its start */
    uint8_t salt[BACKUP_SALT_SIZE]; /* of the key of the newest daily one, as far as it is known */
    struct instant extra;           /* the time in the name of the last extra one */
    struct instant extra_until;     /* monotonic; until then, the next extra one replaces it */
    bool is_working;
    uv_work_t work;

    struct {              /* the worker's */
        bool is_extra;    /* it is for a new key, and not for a new day */
        bool is_needless; /* the newest backup has that key already */
        uint8_t salt[BACKUP_SALT_SIZE];
        struct daily_times times;
        struct backup_record record;
        struct daily_room room;
        struct lent_copy lent;
        unsigned n_damaged_rows, n_damaged_files;
    } job;
};

/* The address at which this node listens for its peers and for HTTPS (own_address.c). */
struct own_address {
    bool follows;                /* its host's address */
    struct ip4 configured;       /* in node.yaml */
    struct ip4 current;          /* since this start */
    char interface[IF_NAMESIZE]; /* that had the address last; empty: unknown */
    bool has_seen_interface;     /* since this start */
    struct event_settled wanted;
    struct instant next_look;                /* monotonic */
    struct node_member members[MEMBERS_MAX]; /* after a move, file->value.members points here */
};

/* The rounds through this node's spare addresses (spare_probe.c). All zero at first. */
struct spare_probe {
    struct probe probe; /* its address is the last one of the round so far */
    struct proposal proposal;
    bool is_probing;
    unsigned network;
    struct instant from;       /* the round covers the addresses that were taken since then */
    struct instant began;      /* the time of the last entry before the round */
    struct instant full_at;    /* monotonic: when the last round through all of them began */
    uint8_t n_given_back[512]; /* by a hash of the host that has answered */
};

/* The clients that this node had served alone when it was fenced (collisions.c). */
struct app_collisions {
    unsigned n_clients;
    struct instant until; /* monotonic: the end of their last loan */
};

constexpr int APP_SIDE_SERVICES = 3;

struct side_services {
    bool runs[APP_SIDE_SERVICES];
    struct instant retry_at; /* monotonic */
};

struct relays_file {
    uint64_t written, visited; /* hashes of the lines: of the file, and of this round so far */
    struct log_limit limit;
    uv_work_t writer;
    char *text; /* the writer's; nullptr: none is at work */
    size_t n;
};

struct app {
    const char *config_path;
    bool is_of_setup;     /* nobody has named that file, and it is the one in the home */
    enum trouble trouble; /* set by the step of the start that fails */
    bool may_wait;        /* at the set-up page, if the start fails without one of those */
    struct node_file *file;
    struct own_address own_address;
    struct peer_https https; /* as advertised */
    char database[DATA_PATH_MAX + 16];
    char settings_path[4096]; /* network.yaml beside node.yaml */
    uv_loop_t loop;
    struct turn_clock clock;
    uv_signal_t terminate, interrupt, hangup;
    uint64_t links_follow; /* changes of interfaces and settings handled so far */
    uint64_t tick_at;      /* uv_now(); when the components' ticks are due */
    uv_timer_t backlog;    /* runs while the packet path has a backlog */

    struct store *store;
    struct udp *udp;
    struct udp6 *udp6;             /* nullptr until the settings have IPv6 */
    struct neighbours *neighbours; /* nullptr on a witness */
    struct app_conflicts *conflicts;
    struct watch *watch; /* nullptr on a witness */
    struct host *host;
    struct app_auto_tls *auto_tls; /* both are nullptr without `tls: auto` */
    struct joining *joining;
    struct event_log *event_log;
    struct hooks *hooks;
    struct notify_board board;
    struct app_backup backup;
    struct peer_profile profile;
    uint64_t receivers_digest; /* never 0 */
    struct ddns *ddns;
    struct exchanges *exchanges;
    struct nameserver *nameserver;
    struct name_transfer *name_transfer;
    struct spare_probe spare_probe;
    struct app_collisions collisions;
    struct admin *admin;
    struct side_services side;
    struct app_routers *routers;
    struct routes *routes;
    struct advertisements *advertisements;
    struct named_prefixes *named_prefixes;
    struct leasequery *leasequery;

    struct addresses *addresses;
    struct node_link links[LINKS_MAX]; /* under `links: auto`; file->value.links points here */
    unsigned next_link;
    struct kept_name *link_names;
    struct event_latch misplaced[NETWORKS_MAX]; /* by link */
    struct instant networks_checked_at;
    struct instant routes_due_at; /* the next round of route lookups for relays */
    unsigned next_path;           /* in that round */
    struct service_ops service_ops, service_ops6;
    struct service services[NETWORKS_MAX], services6[NETWORKS_MAX]; /* by link */

    struct peer_addresses peer_addresses,
        written_addresses;                           /* of the peers; and the worker's copy */
    struct ip6 own_addresses6[GOSSIP_ADDRESSES_MAX]; /* this host's; the gossip points here */
    uv_work_t address_writer;
    bool has_new_addresses, is_writing_addresses;
    struct relays_file relays;

    struct outage_forecast forecast;
    struct first_settings first;
    struct admin_recovery recovery;
    unsigned n_recovery_ticks; /* since it was requested */
    bool has_switched;         /* this start has replaced the files of the data directory */
    uint64_t settings_version; /* the last version that was logged */
    unsigned level;            /* the last feature level seen; 0: no cluster yet */
    bool is_rebuilt;           /* a corrupt database was moved away and is being rebuilt */
    bool began_empty;          /* the database had no entry at this start */
    bool is_stopping;
    bool restarts; /* when it has stopped */
    struct instant stop_began;
};

struct instant app_monotonic(void *data); /* in these callbacks, @data is the struct app */
struct instant app_wall(void *data);
void app_read_clocks(void *data);
struct instant app_cluster_time(void *data);
[[nodiscard]] int app_propose(
    void *data, struct proposal *p, const struct command *c, unsigned timeout_ms);

/* A witness (`links: none`) stores the log and votes, but answers no clients. */
bool app_is_witness(const struct app *a);

/* Lists the members of node.yaml. */
void app_list_members(const struct app *a, struct replica_member members[MEMBERS_MAX]);

/* Reads node.yaml and prints its errors. Returns 0 or an app_exit. */
[[nodiscard]] int app_read_config(const struct app *a, struct node_file **ret_file);

/* Hands over to the other nodes as for SIGTERM, and then starts the program again. */
void app_restart(struct app *a);

/* Starts rogue server detection. Returns nullptr, or why it has failed. */
const char *app_watch_servers(struct app *a);

/* worker_stacks.c: call it once, after libuv's workers have started. */
void app_trim_worker_stacks(struct app *a);

/* cannot_serve.c: sets a->may_wait, before the start has changed a file. A first start ends with
 * its error, because the set-up is waiting for it. */
void app_note_start(struct app *a);

/* Logs the next step after a start has failed. Returns only if the process is to exit. */
void app_cannot_serve(struct app *a);
[[gnu::noreturn]] void app_fatal(void *data, const char *reason); /* host_ops.fatal */

/* side_services.c: the parts that DHCP does not need */
[[nodiscard]] int app_side_services_open(struct app *a); /* returns 0 */
void app_side_services_tick(struct app *a);

/* own_address.c: follows the host to another address */
[[nodiscard]] int app_own_address_open(
    struct app *a); /* before node.yaml's addresses are used; 0 or an app_exit */
void app_own_address_tick(struct app *a);
bool app_has_moved(const struct app *a); /* it runs at another address than that of node.yaml */

/* recover.c: `leasehold recover` */
[[nodiscard]] int app_recover_open(struct app *a); /* the first step of a start; 0 or an app_exit */
void app_recover_report(const struct app *a); /* raises the event, if this start has recovered */
void app_recover_tick(struct app *a);

/* reset_link.c: logs a sign-in link if the environment asks for one. Returns 0. */
[[nodiscard]] int app_reset_link_open(struct app *a);

/* started.c: refuses a node that has run before and lacks its data. Return 0 or an app_exit. */
[[nodiscard]] int app_started_check(struct app *a);  /* before the data directory is created */
[[nodiscard]] int app_started_record(struct app *a); /* once that has an identity */

/* settings.c: locates network.yaml, and warns of unapplied edits. Returns 0 or an app_exit. */
[[nodiscard]] int app_settings_open(struct app *a);

/* Reports new settings and feature levels, and applies the first network.yaml. Call every tick. */
void app_settings_tick(struct app *a);

/* links.c: checks whether the interfaces are in the networks of node.yaml */
[[nodiscard]] int app_links_open(struct app *a); /* 0 or an app_exit */
void app_links_tick(struct app *a);

#define APP_MISPLACED_LATCH ((struct event_latch){ .on_ms = 1000, .off_ms = 1000 })

/* ipv6.c: opens and closes the DHCPv6 sockets, and describes them in this node's status */
void app_ipv6_tick(struct app *a);
void app_ipv6_describe(const struct app *a, unsigned link, struct network_status *network);

/* exchanges.c: connects the packet path to the sockets and the Raft log */
[[nodiscard]] int app_exchanges_open(struct app *a); /* 0 or an app_exit */
void app_count_invalid_packet(void *data);

/* load.c: drains the backlog, and switches huge pages. Returns 0 or a libuv error. */
[[nodiscard]] int app_load_open(struct app *a);
void app_load_turn(struct app *a); /* at the end of each turn of the loop */
void app_load_tick(struct app *a);

/* auto_links.c: adds and removes links under `links: auto` */
bool app_auto_links_follow(struct app *a); /* false: failed, call it again */

/* links.c: callbacks of struct udp_ops; @data is the struct app */
bool app_link_is_for_all(void *data, unsigned link, const struct link_state *state);
bool app_link_is_ipv6_only(void *data, unsigned link);
bool app_link_has_route(void *data, unsigned index, struct ip4 address);

/* addresses.c: the addresses of the nodes' hosts, which are never leased */
void app_addresses_open(struct app *a); /* call after app_exchanges_open() */
void app_addresses_gossip_fill(struct app *a, struct gossip *ret_gossip);
void app_addresses_gossip_received(struct app *a, uint32_t node, const struct gossip *gossip);
void app_addresses_tick(struct app *a);
bool app_addresses_have6(const struct app *a, struct ip6 address); /* on any member's host */

struct unique_list {
    unsigned n;
    struct unique_address at[CONFLICTS_WATCHED_MAX];
};

/* unique_addresses.c: lists the addresses on the links that only one host may have */
void app_unique_addresses(const struct app *a, struct unique_list *ret_list);

/* Returns whether @mac may own the address; true also if the owner's MAC addresses are unknown. */
bool app_unique_may_have(
    const struct app *a, const struct unique_address *unique, const struct hardware *mac);

/* Returns whether the settings give the address to clients as a router (option 3). */
bool app_unique_is_router(const struct app *a, const struct unique_address *unique);

/* conflicts.c: address conflict monitoring, and probes for the other components */
[[nodiscard]] int app_conflicts_open(struct app *a); /* 0 or an app_exit */
void app_conflicts_tick(struct app *a);
bool app_probe(const struct app *a, unsigned link, struct probe *p); /* false: not sent */
/* implements exchange_ops.probe6 */
bool app_probe6(void *data, struct bytes network, struct probe *p);
/* Returns the interface on which this node serves the DHCPv6 clients of @network, or nullptr. */
const struct link_state *app_link_of_network6(const struct app *a, struct bytes network);

/* ddns.c: DDNS updates to other DNS servers */
[[nodiscard]] int app_ddns_open(struct app *a); /* 0 or an app_exit */

/* dns_server.c: the authoritative DNS server */
[[nodiscard]] int app_nameserver_open(struct app *a); /* 0 or an app_exit */

/* name_probe.c: probes the host that has a DNS name when another host wants it */
[[nodiscard]] int app_name_transfer_open(struct app *a); /* 0 or an app_exit */

/* Starts @p for its IPv4 address, on whichever link leads there. Returns false if none does. */
bool app_probe_anywhere(struct app *a, struct probe *p, bool may_route);

/* The same for either family, with routes. An IPv6 address must be leased or registered. */
bool app_probe_address(void *data, struct ip address, struct probe *p);

/* reach.c: an operator probes or wakes a client */
struct admin_reach app_reach(struct app *a);
void app_wake_for_peer(void *data, const struct peer_wake *wake); /* host_ops.wake */

/* spare_probe.c: gives back the spare addresses at which a host answers */
void app_spare_probe_tick(struct app *a);

/* collisions.c: notes the loans of a node that is fenced, and reports them after its restart */
void app_collisions_save(struct app *a);
void app_collisions_report(struct app *a);
void app_collisions_tick(struct app *a);
void app_collisions_gossip_fill(struct app *a, struct gossip *ret_gossip);

/* event_file.c: keeps the events that wait for quorum over a stop, and queues them again */
void app_events_save(struct app *a);
void app_events_resume(struct app *a);

/* networks.c: findings about how the interfaces match the networks */
void app_networks_tick(struct app *a);

/* evidence.c: what the firewall blocks, and the routes to relays. */
tap_blocked app_evidence_blocked;
void app_evidence_tick(struct app *a);

/* relays.c: which relays reach which nodes, over a restart */
void app_relays_open(struct app *a); /* call after app_exchanges_open() */
/* A round visits every path. Its end writes the file, if that differs. */
void app_relays_visit(struct app *a, const struct path *p);
void app_relays_end_round(struct app *a);

/* routers.c: kernel routes for delegated prefixes, leasequery and Router Advertisements */
[[nodiscard]] int app_routers_open(struct app *a); /* 0 or an app_exit */
void app_routers_tick(struct app *a);
void app_routers_stop(struct app *a); /* notifies the leasequery requestors */
void app_routers_query4(void *data, const struct arrival *arrival, struct bytes datagram);
void app_routers_query(void *data, const struct arrival *arrival, struct bytes datagram);
void app_routers_announce(const struct app *a, unsigned link, struct ip6 address);

/* service_address.c: the service addresses (virtual IPs) of the networks */
[[nodiscard]] int app_service_open(
    struct app *a); /* 0 or an app_exit; removes leftovers of a killed process */
void app_service_stop(struct app *a);
/* Takes or gives up the service addresses. Returns whether a link has one in its settings. */
bool app_service_tick(struct app *a);
void app_service_end(struct app *a, unsigned link); /* call before removing the link */
void app_service_describe(struct app *a, unsigned link, struct network_status *network);

/* Returns whether @address is a network's service address, rather than an address of this node. */
bool app_is_service_address(const struct app *a, struct ip4 address);

/* backup.c */
[[nodiscard]] int app_backup_open(struct app *a); /* 0 or an app_exit */
void app_backup_tick(struct app *a);

/* auto_tls.c: the first comes before the host is opened, and the third after that. */
[[nodiscard]] int app_auto_tls_open(struct app *a);
void app_auto_tls_configure(struct app *a, struct host_config *config);
[[nodiscard]] int app_auto_tls_start(struct app *a);
void app_auto_tls_tick(struct app *a);

#endif
