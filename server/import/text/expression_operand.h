#ifndef IMPORT_TEXT_EXPRESSION_OPERAND_H
#define IMPORT_TEXT_EXPRESSION_OPERAND_H

#include "server/import/text/expression.h"

/* Expression operand - what stands on both sides of a comparison; of expression.c alone */

enum token_kind {
    TOKEN_END,
    TOKEN_WORD,   /* letters, digits, and - _ . : between them */
    TOKEN_TEXT,   /* in quotes */
    TOKEN_SYMBOL, /* ( ) [ ] , = == != and others */
};

enum { TOKEN_MAX = 512 };

struct token {
    enum token_kind kind;
    char text[TOKEN_MAX]; /* quotes and escapes undone */
    size_t n;
};

struct expression {
    struct plan *plan;
    const struct expression_language *language;
    const char *at;
    struct token token; /* that comes next */
    unsigned depth;
    const char *why; /* NULL: all is well so far */
};

enum operand_kind {
    OPERAND_VALUE,
    OPERAND_OPTION,
    OPERAND_AGENT,          /* a sub-option of the relay */
    OPERAND_HARDWARE,       /* the address alone */
    OPERAND_TYPED_HARDWARE, /* behind an octet for its type, as dhcpd has it */
    OPERAND_RELAY,          /* the address of the relay */
};

enum { OPERAND_ALL = INT32_MAX, OPERANDS_MAX = 4 };

enum { OPERAND_ENTERPRISE = 4, OPERAND_LENGTH6 = 2 }; /* octets before a text, in IPv6 */

struct operand {
    enum operand_kind kind;
    uint16_t code;    /* of the option or sub-option */
    uint32_t from, n; /* the part of it; n may be OPERAND_ALL */
    bool is_hex;      /* written in hex, with @separator between the octets */
    char separator;
    struct bytes value; /* of a value; of an option that is asked for, what it begins with */
};

/* Reads the next token into e->token. */
void expression_next(struct expression *e);

/* Latches why nothing can be made of the expression. */
void expression_fail(struct expression *e, const char *why);

bool expression_is(const struct expression *e, const char *symbol_or_word);

/* Passes @symbol, which must come next. */
void expression_pass(struct expression *e, const char *symbol);

/*
 * Reads what can be compared. Several are alternatives, the first that the client has; only
 * the last one can be a constant.
 * *@ret_exists: it is no value but the question whether the client sends it. Returns how many; 0
 * after a failure.
 */
unsigned expression_operands(
    struct expression *e, struct operand operands[OPERANDS_MAX], bool *ret_exists);

/* "00:11:2" as octets, one or two digits each; false when @text is something else. */
bool expression_octets(struct plan *p, struct bytes text, char separator, struct bytes *ret_octets);

/* Whether the client sends @o at all. */
struct plan_node *operand_exists(struct plan *p, const struct operand *o);

/* @o has @pattern in it, or is equal to @value; NULL when that cannot be said. */
struct plan_node *operand_matches(struct plan *p, const struct operand *o, struct bytes pattern);
struct plan_node *operand_equals(struct plan *p, const struct operand *o, struct bytes value);

#endif
