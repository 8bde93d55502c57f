#ifndef SERVER_ADMIN_SETUP_STEP_H
#define SERVER_ADMIN_SETUP_STEP_H

#include <jansson.h>

#include "base/bytes.h"
#include "server/config/trouble.h"

/*
 * Runs a step of the set-up page in a child process, which is the command line (ctl/setup/steps.c).
 * So the page and the commands share their code, and no upload is parsed in the server.
 *
 * The child reads a JSON object, prints another, and reports on standard error.
 */
#define SETUP_STEP_ARGUMENT "setup-step"
#define SETUP_STEP_NAME     "LEASEHOLD_STEP" /* variables of its environment */
#define SETUP_STEP_AUTHOR   "LEASEHOLD_AUTHOR"
#define SETUP_STEP_TROUBLE  "LEASEHOLD_TROUBLE"
#define SETUP_STEP_STARTS   "starts" /* true in a result: the node is to try another start */
#define SETUP_STEP_ASKS "asks" /* in a refusal: the member of the order that would overrule it */

struct setup_step {
    const char *name, *author;
    struct bytes input;
    int stop_fd; /* ends the child when it becomes readable; or -1 */
    enum trouble trouble;
};

/* Returns the step's result, with the lines of standard error in `report`; or nullptr when out of
 * memory. If the step has failed, `detail` says why. Blocks. */
json_t *setup_step_run(const struct setup_step *step);

#endif
