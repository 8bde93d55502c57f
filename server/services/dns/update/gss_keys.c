#include "server/services/dns/update/gss_keys.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "server/services/dns/update/handshake.h"

/*
 * A key is replaced, with new tickets, after three quarters of its lifetime. A controller also
 * forgets keys when it restarts or has too many. Samba and Windows then answer REFUSED, just as for
 * a record of another account, so any refusal ends a key that is not quite new.
 */
constexpr int TRUSTED_MS = 5000;
constexpr int PAUSE_MS = 1000; /* after a failed handshake; the updater backs off further */

/* The last handshake of an account with a server. */
struct gss_key {
    struct tsig_key account; /* with `negotiated`, if the handshake has succeeded */
    struct ddns_server server;
    struct handshake *handshake; /* nullptr: it is over */
    enum ddns_result result;
    struct instant since, until;
    int64_t since_wall_s;
    struct gss_key *next;
};

static bool is_at(const struct gss_key *k, const struct ddns_server *server)
{
    return memcmp(&k->server, server, sizeof *server) == 0;
}

static void end_handshake(struct gss_key *k, struct instant now)
{
    k->result = handshake_end(k->handshake, &k->account.negotiated);
    k->handshake = nullptr;
    k->since = now;
    k->since_wall_s = time(nullptr);

    const int64_t ms = k->result == DDNS_NOERROR
                           ? (int64_t)gss_tsig_lifetime_s(k->account.negotiated) * 750
                       : k->result == DDNS_BADPASSWORD ? HANDSHAKE_WRONG_PASSWORD_MS
                                                       : PAUSE_MS;

    k->until = instant_add_ms(now, ms);
}

bool gss_keys_get(
    struct gss_keys *all,
    const struct tsig_key **key,
    const struct ddns_server *server,
    struct instant now,
    enum ddns_result *ret_result)
{
    const struct tsig_key *account = *key;
    struct gss_key *k = all->first;

    while (k != nullptr && !(is_at(k, server) && strcmp(k->account.name, account->name) == 0 &&
                             strcmp(k->account.secret, account->secret) == 0)) {
        k = k->next;
    }
    if (k == nullptr) {
        k = malloc(sizeof *k);
        if (k == nullptr) {
            *ret_result = DDNS_KERBEROS;
            return true;
        }
        *k = (struct gss_key){ .account = *account, .server = *server, .next = all->first };
        all->first = k;
        k->handshake = handshake_start(account, server, all->wake_fd);
        if (k->handshake == nullptr) {
            end_handshake(k, now);
        }
    }
    *key = &k->account;
    *ret_result = k->result;
    return k->handshake == nullptr;
}

void gss_keys_doubt(struct gss_keys *all, const struct ddns_server *server, struct instant now)
{
    for (struct gss_key *k = all->first; k != nullptr; k = k->next) {
        if (is_at(k, server) && k->result == DDNS_NOERROR && now.ms - k->since.ms >= TRUSTED_MS) {
            k->until = now;
        }
    }
}

void gss_keys_retry(struct gss_keys *all)
{
    for (struct gss_key *k = all->first; k != nullptr; k = k->next) {
        k->until = k->result == DDNS_NOERROR ? k->until : k->since;
    }
}

/* Tickets expire by the wall clock, which also runs while the host is suspended. */
static bool has_expired(const struct gss_key *k, struct instant now)
{
    const int64_t wall_ms = (time(nullptr) - k->since_wall_s) * 1000;

    return !instant_before(now, k->until) ||
           (k->result == DDNS_NOERROR && wall_ms > k->until.ms - k->since.ms);
}

void gss_keys_tick(struct gss_keys *all, struct instant now)
{
    for (struct gss_key **at = &all->first; *at != nullptr;) {
        struct gss_key *k = *at;

        if (k->handshake != nullptr && handshake_is_over(k->handshake)) {
            end_handshake(k, now);
        }
        if (k->handshake != nullptr || !has_expired(k, now)) {
            at = &k->next;
            continue;
        }
        *at = k->next;
        (void)gss_tsig_unref(k->account.negotiated);
        explicit_bzero(k, sizeof *k);
        free(k);
    }
}
