#ifndef SIM_CLIENT_H
#define SIM_CLIENT_H

#include "base/ip4.h"
#include "proto/dhcp/message.h"
#include "sim/settings.h"
#include "sim/world.h"

/*
 * A simulated DHCPv4 client, with the state machine of RFC 2131 4.4 (figure 5).
 *
 * It discovers, requests, renews, rebinds, releases, declines and reboots, by its own drifting
 * clock. Its "belief" is the lease that it thinks it has. The run fails if two clients believe in
 * one address at the same time.
 */
enum client_state { CLIENT_OFF, SELECTING, REQUESTING, BOUND, RENEWING, REBINDING, REBOOTING };

struct client {
    struct world *world;
    unsigned number;
    enum client_state state;
    uint8_t key[9]; /* hardware type and address, or option 61 */
    uint8_t n_key;
    bool sends_client_id, lies_about_secs, wants_rapid_commit;
    bool has_stages; /* changes its client identifier with each boot stage */
    unsigned stage;
    unsigned mac;               /* numbers its MAC addresses, which change in sim/office.h */
    bool hides_mac;             /* sends only its client identifier, no chaddr */
    bool has_twin;              /* another client has the same client identifier */
    unsigned port;              /* its switch adds this to broadcasts, in option 82; 0: none */
    bool is_upstairs;           /* behind a relay */
    bool reboots_after_release; /* INIT-REBOOT with the released address, as RFC 2131 allows */
    int64_t drift_ppm;          /* of its clock */
    uint32_t wanted_lease;      /* option 51; 0: none */
    int64_t waiting_since;      /* for an address; 0: it has one, or wants none */
    uint32_t xid;
    int64_t began; /* start of this exchange, for secs and for the lease time */
    unsigned tries;
    uint64_t timer; /* number of the current timer; older ones are ignored */
    struct ip4 address, server_id;
    bool has_belief;
    bool is_exposed;       /* to a handover; see kept.h */
    bool has_missed_probe; /* of its address since its last ACK, because of a cut */
    unsigned mac_then;     /* `mac` at the time it got the address */
    int64_t until, t1, t2; /* of the lease that it believes in */
    unsigned lender;       /* the node that has lent it that lease at first; 0: none has */
    uint64_t lender_life;
    enum sim_floors lent_floors; /* in the settings of that node, then */
    struct ip4 kept;             /* must get this back after a change of MAC address */
    int64_t kept_until;
    uint64_t requested; /* a bit for each address that it has asked for, modulo 64 */
};

/* Initialises the client, and schedules its first DISCOVER. */
void client_init(struct client *c, struct world *w, unsigned number);

void client_use_identifier(struct client *c); /* whatever it has drawn */

/* Makes @c a clone of @original: if both send a client identifier, it is the same one. */
void client_copy(struct client *c, struct client *original);

/* Gives a bound client with a unique client identifier a new MAC address. It starts over with a
 * DISCOVER, and must get the same address. */
void client_change_mac(struct client *c);

/* Makes the client release its lease, if it has one, and stay silent until client_restart(). */
void client_leave(struct client *c);

/* Makes the client request @address, as after an OFFER of @server_id. */
void client_select(struct client *c, struct ip4 address, struct ip4 server_id);

/* Makes the client decline its address, if it has one. */
void client_decline(struct client *c);

/* Reboots the client: into INIT-REBOOT if it @remembers a lease, else into INIT. */
void client_restart(struct client *c, bool remembers);

/* Makes the client stop using @address, if that is exposed. Returns whether it did. */
bool client_drop_exposed(struct client *c, struct ip4 address);

struct client_reply {
    unsigned node; /* the sender */
    bool is_covered;
    int64_t requested_at; /* when the node received the request */
    uint64_t alone_at;    /* node_alone_at() of the sender */
    const struct message *message;
};

void client_reply(struct client *c, const struct client_reply *r);

/* Return whether the client uses @address now, and whether it answers a probe for it. After a
 * change of MAC address it does not answer until the next ACK. */
bool client_has(const struct client *c, struct ip4 address);
bool client_answers(const struct client *c, struct ip4 address);

#endif
