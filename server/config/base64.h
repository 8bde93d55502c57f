#ifndef SERVER_CONFIG_BASE64_H
#define SERVER_CONFIG_BASE64_H

#include "base/writer.h"

/* Base64 (RFC 4648 4), as in TSIG keys and in the files of other servers */

/*
 * Decodes @text to @out. Returns false unless it is the canonical encoding: no white space, and no
 * bit set that the padding leaves unused. Only the padding itself may be missing.
 */
bool base64_decode(const char *text, struct writer *out);

/* The room for the encoding of @n octets, with its NUL. */
#define BASE64_SIZE(n) (((n) + 2) / 3 * 4 + 1)

void base64_encode(struct bytes b, char *out);

/* Returns whether @text is canonical base64 with its padding, and not empty. ldns signs nothing
 * with any other secret. */
bool base64_is_secret(const char *text);

#endif
