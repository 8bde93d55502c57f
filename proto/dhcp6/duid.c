#include "proto/dhcp6/duid.h"

#include <string.h>

#include "base/reader.h"
#include "proto/option/text.h"

enum {
    TYPE_SIZE = 2,
    UUID_VERSION_AT = TYPE_SIZE + 6,
    UUID_VARIANT_AT = TYPE_SIZE + 8,
};

bool duid_is_valid(struct bytes duid)
{
    return duid.n >= DUID_MIN && duid.n <= DUID_MAX;
}

struct duid duid_of(struct bytes duid)
{
    struct duid kept = { 0 };

    if (duid_is_valid(duid)) {
        kept.n = (uint8_t)duid.n;
        memcpy(kept.octets, duid.at, duid.n);
    }
    return kept;
}

struct bytes duid_bytes(const struct duid *duid)
{
    return bytes_of(duid->octets, duid->n);
}

struct duid duid_of_random(const uint8_t random[DUID_UUID_SIZE])
{
    struct duid duid = {
        .n = TYPE_SIZE + DUID_UUID_SIZE, .octets = { 0, DUID_UUID }
    };

    memcpy(duid.octets + TYPE_SIZE, random, DUID_UUID_SIZE);
    duid.octets[UUID_VERSION_AT] = (uint8_t)(0x40 | (duid.octets[UUID_VERSION_AT] & 0x0f));
    duid.octets[UUID_VARIANT_AT] = (uint8_t)(0x80 | (duid.octets[UUID_VARIANT_AT] & 0x3f));
    return duid;
}

bool duid_parse(const char *text, struct duid *ret_duid)
{
    uint8_t octets[DUID_MAX];
    struct writer w = writer_of(octets, sizeof octets);

    if (!text_parse_hex(strncmp(text, "0x", 2) == 0 ? text + 2 : text, &w) ||
        !duid_is_valid(writer_done(&w))) {
        return false;
    }
    *ret_duid = duid_of(writer_done(&w));
    return true;
}

char *duid_format(struct bytes duid, char *out)
{
    return bytes_format_hex(duid, ':', out, DUID_TEXT_MAX);
}

bool hardware_of_link_layer(uint16_t type, struct bytes address, struct hardware *ret_hardware)
{
    if (type > UINT8_MAX || address.n == 0 || address.n > HARDWARE_ADDRESS_MAX) {
        return false;
    }
    *ret_hardware = (struct hardware){ .type = (uint8_t)type, .n = (uint8_t)address.n };
    memcpy(ret_hardware->address, address.at, address.n);
    return true;
}

bool duid_hardware(struct bytes duid, struct hardware *ret_hardware)
{
    struct reader r = reader_of(duid);
    uint16_t type = reader_u16(&r);
    uint16_t hardware_type = reader_u16(&r);

    if (type == DUID_LINK_LAYER_TIME) {
        (void)reader_u32(&r);
    } else if (type != DUID_LINK_LAYER) {
        return false;
    }
    return !r.overrun && hardware_of_link_layer(hardware_type, r.rest, ret_hardware);
}
