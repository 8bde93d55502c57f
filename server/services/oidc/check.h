#ifndef OIDC_CHECK_H
#define OIDC_CHECK_H

#include <jansson.h>

#include "server/config/node_sign_in.h"

/* Tests what can be tested of a sign-in without a person, for `leasehold sign-in check`. */

/* Returns a new array with a `name`, `ok` and a `text` for each check. It blocks, and is aborted
 * once @stop_fd is readable. */
json_t *oidc_check(const struct node_sign_in *config, int stop_fd);

#endif
