#ifndef SERVER_ADMIN_NOTIFIER_DELIVERY_H
#define SERVER_ADMIN_NOTIFIER_DELIVERY_H

#include <pthread.h>
#include <stdatomic.h>

#include "base/arena.h"
#include "server/manage/admin/common/destinations.h"

/* One attempt to deliver a notification or a heartbeat. Each has a thread of its own, so that a
 * receiver that hangs delays no other. */
struct delivery {
    struct destination to;
    int stop_fd; /* aborts the attempt when readable */
    int done_fd; /* an eventfd that is signalled at the end */

    /* The owner may change these two unless `is_running`. */
    struct notification message;
    struct arena arena; /* the memory of `message` */

    bool is_running; /* from delivery_start() until delivery_finish() has returned true */
    bool has_thread;
    pthread_t thread;
    atomic_bool is_done;
    struct outbound_result result;
};

/* Starts an attempt. If there is no memory or thread for it, it fails like any other. */
void delivery_start(struct delivery *d);

/* Returns true, once for each attempt, if it has ended and d->result is valid. */
bool delivery_finish(struct delivery *d);

/* Waits for the attempt in progress, if any, and frees the message. */
void delivery_deinit(struct delivery *d);

#endif
