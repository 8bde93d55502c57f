#ifndef SERVER_DNS_UPDATE_NOTICES_H
#define SERVER_DNS_UPDATE_NOTICES_H

#include "proto/peer.h"
#include "server/services/dns/update/ddns_thread.h"

/*
 * Problems with DDNS servers and TSIG keys, shared among the nodes so that each can report them.
 *
 * The notices travel in the nodes' status messages. Those about servers are accepted only from the
 * leader, which also raises the events. A new leader inherits them, and raises events only for
 * changes. Main loop only.
 */
enum notice_kind {
    NOTICE_FAILING = 1,
    NOTICE_ZONE_MISSING,
    NOTICE_KEY_LACKING,  /* subject: the key's name; empty if the file has no keys */
    NOTICE_KEYS_EXPOSED, /* other users can read the key file */
    NOTICE_SIGNS,        /* the settings name no key, so the node uses its only one */
    NOTICE_SIGNS_NOT,    /* the settings name no key, and the node has none or several */
};

struct notice {
    enum notice_kind kind;
    char subject[DNS_NOTICE_SUBJECT_MAX]; /* the name of a zone or a key */
    char server[DNS_NOTICE_SERVER_MAX];
    char result[DNS_NOTICE_DETAIL_MAX]; /* the DDNS result, or the key file's error */
};

struct node_notices {
    uint32_t node;
    unsigned n;
    struct notice at[DNS_NOTICES_MAX];
};

struct notices {
    struct node_notices servers, keys;      /* servers: the leader's last; keys: this node's */
    struct node_notices peers[MEMBERS_MAX]; /* key notices of the other nodes */
    unsigned next;                          /* slot in `peers` that was reused last */
    struct instant changed_at;              /* of the last event for a changed result */
    struct dns_notice sent[DNS_NOTICES_MAX];
};

/* Rebuilds this node's key notices, by checking @keys against the active @targets. */
void notices_of_keys(
    struct notices *n,
    const struct tsig_keys *keys,
    const struct ddns_target *const *targets,
    unsigned n_targets);

/* On the leader, takes the failures in the DDNS thread's report, and raises events for changes. */
void notices_of_servers(
    struct notices *n,
    const struct ddns_report *report,
    const struct settings *settings,
    struct instant now);

/* Drops, without an event, the notices about zones and servers that @settings no longer have. */
void notices_keep(struct notices *n, const struct settings *settings);

/* Lend this node's notices to an outgoing status message, and store those received from @node. */
void notices_gossip_fill(struct notices *n, bool is_leader, struct gossip *ret_gossip);
void notices_gossip_received(
    struct notices *n, uint32_t node, bool is_leader, const struct gossip *gossip);

/* Returns troubleshooting advice for the DDNS result with the name @result, like "BADKEY". */
const char *notice_advice(const char *result);

#endif
