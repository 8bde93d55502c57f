#ifndef EXCHANGE_NAMES_H
#define EXCHANGE_NAMES_H

#include "proto/dhcp/fqdn.h"
#include "storage/store_names.h"

/* Exchange, names - what a client of either family says of its name in DNS, and what it is told */
struct said_name {
    bool has_fqdn; /* a sound option 81 or 39 */
    struct fqdn fqdn;
    struct bytes host_name;                /* option 12 */
    const struct reservation *reservation; /* may be NULL */
    struct bytes zone;                     /* empty: its network has no names */
};

/* Room for what a reply lends. */
struct told_name {
    uint8_t label[NAME_LABEL_MAX];
    uint8_t fqdn[FQDN_ANSWER_MAX];
};

/* Returns the wish, and lends from @room the label of a name that goes with it. */
enum name_wish said_name_wish(
    const struct said_name *said, uint8_t room[NAME_LABEL_MAX], struct bytes *ret_label);

/* Says what the client would get if nobody else had it: only the log can tell more. */
struct bytes said_name_on_offer(const struct said_name *said, struct told_name *room);

/* Lends the label of @address: by @result, which may not be applied here yet, else by the rows. */
struct bytes told_name_of_lease(
    const struct store *s, const struct result *result, struct ip address, struct told_name *room);

/* Answers the option. Without a @label, the name that an operator gave goes before the client's. */
struct bytes said_name_answer(
    const struct said_name *said, struct bytes label, struct told_name *room);

#endif
