#include "server/config/thresholds.h"

#include <inttypes.h>
#include <stdio.h>

#include "server/config/yaml_splice.h"

struct list {
    const struct threshold *at;
    unsigned n;
};

/* Returns the list of network @i, or that at the top if @i is the number of networks. */
static struct list list_of(const struct settings *s, unsigned i)
{
    return i < s->n_networks
               ? (struct list){ s->networks[i].thresholds, s->networks[i].n_thresholds }
               : (struct list){ s->thresholds, s->n_thresholds };
}

uint32_t thresholds_new_number(const struct renumbering *r, uint32_t node)
{
    for (unsigned i = 0; i < r->n; i++) {
        if (r->at[i].from == node) {
            return r->at[i].to;
        }
    }
    return node;
}

static bool is_among(const uint32_t *nodes, unsigned n, uint32_t node)
{
    for (unsigned i = 0; i < n; i++) {
        if (nodes[i] == node) {
            return true;
        }
    }
    return false;
}

/* Adds a round number to the @old ones, so that the operator still recognises them. */
static struct renumbering renumbering_to_nobody(const uint32_t *old, unsigned n)
{
    constexpr uint32_t NOBODY = 9000;
    struct renumbering r = { .n = n };

    for (unsigned i = 0; i < n; i++) {
        r.at[i] = (struct renumbered){ old[i], old[i] < NOBODY ? NOBODY + old[i] : old[i] };
    }
    return r;
}

struct renumbering thresholds_renumbering_of_restore(const uint32_t *old, unsigned n, uint32_t self)
{
    if (self == 0) {
        return renumbering_to_nobody(old, n);
    }

    struct renumbering r = { .n = 1, .at = { { self, 1 } } };
    uint32_t next = 2;

    for (unsigned i = 0; i < n; i++) {
        if (old[i] == self || (old[i] > 1 && old[i] <= n)) {
            continue;
        }
        while (next != self && is_among(old, n, next)) {
            next++;
        }
        r.at[r.n++] = (struct renumbered){ old[i], next++ };
    }
    return r;
}

/* Returns the new number of entry @k of @l, or 0 if it stays. */
static uint32_t change_of(struct list l, unsigned k, const struct renumbering *r)
{
    const uint32_t to = thresholds_new_number(r, l.at[k].node);

    if (l.at[k].node == 0) { /* it has a name */
        return 0;
    }
    for (unsigned i = 0; i < l.n; i++) {
        if (l.at[i].node == to && thresholds_new_number(r, to) == to) {
            return 0;
        }
    }
    return to;
}

bool thresholds_are_renumbered(const struct settings *s, const struct renumbering *r)
{
    for (unsigned i = 0; i <= s->n_networks; i++) {
        for (unsigned k = 0; k < list_of(s, i).n; k++) {
            if (change_of(list_of(s, i), k, r) != 0) {
                return true;
            }
        }
    }
    return false;
}

char *thresholds_renumber(
    const struct settings *s, struct bytes source, const struct renumbering *r)
{
    struct yaml_splice *y = yaml_splice_new(source);

    if (y == nullptr) {
        return nullptr;
    }

    const int networks = yaml_splice_find(y, YAML_SPLICE_ROOT, "networks");

    yaml_splice_allow_shared(y); /* a node has the same new number in every network */
    for (unsigned i = 0; i <= s->n_networks; i++) {
        const int scope = i < s->n_networks ? yaml_splice_item(y, networks, i) : YAML_SPLICE_ROOT;
        const int written = yaml_splice_find(y, scope, "delay-threshold"); /* 0: inherited */

        for (unsigned k = 0; written != 0 && k < list_of(s, i).n; k++) {
            const uint32_t to = change_of(list_of(s, i), k, r);
            char number[sizeof "4294967295"];

            if (to != 0) {
                (void)snprintf(number, sizeof number, "%" PRIu32, to);
                yaml_splice_set(y, yaml_splice_item(y, written, k), "node", number);
            }
        }
    }
    return yaml_splice_end(y);
}
