#include "base/utf8.h"

#include "base/own.h"

/* Valid UTF-8 sequences by their first byte: the length, and the range of the second byte (RFC
 * 3629, 4). All further bytes are 80 to BF. */
static const struct utf8_row {
    uint8_t first, last, length, second_min, second_max;
} utf8_rows[] = {
    { 0x00, 0x7f, 1, 0,    0    },
    { 0xc2, 0xdf, 2, 0x80, 0xbf },
    { 0xe0, 0xe0, 3, 0xa0, 0xbf },
    { 0xe1, 0xec, 3, 0x80, 0xbf },
    { 0xed, 0xed, 3, 0x80, 0x9f },
    { 0xee, 0xef, 3, 0x80, 0xbf },
    { 0xf0, 0xf0, 4, 0x90, 0xbf },
    { 0xf1, 0xf3, 4, 0x80, 0xbf },
    { 0xf4, 0xf4, 4, 0x80, 0x8f },
};

static bool is_character(const struct utf8_row *row, const uint8_t *at, size_t n)
{
    if (row->length > n) {
        return false;
    }
    for (size_t i = 2; i < row->length; i++) {
        if ((at[i] & 0xc0) != 0x80) {
            return false;
        }
    }
    return row->length == 1 || (at[1] >= row->second_min && at[1] <= row->second_max);
}

size_t utf8_length(const uint8_t *at, size_t n)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(utf8_rows); i++) {
        if (at[0] >= utf8_rows[i].first && at[0] <= utf8_rows[i].last) {
            return is_character(&utf8_rows[i], at, n) ? utf8_rows[i].length : 0;
        }
    }
    return 0;
}

uint32_t utf8_code(const uint8_t *at, size_t length)
{
    uint32_t code = length == 1 ? at[0] : at[0] & (0x7fU >> length);

    for (size_t i = 1; i < length; i++) {
        code = code << 6 | (at[i] & 0x3fU);
    }
    return code;
}

bool utf8_is_hidden(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || code == 0xad || code == 0x61c ||
           (code >= 0x200b && code <= 0x200f) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2060 && code <= 0x206f) || code == 0xfeff ||
           (code >= 0xfff0 && code <= 0xffff) || code >= 0xe0000;
}

bool utf8_is_valid(struct bytes b)
{
    for (size_t i = 0; i < b.n;) {
        size_t length = b.at[i] < 0x80 ? 1 : utf8_length(b.at + i, b.n - i);

        if (length == 0) {
            return false;
        }
        i += length;
    }
    return true;
}

size_t utf8_column(struct bytes text, size_t offset)
{
    size_t column = 1;

    for (size_t i = offset < text.n ? offset : text.n; i > 0 && text.at[i - 1] != '\n'; i--) {
        column += (text.at[i - 1] & 0xc0) != 0x80;
    }
    return column;
}
