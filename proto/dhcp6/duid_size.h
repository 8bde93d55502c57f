#ifndef PROTO_DHCP6_DUID_SIZE_H
#define PROTO_DHCP6_DUID_SIZE_H

/* The octets of a DUID (duid.h), for headers that must not know the messages of DHCP. */
enum {
    DUID_MIN = 3, /* its type, and one octet more */
    DUID_MAX = 130,
};

#endif
