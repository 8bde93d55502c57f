#ifndef STORAGE_NAMES_ROW_H
#define STORAGE_NAMES_ROW_H

#include "base/ip.h"
#include "proto/command.h"

/*
 * Name row - an address with its name in DNS: one row of the table `dns_record`
 *
 * A plain value; its bytes are lent by the table until that changes. An address has at most one
 * row that is not LEAVING. A renewal changes none.
 */
enum name_state {
    NAME_LIVE = 1, /* the address has this name */
    NAME_LEAVING,  /* it had, and a DNS server may still have the records */
    NAME_SILENT,   /* nobody answered at the address: without a name until its client is back */
    NAME_UNWANTED, /* its client wants none, or said nothing that makes one */
} __attribute__((packed));

enum name_source {
    NAME_OF_CLIENT = 1,     /* what the client of the lease calls itself */
    NAME_OF_RESERVED_LEASE, /* the host name of its reservation, while the lease lasts */
    NAME_OF_RESERVATION,    /* the same, with or without a lease */
} __attribute__((packed));

/* What the DNS server of the settings knows of a row. */
enum name_dns {
    NAME_DNS_NONE,    /* there is no such server: the nodes answer */
    NAME_DNS_WAITS,   /* it is to be written; of a LEAVING row: to be removed */
    NAME_DNS_DONE,    /* it is there */
    NAME_DNS_TAKEN,   /* somebody else has the name there, and this row gets no other */
    NAME_DNS_NO_ZONE, /* the server does not have the zone */
} __attribute__((packed));

/* The first octet of an identity or a machine: the identifier types of RFC 4701 3.3, and ours. */
enum name_mark {
    NAME_MARK_HARDWARE,  /* hardware type and address follow */
    NAME_MARK_CLIENT_ID, /* option 61 */
    NAME_MARK_DUID,
    NAME_MARK_ADDRESS, /* of a machine alone: nothing but the row's address tells it from others */
};

enum { NAME_MARK_MAX = 1 + CLIENT_KEY_MAX };

/* The `lease_slot` of every lease of IPv6: their places differ from node to node. */
#define NAME_SLOT6 UINT32_MAX

#define NAME_NUMBERS                                                                            \
    uint64_t version;           /* of this wish alone: grows in the order of the log, from 1 */ \
    struct instant since;       /* the address has this name */                                 \
    struct instant waits_since; /* NAME_DNS_WAITS */                                            \
    uint32_t number;            /* 1: the bare name; 2: with "-2" */                            \
    uint32_t lease_slot;        /* lease_table_number() of the lease that has the name, or 0 */ \
    struct seconds lease;       /* how long that was when it got the name; 0: there was none */ \
    enum name_state state;                                                                      \
    enum name_source source;                                                                    \
    enum name_dns dns;                                                                          \
    uint8_t n_refused; /* names of which the server has said that somebody else has them */

struct name_numbers {
    NAME_NUMBERS
};

enum { NAME_TEXTS = 6 };

struct name_row {
    union {
        struct {
            NAME_NUMBERS
        };
        struct name_numbers numbers;
    };

    union {
        struct {
            struct bytes address; /* 4 or 16 octets, in the order of the wire */
            struct bytes label;   /* empty when UNWANTED */
            struct bytes zone;
            struct bytes wanted;   /* the label that its client asks for */
            struct bytes machine;  /* all addresses of one machine share a name */
            struct bytes identity; /* of which its DHCID is made (dhcid.h) */
        };
        struct bytes texts[NAME_TEXTS];
    };
};

/* True when this program could have written @row. */
bool name_row_is_sound(const struct name_row *row);

#endif
