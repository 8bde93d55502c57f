#ifndef BASE_PASTED_H
#define BASE_PASTED_H

#include "base/bytes.h"

/*
 * Pasted - removes what copying from a terminal, a web page or a spreadsheet leaves around a value
 *
 * A blank is ASCII white space, a Unicode space such as the no-break one, or an invisible mark:
 * zero width, direction of writing, byte order.
 */

/* Returns the number of octets of the blanks that @text begins with. */
size_t pasted_blanks(struct bytes text);

/* Lends @text without the blanks at both ends. */
struct bytes pasted_trim(struct bytes text);

/* Copies @text without them into @out, with a NUL. False if it does not fit or contains a NUL. */
bool pasted_copy(struct bytes text, char *out, size_t size);

enum { PASTED_PART_MAX = 64 };

struct pasted_address {
    char address[PASTED_PART_MAX];
    char length[PASTED_PART_MAX]; /* or a netmask; "": there is none */
};

/*
 * Splits an IP address or prefix at its slash, without blanks, brackets and the "(Preferred)" of
 * ipconfig. A netmask may also follow a blank (Cisco) or the word "netmask" (dhcpd). False if
 * @text cannot be either; the parts are not checked.
 */
bool pasted_address(struct bytes text, struct pasted_address *ret_parts);

/* Lends the two ends of "FIRST-LAST", which may have an en dash. False if there is no dash. */
bool pasted_range(struct bytes text, struct bytes *ret_first, struct bytes *ret_last);

#endif
