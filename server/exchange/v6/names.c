#include "base/check.h"
#include "server/exchange/v6/parts.h"

/* Exchange, names - what a client says of its name, and what it is told (RFC 4704) */

static struct bytes given_name(const struct exchange6 *e)
{
    return e->asker.reservation == NULL ? bytes_of(NULL, 0) : e->asker.reservation->hostname;
}

/* The name that people gave to the client goes first, and its own beside it. */
void exchange6_say_name(
    const struct exchanges *x,
    const struct exchange6 *e,
    struct said_name6 *room,
    struct bind6_command *bind)
{
    struct bytes given = given_name(e);

    (void)x;
    if (e->request.fqdn.n > 0 && fqdn6_parse(e->request.fqdn, &room->fqdn) == 0) {
        bind->hostname = bytes_of_text(room->fqdn.name);
    }
    if (given.n > 0 && !bytes_equal(given, bind->hostname)) {
        bind->client_hostname = bind->hostname;
        bind->hostname = given;
    }
}

struct bytes exchange6_tell_name(
    const struct exchanges *x, const struct exchange6 *e, uint8_t out[FQDN_ANSWER_MAX])
{
    struct writer w = writer_of(out, FQDN_ANSWER_MAX);
    struct fqdn fqdn;

    (void)x;
    if (e->request.fqdn.n == 0 || fqdn6_parse(e->request.fqdn, &fqdn) != 0) {
        return bytes_of(NULL, 0);
    }
    fqdn_answer(&fqdn, given_name(e), &w);
    ensure(!w.overrun);
    return writer_done(&w);
}
