#ifndef PROTO_DHCP6_RUN_H
#define PROTO_DHCP6_RUN_H

#include "base/writer.h"

/*
 * Run - options of DHCPv6 one behind the other: code, length, value (RFC 9915 21.1)
 *
 * Messages, envelopes, IAs and many options hold one. All values are lent from the run.
 */
enum { RUN_HEADER_SIZE = 4 };

struct run_option {
    uint16_t code;
    struct bytes value;
};

/* Takes the next option off *@rest. False at the end, and at an option that is cut. */
bool run_next(struct bytes *rest, struct run_option *ret_option);

/* Tells whether the last option of @run ends where @run does. */
bool run_is_whole(struct bytes run);

/* Lends the value of the first option @code: {NULL, 0} if there is none, an `at` if it is empty. */
struct bytes run_find(struct bytes run, uint16_t code);

void run_put(struct writer *out, uint16_t code, struct bytes value);

/* Begins an option whose value is written next. run_close() takes what this returns. */
size_t run_open(struct writer *out, uint16_t code);
void run_close(struct writer *out, size_t opened);

/* Tells whether @list, codes of two octets as in options 6 and 43, has @code. */
bool run_lists(struct bytes list, uint16_t code);

#endif
