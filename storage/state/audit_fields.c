#include "storage/state/audit_fields.h"

#include <stddef.h>
#include <string.h>

#include "base/log.h"
#include "base/own.h"

/* --- values; each function gets a pointer to a member --- */

static void write_text(struct strbuf *out, const void *member)
{
    const struct bytes *text = member;
    char escaped[8];

    for (size_t i = 0; i < text->n; i++) {
        strbuf_printf(out, "%s", log_sentence(bytes_of(text->at + i, 1), escaped, sizeof escaped));
    }
}

static void write_octets(struct strbuf *out, struct bytes b, char separator)
{
    for (size_t i = 0; i < b.n; i++) {
        strbuf_printf(out, "%.*s%02x", i > 0 && separator != '\0', &separator, b.at[i]);
    }
}

static void write_hex(struct strbuf *out, const void *member)
{
    write_octets(out, *(const struct bytes *)member, '\0');
}

static void write_mac(struct strbuf *out, const void *member)
{
    write_octets(out, *(const struct bytes *)member, ':');
}

static void write_ip4(struct strbuf *out, const void *member)
{
    const struct ip4 *address = member;

    strbuf_printf(out, "%s", ip4_is_any(*address) ? "" : IP4_TEXT(*address));
}

static void write_subnet(struct strbuf *out, const void *member)
{
    const struct ip4 address = ip4_of(*(const uint32_t *)member);

    write_ip4(out, &address);
}

/* Writes the hardware type, unless it is Ethernet or unset. */
static void write_hw_type(struct strbuf *out, const void *member)
{
    const uint8_t *type = member;

    if (*type > 1) {
        strbuf_printf(out, "%u", *type);
    }
}

/* Writes "6:0a000001,66:74667470:force,15:withheld": values in hex are exact for every type. */
static void write_options(struct strbuf *out, const void *member)
{
    const struct option_list *options = member;

    for (unsigned i = 0; i < options->n; i++) {
        const struct option_value *o = &options->at[i];

        strbuf_printf(out, "%s%u:", i > 0 ? "," : "", o->code);
        write_octets(out, o->value, '\0');
        strbuf_printf(out, "%s%s", o->withheld ? "withheld" : "", o->forced ? ":force" : "");
    }
}

/* Writes the further MAC addresses of a reservation. Like write_addresses6() and write_prefixes(),
 * it gets the whole reservation, because it needs a list and its length. */
static void write_other_macs(struct strbuf *out, const void *member)
{
    const struct reservation *r = member;

    for (unsigned i = 0; i < r->n_other_macs; i++) {
        const struct bytes typed = r->other_macs[i]; /* its first octet is the hardware type */

        strbuf_printf(out, "%s", i > 0 ? "," : "");
        write_octets(out, typed.n == 0 ? typed : bytes_slice(typed, 1, typed.n - 1), ':');
    }
}

static void write_list6(struct strbuf *out, const struct prefix6 *list, unsigned n)
{
    char text[PREFIX6_TEXT_MAX];

    for (unsigned i = 0; i < n; i++) {
        strbuf_printf(out, "%s%s", i > 0 ? "," : "", prefix6_format_short(list[i], text));
    }
}

static void write_addresses6(struct strbuf *out, const void *member)
{
    const struct reservation *r = member;

    write_list6(out, r->addresses6, r->n_addresses6);
}

static void write_prefixes(struct strbuf *out, const void *member)
{
    const struct reservation *r = member;

    write_list6(out, r->prefixes, r->n_prefixes);
}

/* --- fields --- */

void audit_add_text(struct strbuf *out, const char *key, struct bytes value)
{
    if (value.n > 0) {
        strbuf_printf(out, " %s=\"", key);
        write_text(out, &value);
        strbuf_printf(out, "\"");
    }
}

void audit_add_hex(struct strbuf *out, const char *key, struct bytes value, char separator)
{
    if (value.n > 0) {
        strbuf_printf(out, " %s=", key);
        write_octets(out, value, separator);
    }
}

#define AT(member) offsetof(struct operator_reservation, member)

static const struct attribute {
    const char *key;
    void (*write)(struct strbuf *out, const void *member);
    size_t offset;
} attributes[] = {
    { "address",        write_ip4,        AT(value.address)          },
    { "subnet",         write_subnet,     AT(subnet_id)              },
    { "address6",       write_addresses6, AT(value)                  },
    { "prefixes",       write_prefixes,   AT(value)                  },
    { "hardware",       write_mac,        AT(value.hw_address)       },
    { "hw-type",        write_hw_type,    AT(value.hw_type)          },
    { "other-hardware", write_other_macs, AT(value)                  },
    { "client-id",      write_hex,        AT(value.client_id)        },
    { "duid",           write_hex,        AT(value.duid)             },
    { "circuit-id",     write_hex,        AT(value.circuit_id)       },
    { "remote-id",      write_hex,        AT(value.remote_id)        },
    { "interface-id",   write_hex,        AT(value.interface_id)     },
    { "subscriber-id",  write_hex,        AT(value.subscriber_id)    },
    { "relay-id",       write_hex,        AT(value.relay_id)         },
    { "hostname",       write_text,       AT(value.hostname)         },
    { "classes",        write_text,       AT(value.classes)          },
    { "next-server",    write_ip4,        AT(value.boot.next_server) },
    { "server-name",    write_text,       AT(value.boot.server_name) },
    { "boot-file",      write_text,       AT(value.boot.file)        },
    { "options",        write_options,    AT(value.options)          },
    { "options6",       write_options,    AT(value.options6)         },
    { "tags",           write_text,       AT(value.tags)             },
    { "comment",        write_text,       AT(value.comment)          },
};

static void write_attribute(
    const struct attribute *a,
    const struct operator_reservation *row,
    char ret_value[AUDIT_VALUE_MAX])
{
    struct strbuf value = strbuf_of(ret_value, AUDIT_VALUE_MAX);

    a->write(&value, (const char *)row + a->offset);
}

void audit_add_reservation(
    struct strbuf *out,
    const struct operator_reservation *row,
    const struct operator_reservation *former)
{
    char value[AUDIT_VALUE_MAX];
    char old[AUDIT_VALUE_MAX];

    for (unsigned i = 0; i < ARRAY_LENGTH(attributes); i++) {
        const struct attribute *a = &attributes[i];
        const char *quote = a->write == write_text ? "\"" : "";

        write_attribute(a, row, value);
        if (value[0] != '\0') {
            strbuf_printf(out, " %s=%s%s%s", a->key, quote, value, quote);
        }
        if (former == nullptr) {
            continue;
        }
        write_attribute(a, former, old);
        if (strcmp(value, old) != 0) {
            quote = old[0] == '\0' ? "\"" : quote;
            strbuf_printf(out, " former-%s=%s%s%s", a->key, quote, old, quote);
        }
    }
}
