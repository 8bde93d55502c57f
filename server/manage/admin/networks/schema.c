#include "server/manage/admin/networks/schema.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"
#include "server/config/node_file.h"
#include "server/config/settings_condition.h"
#include "server/config/settings_definitions.h"
#include "server/config/settings_options.h"
#include "server/config/settings_prefixes.h"
#include "server/config/settings_schema.h"
#include "server/config/settings_values6.h"
#include "server/services/json/object.h"

/*
 * The output is JSON Schema 2020-12, for editors and the dashboard's forms. The keys come from the
 * parser's tables, so the list is complete; the descriptions come from keys.def. Detailed
 * validation of values is left to `settings check`, which has better messages.
 */

static json_t *of_schema(const struct schema *s);

static const struct key_text {
    const char *section, *name, *often, *title, *without, *description, *form;
} key_texts[] = {

#define KEY(...) { .section = __VA_ARGS__ },
#include "server/config/keys.def"
#undef KEY
};

/* Returns true if @section is in @sections, a list separated by ", ". */
static bool is_among(const char *sections, const char *section)
{
    size_t n = strcspn(sections, ",");

    return (n == strlen(section) && strncmp(sections, section, n) == 0) ||
           (sections[n] != '\0' && is_among(sections + n + 2, section));
}

static const struct key_text *text_of_key(const char *section, const char *name)
{
    const struct key_text *anywhere = nullptr;

    FOREACH(t, key_texts, ARRAY_LENGTH(key_texts)) {
        if (strcmp(t->name, name) == 0 && is_among(t->section, section)) {
            return t;
        }
        anywhere = strcmp(t->name, name) == 0 && t->section[0] == '\0' ? t : anywhere;
    }
    return anywhere;
}

/* Adds the key's default: a literal value as `default`, a description as `x-without`. */
static void put_default(json_t *schema, const char *without)
{
    size_t n = strlen(without);

    if (n > 2 && without[0] == '`' && strcspn(without + 1, "`") == n - 2) {
        bool is_number = strspn(without + 1, "0123456789") == n - 2;

        (void)json_object_set_new(
            schema,
            "default",
            is_number ? json_integer(strtoll(without + 1, nullptr, 10))
                      : json_stringn(without + 1, n - 2));
    } else if (n > 0) {
        (void)json_object_set_new(schema, "x-without", json_string(without));
    }
}

/* Adds the title and description in @t, which may be nullptr, to @schema. Returns @schema. */
static json_t *described(json_t *schema, const struct key_text *t, const char *section)
{
    if (t != nullptr) {
        (void)json_object_set_new(schema, "title", json_string(t->title));
        (void)json_object_set_new(schema, "description", json_string(t->description));
        (void)json_object_set_new(schema, "x-order", json_integer(t - key_texts));
        (void)json_object_set_new(
            schema,
            "x-often",
            json_boolean(t->often[0] == '*' || strstr(t->often, section) != nullptr));
        put_default(schema, t->without);
        if (t->form != nullptr) {
            (void)json_object_set_new(schema, "x-form", json_string(t->form));
        }
    }
    return schema;
}

/* A string with a @pattern. @what describes it in `x-form`, for docs/SETTINGS.md. */
static json_t *of_text(const char *pattern, const char *what)
{
    return JSON_OBJ(J_TEXT("type", "string"), J_TEXT("pattern", pattern), J_TEXT("x-form", what));
}

/* Allows integers too: editors parse unquoted digits as a number even where a string is meant. */
static json_t *of_any_scalar(const struct field *)
{
    return JSON_OBJ(J_VALUE("type", JSON_ARRAY(json_string("string"), json_string("integer"))));
}

static json_t *of_string(const struct field *f)
{
    const struct number_range *length = f->detail;

    return length == nullptr ? of_any_scalar(f)
                             : JSON_OBJ(
                                   J_TEXT("type", "string"),
                                   J_INT("minLength", length->min),
                                   J_INT("maxLength", length->max));
}

static json_t *of_name(const struct field *)
{
    return of_text("^[a-z0-9._-]{1,63}$", "a name");
}

static json_t *of_address(const struct field *)
{
    return of_text("^[0-9]{1,3}(\\.[0-9]{1,3}){3}$", "an IPv4 address");
}

static json_t *of_prefix(const struct field *)
{
    return of_text("^[0-9]{1,3}(\\.[0-9]{1,3}){3}/[0-9]{1,2}$", "a network, like 192.168.1.0/24");
}

static json_t *of_number(const struct field *f)
{
    const struct number_range *range = f->detail;

    return range == nullptr ? JSON_OBJ(J_TEXT("type", "integer"))
                            : JSON_OBJ(
                                  J_TEXT("type", "integer"),
                                  J_INT("minimum", range->min),
                                  J_INT("maximum", range->max));
}

static json_t *of_bool(const struct field *)
{
    return JSON_OBJ(J_VALUE(
        "enum",
        JSON_ARRAY(
            json_string("yes"), json_string("no"), json_boolean(true), json_boolean(false))));
}

static json_t *of_duration(const struct field *)
{
    return JSON_OBJ(
        J_TEXT("x-form", "a duration, like 1h30m"),
        J_VALUE(
            "anyOf",
            JSON_ARRAY(
                JSON_OBJ(J_INT("const", 0)),
                JSON_OBJ(
                    J_TEXT("type", "string"),
                    J_TEXT("pattern", "^(none|infinite|0|([0-9]+(y|w|d|h|ms|m|s))+)$")))));
}

/* An enumeration. Some editors parse "no" and "yes" as booleans, so allow these too. */
static json_t *of_word(const struct field *f)
{
    json_t *words = json_array();

    for (const struct word *w = f->detail; w->name != nullptr; w++) {
        (void)json_array_append_new(words, json_string(w->name));
        if (strcmp(w->name, "yes") == 0 || strcmp(w->name, "no") == 0) {
            (void)json_array_append_new(words, json_boolean(w->name[0] == 'y'));
        }
    }
    return JSON_OBJ(J_VALUE("enum", words));
}

static json_t *of_list(const struct field *f)
{
    const struct schema *s = f->detail;

    return JSON_OBJ(
        J_TEXT("type", "array"), J_INT("maxItems", s->n_max), J_VALUE("items", of_schema(s)));
}

static json_t *of_scalars(const struct field *)
{
    return JSON_OBJ(J_TEXT("type", "array"), J_VALUE("items", JSON_OBJ(J_TEXT("type", "string"))));
}

static json_t *of_mapping(const struct field *f)
{
    return of_schema(f->detail);
}

static json_t *of_lease_time(const struct field *f)
{
    return JSON_OBJ(
        J_VALUE("anyOf", JSON_ARRAY(of_duration(f), of_schema(&settings_lease_time_schema))));
}

/* An option's value: a scalar, a list, or a mapping with `force` or `send`. */
static json_t *of_option_value(void)
{
    return JSON_OBJ(J_VALUE(
        "type",
        JSON_ARRAY(
            json_string("string"),
            json_string("number"),
            json_string("boolean"),
            json_string("array"),
            json_string("object"))));
}

/* `x-type` is the option's type as docs/OPTIONS.md names it; `x-list` is set if it takes a list. */
static json_t *of_option(const struct option_spec *o, const char *section, bool is_ipv6)
{
    const struct key_text *t = text_of_key(is_ipv6 ? "options6" : "options", o->name);
    json_t *value = of_option_value();

    (void)json_object_set_new(value, "x-type", json_string(option_type_name(o->type)));
    if (option_type_is_list(o->type)) {
        (void)json_object_set_new(value, "x-list", json_true());
    }
    return described(value, t, section);
}

/* Lists the built-in option names. Others are allowed, since the file can define its own. */
static json_t *of_options(const char *section, bool is_ipv6)
{
    const struct option_spec *(*next)(const struct option_spec *) =
        is_ipv6 ? option6_next : option_next;
    json_t *names = json_object();
    json_t *other = of_option_value();

    (void)json_object_set_new(other, "x-long-form", of_schema(&settings_long_form_schema));
    for (const struct option_spec *o = next(nullptr); o != nullptr; o = next(o)) {
        if ((o->flags & (OPTION_SET | OPTION_DEFAULT)) != 0) {
            (void)json_object_set_new(names, o->name, of_option(o, section, is_ipv6));
        }
    }
    return JSON_OBJ(
        J_TEXT("type", "object"),
        J_VALUE("properties", names),
        J_VALUE("additionalProperties", other));
}

static json_t *of_limits(const struct field *)
{
    return of_schema(&settings_limits_schema);
}

static json_t *of_tls(const struct field *f)
{
    return JSON_OBJ(J_VALUE(
        "anyOf",
        JSON_ARRAY(
            JSON_OBJ(J_VALUE("enum", JSON_ARRAY(json_string("auto"), json_string("none")))),
            of_schema(f->detail))));
}

static json_t *of_links(const struct field *f)
{
    return JSON_OBJ(J_VALUE(
        "anyOf",
        JSON_ARRAY(
            JSON_OBJ(J_VALUE("enum", JSON_ARRAY(json_string("auto"), json_string("none")))),
            of_list(f))));
}

static json_t *of_definitions(const struct field *)
{
    return JSON_OBJ(
        J_TEXT("type", "array"), J_VALUE("items", of_schema(&settings_definition_schema)));
}

/* The values are unconstrained, because conditions can be nested. */
static json_t *of_condition(const struct field *)
{
    static const char section[] = "a condition";
    json_t *keys = json_object();

    for (unsigned i = 0; settings_condition_key(i) != nullptr; i++) {
        const char *name = settings_condition_key(i);

        (void)json_object_set_new(
            keys, name, described(json_object(), text_of_key(section, name), section));
    }
    return JSON_OBJ(
        J_TEXT("type", "object"),
        J_VALUE("properties", keys),
        J_BOOL("additionalProperties", false));
}

static json_t *of_one_or_several(const struct field *)
{
    return JSON_OBJ(J_VALUE("type", JSON_ARRAY(json_string("string"), json_string("array"))));
}

static json_t *of_names(const struct field *)
{
    return JSON_OBJ(J_VALUE(
        "anyOf",
        JSON_ARRAY(
            JSON_OBJ(J_VALUE("enum", JSON_ARRAY(json_string("no"), json_boolean(false)))),
            of_schema(&settings_names_schema))));
}

static json_t *of_reverse(const struct field *)
{
    return JSON_OBJ(
        J_VALUE("type", JSON_ARRAY(json_string("string"), json_string("boolean"))),
        J_TEXT("x-form", "`yes`, `no`, or an address"));
}

static json_t *of_records(const struct field *f)
{
    return JSON_OBJ(
        J_TEXT("type", "object"), J_VALUE("additionalProperties", of_one_or_several(f)));
}

static json_t *of_ipv6(const struct field *)
{
    return of_schema(&settings_ipv6_schema);
}

static json_t *of_address6(const struct field *)
{
    return of_text("^[0-9a-fA-F.]*:[0-9a-fA-F:.]+$", "an IPv6 address");
}

static json_t *of_prefix6(const struct field *)
{
    return of_text("^[0-9a-fA-F:.]+/[0-9]{1,3}$", "an IPv6 prefix, like 2001:db8:1::/64");
}

static json_t *of_own_prefix6(const struct field *)
{
    return of_text(
        "^([0-9a-fA-F:.]+/[0-9]{1,3}|[a-z][a-z0-9_.-]*(:[0-9a-fA-F:]+/[0-9]{1,3})?)$",
        "an IPv6 prefix, like 2001:db8:1::/64 or isp:1::/64");
}

/* The schema builder for each parser function. A value whose parser is not listed is
 * unconstrained. */
static const struct {
    void (*read)(struct walk *w, yaml_node_t *value, const struct field *f, void *record);
    json_t *(*make)(const struct field *f);
} builders[] = {
    { settings_read_limits,             of_limits         },
    { node_read_links,                  of_links          },
    { node_read_issuer,                 of_string         },
    { node_read_site,                   of_string         },
    { node_read_name_list,              of_one_or_several },
    { node_read_proxies,                of_one_or_several },
    { node_read_tls,                    of_tls            },
    { settings_skip_definitions,        of_definitions    },
    { walk_read_address,                of_address        },
    { walk_read_bool,                   of_bool           },
    { walk_read_list,                   of_list           },
    { walk_read_mapping,                of_mapping        },
    { walk_read_ms,                     of_duration       },
    { walk_read_name,                   of_name           },
    { walk_read_number,                 of_number         },
    { walk_read_seconds,                of_duration       },
    { walk_read_string,                 of_string         },
    { walk_read_word,                   of_word           },
    { settings_read_class_names,        of_one_or_several },
    { settings_read_condition,          of_condition      },
    { settings_read_client_id,          of_any_scalar     },
    { settings_read_duid,               of_any_scalar     },
    { settings_read_excludes,           of_scalars        },
    { settings_read_hw_address,         of_one_or_several },
    { settings_read_hw_type,            of_number         },
    { settings_read_lease_time,         of_lease_time     },
    { settings_read_match_client_id,    of_bool           },
    { settings_read_prefix,             of_prefix         },
    { settings_read_range,              of_any_scalar     },
    { settings_read_service,            of_address        },
    { settings_read_threshold_node,     of_any_scalar     },
    { settings_read_tags,               of_scalars        },
    { settings_read_names,              of_names          },
    { settings_read_zone,               of_any_scalar     },
    { settings_read_dns_servers,        of_one_or_several },
    { settings_read_key,                of_any_scalar     },
    { settings_read_account,            of_any_scalar     },
    { settings_read_reverse,            of_reverse        },
    { settings_read_named_reservations, of_bool           },
    { settings_read_records,            of_records        },
    { settings_read_never,              of_one_or_several },
    { settings_read_ttl,                of_duration       },
    { settings_skip_ipv6,               of_ipv6           },
    { settings_read_limits6,            of_limits         },
    { settings_read_address6,           of_address6       },
    { settings_read_prefix6,            of_prefix6        },
    { settings_read_own_prefix6,        of_own_prefix6    },
    { settings_read_subnet6,            of_own_prefix6    },
    { settings_read_retire,             of_duration       },
    { settings_skip_named_prefixes,     of_list           },
    { settings_read_range6,             of_any_scalar     },
    { settings_read_server_duid,        of_any_scalar     },
    { settings_read_one_or_many,        of_one_or_several },
    { settings_read_requestors,         of_one_or_several },
    { settings_read_octet,              of_number         },
    { settings_read_excluded,           of_number         },
    { settings_read_not,                of_bool           },
    { node_read_names_listen,           of_one_or_several },
};

static json_t *of_field(const struct field *f, const char *section)
{
    if (f->read == settings_read_options || f->read == settings_read_shared_options ||
        f->read == settings_read_options6) {
        return of_options(section, f->read == settings_read_options6);
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(builders); i++) {
        if (builders[i].read == f->read) {
            return builders[i].make(f);
        }
    }
    return json_object();
}

static json_t *of_schema(const struct schema *s)
{
    json_t *properties = json_object();
    json_t *required = json_array();

    for (unsigned i = 0; i < s->n_fields; i++) {
        const struct field *f = &s->fields[i];

        if (f->read == nullptr) {
            continue; /* a key that is recognized only to be rejected */
        }
        (void)json_object_set_new(
            properties,
            f->name,
            described(of_field(f, s->what), text_of_key(s->what, f->name), s->what));
        if (f->is_required) {
            (void)json_array_append_new(required, json_string(f->name));
        }
    }
    return JSON_OBJ(
        J_TEXT("type", "object"),
        J_TEXT("description", s->what),
        J_VALUE("properties", properties),
        J_VALUE("required", required),
        J_BOOL("additionalProperties", false));
}

json_t *schema_of_file(const char *which)
{
    bool is_node = strcmp(which, "node") == 0;
    json_t *schema = of_schema(is_node ? &node_schema : &settings_schema);

    (void)json_object_set_new(
        schema, "$schema", json_string("https://json-schema.org/draft/2020-12/schema"));
    (void)json_object_set_new(schema, "title", json_sprintf("%s.yaml of Leasehold", which));
    return schema;
}
