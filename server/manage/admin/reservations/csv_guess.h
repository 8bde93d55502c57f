#ifndef SERVER_ADMIN_RESERVATIONS_CSV_GUESS_H
#define SERVER_ADMIN_RESERVATIONS_CSV_GUESS_H

#include "server/manage/admin/reservations/csv_read.h"

/*
 * Judges which columns of a table could have the addresses or the MAC addresses of its hosts, by
 * their values and by the words of their headings. Pure.
 *
 * No list of words is complete. So if the headings of two columns both speak for them, an unknown
 * word does not decide: both remain candidates, and a person has to choose.
 */
enum csv_value { CSV_OTHER, CSV_IPV4, CSV_IPV6, CSV_MAC };

/* Returns the kind of the first word of @cell. A mistyped IPv4 address counts as one. */
enum csv_value csv_value_of(struct bytes cell);

/* How much a column looks like the one that is meant. */
enum csv_likeness {
    CSV_UNLIKE,
    CSV_OF_OTHERS, /* its values fit, but its heading gives them to another host or the past */
    CSV_LAST_SEEN, /* likewise, but the host may still have them: "Last IP" */
    CSV_OF_SERVER, /* the host may be that server, or use it: "Server IP" */
    CSV_LIKELY,    /* only its values speak for it: "iDRAC" */
    CSV_OF_HOST,   /* its heading also has a known word, but none for an address: "LAN" */
    CSV_NAMED,     /* it has a word for an address, and an unknown one: "Device IP", "BMC IP" */
    CSV_OWN, /* it has no unknown one, or says that the address stays: "Host IP", "Fixed IP" */
};

/* Returns true if @heading says that its values are another host's, or those of the past. */
bool csv_is_of_others(struct bytes heading);

/* Returns true if @heading has no letters beyond ASCII, except for the Russian for "address". */
bool csv_is_plain(struct bytes heading);

/* The first rows of a table. */
struct csv_sample {
    const struct csv_record *header;
    struct csv_reader rows;
    size_t n_rows;
    bool (*begins_heading)(const char *word); /* one that is known, like "lan" of "LAN MAC" */
};

/* Judges each column that @is_open, by its values of @kind. The others are CSV_UNLIKE. */
void csv_weigh(
    struct csv_sample sample,
    const bool *is_open,
    enum csv_value kind,
    enum csv_likeness *ret_each);

enum csv_likeness csv_best(const enum csv_likeness *each, unsigned n);

/* Returns true if a column with @likeness could be meant, beside the @best one. If a person
 * @can_choose, no unknown word decides for him. */
bool csv_is_candidate(enum csv_likeness likeness, enum csv_likeness best, bool can_choose);

#endif
