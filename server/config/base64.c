#include "server/config/base64.h"

#include <openssl/evp.h>
#include <string.h>

constexpr int GROUP_DIGITS = 4;
constexpr int GROUP_OCTETS = 3;

bool base64_decode(const char *text, struct writer *out)
{
    for (size_t rest = strlen(text); rest > 0;) {
        const size_t n_digits = rest < GROUP_DIGITS ? rest : GROUP_DIGITS;
        uint8_t group[] = "====", again[GROUP_DIGITS + 1], octets[GROUP_OCTETS];

        memcpy(group, text, n_digits);
        text += n_digits;
        rest -= n_digits;

        const int n = GROUP_OCTETS - (group[2] == '=') - (group[3] == '=');

        /* OpenSSL decodes leniently, so compare with what it would encode. */
        if (EVP_DecodeBlock(octets, group, GROUP_DIGITS) != GROUP_OCTETS ||
            EVP_EncodeBlock(again, octets, n) != GROUP_DIGITS ||
            memcmp(again, group, GROUP_DIGITS) != 0 || (n < GROUP_OCTETS && rest > 0)) {
            return false;
        }
        writer_bytes(out, bytes_of(octets, (size_t)n));
    }
    return true;
}

void base64_encode(struct bytes b, char *out)
{
    (void)EVP_EncodeBlock((uint8_t *)out, b.at, (int)b.n);
}

bool base64_is_secret(const char *text)
{
    struct writer nowhere = writer_of(nullptr, 0);

    return text[0] != '\0' && strlen(text) % GROUP_DIGITS == 0 && base64_decode(text, &nowhere);
}
