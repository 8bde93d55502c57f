#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "server/import/export/rsc.h"
#include "server/import/rsc_script.h"
#include "server/manage/admin/reservations/reservation_csv_write.h"
#include "server/manage/ctl/api/stored_reservations.h"
#include "server/manage/ctl/import/import_ask.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/output/export_file.h"

/* `leasehold reservation export`: as CSV, or as static leases of RouterOS. */

/* Returns false when out of memory. */
static bool write_csv(FILE *to, const struct stored_reservations *all, bool is_for_spreadsheet)
{
    bool is_written = true;

    reservation_csv_write_header(to);
    for (size_t i = 0; i < all->n && is_written; i++) {
        const struct stored_reservation *s = &all->at[i];
        struct single_reservation r = { .value = *s->value,
                                        .is_ipv6_alone =
                                            s->subnet == nullptr && !s->value->is_global };

        r.subnet = s->subnet != nullptr ? s->subnet->prefix : r.subnet;
        r.value.network = s->network != nullptr ? s->network->name : r.value.network;
        is_written = reservation_csv_write(to, &r, is_for_spreadsheet);
    }
    return is_written;
}

/* Returns the reservations as a script takes them, or nullptr when out of memory. */
static struct rsc_host *hosts_of(struct stored_reservations *all)
{
    struct rsc_host *hosts = arena_array(&all->arena, all->n + 1, sizeof *hosts);

    for (size_t i = 0; hosts != nullptr && i < all->n; i++) {
        const struct stored_reservation *s = &all->at[i];

        hosts[i] = (struct rsc_host){
            .value = s->value,
            .network = s->network == nullptr ? (struct bytes){} : s->network->name,
            .is_ipv6_alone = s->subnet == nullptr && !s->value->is_global,
        };
    }
    return hosts;
}

/* Returns false when out of memory. */
static bool write_rsc(
    FILE *to,
    FILE *notes,
    const struct ctl_line *line,
    struct stored_reservations *all,
    struct rsc_charset *charset)
{
    struct rsc_host *hosts = hosts_of(all);
    struct rsc_script script = { .to = to,
                                 .notes = notes,
                                 .map = line->map,
                                 .n_map = line->n_map,
                                 .lists = &all->settings.address_lists,
                                 .charset = charset };

    if (hosts != nullptr) {
        rsc_script_write(&script, hosts, all->n);
    }
    return hosts != nullptr;
}

/* A trial shows whether the script needs an encoding. */
static int settle_charset(
    const struct ctl_line *line, struct stored_reservations *all, struct rsc_charset *charset)
{
    FILE *nowhere = fopencookie(nullptr, "w", (cookie_io_functions_t){});

    if (nowhere == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }

    const bool is_written = write_rsc(nowhere, nowhere, line, all, charset);

    (void)fclose(nowhere);
    return is_written ? import_ask_router_charset(line, charset)
                      : ctl_fail(CTL_REFUSED, "out of memory");
}

int ctl_reservation_export(const struct ctl_line *line)
{
    const char *format = line->values[CTL_OPTION_FORMAT];
    struct stored_reservations all;
    bool is_for_spreadsheet = format != nullptr && strcmp(format, "spreadsheet") == 0;
    bool is_csv = is_for_spreadsheet || (format != nullptr && strcmp(format, "csv") == 0);
    struct rsc_charset charset = { .name = line->values[CTL_OPTION_CHARSET] };
    FILE *to = nullptr;

    if (!is_csv && (format == nullptr || strcmp(format, "rsc") != 0)) {
        return ctl_fail(CTL_USAGE, "reservation export needs --format rsc, csv or spreadsheet");
    }

    int exit = stored_reservations_read(line, &all);

    if (exit == CTL_DONE) {
        exit = import_check_way_back(line, !is_csv, &all.settings);
    }
    if (exit == CTL_DONE && !is_csv && charset.name == nullptr) {
        exit = settle_charset(line, &all, &charset);
    }
    if (exit == CTL_DONE) {
        to = export_open(line, EXPORT_FOR_OWNER);
        exit = to == nullptr ? CTL_REFUSED : exit;
    }
    if (to != nullptr && !(is_csv ? write_csv(to, &all, is_for_spreadsheet)
                                  : write_rsc(to, stderr, line, &all, &charset))) {
        exit = ctl_fail(CTL_REFUSED, "out of memory");
    } else if (to != nullptr && !is_csv && line->n_map == 0) {
        (void)ctl_fail(0, EXPORT_RSC_ADVICE);
    }
    exit = to == nullptr ? exit : export_close(line, to, exit);
    stored_reservations_deinit(&all);
    return exit;
}
