#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "replication/peer/mesh_state.h"

/*
 * Peer mesh: diagnostics for operators on why a member is not connected, or why a second node with
 * its id is refused.
 *
 * Every failed attempt renews the diagnosis; one that is not renewed expires after DIAGNOSIS_MS.
 */
constexpr int DIAGNOSIS_MS = 10000;
constexpr int QUIET_MS = 1000;        /* several status messages have been missed */
constexpr int UNREACHABLE_MS = 10000; /* until the reason is logged: a restart takes less */

static void stamp_diagnosis(struct mesh *m, struct link *l, bool is_refusal)
{
    l->diagnosis.at = uv_now(m->config.loop);
    l->diagnosis.is_refusal = is_refusal;
}

void mesh_record_refusal(
    struct mesh *m, struct link *l, const struct connection *c, const char *why, bool refuses_us)
{
    char from[MEMBER_ADDRESS_MAX];

    (void)snprintf(
        l->diagnosis.text,
        sizeof l->diagnosis.text,
        refuses_us ? "%s refuses this node: %s" : "%s is refused: %s",
        transport_peer_address(&c->transport, from, sizeof from),
        why);
    stamp_diagnosis(m, l, true);
    l->diagnosis.lacks_settings = c->lacks_settings;
}

bool mesh_peer_lacks_settings(const struct mesh *m, uint32_t node)
{
    FOREACH(l, m->links, m->n_links) {
        if (l->node == node) {
            return l->diagnosis.lacks_settings;
        }
    }
    return false;
}

/* Logs the reason once per outage of the member. */
static void log_unreachable(struct mesh *m, struct link *l)
{
    if (!l->diagnosis.is_logged && uv_now(m->config.loop) - l->diagnosis.since >= UNREACHABLE_MS) {
        l->diagnosis.is_logged = true;
        log_warning("peer-unreachable", "peer=%u reason=\"%s\"", l->node, l->diagnosis.text);
    }
}

/* The text of each failure, before and after the peer's address. */
static const struct {
    const char *before, *after;
} sentences[] = {
    [MESH_NOBODY_LISTENS] = { "nothing listens at ",        "; start leasehold there"             },
    [MESH_NO_ANSWER] = { "nothing answers at ",
                             "; check that host, its address and the firewalls between the nodes" },
    [MESH_NO_ROUTE] = { "this host has no route to ", "; check its addresses and routes"    },
    [MESH_NO_NAME] = { "no name server knows ",
                             "; check it, or write addresses into cluster.members"                },
    [MESH_NO_HELLO] = { "",
                             " accepts connections but sends nothing; it hangs, or large packets are "
                        "lost on the way (check the MTU)"                                         },
};

void mesh_record_failure(struct mesh *m, struct link *l, enum mesh_failure failure)
{
    (void)snprintf(
        l->diagnosis.text,
        sizeof l->diagnosis.text,
        "%s%s%s",
        sentences[failure].before,
        l->dialled,
        sentences[failure].after);
    stamp_diagnosis(m, l, false);
    log_unreachable(m, l);
}

void mesh_record_closed(struct mesh *m, struct link *l, const struct connection *c)
{
    switch (c->error) {
    case 0: /* it was connected */
        break;
    case UV_ECONNREFUSED:
        mesh_record_failure(m, l, MESH_NOBODY_LISTENS);
        break;
    case UV_ENETUNREACH:
    case UV_EADDRNOTAVAIL:
        mesh_record_failure(m, l, MESH_NO_ROUTE);
        break;
    default:
        mesh_record_failure(m, l, MESH_NO_ANSWER);
        break;
    }
}

/* Returns whether the last connection of @l got stuck recently, and no new one delivers data. The
 * peer is redialled at once, and the new connection may get stuck again. */
static bool is_still_stuck(const struct link *l, uint64_t now)
{
    return l->stuck_at != 0 && now - l->stuck_at < DIAGNOSIS_MS &&
           (l->current == nullptr || now - l->current->received_at > QUIET_MS);
}

const char *mesh_diagnosis(const struct mesh *m, uint32_t node, bool *ret_is_refusal)
{
    const uint64_t now = uv_now(m->config.loop);

    *ret_is_refusal = false;
    for (unsigned i = 0; i < m->n_links; i++) {
        const struct link *l = &m->links[i];
        const struct diagnosis *t = &l->diagnosis;

        if (l->node == node && t->text[0] != '\0' && now - t->at < DIAGNOSIS_MS) {
            *ret_is_refusal = t->is_refusal;
            return t->text;
        }
        if (l->node == node && is_still_stuck(l, now)) {
            return "its connection got stuck although its host answers; it hung, or large packets "
                   "are lost on the way (check the MTU)";
        }
    }
    return "";
}
