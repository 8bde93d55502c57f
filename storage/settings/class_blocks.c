#include "storage/settings/class_blocks.h"

#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"

constexpr int MAC_OCTETS = 6;

struct block_subject class_blocks_subject(const struct class_term *t)
{
    const bool is_whole = t->comparison == COMPARISON_EQUALS;

    if (t->kind == TERM_HARDWARE && t->number == 8 * t->value.n) {
        return (struct block_subject){ t->value.n == MAC_OCTETS ? BLOCK_HW_ADDRESS
                                                                : BLOCK_HW_PREFIX,
                                       t->value };
    }
    if (t->kind == TERM_OPTION && t->number == OPTION_CLIENT_IDENTIFIER && is_whole) {
        return (struct block_subject){ BLOCK_CLIENT_ID, t->value };
    }
    if (t->kind == TERM_OPTION6 && t->number == OPTION6_CLIENT_ID && is_whole) {
        return (struct block_subject){ BLOCK_DUID, t->value };
    }
    return (struct block_subject){ .kind = BLOCK_HW_ADDRESS };
}

/* Returns whether @t is the term that matches every DHCPv6 client. */
static bool is_ipv6(const struct class_term *t)
{
    return t->kind == TERM_OPTION6 && t->number == 0;
}

/* Returns true if @c blocks just one list of clients, and notes in @b the network and the family to
 * which it is limited. The terms are in postfix order, so this meets each operator before its
 * operands. */
static bool is_list(const struct client_class *c, struct class_block *b)
{
    unsigned n_lists = 0, n_open = 0; /* the operands that the list still needs */

    b->network = bytes_of(nullptr, 0);
    b->family = 0;
    for (unsigned i = c->is_blocked ? c->n_terms : 0; i-- > 0;) {
        const struct class_term *t = &c->terms[i];
        const bool is_ipv4 = t->kind == TERM_NOT && i > 0 && is_ipv6(t - 1);

        if (t->kind == TERM_ANY || class_blocks_subject(t).value.n > 0) {
            n_lists += n_open == 0;
            n_open += (t->kind == TERM_ANY ? t->number : 0) - (n_open > 0);
        } else if (n_open == 0 && t->kind == TERM_NETWORK && b->network.n == 0) {
            b->network = t->value;
        } else if (n_open == 0 && (is_ipv4 || is_ipv6(t)) && b->family == 0) {
            b->family = is_ipv4 ? 4 : 6;
            i -= is_ipv4;
        } else if (n_open > 0 || t->kind != TERM_ALL) {
            return false;
        }
    }
    return n_lists == 1;
}

bool class_blocks_next(const struct settings *s, struct class_block *b)
{
    for (b->term += b->subject.value.n > 0; b->class < s->n_classes; b->class++, b->term = 0) {
        const struct client_class *c = &s->classes[b->class];

        if (b->term == 0 && !is_list(c, b)) {
            continue;
        }
        for (; b->term < c->n_terms; b->term++) {
            b->subject = class_blocks_subject(&c->terms[b->term]);
            if (b->subject.value.n > 0) {
                return true;
            }
        }
    }
    return false;
}
