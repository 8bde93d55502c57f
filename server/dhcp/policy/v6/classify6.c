#include "server/dhcp/policy/v6/classify6.h"

#include "base/own.h"
#include "base/reader.h"
#include "proto/dhcp/agent_info.h"
#include "proto/dhcp6/option.h"
#include "proto/dhcp6/tlv.h"

constexpr int ENTERPRISE_SIZE = 4;

/* Compares with each item of a list whose items have a 16-bit length prefix. */
static bool item_matches(const struct class_term *t, struct bytes list)
{
    struct reader r = reader_of(list);

    while (r.rest.n > 0) {
        struct bytes item = reader_take(&r, reader_u16(&r));

        if (!r.overrun && classify_text_matches(t, item)) {
            return true;
        }
        if (r.overrun) {
            break;
        }
    }
    return false;
}

/* Compares with the raw value, and with its parts: list items,
 * or what follows an enterprise number. */
static bool value_matches(const struct class_term *t, uint16_t code, struct bytes value)
{
    struct bytes behind = bytes_slice(value, ENTERPRISE_SIZE, value.n);

    return classify_text_matches(t, value) ||
           (code == OPTION6_USER_CLASS && item_matches(t, value)) ||
           (code == OPTION6_VENDOR_CLASS && item_matches(t, behind)) ||
           (code == OPTION6_REMOTE_ID && behind.n > 0 && classify_text_matches(t, behind));
}

/* Returns whether the option @code of the client, or else of a relay, matches @t. Relay options
 * count only in Relay-forward messages; otherwise a client could pretend to be on any line. */
static bool option_matches(const struct class_term *t, uint16_t code, const struct message6 *m)
{
    struct bytes rest = m->options;
    struct tlv_option o;
    bool is_of_client = false;

    while ((option6_flags(code) & OPTION6_RELAYS) == 0 && tlv_next(&rest, &o)) {
        if (o.code == code && value_matches(t, code, o.value)) {
            return true;
        }
        is_of_client = is_of_client || o.code == code;
    }
    return !is_of_client && value_matches(t, code, relay_chain_option(&m->relay_chain, code));
}

uint16_t classify6_code_of(const struct class_term *t)
{
    static const struct {
        enum term_kind kind;
        uint32_t number;
        uint16_t code;
    } equivalents[] = {
        { TERM_OPTION,     OPTION_VENDOR_CLASS,      OPTION6_VENDOR_CLASS  },
        { TERM_USER_CLASS, 0,                        OPTION6_USER_CLASS    },
        { TERM_AGENT_INFO, AGENT_INFO_CIRCUIT_ID,    OPTION6_INTERFACE_ID  },
        { TERM_AGENT_INFO, AGENT_INFO_REMOTE_ID,     OPTION6_REMOTE_ID     },
        { TERM_AGENT_INFO, AGENT_INFO_SUBSCRIBER_ID, OPTION6_SUBSCRIBER_ID },
        { TERM_AGENT_INFO, AGENT_INFO_RELAY_ID,      OPTION6_RELAY_ID      },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(equivalents); i++) {
        if (equivalents[i].kind == t->kind && equivalents[i].number == t->number) {
            return equivalents[i].code;
        }
    }
    return t->kind == TERM_OPTION6 ? (uint16_t)t->number : 0;
}

static bool link_matches(const struct class_term *t, struct ip6 link)
{
    struct ip6 a;

    return ip6_from_bytes(t->value, &a) && prefix6_contains(prefix6_of(a, t->number), link);
}

static bool matches(const void *facts, const struct class_term *t)
{
    const struct client6_facts *c = facts;
    bool is_ethernet = c->hardware.type == HARDWARE_ETHERNET;

    if (t->kind == TERM_ARCHITECTURE) {
        return classify_value_matches(t, message6_option(c->message, OPTION6_ARCHITECTURE));
    }
    if (t->kind == TERM_HARDWARE || (t->kind == TERM_LOCAL && is_ethernet)) {
        return classify_value_matches(t, hardware_address(&c->hardware));
    }
    if (t->kind == TERM_RELAY6) {
        const struct relay_chain *chain = &c->message->relay_chain;

        return chain->n > 0 && link_matches(t, relay_chain_link(chain));
    }
    if (t->kind == TERM_OPTION6 && t->number == 0) {
        return true;
    }
    return classify6_code_of(t) != 0 && option_matches(t, classify6_code_of(t), c->message);
}

/* Implements classify_facts.is_omitted. Relay options are not the client's to omit. */
static bool is_omitted(const void *facts, const struct class_term *t)
{
    const struct message6 *m = ((const struct client6_facts *)facts)->message;
    const uint16_t code =
        t->kind == TERM_ARCHITECTURE ? OPTION6_ARCHITECTURE : classify6_code_of(t);

    return code != 0 && (option6_flags(code) & OPTION6_RELAYS) == 0 &&
           message6_option(m, code).at == nullptr &&
           relay_chain_option(&m->relay_chain, code).at == nullptr;
}

static struct classify_facts facts_of(
    const struct settings *settings, const struct client6_facts *client)
{
    struct classify_facts facts = {
        .matches = matches,
        .earlier = client->earlier,
        .is_omitted = is_omitted,
        .message = client,
        .network = client->network->name,
        .is_known = client->reservation != nullptr || client->global != nullptr,
    };

    if (client->reservation != nullptr) {
        classify_add_given(settings, client->reservation, &facts.given);
    }
    if (client->global != nullptr) {
        classify_add_given(settings, client->global, &facts.given);
    }
    return facts;
}

struct class_set classify6_client(
    const struct settings *settings, const struct client6_facts *client)
{
    const struct classify_facts facts = facts_of(settings, client);

    return classify_client(settings, &facts);
}

/* --- the client of a lease --- */

/* Returns the value of the option @code as far as @l stores it, or nothing. */
static struct bytes remembered_option(const struct lease6 *l, uint16_t code)
{
    const struct {
        uint16_t code;
        struct bytes value;
    } stored[] = {
        { OPTION6_CLIENT_ID,     l->client.duid          },
        { OPTION6_VENDOR_CLASS,  l->vendor_class         },
        { OPTION6_USER_CLASS,    l->user_class           },
        { OPTION6_INTERFACE_ID,  l->client.interface_id  },
        { OPTION6_REMOTE_ID,     l->client.remote_id     },
        { OPTION6_SUBSCRIBER_ID, l->client.subscriber_id },
        { OPTION6_RELAY_ID,      l->client.relay_id      },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(stored); i++) {
        if (stored[i].code == code && stored[i].value.n > 0) {
            return stored[i].value;
        }
    }
    return (struct bytes){};
}

static bool lease_matches(const void *facts, const struct class_term *t)
{
    const struct lease6 *l = ((const struct client6_facts *)facts)->lease;
    const uint16_t code = classify6_code_of(t);

    if (t->kind == TERM_HARDWARE ||
        (t->kind == TERM_LOCAL && l->client.hw_type == HARDWARE_ETHERNET)) {
        return classify_value_matches(t, l->client.hw_address);
    }
    if (t->kind == TERM_RELAY6) {
        return l->relay.n > 0 && link_matches(t, l->client.link_address);
    }
    return (t->kind == TERM_OPTION6 && t->number == 0) ||
           value_matches(t, code, remembered_option(l, code));
}

/* A lease has only the first of several vendor or user classes. */
static bool is_forgotten(const void *facts, const struct class_term *t)
{
    const uint16_t code = classify6_code_of(t);

    return (t->kind == TERM_ARCHITECTURE || (code != 0 && code != OPTION6_CLIENT_ID)) &&
           !lease_matches(facts, t);
}

struct class_set classify6_remembered(
    const struct settings *settings,
    const struct client6_facts *client,
    struct class_set *ret_possible)
{
    struct classify_facts facts = facts_of(settings, client);

    facts.matches = lease_matches;
    facts.is_omitted = is_forgotten;
    facts.earlier = &(const struct class_set){};
    (void)classify_sure(settings, &facts, ret_possible);
    facts.earlier = nullptr;
    return classify_client(settings, &facts);
}
