#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/ip.h"
#include "base/own.h"
#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"
#include "server/config/yaml_json.h"
#include "server/manage/ctl/api/change.h"
#include "server/manage/ctl/api/listing.h"
#include "server/services/json/member.h"

/* `leasehold reservation list`, `add` and `set`. */

/* --- list --- */

static const char *const headings[] = {
    "ADDRESS", "CLIENT", "HOSTNAME", "ORIGIN", "COMMENT", "ID",
};

static json_t *text_of(const json_t *row, const char *key)
{
    json_t *value = json_object_get(row, key);

    return json_is_string(value) ? json_incref(value) : json_string("");
}

/* Returns the first client identifier of any kind that the reservation has. */
static json_t *client_of(const json_t *row)
{
    static const char *const identifiers[] = {
        "hw_address", "client_id",    "duid",          "circuit_id",
        "remote_id",  "interface_id", "subscriber_id", "relay_id",
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(identifiers); i++) {
        json_t *value = json_object_get(row, identifiers[i]);

        if (json_is_string(value)) {
            return json_incref(value);
        }
    }
    return json_string("");
}

/* Returns the reserved addresses and prefixes of both families. */
static json_t *addresses_of(const json_t *row)
{
    const char *address = json_string_value(json_object_get(row, "address"));
    const char *v6 = json_string_value(json_object_get(row, "reserved6"));

    return address != nullptr && v6 != nullptr
               ? json_sprintf("%s %s", address, v6)
               : text_of(row, v6 != nullptr ? "reserved6" : "address");
}

static void cells(const json_t *row, json_t **ret_cells)
{
    ret_cells[0] = addresses_of(row);
    ret_cells[1] = client_of(row);
    ret_cells[2] = text_of(row, "hostname");
    ret_cells[3] = text_of(row, "origin");
    ret_cells[4] = text_of(row, "comment");
    ret_cells[5] = text_of(row, "id");
}

int ctl_reservation_list(const struct ctl_line *line)
{
    static const struct listing_kind kind = {
        .route = REQUEST(list_reservations),
        .member = "reservations",
        .headings = headings,
        .n_columns = ARRAY_LENGTH(headings),
        .last_yields = true,
        .cells = cells,
    };

    return ctl_list(line, &kind);
}

/* --- the JSON body of a reservation, from the command's options --- */

/* Options that map to one key of the same name. */
static const struct {
    enum ctl_option option;
    bool is_key; /* an address or an identifier */
    const char *key;
} simple[] = {
    { CTL_OPTION_ADDRESS,       true,  "address"       },
    { CTL_OPTION_SUBNET,        false, "subnet"        },
    { CTL_OPTION_HW_TYPE,       false, "hw-type"       },
    { CTL_OPTION_CLIENT_ID,     true,  "client-id"     },
    { CTL_OPTION_DUID,          true,  "duid"          },
    { CTL_OPTION_CIRCUIT_ID,    true,  "circuit-id"    },
    { CTL_OPTION_REMOTE_ID,     true,  "remote-id"     },
    { CTL_OPTION_INTERFACE_ID,  true,  "interface-id"  },
    { CTL_OPTION_SUBSCRIBER_ID, true,  "subscriber-id" },
    { CTL_OPTION_RELAY_ID,      true,  "relay-id"      },
    { CTL_OPTION_NETWORK,       false, "network"       },
    { CTL_OPTION_HOSTNAME,      false, "hostname"      },
    { CTL_OPTION_NEXT_SERVER,   false, "next-server"   },
    { CTL_OPTION_BOOT_FILE,     false, "boot-file"     },
    { CTL_OPTION_SERVER_NAME,   false, "server-name"   },
    { CTL_OPTION_COMMENT,       false, "comment"       },
};

static void set(json_t *body, const char *key, const char *value)
{
    if (strcmp(key, "address") == 0 && strchr(value, ':') != nullptr) {
        bool is_prefix = strchr(value, '/') != nullptr && !ip6_parse(value, &(struct ip6){ { 0 } });

        key = is_prefix ? "prefixes" : "address6";
    }
    if (value[0] == '\0') {
        (void)json_object_del(body, key);
    } else {
        (void)json_object_set_new(body, key, json_string(value));
    }
}

/* Splits "[a, b]" at its commas. It also takes items that YAML wants in quotes, like fd00::. */
static json_t *split_list(const char *text)
{
    size_t n = strlen(text);
    json_t *list = json_array();

    for (const char *at = text + 1; at < text + n - 1;) {
        size_t length = strcspn(at, ",]");
        size_t skipped = strspn(at, " ");

        (void)json_array_append_new(
            list,
            length > skipped ? json_stringn(at + skipped, length - skipped) : json_string(""));
        at += length + 1;
    }
    return list;
}

static bool has_only_texts(const json_t *list)
{
    bool has = json_is_array(list);

    for (size_t i = 0; i < json_array_size(list); i++) {
        has = has && json_is_string(json_array_get(list, i));
    }
    return has;
}

/* Only some mappings are meant as such: a text may begin with a brace too. */
static bool is_mapping_of(const char *name, const json_t *value)
{
    const struct option_spec *spec = option_by_name(name);
    struct option_spec v6;

    spec = spec == nullptr && option6_by_name(name, &v6) ? &v6 : spec;
    return json_object_get(value, "value") != nullptr ||
           json_object_get(value, "send") != nullptr ||
           (json_is_object(value) && spec != nullptr &&
            (spec->type == OPTION_TYPE_SUB_OPTIONS || spec->type == OPTION_TYPE_S46));
}

/* Reads a list or a mapping as the settings do, and anything else as a single value. */
static json_t *option_value(const char *name, const char *text)
{
    const bool is_list = text[0] == '[' && text[strlen(text) - 1] == ']';
    char *json = is_list || text[0] == '{' ? yaml_as_json(bytes_of_text(text), nullptr) : nullptr;
    json_t *value = json == nullptr ? nullptr : json_loads(json, JSON_REJECT_DUPLICATES, nullptr);

    free(json);
    if (has_only_texts(value) || is_mapping_of(name, value)) {
        return value;
    }
    json_decref(value);
    return is_list ? split_list(text) : json_string(text);
}

/* Returns true if the value of an option has an IPv6 address. */
static bool has_colon(const json_t *value)
{
    if (json_is_object(value)) {
        value = json_object_get(value, "value");
    }
    if (json_is_array(value)) {
        value = json_array_get(value, 0);
    }
    return json_is_string(value) && strchr(json_string_value(value), ':') != nullptr;
}

static void drop(json_t *options, const struct option_spec *spec)
{
    char key[sizeof "option-65535"];

    (void)snprintf(key, sizeof key, "option-%u", spec->code);
    (void)json_object_del(options, key);
    (void)json_object_del(options, spec->name);
}

/* Removes the old value of the DHCP option @name, which gets @value, or for nullptr none. The node
 * returns a stored option by its name or by its code. */
static void drop_former(json_t *body, const char *name, const json_t *value, bool is_ipv6_alone)
{
    const struct option_spec *v4 = is_ipv6_alone ? nullptr : option_by_name(name);
    struct option_spec v6;
    /* If both families have the name, the value's addresses decide; a search list is for both. */
    bool has_v6 = option6_by_name(name, &v6) &&
                  (v4 == nullptr || strncmp(name, "option-", strlen("option-")) != 0);
    bool is_for_both = value == nullptr || (has_v6 && v6.code == OPTION6_DOMAIN_SEARCH);
    bool is_for_v6 = has_v6 && (v4 == nullptr || has_colon(value));

    if (v4 != nullptr && (is_for_both || !is_for_v6)) {
        drop(json_object_get(body, "options"), v4);
    }
    if (has_v6 && (is_for_both || is_for_v6)) {
        drop(json_object_get(body, is_ipv6_alone ? "options" : "options6"), &v6);
    }
}

/* Sets the DHCP option "NAME=VALUE" in @body. Returns false after printing an error. */
static bool set_option(json_t *body, const char *text)
{
    const char *equals = strchr(text, '=');
    char name[64];

    if (equals == nullptr || equals == text || (size_t)(equals - text) >= sizeof name) {
        (void)ctl_fail(0, "--option: expected NAME=VALUE");
        return false;
    }
    memcpy(name, text, (size_t)(equals - text));
    name[equals - text] = '\0';

    json_t *value = equals[1] == '\0' ? nullptr : option_value(name, equals + 1);

    drop_former(body, name, value, json_object_get(body, "network") != nullptr);

    /* A name that is left belongs to the option of DHCPv4. */
    const char *key =
        json_object_get(json_object_get(body, "options"), name) == nullptr ? "options" : "options6";
    json_t *options = json_object_get(body, key);

    if (options == nullptr) {
        options = json_object();
        (void)json_object_set_new(body, key, options);
    }
    if (equals[1] == '\0') {
        (void)json_object_del(options, name);
    } else {
        (void)json_object_set_new(options, name, value);
    }
    return true;
}

/* Repeatable options, and the key of the list that each fills. */
static const struct {
    enum ctl_option option;
    const char *key;
} lists[] = {
    { CTL_OPTION_HW_ADDRESS, "hw-address" },
    { CTL_OPTION_TAG,        "tags"       },
    { CTL_OPTION_CLASS,      "classes"    },
    { CTL_OPTION_ADDRESS6,   "address6"   },
    { CTL_OPTION_PREFIX,     "prefixes"   },
};

/* Replaces a list by the values given, if any. An empty value clears it. */
static void set_list(const struct ctl_line *line, unsigned list, json_t *body)
{
    bool is_first = true;

    for (unsigned i = 0; i < line->n_given; i++) {
        const char *value = line->given[i].value;

        if (line->given[i].option != lists[list].option) {
            continue;
        }
        if (is_first) {
            (void)json_object_set_new(body, lists[list].key, json_array());
        }
        if (value[0] != '\0') {
            (void)json_array_append_new(json_object_get(body, lists[list].key), json_string(value));
        }
        is_first = false;
    }
}

/* Returns false after printing an error if @option has two values, of which one would be lost. */
static bool is_given_once(const struct ctl_line *line, enum ctl_option option)
{
    for (unsigned i = 0; i < line->n_given; i++) {
        if (line->given[i].option == option &&
            strcmp(line->given[i].value, line->values[option]) != 0) {
            (void)ctl_fail(0, "--%s: a reservation has only one", ctl_options[option].name);
            return false;
        }
    }
    return true;
}

/* Applies the command's options to @body. Returns false after printing an error. */
static bool take_options(const struct ctl_line *line, json_t *body)
{
    bool was_ipv6_alone = json_object_get(body, "network") != nullptr;

    for (unsigned i = 0; i < ARRAY_LENGTH(simple); i++) {
        if (line->values[simple[i].option] != nullptr) {
            if (simple[i].is_key && !is_given_once(line, simple[i].option)) {
                return false;
            }
            set(body, simple[i].key, line->values[simple[i].option]);
        }
    }
    if (json_object_get(body, "address") != nullptr && line->values[CTL_OPTION_SUBNET] == nullptr) {
        (void)json_object_del(body, "subnet"); /* the address determines it */
    }
    if (was_ipv6_alone && (json_object_get(body, "address") != nullptr ||
                           json_object_get(body, "subnet") != nullptr)) {
        (void)json_object_del(body, "network"); /* it is dual-stack now */
        (void)json_object_set(body, "options6", json_object_get(body, "options"));
        (void)json_object_del(body, "options");
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(lists); i++) {
        set_list(line, i, body);
    }

    json_t *macs = json_object_get(body, "hw-address");

    if (json_array_size(macs) == 1) {
        (void)json_object_set(body, "hw-address", json_array_get(macs, 0));
    } else if (json_is_array(macs) && json_array_size(macs) == 0) {
        (void)json_object_del(body, "hw-address");
    }
    for (unsigned i = 0; i < line->n_given; i++) {
        if (line->given[i].option == CTL_OPTION_OPTION && !set_option(body, line->given[i].value)) {
            return false;
        }
    }
    return true;
}

/* --- changes --- */

/* Returns @line with each IPv6 value of --address as one of --address6, which it abbreviates. */
static struct ctl_line sort_addresses(struct ctl_line line)
{
    line.values[CTL_OPTION_ADDRESS] = nullptr;
    for (unsigned i = 0; i < line.n_given; i++) {
        if (line.given[i].option == CTL_OPTION_ADDRESS &&
            strchr(line.given[i].value, ':') != nullptr) {
            line.given[i].option = CTL_OPTION_ADDRESS6;
        }
        line.values[line.given[i].option] = line.given[i].value;
    }
    return line;
}

int ctl_reservation_add(const struct ctl_line *line)
{
    static const struct node_request request = { .route = REQUEST(add_reservation) };
    struct ctl_line sorted = sort_addresses(*line);
    const char *option = sorted.values[CTL_OPTION_ADDRESS];
    const char *given = line->n_arguments > 0 ? line->arguments[0] : option;
    int exit = CTL_USAGE;

    if (line->n_arguments > 0 && option != nullptr) {
        return ctl_fail(CTL_USAGE, "give the address once: as the argument, or by --address");
    }

    json_t *body = json_object();

    sorted.values[CTL_OPTION_ADDRESS] = given;
    if (take_options(&sorted, body)) {
        exit = ctl_change(line, &request, body, "added reservation");
    }
    json_decref(body);
    return exit;
}

/* By its name, the search list of DHCPv4 would also hold for an IPv6 address that is added. */
static void pin_search_list(json_t *body)
{
    json_t *options = json_object_get(body, "options");

    if (json_object_get(body, "network") == nullptr &&
        json_object_set(options, "option-119", json_object_get(options, "domain-search")) == 0) {
        (void)json_object_del(options, "domain-search");
    }
}

/* Returns false for the JSON of a global reservation. */
static bool has_place(const json_t *body)
{
    static const char *const keys[] = { "address", "address6", "prefixes", "subnet", "network" };
    bool has = false;

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        has = has || json_object_get(body, keys[i]) != nullptr;
    }
    return has;
}

/* Returns nullptr if ctl_send() makes the right query by itself. */
static const char *query_of_set(const struct ctl_line *line)
{
    if (line->values[CTL_OPTION_OLD_DEVICE_GONE] == nullptr) {
        return nullptr;
    }
    return line->values[CTL_OPTION_EDIT_SETTINGS] == nullptr
               ? "old-device-gone=yes"
               : "old-device-gone=yes&edit-settings=yes";
}

/* Reads the reservation, changes it, and writes it back with If-Match on the version read. */
int ctl_reservation_set(const struct ctl_line *line)
{
    char name[CTL_VALUE_MAX];
    char etag[32];
    struct node_response answer;
    const struct node_request request = { .route = REQUEST(put_reservation),
                                          .values = { name },
                                          .query = query_of_set(line),
                                          .if_match = etag };

    if (!ctl_path_value(line, name)) {
        return CTL_USAGE;
    }

    int exit = ctl_call(line, REQUEST(get_reservation), name, nullptr, &answer);

    if (exit != CTL_DONE) {
        return exit;
    }
    (void)snprintf(
        etag,
        sizeof etag,
        "\"%lld\"",
        (long long)json_integer_value(json_object_get(answer.body, "version")));

    /* A path with the address would keep that address. */
    (void)snprintf(name, sizeof name, "%s", member_text(answer.body, "id"));

    json_t *body = json_object_get(answer.body, "reservation");
    const bool had_place = has_place(body);

    pin_search_list(body);
    if (!take_options(line, body)) {
        exit = CTL_USAGE;
    } else if (had_place && !has_place(body) && line->values[CTL_OPTION_SUBNET] == nullptr) {
        exit = ctl_fail(
            CTL_REFUSED,
            "without an address it needs --subnet, or --subnet '' to hold in every network");
    } else {
        exit = ctl_change(line, &request, body, "changed reservation");
    }
    node_response_deinit(&answer);
    return exit;
}
