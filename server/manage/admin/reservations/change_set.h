#ifndef SERVER_ADMIN_RESERVATIONS_CHANGE_SET_H
#define SERVER_ADMIN_RESERVATIONS_CHANGE_SET_H

#include "proto/reservation_changes.h"
#include "server/manage/admin/reservations/reservation_walk.h"

/*
 * A change set changes, adds and removes reservations, wherever they are stored, and may bring new
 * settings. Every change of a reservation is made by one. It is one log entry, and is judged by the
 * state after its last change, so two hosts can swap their addresses. For HTTP threads.
 *
 * A reservation of the settings is changed in their text, as a new version. That needs the role
 * admin. Any other is a row. One with several MAC addresses also goes into the settings if an admin
 * adds it, or gives it the second one, by a request for it alone that has ?edit-settings.
 */
constexpr int CHANGE_SET_MAX = CHANGED_RESERVATIONS_MAX;

#define CHANGE_NO_VERSION UINT64_MAX /* the reservation must not exist yet */

struct reservation_change {
    struct reservation_name name;           /* all zero: add one */
    uint64_t version;                       /* that it must still have; 0: any */
    const struct single_reservation *value; /* nullptr: remove it */
    unsigned line;                          /* in a file, for messages; or 0 */
    bool may_add;                           /* under name.id, if no row has that */
    bool may_exist;                         /* an addition is no change if it is there already */
    bool is_old_device_gone;                /* its leases will be released, so they need no note */

    /* Results. A change that is refused already is left out, so the others can be run again. */
    enum outcome outcome; /* DONE if it fits */
    const char *detail;   /* why it does not; in the arena, or nullptr */
    const char *note;     /* a warning; likewise */
    uint64_t obstacle;    /* the id of a row that is in the way, or 0 */
    uint64_t new_id;      /* in the settings, an id changes with addresses and identifiers */
    uint64_t index;       /* of the log entry that has applied it, or 0 */
};

/* A change in several sets. Its effect on the clients is forecast once, for all of them. */
struct whole_change {
    int (*edit_rows)(const void *edits, struct network_map *map); /* as in struct forecast_change */
    const void *edits;
    bool is_forecast;
};

struct change_set {
    struct reservation_change *changes;
    unsigned n;
    struct bytes settings;      /* a new text, to which the changes then apply; or empty */
    uint64_t settings_version;  /* that the settings must still have; 0: any */
    const char *comment;        /* of the new version of the settings, or nullptr */
    struct bytes settings_file; /* from which that text comes, or empty */
    uint64_t undone_since;      /* as in PutSettings */
    bool is_dry_run;
    bool is_prompt;        /* as in struct call */
    bool may_edit_file;    /* change the settings although they are kept in a file */
    bool is_edit_optional; /* if they may not be edited, only the changes in them are refused */
    bool skips_done;       /* a row that is as wanted already may have any version */
    bool refuses_harm;     /* a queue that stays behind is a refusal, and not only a note */
    bool is_reviewed; /* as part of a larger change; a caller reviews new `settings` in any case */
    bool is_single;   /* the request is about one reservation */
    bool is_import;   /* all additions are one event, which names `import_file` */
    struct bytes import_file;
    json_t *harms;              /* that the caller has found, or nullptr */
    struct whole_change *whole; /* of which this is a part; or nullptr */
    struct arena *arena;

    /* results */
    struct bytes document; /* of a dry run that edits the settings: those, encoded; in the arena */
    unsigned n_refused;    /* by the last run */
    bool is_applied;
};

/*
 * Judges the changes, and applies them unless one is refused or it is a dry run. Returns nullptr,
 * with @answer filled in, if the whole set fails or is harmful. Otherwise returns a new object.
 * If the set was applied, that is the response to a change, with its `undo` (common/undo.h),
 * `settings_version` if there is a new one, and `settings_file` if a file lacks it.
 */
json_t *change_set_run(
    const struct http_request *request, struct http_answer *answer, struct change_set *set);

/* Like change_set_run(), for a route that takes ?edit-settings, and has no result for each change:
 * it also returns nullptr with the first refusal in @answer. */
json_t *change_set_run_whole(
    const struct http_request *request, struct http_answer *answer, struct change_set *set);

/* Returns the bytes that a change set and its request may take: all but 128 MB, or half. */
uint64_t change_set_memory(void);

/* Returns how many rows this node removes or puts back as one change set. */
unsigned change_set_rows_max(void);

/* Answers with @result_take, which one of these has returned for a set that is no dry run. */
void change_set_answer(struct http_answer *answer, json_t *result_take);

/* Returns the `version`, `applied_index`, `applied_at` and `source` of the current settings, and
 * the `file` in which they are kept, or null. Returns nullptr with @answer filled in. */
json_t *change_set_read_settings(const struct http_request *request, struct http_answer *answer);

#endif
