#ifndef SERVER_CTL_OUTPUT_EVENT_TEXT_H
#define SERVER_CTL_OUTPUT_EVENT_TEXT_H

#include <jansson.h>

#include "base/ip6.h"
#include "server/manage/ctl/common/command.h"

/* Formats the API's rows of events, leases and lease history for tables. The caller releases each
 * returned JSON value with json_decref(), unless it is marked as borrowed. */

/* Return the member "at", or @key, as "2026-01-02 03:04:05" in UTC. */
json_t *event_time(const json_t *row);
json_t *row_time(const json_t *row, const char *key);

/* Returns the address of a lease, or a delegated prefix with its length. */
json_t *row_address(const json_t *row);

/* Returns the MAC address, else the DUID, else the client identifier. Borrowed. */
json_t *row_client(const json_t *row);

/* Returns the host name, followed in parentheses by the one that the client sent if that
 * differs. */
json_t *row_name(const json_t *row);

constexpr int ROW_TIME_MAX = sizeof "YYYY-MM-DD HH:MM:SS";
constexpr int ROW_NAME_MAX = 2048; /* two host names, even in hex */

/* The same from the texts of the members. Each returns one of its arguments, or the member's name
 * for the client. */
const char *row_time_text(const char *time, char out[ROW_TIME_MAX]);
const char *row_address_text(const char *address, long long length, char out[PREFIX6_TEXT_MAX]);
const char *row_client_key(const char *hw_address, const char *duid);
const char *row_name_text(const char *given, const char *own, char out[ROW_NAME_MAX]);

/* Returns address, client and host name of a lease event, or the fields of any other event. */
json_t *event_about(const json_t *row);

/* Returns true if the output is a terminal and the node has sent a sentence for the event. */
bool event_has_words(const json_t *row);

/* Prints the event's number, local time, sentence and kind, wrapped to the terminal. */
void event_print_words(const json_t *row);

#endif
