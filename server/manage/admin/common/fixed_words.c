#include "server/manage/admin/common/fixed_words.h"

#include <string.h>

#include "base/own.h"

static const struct {
    enum fixed_part part;
    const char *kind, *phrase;
} released[] = {

#define FIXED(part, kind, phrase) { FIXED_##part, kind, phrase },
#include "server/manage/admin/common/fixed_words.def"
#undef FIXED
};

const char *fixed_words(enum fixed_part part, const char *kind, const char *own)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(released); i++) {
        if (released[i].part == part && strcmp(released[i].kind, kind) == 0) {
            return released[i].phrase;
        }
    }
    return own;
}
