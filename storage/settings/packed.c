#include "storage/settings/packed.h"

#include <stdlib.h>
#include <string.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "base/err.h"

enum { LEVEL = 6 }; /* ten times slower than the level of snapshots, but rarely needed */

/* Maps the zstd error @n to ERR_NOMEM, or else to @otherwise. */
static int verdict_of(size_t n, int otherwise)
{
    return ZSTD_getErrorCode(n) == ZSTD_error_memory_allocation ? ERR_NOMEM : otherwise;
}

int packed_make(struct put_settings_command *c, uint8_t **ret_memory)
{
    size_t n = c->document.n + c->source.n;
    uint8_t *plain = NULL;
    uint8_t *packed = NULL;
    size_t n_packed = 0;

    *ret_memory = NULL;
    if (n + c->changes.n <= PUT_SETTINGS_MAX) {
        return 0;
    }
    if (n > SETTINGS_MAX || c->changes.n > PUT_SETTINGS_MAX) {
        return PACKED_TOO_LARGE;
    }
    plain = malloc(n);
    packed = malloc(PUT_SETTINGS_MAX);
    if (plain == NULL || packed == NULL) {
        free(plain);
        free(packed);
        return ERR_NOMEM;
    }
    memcpy(plain, c->document.at, c->document.n);
    memcpy(plain + c->document.n, c->source.at, c->source.n);
    n_packed = ZSTD_compress(packed, PUT_SETTINGS_MAX - c->changes.n, plain, n, LEVEL);
    free(plain);
    if (ZSTD_isError(n_packed)) { /* usually: the output does not fit */
        free(packed);
        return verdict_of(n_packed, PACKED_TOO_LARGE);
    }
    c->packed = bytes_of(packed, n_packed);
    c->packed_document = (uint32_t)c->document.n;
    c->document = c->source = bytes_of(NULL, 0);
    *ret_memory = packed;
    return 0;
}

int packed_open(struct put_settings_command *c, uint8_t **ret_memory)
{
    unsigned long long n = ZSTD_getFrameContentSize(c->packed.at, c->packed.n);
    uint8_t *plain = NULL;
    size_t n_plain = 0;
    struct bytes all;

    *ret_memory = NULL;
    /* zstd reports an unknown size as a huge number */
    if (n > SETTINGS_MAX || c->packed_document > n) {
        return PACKED_MALFORMED;
    }
    plain = malloc((size_t)n + 1);
    if (plain == NULL) {
        return ERR_NOMEM;
    }
    n_plain = ZSTD_decompress(plain, (size_t)n, c->packed.at, c->packed.n);
    if (n_plain != n) {
        free(plain);
        return verdict_of(n_plain, PACKED_MALFORMED);
    }
    all = bytes_of(plain, (size_t)n);
    c->document = bytes_slice(all, 0, c->packed_document);
    c->source = bytes_slice(all, c->packed_document, (size_t)n);
    c->packed = bytes_of(NULL, 0);
    c->packed_document = 0;
    *ret_memory = plain;
    return 0;
}
