#include "server/manage/admin/networks/renumber_text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/strbuf.h"
#include "server/config/yaml_splice.h"
#include "server/config/yaml_text.h"
#include "server/services/json/object.h"

constexpr int N_SHOWN = 6;
constexpr int TRIED_MAX = 16;

struct mover {
    struct subnet_moves moves;
    unsigned n_moved;
    json_t *cut, *stuck; /* the ranges that are shortened, and what has no place */
};

/* --- the subnets of the draft --- */

/* This also bounds what its aliases stand for. */
static bool is_yaml(struct bytes draft)
{
    struct config_problems *ignored = calloc(1, sizeof *ignored);
    yaml_document_t document;
    const bool is = ignored != nullptr && yaml_text_load(draft, ignored, &document) == 0;

    if (is) {
        yaml_document_delete(&document);
    }
    free(ignored);
    return is;
}

static struct subnet_list subnets_of(const struct yaml_splice *s, struct arena *arena)
{
    const int networks = yaml_splice_at(s, "networks");
    struct subnet_list list = { .at = arena_array(arena, SUBNETS_MAX, sizeof *list.at) };

    for (unsigned i = 0; list.at != nullptr && i < yaml_splice_length(s, networks); i++) {
        const int network = yaml_splice_item(s, networks, i);
        const int subnets = yaml_splice_find(s, network, "subnets");
        const char *name = yaml_splice_text(s, yaml_splice_find(s, network, "name"));

        for (unsigned k = 0; k < yaml_splice_length(s, subnets) && list.n < SUBNETS_MAX; k++) {
            const int subnet = yaml_splice_find(s, yaml_splice_item(s, subnets, k), "subnet");
            struct listed_subnet *next = &list.at[list.n];

            *next = (struct listed_subnet){ .network = bytes_of_text(name), .rank = k };
            if (!ip4_prefix_parse(yaml_splice_text(s, subnet), &next->prefix)) {
                break; /* it is still being typed */
            }
            list.n++;
        }
    }
    return list;
}

/* --- one value --- */

/* An address, a prefix or a range, as it stands in a text. */
struct word {
    struct ip4 first, last;
    unsigned length;   /* of a prefix; else 32 */
    struct bytes dash; /* of a range, with the spaces around it */
    const char *end;
    bool is_prefix;
};

static bool continues_word(char c)
{
    return isalnum((unsigned char)c) != 0 || c == '_' || c == '.';
}

/* Returns the end of the address at @at, or nullptr if there is none. */
static const char *read_address(const char *at, struct ip4 *ret_address)
{
    char text[IP4_TEXT_MAX] = "";
    size_t n = 0;

    for (; n < sizeof text - 1 && continues_word(at[n]); n++) {
        text[n] = at[n];
    }
    return !continues_word(at[n]) && ip4_parse_exact(text, ret_address) ? at + n : nullptr;
}

static bool read_word(const char *at, struct word *w)
{
    *w = (struct word){ .length = 32 };
    w->end = read_address(at, &w->first);
    if (w->end == nullptr) {
        return false;
    }
    w->last = w->first;
    if (w->end[0] == '/' && isdigit((unsigned char)w->end[1]) != 0) {
        char *end = nullptr;
        const unsigned long length = strtoul(w->end + 1, &end, 10);

        w->is_prefix = length <= 32 && *end != '/' && !continues_word(*end);
        w->length = w->is_prefix ? (unsigned)length : 32;
        w->end = w->is_prefix ? end : w->end;
        return true;
    }

    static const char en_dash[] = "\u2013";
    const char *dash = w->end + strspn(w->end, " \t");
    const size_t n = *dash == '-'                                   ? 1
                     : strncmp(dash, en_dash, strlen(en_dash)) == 0 ? strlen(en_dash)
                                                                    : 0;
    const char *second = dash + n + strspn(dash + n, " \t");
    const char *end = n == 0 ? nullptr : read_address(second, &w->last);

    if (end != nullptr) {
        w->dash = bytes_of(w->end, (size_t)(second - w->end));
        w->end = end;
    }
    return true;
}

/* Adds @text to a list for renumber_enumerate(), which shows the first few and counts the rest. */
static void enlist(json_t *list, json_t *text)
{
    (void)json_array_append(list, json_array_size(list) < N_SHOWN ? text : json_null());
}

/* Returns the new text of @w, or nullptr if it has no place. */
static json_t *place_word(struct mover *m, const struct subnet_move *move, const struct word *w)
{
    const struct ip4 first = subnet_moves_place(&m->moves, move, w->first);
    const struct ip4 last = subnet_moves_place(&m->moves, move, w->last);
    char one[IP4_PREFIX_TEXT_MAX], other[IP4_TEXT_MAX];

    if (ip4_is_any(first) && ip4_is_any(last)) {
        return nullptr;
    }
    if (w->is_prefix) {
        return w->length == move->from.length
                   ? json_string(ip4_prefix_format(move->to, one))
                   : json_sprintf("%s/%u", ip4_format(first, one), w->length);
    }
    if (w->dash.n == 0) {
        return json_string(ip4_format(first, one));
    }

    json_t *range = json_sprintf(
        "%s%.*s%s",
        ip4_format(ip4_is_any(first) ? ip4_of(move->to.network.value + 1) : first, one),
        BYTES_ARG(w->dash),
        ip4_format(ip4_is_any(last) ? ip4_of(ip4_prefix_last(move->to).value - 1) : last, other));

    if (ip4_is_any(first) || ip4_is_any(last)) {
        enlist(m->cut, range);
    }
    return range;
}

static void write_word(struct mover *m, const char *at, const struct word *w, FILE *to)
{
    const struct subnet_move *move = subnet_moves_of(&m->moves, w->first);
    const bool is_inside = move != nullptr && w->length >= move->from.length;
    json_t *written = json_stringn(at, (size_t)(w->end - at));
    json_t *placed = is_inside ? place_word(m, move, w) : nullptr;

    if (is_inside && placed == nullptr) {
        enlist(m->stuck, written);
    }
    if (placed != nullptr && !json_equal(placed, written)) {
        m->n_moved++;
        (void)fputs(json_string_value(placed), to);
    } else {
        (void)fwrite(at, 1, (size_t)(w->end - at), to);
    }
    json_decref(placed);
    json_decref(written);
}

static void move_value(void *data, const char *value, FILE *to)
{
    struct word w;

    for (const char *at = value; *at != '\0';) {
        if ((at == value || !continues_word(at[-1])) && read_word(at, &w)) {
            write_word(data, at, &w, to);
            at = w.end;
        } else {
            (void)fputc(*at++, to);
        }
    }
}

/* --- slips --- */

/* Returns each subnet that is replaced, followed by its successor. */
static json_t *tried_json(const struct subnet_moves *moves)
{
    char text[2 * TRIED_MAX * IP4_PREFIX_TEXT_MAX], one[IP4_PREFIX_TEXT_MAX];
    struct strbuf out = strbuf_of(text, sizeof text);

    for (unsigned i = 0; i < moves->n && i < TRIED_MAX; i++) {
        strbuf_separate(&out, ",");
        strbuf_printf(&out, "%s,", ip4_prefix_format(moves->at[i].from, one));
        strbuf_printf(&out, "%s", ip4_prefix_format(moves->at[i].to, one));
    }
    return json_string(text);
}

static bool next_prefix(const char **list, struct ip4_prefix *ret_prefix)
{
    char text[IP4_PREFIX_TEXT_MAX];
    const size_t n = strcspn(*list, ",");

    (void)snprintf(text, sizeof text, "%.*s", (int)n, *list);
    *list += n + ((*list)[n] == ',');
    return ip4_prefix_parse(text, ret_prefix);
}

/* Who has moved the addresses into a mistyped subnet, and corrects that, has them there now. */
static void follow_slips(struct subnet_moves *moves, const char *tried)
{
    struct ip4_prefix from, to;

    for (unsigned room = moves->n < TRIED_MAX ? moves->n : TRIED_MAX;
         room > 0 && next_prefix(&tried, &from) && next_prefix(&tried, &to);) {
        const struct subnet_move *m = subnet_moves_of(moves, from.network);

        if (m != nullptr && subnet_is_same(m->from, from) && !subnet_is_same(m->to, to) &&
            subnet_moves_of(moves, to.network) == nullptr) {
            subnet_moves_add(moves, *m, to);
            room--;
        }
    }
}

/* --- the response --- */

json_t *renumber_enumerate(json_t *list_take)
{
    const size_t n = json_array_size(list_take);
    char text[1024];
    struct strbuf out = strbuf_of(text, sizeof text);

    for (size_t i = 0; i < n && i < N_SHOWN; i++) {
        strbuf_separate(&out, i + 1 < n ? ", " : " and ");
        strbuf_printf(&out, "%.120s", json_string_value(json_array_get(list_take, i)));
    }
    if (n > N_SHOWN) {
        strbuf_printf(&out, " and %zu more", n - N_SHOWN);
    }
    json_decref(list_take);
    return json_string(text);
}

/* Returns a sentence around the enumeration of @list, or nullptr if that is empty. */
static json_t *sentence(const char *begin, json_t *list, const char *end)
{
    json_t *items = json_array_size(list) == 0 ? nullptr : renumber_enumerate(json_incref(list));
    json_t *text =
        items == nullptr ? nullptr : json_sprintf("%s%s%s", begin, json_string_value(items), end);

    json_decref(items);
    return text;
}

static json_t *moves_json(const struct subnet_moves *moves)
{
    json_t *list = json_array();
    char from[IP4_PREFIX_TEXT_MAX], to[IP4_PREFIX_TEXT_MAX];

    FOREACH(m, moves->at, moves->n) {
        (void)json_array_append_new(
            list,
            json_sprintf(
                "%s becomes %s", ip4_prefix_format(m->from, from), ip4_prefix_format(m->to, to)));
    }
    return list;
}

static json_t *offer_json(const struct mover *m, json_t *moves, json_t *tried, const char *source)
{
    char end[160] = ".";

    if (m->n_moved > 0) {
        (void)snprintf(
            end,
            sizeof end,
            ". Its pools, gateway, reservations and other addresses can move along: %u value%s in "
            "these settings.",
            m->n_moved,
            m->n_moved == 1 ? "" : "s");
    }

    json_t *says = JSON_ARRAY(sentence("", moves, end));

    (void)json_array_append_new(
        says, sentence("The new subnet is smaller, so ranges are cut to ", m->cut, "."));
    return JSON_OBJ(
        J_INT("moved", m->n_moved),
        J_TEXT("source", source),
        J_VALUE("tried", json_incref(tried)),
        J_VALUE("says", says),
        J_VALUE_IF(
            "stuck",
            sentence(
                "The new subnet has no place for ",
                m->stuck,
                ". Choose a larger subnet, or change or remove these.")));
}

json_t *renumber_text(struct bytes draft, struct subnet_list before, const char *tried)
{
    /* What these keys hold may look like an address, but is a name or is sent by the client. */
    static const char *const kept[] = {
        "subnet",       "name",
        "comment",      "hostname",
        "tags",         "client-id",
        "circuit-id",   "remote-id",
        "interface-id", "subscriber-id",
        "vendor-class", "user-class",
        "option",       "relay-agent-information",
        nullptr,
    };
    struct yaml_splice *s = is_yaml(draft) ? yaml_splice_new(draft) : nullptr;
    struct mover m = { .cut = json_array(), .stuck = json_array() };
    struct arena arena;

    arena_init(&arena);
    if (s != nullptr) {
        m.moves = subnet_moves_find(before, subnets_of(s, &arena), &arena);
    }

    json_t *moves = moves_json(&m.moves), *now = tried_json(&m.moves), *result = nullptr;

    if (s != nullptr && m.moves.n > 0) {
        follow_slips(&m.moves, tried == nullptr ? "" : tried);
        yaml_splice_rewrite(s, kept, move_value, &m);
    }

    char *source = s == nullptr ? nullptr : yaml_splice_end(s);

    if (!arena.is_exhausted) {
        result = m.n_moved + json_array_size(m.stuck) == 0 ? JSON_OBJ(J_INT("moved", 0))
                                                           : offer_json(&m, moves, now, source);
    }
    free(source);
    json_decref(moves);
    json_decref(now);
    json_decref(m.cut);
    json_decref(m.stuck);
    arena_deinit(&arena);
    return result;
}
