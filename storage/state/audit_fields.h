#ifndef STORAGE_STATE_AUDIT_FIELDS_H
#define STORAGE_STATE_AUDIT_FIELDS_H

#include "base/strbuf.h"
#include "storage/settings/network.h"

/*
 * Writes the key=value fields of an event in the audit log. Pure.
 *
 * A value is escaped like a line of the log, and quoted if it is free text. Each function appends
 * to @out, with a space before each field.
 */
/* The longest value. No octet of an encoded reservation takes more than four characters. */
constexpr int AUDIT_VALUE_MAX = 4 * RESERVATION_ENCODED_MAX + 8;
/* The longest fields of an event: a reservation before and after its change, and the keys. */
constexpr int AUDIT_FIELDS_MAX = 2 * AUDIT_VALUE_MAX + 2048;

/* Append one field, unless @value is empty. A MAC address has the @separator ':', others '\0'. */
void audit_add_text(struct strbuf *out, const char *key, struct bytes value);
void audit_add_hex(struct strbuf *out, const char *key, struct bytes value, char separator);

/* Appends every attribute that @row has. If @former is not nullptr, each attribute that differs
 * also gets a field `former-KEY`, which is "" if it was not set. */
void audit_add_reservation(
    struct strbuf *out,
    const struct operator_reservation *row,
    const struct operator_reservation *former);

#endif
