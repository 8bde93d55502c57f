#include "storage/settings/reservation_index.h"

#include <stdlib.h>

#include "base/err.h"

/* Returns the first of the @n sorted @entries that is not below @key and @subnet_id, or @n. */
static unsigned lower_bound(
    const struct reservation_entry *entries, unsigned n, uint64_t key, uint32_t subnet_id)
{
    unsigned low = 0;
    unsigned high = n;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        const struct reservation_entry *e = &entries[middle];

        if (e->key < key || (e->key == key && e->subnet_id < subnet_id)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

const struct reservation *reservation_index_of_address(
    const struct reservation_index *index, struct ip4 a)
{
    unsigned i = lower_bound(index->by_address, index->n_addresses, a.value, 0);

    if (i == index->n_addresses || index->by_address[i].key != a.value) {
        return NULL;
    }
    return index->by_address[i].reservation;
}

static bool is_of(
    const struct reservation_entry *e, const struct client_identity *client, unsigned set)
{
    struct client_identity wanted = client_identity_of_mac(e->reservation, e->mac);

    return client_identity_set(&wanted) == set && client_identity_equal(&wanted, client, set);
}

bool reservation_index_has_client(
    const struct reservation_index *index, const struct client_identity *client, unsigned set)
{
    uint64_t key;

    if (!index->has_set[set]) {
        return false;
    }
    key = client_identity_hash(client, set, 0);
    for (unsigned i = lower_bound(index->by_client, index->n_clients, key, 0);
         i < index->n_clients && index->by_client[i].key == key;
         i++) {
        if (is_of(&index->by_client[i], client, set)) {
            return true;
        }
    }
    return false;
}

const struct reservation *reservation_index_of_client(
    const struct reservation_index *index,
    uint32_t subnet_id,
    const struct client_identity *client,
    unsigned set)
{
    uint64_t key;

    if (!index->has_set[set]) {
        return NULL;
    }
    key = client_identity_hash(client, set, 0);
    for (unsigned i = lower_bound(index->by_client, index->n_clients, key, subnet_id);
         i < index->n_clients && index->by_client[i].key == key &&
         index->by_client[i].subnet_id == subnet_id;
         i++) {
        if (is_of(&index->by_client[i], client, set)) {
            return index->by_client[i].reservation;
        }
    }
    return NULL;
}

bool reservation_index_has_copy(
    const struct reservation_index *index,
    uint32_t subnet_id,
    const struct reservation *r,
    const struct reservation *but)
{
    const struct client_identity client = client_identity_of_mac(r, 0);
    const unsigned set = client_identity_set(&client);
    const uint64_t key = client_identity_hash(&client, set, 0);

    for (unsigned i = lower_bound(index->by_client, index->n_clients, key, 0);
         i < index->n_clients && index->by_client[i].key == key;
         i++) {
        const struct reservation_entry *e = &index->by_client[i];

        if (e->subnet_id != subnet_id && e->reservation != but && !e->reservation->is_global &&
            ip4_is_any(e->reservation->address) && is_of(e, &client, set)) {
            return true;
        }
    }
    return false;
}

static int sort_entries(const void *a, const void *b)
{
    const struct reservation_entry *x = a;
    const struct reservation_entry *y = b;

    if (x->key != y->key) {
        return x->key < y->key ? -1 : 1;
    }
    return x->subnet_id < y->subnet_id ? -1 : x->subnet_id > y->subnet_id ? 1 : 0;
}

static void add(struct reservation_index *index, uint32_t subnet_id, const struct reservation *r)
{
    for (unsigned mac = 0; mac <= r->n_other_macs; mac++) {
        struct client_identity client = client_identity_of_mac(r, mac);
        unsigned set = client_identity_set(&client);

        index->has_set[set] = true;
        index->by_client[index->n_clients++] =
            (struct reservation_entry){ client_identity_hash(&client, set, 0), subnet_id, mac, r };
    }
    if (!ip4_is_any(r->address)) {
        index->by_address[index->n_addresses++] =
            (struct reservation_entry){ r->address.value, subnet_id, 0, r };
    }
}

/* Counts the entries by client: one for each MAC address of a reservation, and at least one. */
static size_t count(const struct settings *s)
{
    size_t n = 0;

    for (unsigned i = 0; i < s->n_reservations; i++) {
        n += 1u + s->reservations[i].n_other_macs;
    }
    for (unsigned i = 0; i < s->n_networks; i++) {
        for (unsigned k = 0; k < s->networks[i].n_subnets; k++) {
            const struct subnet *subnet = &s->networks[i].subnets[k];

            for (unsigned j = 0; j < subnet->n_reservations; j++) {
                n += 1u + subnet->reservations[j].n_other_macs;
            }
        }
    }
    return n;
}

int reservation_index_init(
    struct reservation_index *ret_index, struct arena *arena, const struct settings *s)
{
    size_t n = count(s);
    struct reservation_index index = { .n_clients = 0 };

    index.by_client = arena_array(arena, n, sizeof *index.by_client);
    index.by_address = arena_array(arena, n, sizeof *index.by_address);
    if (arena->is_exhausted) {
        return ERR_NOMEM;
    }
    for (unsigned i = 0; i < s->n_reservations; i++) {
        add(&index, 0, &s->reservations[i]);
    }
    for (unsigned i = 0; i < s->n_networks; i++) {
        for (unsigned k = 0; k < s->networks[i].n_subnets; k++) {
            const struct subnet *subnet = &s->networks[i].subnets[k];

            for (unsigned j = 0; j < subnet->n_reservations; j++) {
                add(&index, subnet->prefix.network.value, &subnet->reservations[j]);
            }
        }
    }
    qsort(index.by_client, index.n_clients, sizeof *index.by_client, sort_entries);
    qsort(index.by_address, index.n_addresses, sizeof *index.by_address, sort_entries);
    *ret_index = index;
    return 0;
}
