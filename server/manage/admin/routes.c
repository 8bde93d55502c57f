#include "base/own.h"
#include "server/manage/admin/common/handler.h"

/* The routing table of the API: one entry for each line of http/api.def. */

const struct http_route http_routes[] = {
#define ROUTE(method, path, name, role, takes, ...) \
    { #method, path, api_##name, ROLE_##role, takes },
#include "server/manage/admin/http/api.def"
#undef ROUTE
};

const unsigned http_n_routes = ARRAY_LENGTH(http_routes);
