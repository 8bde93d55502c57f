#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "base/utf8.h"
#include "proto/dhcp6/duid.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/machines/scan.h"
#include "server/services/json/row_writer.h"

/* Writes machines as flat rows for GET /v1/machines:export. Empty members are left out, because
 * the answer has all clients at once. */

constexpr int LISTED_MAX = 16; /* addresses, prefixes or DUIDs of one machine */

struct briefs {
    struct scan *scan;
    struct row_writer row;
    /* The IPv6 leases of each group, as a list of cache slots plus one. */
    uint32_t *first6, *next6;
};

static void put_cell(
    struct briefs *b, const char *name, enum lease_cell_kind kind, struct bytes value)
{
    const struct lease_cell cell = { .kind = kind, .bytes = value };
    char text[LEASE_CELL_TEXT_MAX];

    if (value.n > 0) {
        (void)lease_cell_text(&cell, text);
        row_put_text(&b->row, name, text);
    }
}

static void put_text(struct briefs *b, const char *name, struct bytes value)
{
    char text[LEASE_CELL_TEXT_MAX];

    if (value.n < sizeof text && value.n > 0 && utf8_is_valid(value) &&
        memchr(value.at, 0, value.n) == nullptr) {
        (void)snprintf(text, sizeof text, "%.*s", BYTES_ARG(value));
        row_put_text(&b->row, name, text);
    } else {
        put_cell(b, name, LEASE_CELL_TEXT, value);
    }
}

static void put_address(struct briefs *b, const char *name, struct ip4 address)
{
    char text[IP4_TEXT_MAX];

    if (!ip4_is_any(address)) {
        row_put_text(&b->row, name, ip4_format(address, text));
    }
}

static void put_time(struct briefs *b, const char *name, int64_t ms)
{
    char text[INSTANT_TEXT_MAX];

    if (ms != 0) {
        row_put_text(&b->row, name, instant_format((struct instant){ ms }, text));
    }
}

static void put_flag(struct briefs *b, const char *name, unsigned is)
{
    if (is != 0) {
        row_put_literal(&b->row, name, "true");
    }
}

struct listing {
    char text[LISTED_MAX * DUID_TEXT_MAX];
    unsigned n;
};

static void add_once(struct listing *list, const char *item)
{
    char *const text = list->text;
    const size_t n = strlen(item), end = strlen(text);

    for (const char *at = strstr(text, item); at != nullptr; at = strstr(at + 1, item)) {
        if ((at == text || at[-1] == ',') && (at[n] == ',' || at[n] == '\0')) {
            return;
        }
    }
    if (list->n < LISTED_MAX) {
        (void)snprintf(text + end, sizeof list->text - end, "%s%s", list->n == 0 ? "" : ",", item);
        list->n++;
    }
}

static void put_leases6(struct briefs *b, uint32_t group)
{
    static const char *const names[] = { "addresses6", "prefixes", "duids" };

    enum { ADDRESSES, PREFIXES, DUIDS };

    const struct scan *s = b->scan;
    char item[DUID_TEXT_MAX];
    struct listing lists[ARRAY_LENGTH(names)];
    struct lease l;

    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        lists[i].text[0] = '\0';
        lists[i].n = 0;
    }
    for (uint32_t slot = b->first6[group]; slot != 0; slot = b->next6[slot - 1]) {
        const struct lease_v6 *v6 = lease_cache_v6(s->cache, slot - 1);
        const unsigned kind = v6->prefix.length == IP6_BITS ? ADDRESSES : PREFIXES;

        if (!lease_cache_at(s->cache, slot - 1, &l)) {
            continue;
        }
        add_once(&lists[DUIDS], bytes_format_hex(l.client_key, 0, item, sizeof item));
        if (!v6->is_registration && scan_is_active(s, &l)) {
            add_once(&lists[kind], prefix6_format_short(v6->prefix, item));
        }
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        if (lists[i].n > 0) {
            row_put_text(&b->row, names[i], lists[i].text);
        }
    }
}

/* A row can be imported as a reservation, so a static client has what is reserved for it. */
static void put_addresses(
    struct briefs *b, const struct machine *m, const struct machine_summary *f)
{
    const struct annotation *r = m->extra == nullptr ? nullptr : m->extra->reserved;
    const bool is_reserved = r != nullptr && r->kind == ANNOTATION_RESERVATION;
    const uint32_t slot = m->lease != 0 ? m->lease : m->lease6;
    struct lease l = { .address = IP4_ANY };

    if (slot != 0) {
        (void)lease_cache_at(b->scan->cache, slot - 1, &l);
    } else if (m->extra != nullptr && m->extra->refused != nullptr) {
        l.hostname = m->extra->refused->hostname;
    }
    put_address(b, "address", is_reserved && !ip4_is_any(r->address) ? r->address : f->address);
    put_address(b, "leased_address", m->lease != 0 && l.state == LEASE_BOUND ? l.address : IP4_ANY);
    put_text(b, "hostname", is_reserved ? r->name : l.hostname);
    if (is_reserved) {
        put_text(b, "comment", r->comment);
    }
}

static bool put_machine(struct briefs *b, uint32_t group)
{
    const struct machine *m = scan_machine(b->scan, group);
    const struct machine_summary f = scan_summary(b->scan, m);
    const struct bytes called = scan_called(m, &f);
    char registered[OUI_VENDOR_MAX];

    b->row = row_begin(b->scan->query->briefs);
    put_text(b, "name", f.name);
    put_text(b, "title", called);
    put_cell(b, "hw_address", LEASE_CELL_COLONS, f.mac);
    if (f.mac.n == 0) {
        put_cell(b, "client_id", LEASE_CELL_HEX, f.client);
    } else if (oui_find(f.mac, registered)) {
        row_put_text(&b->row, "maker", registered);
    }
    put_addresses(b, m, &f);
    put_leases6(b, group);
    put_cell(b, "network", LEASE_CELL_TEXT, f.network);
    put_cell(b, "port", LEASE_CELL_TEXT, f.port);
    put_flag(b, "online", m->is & MACHINE_ONLINE);
    put_flag(b, "static", m->is & MACHINE_STATIC);
    put_flag(b, "blocked", m->is & MACHINE_BLOCKED);
    put_time(b, "first_seen_at", m->first_ms);
    put_time(b, "seen_at", machine_seen_ms(m));
    return row_end(&b->row);
}

bool scan_write_briefs(struct scan *s, const uint32_t *groups, size_t n)
{
    const struct client_index *index = s->client_index;
    struct briefs b = {
        .scan = s,
        .first6 = arena_array(&s->arena, index->groups.n + 1, sizeof *b.first6),
        .next6 = arena_array(&s->arena, index->n_rows + 1, sizeof *b.next6),
    };
    bool is_whole = !s->arena.is_exhausted;

    for (uint32_t slot = index->n_rows; is_whole && slot > s->n_slots4; slot--) {
        if (index->rows[slot - 1].mac != 0) {
            uint32_t *first = &b.first6[scan_group(s, index->rows[slot - 1].mac - 1)];

            b.next6[slot - 1] = *first;
            *first = slot;
        }
    }
    for (size_t i = 0; is_whole && i < n; i++) {
        is_whole = fputs(i == 0 ? "" : ",", s->query->briefs) >= 0 && put_machine(&b, groups[i]);
    }
    return is_whole;
}
