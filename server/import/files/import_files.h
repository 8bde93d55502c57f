#ifndef IMPORT_FILES_IMPORT_FILES_H
#define IMPORT_FILES_IMPORT_FILES_H

#include "server/config/charset_choice.h"
#include "server/import/files/recognise.h"
#include "server/import/import.h"

/*
 * Imports the files of an old DHCP server, given in any order and recognised by their contents.
 *
 * One configuration gives the settings, with the further files that its row of IMPORT_FORMATS
 * takes. A file that cannot be used gets a refusal, and the others are imported without it. The
 * order counts only between two servers that are equally fit to give the settings or the DUID.
 */
constexpr int IMPORT_FILES_MAX = 1 + IMPORT_EXTRA_FILES_MAX;

enum import_role {
    IMPORT_REFUSED,
    IMPORT_MAIN,         /* gives the settings */
    IMPORT_PART,         /* is read with another file */
    IMPORT_ROUTER,       /* of a second router: adds its static leases to the settings */
    IMPORT_LEASES,       /* for the running cluster */
    IMPORT_RESERVATIONS, /* likewise: a table, or static leases without a configuration */
    IMPORT_NOTHING,      /* empty, or a copy of another */
};

struct import_file {
    const char *name;
    struct bytes text;             /* as config_read_text() gives it */
    struct bytes older;            /* the older leases of Kea that lie beside this file */
    uint8_t *buffers[2];           /* of these two or @table, for import_set_deinit() to free */
    const struct recognised *kind; /* what recognise_file() says of @text */
    const char *columns;           /* of a table, as a person has chosen them; or nullptr */

    /* The results. The caller may refuse a file beforehand. */
    const char *refusal;   /* the cause; nullptr: the file is taken */
    unsigned refusal_line; /* 0: none */
    enum import_role role;
    const char *what;    /* "a RouterOS export" */
    struct plan *plan;   /* its leases or reservations, with their notes; or nullptr */
    struct plan *router; /* what the second router serves itself; or nullptr */
    bool is_table;       /* a CSV file, which the node reads */
    struct bytes table;  /* its text in UTF-8 */
    bool lacks_columns;  /* a person has yet to choose among its columns */
    unsigned n_leases, n_reservations;
};

struct import_set {
    unsigned n;
    struct import_file at[IMPORT_FILES_MAX];
    struct arena arena; /* the caller initialises it */

    /* The results. */
    const struct import_file *main; /* nullptr: no file gives settings */
    struct plan *plan;              /* the settings, keys and notes; without @main, no networks */
    const char *name;               /* the file of those of its notes that name none */
    const char *charset;            /* that of the options; may be nullptr */
    struct charset_sample sample;   /* of the texts that are not UTF-8 */
    bool lacks_charset;             /* so no other result is fit for use */
};

/*
 * Fills in the results of @set, which has the names, texts and kinds. @format is nullptr, or what
 * the user says that the configuration is: then set->plan has the notes also if it gives no
 * settings. Returns 0 or ERR_NOMEM. Call import_set_deinit() in either case.
 */
[[nodiscard]] int import_files(
    struct import_set *set,
    const struct import_format *format,
    const struct import_options *options);

/* Drops the results, so that the files can be imported again. Those that could not be read stay
 * refused. */
void import_set_reset(struct import_set *set);

void import_set_deinit(struct import_set *set);

#endif
