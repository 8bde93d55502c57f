#include "replication/least_room.h"

static bool is_outgrown(const struct member *m, uint64_t used)
{
    return m->room != 0 && m->room < used / 2;
}

struct least_room least_room_of(const struct status_table *t, uint64_t used)
{
    struct least_room least = { .size = 0 };
    unsigned n_outgrown = 0;

    for (unsigned i = 0; i < t->n; i++) {
        n_outgrown += t->members[i].role == MEMBER_VOTER && is_outgrown(&t->members[i], used);
    }

    const bool needs_all = 2 * n_outgrown >= status_count_voters(t);

    for (const struct member *m = t->members; m < t->members + t->n; m++) {
        if (m->role != MEMBER_ABSENT && m->room != 0 && (least.size == 0 || m->room < least.size) &&
            (needs_all || !is_outgrown(m, used))) {
            least = (struct least_room){ m->room, m->node };
        }
    }
    return least;
}
