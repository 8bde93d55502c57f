#include "proto/dhcp/classless.h"

#include "base/reader.h"

/* Each route has a prefix length, the significant octets of the destination, and a gateway. */
bool classless_has_default(struct bytes routes)
{
    struct reader r = reader_of(routes);

    while (r.rest.n > 0) {
        const uint8_t width = reader_u8(&r);

        if (width == 0) {
            return true;
        }
        (void)reader_take(&r, (width + 7u) / 8 + 4);
    }
    return false;
}

void classless_complete(struct bytes routes, struct bytes routers, struct writer *out)
{
    writer_bytes(out, routes);
    if (routers.n >= 4 && !classless_has_default(routes)) {
        writer_u8(out, 0);
        writer_bytes(out, bytes_slice(routers, 0, 4));
    }
}
