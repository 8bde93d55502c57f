#include "server/admin/reservation_words.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/values.h"

/* The words of @text, which have one space between, as a list. */
static json_t *words_of(const char *text)
{
    json_t *list = json_array();

    while (*text != '\0') {
        size_t n = strcspn(text, " ");

        (void)json_array_append_new(list, json_stringn(text, n));
        text += n + strspn(text + n, " ");
    }
    return list;
}

/* Earlier versions let in what a settings file cannot have. */
static void clean_comment(json_t *words)
{
    const char *comment = json_string_value(json_object_get(words, "comment"));
    char *clean = comment == NULL ? NULL : strdup(comment);

    if (clean != NULL) {
        (void)json_object_set_new(words, "comment", json_string(values_clean_note(clean)));
    }
    free(clean);
}

static void add_options(json_t *words, const char *key, const json_t *cell)
{
    if (json_is_string(cell)) {
        (void)json_object_set_new(words, key, json_loads(json_string_value(cell), 0, NULL));
    }
}

static void add_lists(json_t *words, const json_t *row)
{
    static const char *const keys[] = { "tags", "classes", "address6", "prefixes" };

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        const char *text = json_string_value(json_object_get(row, keys[i]));

        if (text != NULL) {
            (void)json_object_set_new(words, keys[i], words_of(text));
        }
    }
}

json_t *reservation_words(const json_t *row)
{
    static const struct {
        const char *column, *key;
    } texts[] = {
        { "address",       "address"       },
        { "hw_address",    "hw-address"    },
        { "client_id",     "client-id"     },
        { "duid",          "duid"          },
        { "circuit_id",    "circuit-id"    },
        { "remote_id",     "remote-id"     },
        { "interface_id",  "interface-id"  },
        { "subscriber_id", "subscriber-id" },
        { "relay_id",      "relay-id"      },
        { "hostname",      "hostname"      },
        { "next_server",   "next-server"   },
        { "boot_file",     "boot-file"     },
        { "server_name",   "server-name"   },
        { "comment",       "comment"       },
    };

    json_t *words = json_object();
    const char *families = json_string_value(json_object_get(row, "families"));
    bool is_ipv6_alone = families != NULL && strcmp(families, "ipv6") == 0;

    for (unsigned i = 0; i < ARRAY_LENGTH(texts); i++) {
        json_t *value = json_object_get(row, texts[i].column);

        if (json_is_string(value)) {
            (void)json_object_set(words, texts[i].key, value);
        }
    }
    if (is_ipv6_alone) {
        (void)json_object_set(words, "network", json_object_get(row, "network"));
    } else if (json_object_get(words, "address") == NULL) { /* else the subnet follows from it */
        (void)json_object_set(words, "subnet", json_object_get(row, "subnet"));
    }
    if (json_integer_value(json_object_get(row, "hw_type")) > 0) {
        (void)json_object_set(words, "hw-type", json_object_get(row, "hw_type"));
    }
    add_options(words, "options", json_object_get(row, "options"));
    add_options(words, is_ipv6_alone ? "options" : "options6", json_object_get(row, "options6"));
    add_lists(words, row);
    clean_comment(words);
    return words;
}
