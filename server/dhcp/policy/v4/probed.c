#include "server/dhcp/policy/v4/probed.h"

#include <stdlib.h>

#include "base/err.h"
#include "base/memory.h"
#include "server/dhcp/policy/client_table.h"

struct probed {
    struct client_table *results; /* `count` is the state, and `since_cluster` the row's stamp */
};

int probed_new(struct probed **ret_probed, uint64_t seed)
{
    struct probed *p = calloc(1, sizeof *p);

    if (p == NULL || client_table_new(&p->results, memory_records(PROBED_MAX), seed) != 0) {
        free(p);
        return ERR_NOMEM;
    }
    *ret_probed = p;
    return 0;
}

struct probed *probed_free(struct probed *p)
{
    if (p != NULL) {
        (void)client_table_free(p->results);
    }
    free(p);
    return NULL;
}

void probed_note(
    struct probed *p,
    struct ip4 address,
    enum probed_state state,
    struct instant probed_stamp,
    struct instant now)
{
    client_table_forget(p->results, instant_add_ms(now, -PROBED_LIFE_MS));

    struct client_record *r = client_table_touch(p->results, client_key_of_address(&address), now);

    if (r != NULL) {
        r->count = state;
        r->since_cluster = probed_stamp;
    }
}

enum probed_state probed_of(
    const struct probed *p,
    struct ip4 address,
    struct instant now,
    struct instant *ret_probed_stamp)
{
    const struct client_record *r = client_table_find(p->results, client_key_of_address(&address));

    if (r == NULL || now.ms - r->touched.ms >= PROBED_LIFE_MS) {
        return PROBED_UNKNOWN;
    }
    *ret_probed_stamp = r->since_cluster;
    return (enum probed_state)r->count;
}
