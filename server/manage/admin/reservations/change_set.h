#ifndef SERVER_ADMIN_RESERVATIONS_CHANGE_SET_H
#define SERVER_ADMIN_RESERVATIONS_CHANGE_SET_H

#include "proto/reservation_changes.h"
#include "server/config/settings_reservation.h"
#include "server/manage/admin/common/handler.h"

/*
 * A change set changes, adds and removes reservations, wherever they are stored, and may bring new
 * settings. It is one log entry, and is judged by the state after its last change, so two hosts can
 * swap their addresses. For HTTP threads.
 *
 * A reservation of the settings is changed in their text, as a new version. That needs the role
 * admin. A new reservation becomes a row, unless it has several MAC addresses, which only the
 * settings can hold. A change of rows needs feature level 8.
 */
enum { CHANGE_SET_MAX = CHANGED_RESERVATIONS_MAX };

struct reservation_change {
    uint64_t id;                            /* as in the view `reservations`; 0: add one */
    uint64_t version;                       /* that it must still have there; 0: any */
    const struct single_reservation *value; /* NULL: remove it */
    unsigned line;                          /* in a file, for messages; or 0 */

    /* results */
    enum outcome outcome; /* DONE if it fits; else UNKNOWN, STALE, INVALID or CONFLICT */
    const char *detail;   /* why it does not; in the arena */
    uint64_t obstacle;    /* the id of a row that is in the way, or 0 */
    uint64_t new_id;      /* in the settings, an id changes with addresses and identifiers */
    bool is_in_settings, is_unchanged;
};

struct change_set {
    struct reservation_change *changes;
    unsigned n;
    struct bytes settings;     /* a new text, to which the changes then apply; or empty */
    uint64_t settings_version; /* that the settings must still have; 0: any */
    const char *comment;       /* of the new version of the settings, or NULL */
    bool is_dry_run;
    bool may_edit_file; /* change the settings although they are kept in a file */
    bool is_import;     /* all additions are one event, which names `import_file` */
    struct bytes import_file;
    struct arena *arena;

    /* results */
    unsigned n_refused;
    bool edits_settings;
};

/*
 * Judges the changes, and applies them unless one is refused or it is a dry run. Returns NULL, with
 * @answer filled in, if the set as a whole fails. Otherwise returns a new object. If the set was
 * applied, that is the response to a change, with `settings_version` if there is a new one, and
 * `settings_file` if a file lacks it.
 */
json_t *change_set_run(
    const struct http_request *request, struct http_answer *answer, struct change_set *set);

/* Like change_set_run(), for a route that takes ?edit-settings, and has no result for each change:
 * it also returns NULL with the first refusal in @answer. */
json_t *change_set_run_whole(
    const struct http_request *request, struct http_answer *answer, struct change_set *set);

/* Answers with @result_take, which one of these has returned for a set that is no dry run. */
void change_set_answer(struct http_answer *answer, json_t *result_take);

/* Returns the `version`, `applied_index`, `applied_at` and `source` of the current settings, and
 * the `file` in which they are kept, or null. Returns NULL with @answer filled in. */
json_t *change_set_read_settings(const struct http_request *request, struct http_answer *answer);

#endif
