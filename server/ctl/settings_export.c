#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/admin/reservation_words.h"
#include "server/config/reservation_text.h"
#include "server/config/settings_file.h"
#include "server/ctl/export_file.h"
#include "server/ctl/import_notes.h"
#include "server/ctl/json_out.h"
#include "server/ctl/reservation_rows.h"
#include "server/ctl/settings_text.h"
#include "server/import/export/export.h"

/*
 * Settings export - a configuration for another server, of a file or of what is in force
 *
 * With what is in force go the reservations that commands have made beside it.
 */
struct settings_export {
    const struct ctl_line *line;
    struct plan *notes;
    struct settings_file *file;
    struct settings settings; /* of the file, with the others */
    unsigned n_others;
    struct single_reservation *others;
    struct duid duid; /* of the cluster */
};

/* --- reservations of commands --- */

/* Reads a row that a command has made, into the subnet that it is of. */
static void take_row(struct settings_export *e, const json_t *row)
{
    json_t *words = reservation_words(row);
    char *text = json_dumps(words, 0);
    struct config_problems *problems = calloc(1, sizeof *problems);
    struct single_reservation single;
    struct single_reservation *more = realloc(e->others, (e->n_others + 1u) * sizeof *e->others);

    if (more != NULL) {
        e->others = more;
    }
    if (more == NULL || text == NULL || problems == NULL ||
        reservation_text_parse(bytes_of_text(text), &e->notes->arena, problems, &single) != 0) {
        plan_note(
            e->notes,
            PLAN_LEFT_OUT,
            0,
            "the reservation %s, which a command has made",
            json_string_value(json_object_get(row, "id")));
    } else {
        e->others[e->n_others++] = single;
    }
    free(problems);
    free(text);
    json_decref(words);
}

static bool is_in(const struct single_reservation *single, const struct subnet *s)
{
    if (single->value.network.n > 0) {
        return false; /* it is for IPv6 alone */
    }
    return ip4_is_any(single->value.address)
               ? ip4_equal(single->subnet.network, s->prefix.network)
               : ip4_prefix_contains(s->prefix, single->value.address);
}

/* Puts the others behind those of subnet @s, or (NULL) behind those of @network for IPv6. */
static void add_others(struct settings_export *e, struct network *network, struct subnet *s)
{
    const struct reservation **list = s != NULL ? &s->reservations : &network->ipv6.reservations;
    unsigned n = s != NULL ? s->n_reservations : network->ipv6.n_reservations;
    struct reservation *all = arena_array(&e->notes->arena, n + e->n_others + 1u, sizeof *all);

    if (all == NULL) {
        return;
    }
    for (unsigned i = 0; i < n; i++) {
        all[i] = (*list)[i];
    }
    for (unsigned i = 0; i < e->n_others; i++) {
        if (s != NULL ? is_in(&e->others[i], s)
                      : bytes_equal(e->others[i].value.network, network->name)) {
            all[n++] = e->others[i].value;
        }
    }
    *list = all;
    *(s != NULL ? &s->n_reservations : &network->ipv6.n_reservations) = n;
}

/* The settings with the others, in arrays of their own. */
static void join_others(struct settings_export *e)
{
    struct network *networks =
        arena_array(&e->notes->arena, e->settings.n_networks + 1u, sizeof *networks);

    for (unsigned i = 0; networks != NULL && i < e->settings.n_networks; i++) {
        const struct network *n = &e->settings.networks[i];
        struct subnet *subnets = arena_array(&e->notes->arena, n->n_subnets + 1u, sizeof *subnets);

        networks[i] = *n;
        for (unsigned k = 0; subnets != NULL && k < n->n_subnets; k++) {
            subnets[k] = n->subnets[k];
            add_others(e, &networks[i], &subnets[k]);
        }
        add_others(e, &networks[i], NULL);
        networks[i].subnets = subnets == NULL ? n->subnets : subnets;
    }
    if (networks != NULL) {
        e->settings.networks = networks;
    }
}

static int take_reservations(struct settings_export *e)
{
    json_t *rows = json_array();
    int exit = ctl_reservation_rows(e->line, rows);
    size_t i = 0;
    json_t *row = NULL;

    json_array_foreach(rows, i, row)
    {
        const char *origin = json_string_value(json_object_get(row, "origin"));

        if (origin != NULL && strcmp(origin, "command") == 0) {
            take_row(e, row);
        }
    }
    json_decref(rows);
    if (e->n_others > 0) {
        join_others(e);
    }
    return exit;
}

/* Blocks of commands stand beside the settings; the other server has no such list. */
static int note_blocks(struct settings_export *e)
{
    struct client_answer answer;
    const struct client_request request = { .socket = ctl_socket(e->line),
                                            .method = "GET",
                                            .path = "/v1/blocks" };
    int exit = client_ask(&request, NULL, &answer);

    if (exit == CTL_DONE) {
        if (json_array_size(json_object_get(answer.body, "blocks")) > 0) {
            plan_note(
                e->notes,
                PLAN_LEFT_OUT,
                0,
                "the blocks that commands have made: leasehold block list shows them");
        }
        client_answer_deinit(&answer);
    }
    return exit;
}

/* --- the settings --- */

static bool is_ipv6(const struct settings_export *e)
{
    return e->line->values[CTL_OPTION_FAMILY6] != NULL;
}

static int take_in_force(struct settings_export *e)
{
    int exit = ctl_need_settings(e->line, &e->file);

    if (exit == CTL_DONE) {
        e->settings = e->file->value;
        exit = take_reservations(e);
    }
    if (exit == CTL_DONE && is_ipv6(e) && ctl_ask_server_duid(e->line, &e->duid)) {
        e->settings.server_duid = duid_bytes(&e->duid);
    }
    return exit == CTL_DONE ? note_blocks(e) : exit;
}

static int write_text(struct settings_export *e, const char *text)
{
    FILE *to = export_open(e->line, EXPORT_FOR_OWNER);

    if (to == NULL) {
        return CTL_REFUSED;
    }
    (void)fputs(text, to);
    return export_close(e->line, to, CTL_DONE);
}

static int write_out(struct settings_export *e, const struct export_format *format)
{
    char *text = (is_ipv6(e) ? format->write6 : format->write)(e->notes, &e->settings);
    int exit = CTL_REFUSED;

    if (text == NULL || plan_is_exhausted(e->notes)) {
        (void)ctl_fail(0, "out of memory");
    } else if (ctl_wants_json(e->line)) {
        exit = ctl_print_json(
            json_pack("{s:s, s:o}", "configuration", text, "notes", import_note_list(e->notes)));
    } else {
        exit = write_text(e, text);
    }
    if (exit == CTL_DONE) {
        import_notes_print_all(e->notes, format->name);
    }
    free(text);
    return exit;
}

int ctl_settings_export(const struct ctl_line *line)
{
    const struct export_format *format = export_format_by_name(line->arguments[0]);
    struct settings_export e = { .line = line };
    int exit = CTL_REFUSED;

    if (format == NULL) {
        return ctl_fail(CTL_USAGE, "settings export %s: expected kea or dhcpd", line->arguments[0]);
    }
    if (plan_new(&e.notes) != 0) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    if (line->n_arguments == 1) {
        exit = take_in_force(&e);
    } else if (ctl_read_settings(line->arguments[1], &e.file) == CTL_DONE) {
        e.settings = e.file->value;
        exit = CTL_DONE;
    }
    if (exit == CTL_DONE && is_ipv6(&e) && !export_has_ipv6(&e.settings)) {
        exit = ctl_fail(CTL_REFUSED, "no network of the settings has ipv6");
    }
    if (exit == CTL_DONE) {
        exit = write_out(&e, format);
    }
    free(e.others);
    (void)settings_file_free(e.file);
    (void)plan_free(e.notes);
    return exit;
}
