#include "server/manage/admin/reservations/csv_columns.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/admin/reservations/csv_guess.h"

/* Finds the header of a CSV file, and what each column means: by its heading, by its values, or by
 * the choice of a person. Each guess gets a note, and two columns for one key are an error. */

enum { HEADING_MAX = 64 };

/* clang-format off */
static const struct reservation_column columns[] = {
    { "address", CELL_ADDRESSES, false,
      " ip ipaddress ipaddr ipv4 ipv4address fixedaddress reservedaddress reservedip staticip ", "" },
    { "network", CELL_VALUE, false, "", "" },
    { "subnet", CELL_VALUE, false, "", "" },
    { "hw-address", CELL_MACS, true,
      " mac macaddress macaddr hwaddr hardwareaddress physicaladdress ethernetaddress ",
      " mac1 macaddress1 lanmac maclan " },
    { "hw-type", CELL_NUMBER, false, "", "" },
    { "client-id", CELL_VALUE, true, " clientidentifier ", "" },
    { "duid", CELL_VALUE, true, " clientduid ", "" },
    { "circuit-id", CELL_AGENT_ID, true, " agentcircuitid ", "" },
    { "remote-id", CELL_AGENT_ID, true, " agentremoteid ", "" },
    { "interface-id", CELL_AGENT_ID, true, "", "" },
    { "subscriber-id", CELL_AGENT_ID, true, "", "" },
    { "relay-id", CELL_VALUE, true, "", "" },
    { "address6", CELL_LIST, false, " ipv6 ipv6address ip6 ", "" },
    { "prefixes", CELL_LIST, false, " prefix ipv6prefix delegatedprefix ", "" },
    { "hostname", CELL_VALUE, false, " computername ", " host name " },
    { "next-server", CELL_ADDRESS, false, "", "" },
    { "boot-file", CELL_TEXT, false, " bootfilename ", "" },
    { "server-name", CELL_TEXT, false, "", "" },
    { "options", CELL_JSON, false, "", "" },
    { "options6", CELL_JSON, false, "", "" },
    { "classes", CELL_LIST, false, "", "" },
    { "tags", CELL_LIST, false, "", "" },
    { "comment", CELL_COMMENT, false, " comments ", " description note notes remark remarks " },
};
/* clang-format on */

_Static_assert(ARRAY_LENGTH(columns) <= 32, "reservation_csv.chosen has a bit for each");

/* The column CLIENT of `reservation list`, and ClientId in a Windows export, which has a
 * ScopeId. */
static const struct reservation_column client = { "hw-address", CELL_CLIENT, true, "", " client " };

const struct reservation_column csv_column_second_mac = {
    "hw-address", CELL_MACS, false, " mac2 macaddress2 wifimac macwifi wlanmac macwlan ", ""
};

const struct reservation_column csv_column_found_address = {
    "address", CELL_ADDRESSES, false, "", ""
};
static const struct reservation_column found_address6 = { "address6", CELL_LIST, false, "", "" };

bool csv_column_is_extra(const struct reservation_column *c)
{
    return c == &csv_column_second_mac || c == &csv_column_found_address || c == &found_address6;
}

const char *reservation_csv_heading(unsigned column)
{
    return column < ARRAY_LENGTH(columns) ? columns[column].key : NULL;
}

bool csv_columns_name_client(const json_t *fields)
{
    bool has_client = false;

    for (unsigned i = 0; i < ARRAY_LENGTH(columns); i++) {
        has_client |= columns[i].names_client && json_object_get(fields, columns[i].key) != NULL;
    }
    return has_client;
}

/* --- the header --- */

/* Normalizes @heading to the format of `others` and `vague`. */
static const char *simplify(struct bytes heading, char out[HEADING_MAX])
{
    size_t n = 0;

    out[n++] = ' ';
    for (size_t i = 0; i < heading.n && n < HEADING_MAX - 2; i++) {
        char c = ascii_lower((char)heading.at[i]);

        if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
            out[n++] = c;
        }
    }
    out[n++] = ' ';
    out[n] = '\0';
    return out;
}

static bool is_vague(const struct reservation_column *column, const struct csv_cell *heading)
{
    char name[HEADING_MAX];

    return strstr(column->vague, simplify(heading->text, name)) != NULL;
}

/* Returns the column whose name is the ASCII letters and digits of @heading, or NULL. */
static const struct reservation_column *column_like(const struct csv_cell *heading)
{
    char name[HEADING_MAX];
    char key[HEADING_MAX];

    (void)simplify(heading->text, name);
    for (const struct reservation_column *c = columns; c < columns + ARRAY_LENGTH(columns); c++) {
        if (strcmp(name, simplify(bytes_of_text(c->key), key)) == 0 ||
            strstr(c->others, name) != NULL || is_vague(c, heading)) {
            return c;
        }
    }
    return strstr(csv_column_second_mac.others, name) != NULL ? &csv_column_second_mac
           : is_vague(&client, heading)                       ? &client
                                                              : NULL;
}

/* The same, unless other letters say that the addresses are not the host's: "Старый IP". */
static const struct reservation_column *column_of(const struct csv_cell *heading)
{
    const struct reservation_column *c = column_like(heading);

    return c != NULL && strstr(c->key, "address") != NULL && csv_is_of_others(heading->text) ? NULL
                                                                                             : c;
}

static const struct reservation_column *column_named(const char *key)
{
    return column_like(&(struct csv_cell){ .text = bytes_of_text(key) });
}

static bool has_key(const struct reservation_csv *csv, unsigned i, const char *key)
{
    const struct reservation_column *c = csv->columns[i];

    return c != NULL && c != &csv_column_second_mac && strcmp(c->key, key) == 0;
}

const char *csv_column_heading(
    const struct reservation_csv *csv, unsigned i, char out[CSV_QUOTED_MAX])
{
    if (csv_quoted(csv->header.cells[i].text, out)[0] == '\0') {
        (void)snprintf(out, CSV_QUOTED_MAX, "column %u", i + 1);
    }
    return out;
}

/* Returns the index of the header cell for @key, or -1. The extras do not count. */
static int place_of(const struct reservation_csv *csv, const char *key)
{
    for (unsigned i = 0; i < csv->header.n; i++) {
        const struct reservation_column *c = csv->columns[i];

        if (c != NULL && !csv_column_is_extra(c) && strcmp(c->key, key) == 0) {
            return (int)i;
        }
    }
    return -1;
}

static unsigned count_known(const struct reservation_csv *csv, bool *ret_names_client)
{
    unsigned n = 0;

    *ret_names_client = false;
    for (unsigned i = 0; i < csv->header.n; i++) {
        n += csv->columns[i] != NULL;
        *ret_names_client |= csv->columns[i] != NULL && csv->columns[i]->names_client;
    }
    return n;
}

/* --- columns that only their values tell --- */

/* Returns true if a person has chosen the column for @key, or none. */
static bool is_chosen(const struct reservation_csv *csv, const char *key)
{
    return (csv->chosen >> (column_named(key) - columns) & 1) != 0;
}

/* Returns true if a person, or a heading without unknown words, says which column is for @key. */
static bool is_decided(const struct reservation_csv *csv, const char *key)
{
    bool is = is_chosen(csv, key);

    for (unsigned i = 0; i < csv->header.n; i++) {
        is |= has_key(csv, i, key) && csv_is_plain(csv->header.cells[i].text);
    }
    return is;
}

/* Returns true if a known heading of a host, its address or its MAC address begins with @word. */
static bool begins_heading(const char *word)
{
    const struct reservation_column *const known[] = {
        column_named("address"), column_named("hw-address"), column_named("hostname"), &client
    };
    char start[HEADING_MAX];
    bool begins = false;

    (void)snprintf(start, sizeof start, " %s", word);
    for (unsigned i = 0; i < ARRAY_LENGTH(known); i++) {
        begins |= strcasestr(known[i]->others, start) != NULL ||
                  strcasestr(known[i]->vague, start) != NULL;
    }
    return begins;
}

/* Judges which columns could be for @key: those without a sure meaning, by their values of @kind,
 * and those that have it by a heading with unknown letters. */
static void weigh(
    const struct reservation_csv *csv,
    const char *key,
    enum csv_value kind,
    size_t n_rows,
    enum csv_likeness *ret_each)
{
    const struct csv_sample sample = { &csv->header, csv->reader, n_rows, begins_heading };
    bool is_open[CSV_CELLS_MAX];

    for (unsigned i = 0; i < csv->header.n; i++) {
        const struct reservation_column *c = csv->columns[i];

        is_open[i] = c == NULL || has_key(csv, i, key) ||
                     (c->kind == CELL_VALUE && is_vague(c, &csv->header.cells[i]));
    }
    csv_weigh(sample, is_open, kind, ret_each);
    for (unsigned i = 0; i < csv->header.n; i++) {
        ret_each[i] = has_key(csv, i, key) && ret_each[i] < CSV_OF_HOST ? CSV_OF_HOST : ret_each[i];
    }
}

/* Makes each candidate a @column, unless that is decided. If there are several, they are rivals. */
static void take_by_values(
    struct reservation_csv *csv,
    const struct reservation_column *column,
    enum csv_value kind,
    size_t n_rows)
{
    const bool is_open = !is_decided(csv, column->key);
    enum csv_likeness likeness[CSV_CELLS_MAX];
    unsigned n = 0;

    weigh(csv, column->key, kind, is_open ? n_rows : RESERVATION_CSV_TITLE_MAX, likeness);

    const enum csv_likeness best = csv_best(likeness, csv->header.n);
    const bool has_heading = place_of(csv, column->key) >= 0;

    for (unsigned i = 0; i < csv->header.n; i++) {
        n += csv_is_candidate(likeness[i], best, csv->asks);
    }

    const bool is_left_out = csv_column_is_extra(column) && !(n > 1 && csv->asks) &&
                             (csv->left_out & RESERVATION_CSV_FOUND_ADDRESSES) != 0;

    for (unsigned i = 0; i < csv->header.n; i++) {
        const bool is_unnamed = likeness[i] == CSV_LIKELY || likeness[i] == CSV_OF_HOST;

        if (likeness[i] != CSV_UNLIKE && kind != CSV_OTHER && !is_chosen(csv, column->key)) {
            csv->could_be[i] = column->key;
        }
        if (!is_open || !csv_is_candidate(likeness[i], best, csv->asks)) {
            continue;
        }
        if (csv_column_is_extra(column)) {
            csv->extras |= RESERVATION_CSV_FOUND_ADDRESSES;
            csv->is_sure |= n > 1 || !is_unnamed;
        }
        if (!is_left_out && !has_key(csv, i, column->key)) {
            csv->columns[i] = column;
            csv->is_unnamed[i] = is_unnamed && !csv->is_list;
            csv->is_second_best[i] = has_heading || likeness[i] < best;
        }
    }
}

/* Finds the columns that the headings leave open. @has_address: a heading names the address. */
static void find_columns(
    struct reservation_csv *csv, bool has_address, bool as_extras, size_t n_rows)
{
    bool names_client = false;

    take_by_values(
        csv,
        as_extras && !has_address ? &csv_column_found_address : column_named("address"),
        CSV_IPV4,
        n_rows);
    if (!has_address && place_of(csv, "address6") < 0 && place_of(csv, "prefixes") < 0) {
        take_by_values(
            csv, as_extras ? &found_address6 : column_named("address6"), CSV_IPV6, n_rows);
    }
    (void)count_known(csv, &names_client);
    if (!names_client || place_of(csv, "hw-address") >= 0) {
        take_by_values(csv, column_named("hw-address"), CSV_MAC, n_rows);
    }
}

/* --- finding the header --- */

/* Maps the cells of csv->header to columns by their headings. Those like "MAC 1" and "MAC 2" count
 * only if @by_values. */
static void take_headings(struct reservation_csv *csv, bool by_values)
{
    char name[HEADING_MAX];
    bool is_of_windows = false;

    for (unsigned i = 0; i < csv->header.n; i++) {
        is_of_windows |= strcmp(simplify(csv->header.cells[i].text, name), " scopeid ") == 0;
    }
    for (unsigned i = 0; i < csv->header.n; i++) {
        const struct reservation_column *c = column_of(&csv->header.cells[i]);

        if (!by_values && c != NULL && c->kind == CELL_MACS &&
            (c == &csv_column_second_mac || is_vague(c, &csv->header.cells[i]))) {
            c = NULL;
        }
        csv->columns[i] =
            is_of_windows && c != NULL && strcmp(c->key, "client-id") == 0 ? &client : c;
        csv->could_be[i] = NULL;
        csv->is_unnamed[i] = csv->is_second_best[i] = false;
    }
}

/* Returns true if csv->header is a header. If @by_values, one known heading is enough for a
 * start. */
static bool is_a_header(struct reservation_csv *csv, bool by_values)
{
    bool names_client = false;

    take_headings(csv, by_values);
    if (by_values && count_known(csv, &names_client) > 0) {
        find_columns(csv, place_of(csv, "address") >= 0, false, RESERVATION_CSV_TITLE_MAX);
    }
    return count_known(csv, &names_client) >= 2 && names_client && csv->header.fault == NULL;
}

static const char separators[] = ",;\t|";

/* Finds header and separator, and leaves csv->reader after the header. */
static bool find_header(struct reservation_csv *csv, struct bytes text, bool by_values)
{
    for (const char *separator = separators; *separator != '\0'; separator++) {
        csv->reader = (struct csv_reader){ text, (uint8_t)*separator, 1 };
        csv->has_title = false;
        for (unsigned n = 0; n <= RESERVATION_CSV_TITLE_MAX && csv_next(&csv->reader, &csv->header);
             n++) {
            if (is_a_header(csv, by_values)) {
                return true;
            }
            csv->has_title |= csv->header.n > 0;
        }
    }
    return false;
}

/* Skips empty rows and comments. Returns true if the next row has an address and a MAC address. */
static bool begins_with_host(struct csv_reader *reader)
{
    struct csv_record row = { .n = 0 };
    bool has[CSV_MAC + 1] = { false };

    for (struct csv_reader ahead = *reader; csv_next(&ahead, &row); *reader = ahead) {
        if (row.n > 0 && (row.cells[0].text.n == 0 || row.cells[0].text.at[0] != '#')) {
            for (unsigned i = 0; i < row.n; i++) {
                has[csv_value_of(row.cells[i].text)] = true;
            }
            break;
        }
    }
    return has[CSV_MAC] && (has[CSV_IPV4] || has[CSV_IPV6]);
}

/* Recognises a list without a header, and gives it one of empty cells. */
static bool find_list(struct reservation_csv *csv, struct bytes text)
{
    struct csv_record row;

    for (const char *separator = separators; !csv->is_list && *separator != '\0'; separator++) {
        csv->reader = (struct csv_reader){ text, (uint8_t)*separator, 1 };
        csv->is_list = begins_with_host(&csv->reader);
    }
    csv->has_title = false;
    csv->header = (struct csv_record){ .line = csv->reader.line };
    for (struct csv_reader rest = csv->reader; csv->is_list && csv_next(&rest, &row);) {
        csv->header.n = row.n > csv->header.n ? row.n : csv->header.n;
    }
    return csv->is_list;
}

bool reservation_csv_has_header(struct bytes text)
{
    struct reservation_csv csv = { 0 };

    return find_header(&csv, text, false) ||
           (!find_list(&csv, text) && find_header(&csv, text, true));
}

bool reservation_csv_is_list(struct bytes text)
{
    return find_list(&(struct reservation_csv){ 0 }, text);
}

/* --- the columns that a person has chosen --- */

/* Applies one choice, which is @item up to a comma. Returns false if it is invalid. */
static bool take_choice(struct reservation_csv *csv, const char *item)
{
    char key[HEADING_MAX];
    char *end = NULL;
    const size_t n = strcspn(item, ":,");

    (void)snprintf(key, sizeof key, "%.*s", (int)n, item);
    if (item[n] != ':') {
        csv->asks = true;
        return strcmp(key, "ask") == 0;
    }

    const struct reservation_column *c = column_named(key);
    const unsigned long number = strtoul(item + n + 1, &end, 10);

    if (c == NULL || strcmp(c->key, key) != 0 || number > csv->header.n || end == item + n + 1 ||
        (*end != ',' && *end != '\0')) {
        return false;
    }
    for (unsigned i = 0; i < csv->header.n; i++) {
        if (has_key(csv, i, key) != (i + 1 == number)) {
            csv->columns[i] = i + 1 == number ? c : NULL;
        }
    }
    csv->chosen |= UINT32_C(1) << (c - columns);
    return true;
}

static bool take_choices(struct reservation_csv *csv, const char *choices)
{
    for (const char *at = choices; *at != '\0'; at += *at == ',') {
        if (!take_choice(csv, at)) {
            return false;
        }
        at += strcspn(at, ",");
    }
    return true;
}

/* --- two columns for one key --- */

/* If two columns have the same key, ignores the one with the vague heading. Returns an error
 * message if that does not decide, else NULL. */
static json_t *settle_rivals(struct reservation_csv *csv, unsigned a, unsigned b)
{
    const struct csv_cell *headings = csv->header.cells;
    char first[CSV_QUOTED_MAX];
    char second[CSV_QUOTED_MAX];

    if (csv->columns[a] == NULL || csv->columns[a] == &csv_column_second_mac ||
        !has_key(csv, b, csv->columns[a]->key)) {
        return NULL;
    }

    const char *key = csv->columns[a]->key;
    const bool is_a_vague = is_vague(csv->columns[a], &headings[a]);

    if (is_a_vague != is_vague(csv->columns[b], &headings[b])) {
        csv->columns[is_a_vague ? a : b] = NULL;
        return NULL;
    }
    csv->contested = key;
    if (csv->is_list) {
        return json_sprintf(
            "the columns %u and %u could both be the %s; add a header that names the columns",
            a + 1,
            b + 1,
            key);
    }

    const bool are_unknown = column_of(&headings[a]) == NULL && column_of(&headings[b]) == NULL;

    return json_sprintf(
        "line %u: the columns \"%s\" and \"%s\" could both be the %s; %s%s",
        csv->header.line,
        csv_column_heading(csv, a, first),
        csv_column_heading(csv, b, second),
        key,
        are_unknown ? "give the right one the heading " : "rename or remove one",
        are_unknown ? key : "");
}

/* Returns the error for the first two columns that have the same key, or NULL. */
static json_t *find_rivals(struct reservation_csv *csv)
{
    json_t *fault = NULL;

    for (unsigned b = 0; b < csv->header.n; b++) {
        for (unsigned a = 0; a < b && fault == NULL; a++) {
            fault = settle_rivals(csv, a, b);
        }
    }
    return fault;
}

/* Returns the first cell of column @i that is not empty. */
static const char *example_of(
    const struct reservation_csv *csv, unsigned i, char out[CSV_QUOTED_MAX])
{
    struct csv_reader reader = csv->reader;
    struct csv_record row;

    out[0] = '\0';
    for (unsigned n = 0; n < RESERVATION_CSV_TITLE_MAX && csv_next(&reader, &row); n++) {
        if (i < row.n && row.cells[i].text.n > 0) {
            return csv_quoted(row.cells[i].text, out);
        }
    }
    return out;
}

json_t *reservation_csv_rivals(const struct reservation_csv *csv)
{
    json_t *list = csv->contested == NULL ? NULL : json_array();
    char heading[CSV_QUOTED_MAX];
    char example[CSV_QUOTED_MAX];

    for (unsigned i = 0; list != NULL && i < csv->header.n; i++) {
        if (has_key(csv, i, csv->contested)) {
            (void)json_array_append_new(
                list,
                json_pack(
                    "{s:i, s:s, s:s}",
                    "number",
                    (int)i + 1,
                    "heading",
                    csv_quoted(csv->header.cells[i].text, heading),
                    "example",
                    example_of(csv, i, example)));
        }
    }
    return list == NULL ? NULL : json_pack("{s:s, s:o}", "key", csv->contested, "columns", list);
}

/* --- the beginning --- */

/* Returns what a person should know about column @i, or NULL if its heading says it all. */
static json_t *note_of(const struct reservation_csv *csv, unsigned i)
{
    const struct reservation_column *c = csv->columns[i];
    const struct csv_cell *heading = &csv->header.cells[i];
    char text[CSV_QUOTED_MAX];
    char name[2 * CSV_QUOTED_MAX];

    (void)snprintf(
        name,
        sizeof name,
        csv->is_list ? "column %u%s" : "column %u, \"%s\",",
        i + 1,
        csv_quoted(heading->text, text));
    if (c == NULL && csv->could_be[i] != NULL) {
        return json_sprintf("%s is ignored, although it could be the %s", name, csv->could_be[i]);
    }
    if (c == NULL) {
        return json_sprintf("%s is ignored", name);
    }
    return csv_is_plain(heading->text) && (c == &client || c == column_of(heading))
               ? NULL
               : json_sprintf("%s is read as the %s", name, c->key);
}

static void note_columns(const struct reservation_csv *csv, json_t *notes)
{
    if (csv->is_list) {
        (void)json_array_append_new(notes, json_string("the file has no header"));
    } else if (csv->has_title) {
        (void)json_array_append_new(
            notes,
            json_sprintf("the header is in line %u; what is above is ignored", csv->header.line));
    }
    for (unsigned i = 0; i < csv->header.n; i++) {
        (void)json_array_append_new(notes, note_of(csv, i));
    }
}

/* Gives each cell of the header its column. Returns NULL, or an error message. */
static json_t *take_columns(struct reservation_csv *csv, bool is_by_headings, const char *choices)
{
    take_headings(csv, !is_by_headings);

    const bool has_address = place_of(csv, "address") >= 0;

    for (unsigned i = 0; i < csv->header.n; i++) {
        if (column_of(&csv->header.cells[i]) == &csv_column_second_mac) {
            csv->columns[i] = &csv_column_second_mac;
        }
    }
    if (!take_choices(csv, choices)) {
        return json_string("columns: expected keys with the numbers of columns, like address:3");
    }
    find_columns(csv, has_address, is_by_headings, SIZE_MAX);
    if (csv->is_list) {
        take_by_values(csv, column_named("hostname"), CSV_OTHER, SIZE_MAX);
    }
    for (unsigned b = 0; b < csv->header.n; b++) {
        if (csv->columns[b] == &csv_column_second_mac && place_of(csv, "hw-address") < 0) {
            csv->columns[b] = NULL;
        }
        csv->extras |= csv->columns[b] == &csv_column_second_mac ? RESERVATION_CSV_SECOND_MACS : 0;
    }
    return find_rivals(csv);
}

json_t *reservation_csv_begin_with(
    struct reservation_csv *csv,
    struct bytes text,
    unsigned left_out,
    const char *choices,
    json_t *notes)
{
    static const char no_header[] = "no header is found; expected a row that names the columns, "
                                    "like address,hw-address,hostname,comment";
    bool names_client = false;

    *csv = (struct reservation_csv){ .left_out = left_out };
    if (text.n > 0 && memchr(text.at, '\0', text.n) != NULL) {
        return json_string("the file is not text; in a spreadsheet, save it as CSV");
    }

    const bool is_by_headings = find_header(csv, text, false);

    /* A list comes before a search by values, which takes a host named "host" for a heading. */
    if (!is_by_headings && !find_list(csv, text) && !find_header(csv, text, true)) {
        return json_string(no_header);
    }

    json_t *fault = take_columns(csv, is_by_headings, choices);
    const bool has_addresses = place_of(csv, "address") >= 0 || place_of(csv, "address6") >= 0;

    (void)count_known(csv, &names_client);
    if (fault == NULL && (!names_client || (csv->is_list && !has_addresses && csv->chosen == 0))) {
        return json_string(no_header);
    }
    if (fault == NULL) {
        note_columns(csv, notes);
    }
    return fault;
}

bool reservation_csv_take_likeliest(struct reservation_csv *csv, json_t *notes)
{
    /* The pairing of rows compares no IPv6 address of a host that has both kinds. */
    if (csv->contested == NULL || csv->asks || strcmp(csv->contested, "address6") == 0) {
        return false;
    }
    for (unsigned i = 0; i < csv->header.n; i++) {
        if (csv->is_second_best[i] && has_key(csv, i, csv->contested)) {
            csv->columns[i] = NULL;
        }
    }

    json_t *fault = find_rivals(csv);
    const bool is_settled = fault == NULL;

    if (is_settled) {
        note_columns(csv, notes);
    }
    json_decref(fault);
    return is_settled;
}

json_t *reservation_csv_begin(
    struct reservation_csv *csv, struct bytes text, unsigned left_out, json_t *notes)
{
    return reservation_csv_begin_with(csv, text, left_out, "", notes);
}

bool csv_columns_have_vague_names(const struct reservation_csv *csv)
{
    const int i = place_of(csv, "hostname");

    return i >= 0 && (csv->is_list || is_vague(csv->columns[i], &csv->header.cells[i]));
}

json_t *reservation_csv_doubt(const struct reservation_csv *csv, const char *key)
{
    char heading[CSV_QUOTED_MAX];

    for (unsigned i = 0; i < csv->header.n; i++) {
        if (csv->is_unnamed[i] && has_key(csv, i, key)) {
            return json_sprintf(
                "\"%s\" may be another device's, so it does not replace the %s of a reservation; "
                "if it is to, give it the heading %s",
                csv_column_heading(csv, i, heading),
                key,
                key);
        }
    }
    return NULL;
}

bool reservation_csv_has_column(const struct reservation_csv *csv, const char *key)
{
    return place_of(csv, key) >= 0 &&
           (strcmp(key, "hostname") != 0 || !csv_columns_have_vague_names(csv));
}

bool reservation_csv_is_export(const struct reservation_csv *csv)
{
    return place_of(csv, "network") >= 0 && place_of(csv, "subnet") >= 0;
}
