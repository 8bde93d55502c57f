#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/ctl/export_file.h"
#include "server/ctl/reservation_rows.h"
#include "server/ctl/rsc_out.h"

/*
 * Reservation export - the static leases of RouterOS, with the options that they need
 *
 * What RouterOS has no word for is told on standard error: DUIDs, host names, other hardware than
 * Ethernet. Options become entries of their own, one for each value.
 */
struct reservation_export {
    const struct ctl_line *line;
    FILE *to;
    json_t *rows;
    json_t *options; /* "150=0x0a0b" to the name of the entry */
    unsigned n_lines;
};

static const char *text_of(const json_t *row, const char *key)
{
    return json_string_value(json_object_get(row, key));
}

/* The options of a row, as the view has them; the caller gives them back. */
static json_t *options_of(const json_t *row)
{
    const char *text = text_of(row, "options");

    return text == NULL ? NULL : json_loads(text, 0, NULL);
}

/* "150=0x0a0b" of a member "option-150". */
static void option_key(const char *name, const json_t *value, char *out, size_t size)
{
    (void)snprintf(
        out,
        size,
        "%s=%s",
        strncmp(name, "option-", 7) == 0 ? name + 7 : name,
        json_is_string(value) ? json_string_value(value) : "");
}

/* Writes an entry for each value of an option that some reservation has. */
static void write_options(struct reservation_export *e)
{
    size_t i = 0;
    json_t *row = NULL;

    json_array_foreach(e->rows, i, row)
    {
        json_t *options = options_of(row);
        const char *name = NULL;
        json_t *value = NULL;

        json_object_foreach(options, name, value)
        {
            char key[1024];
            char entry[64];

            option_key(name, value, key, sizeof key);
            if (json_object_get(e->options, key) != NULL) {
                continue;
            }
            (void)snprintf(entry, sizeof entry, "leasehold-%zu", json_object_size(e->options) + 1);
            (void)json_object_set_new(e->options, key, json_string(entry));
            (void)fputs(
                json_object_size(e->options) == 1 ? "/ip dhcp-server option\nadd" : "add", e->to);
            (void)fprintf(e->to, " code=%.*s", (int)strcspn(key, "="), key);
            rsc_out_pair(e->to, "name", entry);
            rsc_out_pair(e->to, "value", json_string_value(value));
            (void)fputc('\n', e->to);
            e->n_lines += json_object_size(e->options) == 1 ? 2 : 1;
        }
        json_decref(options);
    }
}

/* " dhcp-option=a,b" */
static void write_option_names(struct reservation_export *e, const json_t *row)
{
    json_t *options = options_of(row);
    const char *name = NULL;
    json_t *value = NULL;
    unsigned n = 0;

    json_object_foreach(options, name, value)
    {
        char key[1024];

        option_key(name, value, key, sizeof key);
        (void)fprintf(
            e->to,
            "%s%s",
            n++ == 0 ? " dhcp-option=" : ",",
            json_string_value(json_object_get(e->options, key)));
    }
    json_decref(options);
}

/* True when RouterOS can match by it; else that is told. */
static bool is_sayable(const json_t *row)
{
    const char *address = text_of(row, "address");
    json_int_t hw_type = json_integer_value(json_object_get(row, "hw_type"));
    const char *why = address == NULL && text_of(row, "reserved6") != NULL ? "it is for IPv6"
                      : address == NULL                                    ? "it has no address"
                      : text_of(row, "duid") != NULL                       ? "it matches by DUID"
                      : hw_type != 0 && hw_type != 1 ? "its hardware is no Ethernet"
                                                     : NULL;

    if (why != NULL) {
        (void)fprintf(
            stderr,
            "left out: reservation %s: %s\n",
            address == NULL ? text_of(row, "id") : address,
            why);
    } else if (text_of(row, "hostname") != NULL) {
        (void)fprintf(stderr, "left out: the host name of reservation %s\n", address);
    }
    if (why == NULL && text_of(row, "reserved6") != NULL) {
        (void)fprintf(stderr, "left out: what reservation %s has in IPv6\n", address);
    }
    return why == NULL;
}

/* Writes what a relay says, in hex: a text of hex digits would be read as that. */
static void write_agent(FILE *to, const char *key, const char *value)
{
    bool is_hex = value != NULL && strncmp(value, "0x", 2) == 0;

    if (value == NULL) {
        return;
    }
    (void)fprintf(to, " %s=%s", key, is_hex ? value + 2 : "");
    for (; !is_hex && *value != '\0'; value++) {
        (void)fprintf(to, "%02x", (unsigned char)*value);
    }
}

static void write_row(struct reservation_export *e, const json_t *row)
{
    (void)fputs("add", e->to);
    rsc_out_pair(e->to, "address", text_of(row, "address"));
    write_agent(e->to, "agent-circuit-id", text_of(row, "circuit_id"));
    write_agent(e->to, "agent-remote-id", text_of(row, "remote_id"));
    rsc_out_client_id(e->to, "client-id", text_of(row, "client_id"));
    rsc_out_pair(e->to, "comment", text_of(row, "comment"));
    write_option_names(e, row);
    rsc_out_hardware(e->to, "mac-address", text_of(row, "hw_address"));
    rsc_out_pair(e->to, "server", text_of(row, "network"));
    (void)fputc('\n', e->to);
    e->n_lines++;
    if (text_of(row, "circuit_id") != NULL || text_of(row, "remote_id") != NULL) {
        (void)fprintf(
            stderr,
            "line %u needs RouterOS 7.21, or 7.23 to read it in hex: reservation %s is known by "
            "what a relay says\n",
            e->n_lines,
            text_of(row, "address"));
    }
}

static int write_all(struct reservation_export *e)
{
    int exit = ctl_reservation_rows(e->line, e->rows);
    size_t i = 0;
    json_t *row = NULL;

    if (exit != CTL_DONE) {
        return exit;
    }
    write_options(e);
    (void)fputs("/ip dhcp-server lease\n", e->to);
    e->n_lines++;
    json_array_foreach(e->rows, i, row)
    {
        if (is_sayable(row)) {
            write_row(e, row);
        }
    }
    return CTL_DONE;
}

int ctl_reservation_export(const struct ctl_line *line)
{
    const char *format = line->values[CTL_OPTION_FORMAT];
    struct reservation_export e = { .line = line };
    int exit = CTL_REFUSED;

    if (format == NULL || strcmp(format, "rsc") != 0) {
        return ctl_fail(CTL_USAGE, "reservation export needs --format rsc");
    }
    e.to = export_open(line, EXPORT_FOR_OWNER);
    if (e.to == NULL) {
        return CTL_REFUSED;
    }
    e.rows = json_array();
    e.options = json_object();
    exit = export_close(line, e.to, write_all(&e));
    json_decref(e.rows);
    json_decref(e.options);
    return exit;
}
