#ifndef SERVER_CTL_API_CHANGE_H
#define SERVER_CTL_API_CHANGE_H

#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/common/command.h"

/* Commands that change the cluster: builds the API request, and prints its result. */

/*
 * Sends @request to the node that @line selects, with @body (may be nullptr) as JSON. Prints @what
 * and the nodes that have not applied the change yet, or with --json the response. Returns the exit
 * code.
 */
[[nodiscard]] int ctl_change(
    const struct ctl_line *line,
    const struct node_request *request,
    const json_t *body,
    const char *what);

/* Returns a new object with the options and arguments that the command's own API route takes. */
json_t *ctl_route_body(const struct ctl_line *line);

/* Sends the request of the command's own API route, with a body that is built from its options and
 * arguments. @values is nullptr if the route has no placeholder. Returns as node_call() does. */
[[nodiscard]] int ctl_call_route(
    const struct ctl_line *line,
    const char *const values[NODE_VALUES_MAX],
    struct node_response *ret_answer);

/* Calls ctl_call_route(), and prints the result as ctl_change() does. Returns the exit code. */
[[nodiscard]] int ctl_change_at(
    const struct ctl_line *line, const char *const values[NODE_VALUES_MAX]);

constexpr int CTL_VALUE_MAX = 128;

/* Writes the command's first argument as the placeholder of its route takes it. Returns false after
 * printing an error. */
bool ctl_path_value(const struct ctl_line *line, char value[CTL_VALUE_MAX]);

/* Runs a command that has no function of its own: sends its API request, with the options and
 * arguments that the route takes as the body. Returns the exit code. */
[[nodiscard]] int ctl_request(const struct ctl_line *line);

/* Runs @change_one if the command line @names_one row, and else changes all that --where selects.
 * Returns the exit code. */
[[nodiscard]] int ctl_change_one_or_many(
    const struct ctl_line *line, bool names_one, int (*change_one)(const struct ctl_line *line));

/* On a terminal, prints the command that takes back the change with the response @answer. */
void ctl_offer_undo(const json_t *answer);

#endif
