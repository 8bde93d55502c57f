#ifndef STORAGE_STATE_NAMING_H
#define STORAGE_STATE_NAMING_H

#include "storage/state/apply.h"
#include "storage/state/name_choice.h"

/*
 * Naming - brings the name of an address into line with its lease and the settings; for apply*.c
 *
 * Without names each costs a comparison or two. IP_NONE has no name. Those that return an int
 * return 0 or ERR_*.
 */

/* What a Bind of either family says of the name. */
struct name_word {
    enum name_wish wish;
    struct bytes label;
    bool is_arriving, has_no_client_id;
};

/* Follows the state at @address. @word came with its lease; NULL: its client has said nothing. */
int naming_follow(const struct application *a, struct ip address, const struct name_word *word);

/* Ends the name of a tenancy that has ended. */
int naming_end(const struct application *a, struct ip address);

/* Returns the label that the lease of @address has. */
struct packed_label naming_label(const struct store *s, struct ip address);

/* Follows a reservation that was @old and is @new, both by the settings in force. */
int naming_follow_reservation(
    const struct application *a, const struct owned_name *old, const struct owned_name *new);

/* Puts @row in the place of its address's. It must not be lent by the table. */
int naming_put(const struct application *a, const struct name_row *row);

/* Gives the label, the number and the refusals of @to to all addresses of its machine at @from. */
int naming_rename(const struct application *a, struct bytes from, const struct name_row *to);

/* Takes the name from the address of @row, until naming_revive() or the next Bind. */
int naming_silence(const struct application *a, const struct name_row *row);
int naming_revive(const struct application *a, struct ip address);

/* Tells that the address of @row could not have @label, which @holder has. */
int naming_tell_taken(
    const struct application *a,
    const struct name_row *row,
    struct bytes label,
    const char *holder);

/* apply_names.c: begins to follow new settings. */
int naming_follow_settings(const struct application *a);

#endif
