#include "server/io/outbox.h"

#include <errno.h>
#include <netinet/udp.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

struct outbox {
    struct outbox_port port;
    unsigned n;
    struct outgoing *order[OUTBOX_MAX]; /* in which they leave */
    struct mmsghdr messages[OUTBOX_MAX];
    struct iovec vectors[OUTBOX_MAX];
    struct outgoing at[OUTBOX_MAX];
};

struct outbox *outbox_new(const struct outbox_port *port)
{
    struct outbox *b = calloc(1, sizeof *b);

    if (b != NULL) {
        b->port = *port;
    }
    return b;
}

struct outbox *outbox_free(struct outbox *b)
{
    free(b);
    return NULL;
}

struct outgoing *outbox_next(struct outbox *b)
{
    if (b->n == OUTBOX_MAX) {
        outbox_flush(b);
    }
    b->at[b->n].may_join = false;
    return &b->at[b->n];
}

static bool can_join(const struct outgoing *a, const struct outgoing *b)
{
    return a->may_join && b->may_join && a->fd == b->fd && a->n == b->n && a->n_to == b->n_to &&
           a->n_control == b->n_control && memcmp(&a->to, &b->to, a->n_to) == 0 &&
           memcmp(a->control, b->control, a->n_control) == 0;
}

void outbox_add(struct outbox *b)
{
    require(b->n < OUTBOX_MAX);

    struct outgoing *o = &b->at[b->n];
    unsigned place = o->may_join ? b->n : 0;

    while (place > 0 && !can_join(b->order[place - 1], o)) {
        place--;
    }
    place = place == 0 ? b->n : place;
    for (unsigned i = b->n++; i > place; i--) {
        b->order[i] = b->order[i - 1];
    }
    b->order[place] = o;
}

/* Counts the datagrams from @first on that go as one. */
static unsigned count_joined(const struct outbox *b, unsigned first)
{
    unsigned n = 1;

    while (first + n < b->n && can_join(b->order[first], b->order[first + n])) {
        n++;
    }
    return n < OUTBOX_JOINED_MIN ? 1 : n;
}

/* Tells the kernel behind the control messages of @o where to cut. Returns the length of all. */
static size_t add_cuts(struct outgoing *o)
{
    const uint16_t size = (uint16_t)o->n;
    void *end = o->control + o->n_control;
    struct cmsghdr *c = end;

    require(o->n_control + CMSG_SPACE(sizeof size) <= sizeof o->control);
    c->cmsg_level = SOL_UDP;
    c->cmsg_type = UDP_SEGMENT;
    c->cmsg_len = CMSG_LEN(sizeof size);
    memcpy(CMSG_DATA(c), &size, sizeof size);
    return o->n_control + CMSG_SPACE(sizeof size);
}

/* Makes the messages of the datagrams from @first on that leave by one socket. Returns how many. */
static unsigned make_messages(struct outbox *b, unsigned first)
{
    unsigned n = 0;

    for (unsigned i = first; i < b->n && b->order[i]->fd == b->order[first]->fd; n++) {
        struct outgoing *o = b->order[i];
        const unsigned n_joined = count_joined(b, i);
        const size_t n_control = n_joined > 1 ? add_cuts(o) : o->n_control;

        b->messages[n].msg_hdr = (struct msghdr){
            .msg_name = &o->to,
            .msg_namelen = o->n_to,
            .msg_iov = &b->vectors[i],
            .msg_iovlen = n_joined,
            .msg_control = n_control == 0 ? NULL : o->control,
            .msg_controllen = n_control,
        };
        for (const unsigned end = i + n_joined; i < end; i++) {
            b->vectors[i] = (struct iovec){ b->order[i]->datagram, b->order[i]->n };
        }
    }
    return n;
}

/*
 * Sends all, also after a message that cannot be sent. The kernel stops before that one, and gives
 * its errno when it is the first of the next call. Joined datagrams then try it one by one: not
 * every way takes them together.
 */
void outbox_flush(struct outbox *b)
{
    unsigned first = 0;

    while (first < b->n) {
        int n = sendmmsg(b->order[first]->fd, b->messages, make_messages(b, first), MSG_DONTWAIT);
        int error = n < 0 ? errno : 0;
        size_t n_datagrams = b->messages[0].msg_hdr.msg_iovlen;

        for (int i = 1; i < n; i++) {
            n_datagrams += b->messages[i].msg_hdr.msg_iovlen;
        }
        for (size_t i = 0; i < n_datagrams; i++) {
            if (error != 0 && n_datagrams > 1) {
                b->order[first + i]->may_join = false;
            } else {
                b->port.sent(b->port.data, b->order[first++], error);
            }
        }
    }
    b->n = 0;
}
