#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_IMPORT_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_IMPORT_H

#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/reservations/change_set.h"
#include "server/manage/admin/reservations/reservation_select.h"

/* The data of a reservation import, passed from the parser (HTTP thread) to the validation (loop
 * thread). */

/* A row of a CSV file that differs from the stored reservation that it stands for. */
struct reservation_import_change {
    uint64_t id, version; /* as in struct reservation_copy */
    struct bytes stored;  /* `before`, encoded */
    struct single_reservation before;
    json_t *differences; /* borrowed, for the HTTP thread; nullptr for a removal */
    bool is_global;      /* after the change */
};

/* One reservation of the request. Its outcome is in call->items, at the same index. */
struct reservation_import_row {
    struct single_reservation value;
    struct bytes encoded; /* as it was read */
    const char *network;  /* required network; nullptr: any */
    unsigned line;        /* in a CSV file; else 0 */
    bool is_unreadable;   /* the error is in its call_item */
    bool is_removal;      /* it is no row of the file, but a reservation that the file lacks */
    bool is_same;         /* it says nothing new about a stored reservation */
    const struct reservation_import_change *change; /* or nullptr */
};

/* Stored in bulk_input.more. */
struct reservation_import {
    struct reservation_import_row *rows;
    struct reservation_change *changes; /* one for each row */
    uint64_t settings_version;          /* with which a CSV file was compared */
    bool is_csv;
    bool may_update;    /* the rows that differ are applied */
    bool may_edit_file; /* also to settings that are kept in a file */
};

constexpr int RESERVATION_IMPORT_ROWS_MAX = 50000; /* of a CSV file */

/* A request on its HTTP thread. */
struct reservation_reading {
    const struct http_request *request;
    struct http_answer *answer;
    struct call *call;
    struct reservation_import *import;
    struct config_problems *problems;
    struct arena scratch;
    struct selected_reservations prunable; /* removed unless the file has them */
    json_t *notes;                         /* warnings about a CSV file */
    json_t *columns;                       /* of a CSV file */
    json_t *differences;                   /* an array that owns those of all changes */
};

/* Makes room for @n rows and their items, and keeps those that there are. Returns false when out
 * of memory. */
bool reservation_import_allocate(struct reservation_reading *in, size_t n);

/* Parses @keys for row @i. They are those of network.yaml, plus `network`, which it removes.
 * *@ret_value lasts until the next call. Returns like reservation_from_json(). */
[[nodiscard]] int reservation_import_parse(
    struct reservation_reading *in, unsigned i, json_t *keys, struct single_reservation *ret_value);

/* Returns the message for what that has refused. */
const char *reservation_import_error(const struct reservation_reading *in);

/* Marks row @i as invalid, with a copy of @why. Returns false when out of memory. */
bool reservation_import_refuse(struct reservation_reading *in, unsigned i, const char *why);

/* Makes a copy of @r the value of row @i. Returns false when out of memory. */
bool reservation_import_set(
    struct reservation_reading *in, unsigned i, const struct single_reservation *r);

/* Reads the body as a CSV file of the media @type, and compares its rows with the stored
 * reservations. Returns false with the answer filled in, or when out of memory. */
bool reservation_import_read_csv(struct reservation_reading *in, const char *type);

/* Completes the rows, and sets the outcomes of those that are refused or there already. */
extern const struct call_task reservation_import_task;

#endif
