#include "replication/peer/handshake.h"

/*
 * The program of support/older.h greets its peers as the last release does, whatever it can apply.
 * So it stands for that one in a cluster whose earlier upgrades were never finished (ld --wrap).
 */

void __real_fence_fill_hello(const struct fence *f, struct peer_hello *hello);
void __wrap_fence_fill_hello(const struct fence *f, struct peer_hello *hello);

void __wrap_fence_fill_hello(const struct fence *f, struct peer_hello *hello)
{
    __real_fence_fill_hello(f, hello);
    hello->level = hello->level < HANDSHAKE_LEVEL_MIN ? HANDSHAKE_LEVEL_MIN : hello->level;
}
