#include "server/exchange/names.h"

#include "base/check.h"
#include "storage/lease/name.h"

static struct bytes given_name(const struct said_name *said)
{
    return said->reservation == NULL ? bytes_of(NULL, 0) : said->reservation->hostname;
}

enum name_wish said_name_wish(
    const struct said_name *said, uint8_t room[NAME_LABEL_MAX], struct bytes *ret_label)
{
    struct bytes name = said->has_fqdn && said->fqdn.n_said > 0
                            ? bytes_of(said->fqdn.said, said->fqdn.n_said)
                            : text_of_octets(said->host_name);

    *ret_label = bytes_of(NULL, 0);
    if (said->has_fqdn && said->fqdn.wants_no_records) {
        return NAME_WISH_NONE;
    }
    if (name.n == 0) {
        return NAME_WISH_UNSAID;
    }
    *ret_label = name_label(name, said->zone, room);
    return NAME_WISH_NAME;
}

struct bytes said_name_on_offer(const struct said_name *said, struct told_name *room)
{
    struct bytes label = { .n = 0 };

    if (given_name(said).n > 0) {
        return name_label(given_name(said), said->zone, room->label);
    }
    (void)said_name_wish(said, room->label, &label);
    return name_is_trusted(label) ? bytes_of(NULL, 0) : label;
}

struct bytes told_name_of_lease(
    const struct store *s, const struct result *result, struct ip address, struct told_name *room)
{
    struct name_row row;

    if (result != NULL) {
        return label_unpack(&result->name, room->label);
    }
    return name_table_of_address(store_names(s), ip_bytes(&address), &row) && row.state == NAME_LIVE
               ? row.label
               : bytes_of(NULL, 0);
}

struct bytes said_name_answer(
    const struct said_name *said, struct bytes label, struct told_name *room)
{
    struct writer w = writer_of(room->fqdn, sizeof room->fqdn);

    if (!said->has_fqdn) {
        return bytes_of(NULL, 0);
    }
    if (label.n > 0) {
        fqdn_answer_with_records(&said->fqdn, label, said->zone, &w);
    } else {
        fqdn_answer(&said->fqdn, given_name(said), &w);
    }
    ensure(!w.overrun);
    return writer_done(&w);
}
