#include "storage/settings/class_blocks.h"

enum { MAC_OCTETS = 6, CLIENT_ID_OPTION = 61, CLIENT_ID_OPTION6 = 1 };

/* Returns the client that @t names. Its value is empty if it names none. */
static struct block_subject subject_of(const struct class_term *t)
{
    const bool is_whole = t->comparison == COMPARISON_EQUALS;

    if (t->kind == TERM_HARDWARE && t->number == 8 * t->value.n) {
        return (struct block_subject){ t->value.n == MAC_OCTETS ? BLOCK_HW_ADDRESS
                                                                : BLOCK_HW_PREFIX,
                                       t->value };
    }
    if (t->kind == TERM_OPTION && t->number == CLIENT_ID_OPTION && is_whole) {
        return (struct block_subject){ BLOCK_CLIENT_ID, t->value };
    }
    if (t->kind == TERM_OPTION6 && t->number == CLIENT_ID_OPTION6 && is_whole) {
        return (struct block_subject){ BLOCK_DUID, t->value };
    }
    return (struct block_subject){ .kind = BLOCK_HW_ADDRESS };
}

/* Returns true if @c blocks just a list of clients. The terms are in postfix order. */
static bool is_list(const struct client_class *c, struct bytes *ret_network)
{
    const struct class_term *first = c->terms;
    unsigned n = c->is_blocked ? c->n_terms : 0;

    *ret_network = bytes_of(NULL, 0);
    if (n > 2 && first[n - 1].kind == TERM_ALL && first[n - 1].number == 2 &&
        first[n - 2].kind == TERM_NETWORK) {
        *ret_network = first[n - 2].value;
        n -= 2;
    }
    for (unsigned i = 0; i < n; i++) {
        if (first[i].kind != TERM_ANY && subject_of(&first[i]).value.n == 0) {
            return false;
        }
    }
    return n > 0;
}

bool class_blocks_next(const struct settings *s, struct class_block *b)
{
    for (b->term += b->subject.value.n > 0; b->class < s->n_classes; b->class ++, b->term = 0) {
        const struct client_class *c = &s->classes[b->class];

        if (b->term == 0 && !is_list(c, &b->network)) {
            continue;
        }
        for (; b->term < c->n_terms; b->term++) {
            b->subject = subject_of(&c->terms[b->term]);
            if (b->subject.value.n > 0) {
                return true;
            }
        }
    }
    return false;
}
