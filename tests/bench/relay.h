#ifndef BENCH_RELAY_H
#define BENCH_RELAY_H

#include <stdint.h>
#include <time.h>

#include "base/ip6.h"
#include "base/writer.h"
#include "proto/dhcp/message.h"

/*
 * Relay - speaks for the numbered clients of a generator, with the messages and options of
 * perfdhcp -4 -l RELAY at a quarter of its work
 *
 * It sends with sendmmsg(2) and reads with recvmmsg(2). Whatever fails ends the program.
 */
enum { SECOND_NS = 1000000000, MILLISECOND_NS = 1000000 };

struct relay;

struct relay_config {
    struct ip4 address, server;
    uint32_t first_client; /* gives client 0 its hardware address */
    unsigned n_clients;
    bool has_names; /* each client says a host name */
    bool joins; /* datagrams of one length pass the wires as one: each receiver's kernel cuts it */
    struct ip6 address6, server6;
    bool wants_prefixes; /* each client of IPv6 asks for one beside its address */
    unsigned run;        /* sets the transactions of IPv6 apart from those of another run */
    void *data;
    /* Takes a reply, with the kernel's time of arrival by CLOCK_REALTIME. */
    void (*take)(void *data, unsigned client, const struct message *reply, int64_t came_at);
    /* Takes the place of it in a relay of IPv6, which speaks by relay6.h. */
    void (*take6)(void *data, struct bytes datagram, int64_t came_at);
};

/* A DISCOVER, or a REQUEST for an offer. */
struct relay_question {
    unsigned client;
    uint16_t secs;
    struct ip4 offered, server; /* 0: a DISCOVER */
};

struct relay *relay_new(const struct relay_config *config);
void relay_free(struct relay *r);
const struct relay_config *relay_config(const struct relay *r);

/* Sends @q with the next relay_flush(), or earlier. */
void relay_ask(struct relay *r, struct relay_question q);

/* Do the same for a datagram that the caller writes between the two. */
struct writer relay_begin(struct relay *r);
void relay_end(struct relay *r, unsigned client, const struct writer *w);

void relay_flush(struct relay *r);
void relay_read(struct relay *r);

/* Returns when the last message of @client was sent, by CLOCK_REALTIME. */
int64_t relay_sent_at(const struct relay *r, unsigned client);
unsigned relay_n_unsent(const struct relay *r);

int64_t relay_now(clockid_t clock);
void relay_sleep_until(int64_t monotonic_ns);

/* Read words of the command line, or end the program with 2. */
struct ip4 relay_address_of(const char *text);
struct ip6 relay_address6_of(const char *text);
unsigned relay_number_of(const char *text);

#endif
