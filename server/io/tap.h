#ifndef IO_TAP_H
#define IO_TAP_H

#include <uv.h>

#include "base/instant.h"

/*
 * Tap - tells when the messages of clients reach an interface, but not this program
 *
 * A packet filter drops them, or the kernel, which finds their source implausible; the node
 * notices nothing. The kernel counts the broadcasts of clients before any filter sees them, and
 * copies none of them. Private to the links.
 */
enum {
    TAP_MISSED_MIN = 3,
    TAP_LASTING_MS = 10000, /* since the first one was missed */
};

/* Zero-initialise all but the descriptor. */
struct tap {
    int fd; /* -1: closed, and nothing is told */
    /* Broadcasts that this program got since the last look; its owner counts them. */
    unsigned n_read;
    unsigned n_missed;
    struct instant since;
    bool is_filtered; /* nothing comes through */
};

void tap_open(struct tap *t, uv_loop_t *loop, unsigned index); /* @index: the interface's */
void tap_close(struct tap *t, uv_loop_t *loop);

/* Closes @fd, a packet socket, in a thread: the kernel waits for all processors to end it. */
void tap_close_socket(int fd, uv_loop_t *loop);

/* Looks at what came since the last time. Returns whether `is_filtered` has changed. */
bool tap_look(struct tap *t, struct instant now);

#endif
