#include "server/manage/admin/leases/noted_clients.h"

#include <stdint.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/own.h"
#include "proto/dhcp/client_id.h"
#include "proto/option/text.h"
#include "server/manage/admin/leases/search_words.h"
#include "server/services/json/rows.h"

#define OF_SUBJECT(table)                                                                   \
    " UNION ALL SELECT CAST(comment AS TEXT), '*', iif(kind = 'hw-address', value, NULL), " \
    "iif(kind = 'client-id', value, NULL), iif(kind = 'duid', value, NULL), "               \
    "iif(kind = 'hw-prefix', value, NULL), NULL FROM " table " WHERE length(comment)"

/* The @note, where it counts, and then the identifiers in the order of `kinds`. The address stands
 * for the client of a reservation by switch port. */
#define OF_RESERVATIONS(note)                                               \
    "SELECT " note ", " WHERE_PLACE ", hw_address, client_id, duid, NULL, " \
    "iif(coalesce(hw_address, client_id, duid) IS NULL AND address_n, "     \
    "printf('%08x', address_n), NULL) FROM reservations AS r WHERE length(" note ")"

enum { CELL_NOTE, CELL_PLACE, CELL_IDENTIFIERS };

constexpr int KEY_MAX = 2 + NETWORK_NAME_MAX + UINT8_MAX;

static const enum block_kind kinds[] = {
    BLOCK_HW_ADDRESS, BLOCK_CLIENT_ID, BLOCK_DUID, BLOCK_HW_PREFIX, BLOCK_ADDRESS
};

struct reading {
    struct search_words words;
    const struct where_condition *tag; /* instead, or nullptr */
    struct noted_clients *clients;
};

/* Writes the key of `placed`, and returns its length. */
static size_t key_of(struct block_subject subject, struct bytes network, char out[KEY_MAX])
{
    struct writer key = writer_of(out, KEY_MAX);

    writer_bytes(&key, network);
    writer_u8(&key, 0);
    writer_u8(&key, (uint8_t)subject.kind);
    writer_bytes(&key, subject.value);
    return key.n;
}

static bool add(struct noted_clients *clients, struct block_subject subject, const char *place)
{
    char key[KEY_MAX];

    if (strcmp(place, "*") == 0) {
        return block_table_put(clients->everywhere, &(struct block){ .subject = subject }) == 0;
    }

    const size_t n = key_of(subject, bytes_of_text(place), key);

    return json_object_setn_new_nocheck(clients->placed, key, n, json_true()) == 0;
}

static bool keep(void *data, unsigned, const struct query_cell *cells)
{
    struct reading *r = data;
    const char *note = cells[CELL_NOTE].text, *place = cells[CELL_PLACE].text;
    const bool is_found = r->tag != nullptr ? where_meets(r->tag, note)
                                            : search_words_are_in(&r->words, bytes_of_text(note));

    for (unsigned i = 0; is_found && place != nullptr && i < ARRAY_LENGTH(kinds); i++) {
        const char *hex = cells[CELL_IDENTIFIERS + i].text;
        uint8_t octets[UINT8_MAX];
        struct writer out = writer_of(octets, sizeof octets);

        if (hex != nullptr && text_parse_hex(hex, &out) &&
            !add(r->clients, (struct block_subject){ kinds[i], writer_done(&out) }, place)) {
            return false;
        }
    }
    return true;
}

static int read_clients(
    struct reading *reading, const char *database, const char *sql, char error[QUERY_ERROR_MAX])
{
    static const struct query_limits limits = { .rows = UINT32_MAX, .ms = ROWS_LEASES_MS };
    const struct query_sink sink = { reading, rows_pass_columns, keep };
    int r = block_table_new(&reading->clients->everywhere);

    reading->clients->placed = json_object();
    if (r != 0 || reading->clients->placed == nullptr) {
        return ERR_NOMEM;
    }
    r = query_run(database, sql, &limits, &sink, error);
    return r == QUERY_TRUNCATED ? ERR_NOMEM : r;
}

int noted_clients_read(
    struct noted_clients *ret_clients,
    const char *database,
    const char *search,
    char error[QUERY_ERROR_MAX])
{
    static const char sql[] = OF_RESERVATIONS("comment") OF_SUBJECT("block")
        OF_SUBJECT("class_block") OF_SUBJECT("label");
    struct reading reading = { .clients = ret_clients };

    search_words_init(search, &reading.words);
    return read_clients(&reading, database, sql, error);
}

int tagged_clients_read(
    struct noted_clients *ret_clients,
    const char *database,
    const struct where_condition *tag,
    char error[QUERY_ERROR_MAX])
{
    struct reading reading = { .tag = tag, .clients = ret_clients };

    return read_clients(&reading, database, OF_RESERVATIONS("tags"), error);
}

void noted_clients_deinit(struct noted_clients *clients)
{
    (void)block_table_free(clients->everywhere);
    json_decref(clients->placed);
}

static bool is_everywhere(const struct block_table *t, const struct lease *l, bool is_v6)
{
    return is_v6 ? block_table_of_client6(t, l->client_key, l->hw_address) != nullptr
                 : block_table_of_client(t, l->client_key, l->hw_address) != nullptr ||
                       block_table_of_address(t, l->address) != nullptr;
}

static bool is_placed(const json_t *placed, const struct lease *l, bool is_v6, struct bytes network)
{
    uint8_t octets[4];
    struct writer address = writer_of(octets, sizeof octets);
    char key[KEY_MAX];

    if (!is_v6) {
        writer_u32(&address, l->address.value);
    }

    const struct block_subject subjects[] = {
        { BLOCK_HW_ADDRESS, l->hw_address                                         },
        { BLOCK_CLIENT_ID,  l->client_key                                         },
        { BLOCK_DUID,       is_v6 ? l->client_key : client_id_duid(l->client_key) },
        { BLOCK_ADDRESS,    writer_done(&address)                                 },
    };

    FOREACH(s, subjects, ARRAY_LENGTH(subjects)) {
        if (s->value.n > 0 && json_object_getn(placed, key, key_of(*s, network, key)) != nullptr) {
            return true;
        }
    }
    return false;
}

bool noted_clients_have(
    const struct noted_clients *clients, const struct lease *l, bool is_v6, struct bytes network)
{
    return (clients->everywhere != nullptr && block_table_count(clients->everywhere) > 0 &&
            is_everywhere(clients->everywhere, l, is_v6)) ||
           (json_object_size(clients->placed) > 0 && is_placed(clients->placed, l, is_v6, network));
}
