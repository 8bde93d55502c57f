#ifndef PROTO_DHCP_CLASSLESS_H
#define PROTO_DHCP_CLASSLESS_H

#include "base/writer.h"

/* A client that gets classless static routes (option 121) ignores the option `routers` (RFC 3442).
 * So they need a default route. */
constexpr int CLASSLESS_DEFAULT_SIZE = 5;

/* Returns whether the value @routes of option 121 includes a default route. */
bool classless_has_default(struct bytes routes);

/* Writes @routes into @out, with a default route through the first of @routers if it lacks one. */
void classless_complete(struct bytes routes, struct bytes routers, struct writer *out);

#endif
