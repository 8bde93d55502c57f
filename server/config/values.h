#ifndef CONFIG_VALUES_H
#define CONFIG_VALUES_H

#include <stdint.h>

#include "base/instant.h"
#include "base/ip4.h"
#include "proto/dhcp/option.h"

/* Parsers and validators for configuration values: durations, ranges, endpoints, times. Pure. The
 * parsers return false for invalid text. */

#define VALUES_DURATION_MAX_S 0xfffffffdu /* the two larger values mean unset and infinite */

/* Parses "10m", "1h30m", "1w2d", "500ms", "1y" (365 days) or "0": each unit at most once, the
 * larger first. A number without a unit is rejected as ambiguous, except 0. */
[[nodiscard]] bool values_parse_duration(const char *text, uint64_t *ret_ms);

/* Reads "10.0.0.1-10.0.0.9", with or without spaces around the dash, or one address. */
[[nodiscard]] bool values_parse_range(const char *text, struct ip4_range *ret_range);

/* Returns true for "name:port", with a host name that is no address. */
bool values_is_named_endpoint(const char *text);

/* Returns true for "ADDRESS:PORT" or, with IPv6, "[ADDRESS]:PORT" or "[ADDRESS%INTERFACE]:PORT".
 * Neither may be zero. */
bool values_is_endpoint(const char *text);

/* Returns true for "0.0.0.0:PORT" and "[::]:PORT", which stand for all addresses of this host. */
bool values_is_wildcard_endpoint(const char *text);

/* Returns true for an endpoint with a loopback address. */
bool values_is_local_endpoint(const char *text);

/* Reads "ADDRESS:PORT" of IPv4. */
[[nodiscard]] bool values_parse_endpoint(
    const char *text, struct ip4 *ret_address, uint16_t *ret_port);

/* Reads "50%" or "87.5%", below 100%. */
[[nodiscard]] bool values_parse_permille(const char *text, uint32_t *ret_permille);

/* Returns true for 1 to 63 characters a-z, 0-9, '-', '_' and '.'. */
bool values_is_name(const char *text);
#define VALUES_NAME_EXPECTED "1 to 63 characters a-z, 0-9, '-', '_', '.'"

/* A valid comment has at most 255 octets of UTF-8, without control characters. All comments from
 * users are checked with values_is_note(). */
#define VALUES_NOTE_EXPECTED "a text of at most 255 octets, without control characters"

bool values_is_note(const char *text);

/* Replaces each control character by a space, since earlier versions accepted some. Returns
 * @text. */
char *values_clean_note(char *text);

/* Reads a decimal number up to @max, nothing before or after it. */
[[nodiscard]] bool values_parse_number(const char *text, uint64_t max, uint64_t *ret_number);

/* Reads "2026-01-02T03:04:05.678Z" or "2026-01-02 03:04", in UTC unless it ends in "+02:00". */
[[nodiscard]] bool values_parse_time(const char *text, struct instant *ret_time);

/* Also reads a day, "2026-01-02". *@ret_span_ms is the length of what @text names: a day, a minute,
 * a second or a millisecond. */
[[nodiscard]] bool values_parse_period(
    const char *text, struct instant *ret_start, int64_t *ret_span_ms);

/* Parses an option type: our name for it, or an alias from other servers, like ipv4-address or
 * uint8. */
[[nodiscard]] bool values_parse_option_type(const char *name, enum option_type *ret_type);

/* Returns true for https://HOST, and for http:// to 127.0.0.1, [::1] or localhost. */
bool values_is_hook_url(const char *text);

#endif
