#ifndef SERVER_ADMIN_NETWORKS_SETTINGS_H
#define SERVER_ADMIN_NETWORKS_SETTINGS_H

#include "server/manage/admin/common/settings_body.h"

/* Applies the text of the current settings again if it had other defaults when it was stored, or if
 * it is to get @code_page, which is otherwise 0. Adds a `note` to the result in @finished, which
 * tells what has changed, or that this has failed. */
void settings_reapply(
    const struct http_request *request, unsigned code_page, struct http_answer *finished);

/* The steps of PUT /v1/settings, for a @request whose body is the text of the settings. */

/* How the node has made that text. */
struct settings_edit {
    uint64_t version;        /* that it has edited */
    uint64_t outdated_since; /* as `since` of struct outdated */
    const char *comment;     /* counts if the request has none */
};

/* Takes all steps. */
void settings_put_edit(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_edit *edit);

/* Answers like a dry run, as if the operators' reservations and blocks were those of @rows. */
void settings_review(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    const struct network_map *rows);

/* Replaces @version. @comment counts if the request has none. */
void settings_replace(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    uint64_t version,
    const char *comment);

#endif
