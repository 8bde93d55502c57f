#ifndef STORAGE_NAMES_ROW_H
#define STORAGE_NAMES_ROW_H

#include "base/ip.h"
#include "proto/command.h"

/*
 * The DNS name of one address, with its DDNS status: a row of the table `dns_record`.
 *
 * A plain value. Its bytes are borrowed from the name table, and valid until that changes. An
 * address has at most one row that is not LEAVING. A lease renewal changes no row.
 */
enum [[gnu::packed]] name_state {
    NAME_LIVE = 1, /* the address has this name */
    NAME_LEAVING,  /* the name has ended, but a DNS server may still have its records */
    NAME_SILENT,   /* no name until the client is back: it missed a probe, or is elsewhere */
    NAME_UNWANTED, /* the client wants no name, or sent no usable one */
};

enum [[gnu::packed]] name_source {
    NAME_OF_CLIENT = 1,     /* the name that the client sent */
    NAME_OF_RESERVED_LEASE, /* the host name of a reservation, while the lease lasts */
    NAME_OF_RESERVATION,    /* the host name of a reservation, with or without a lease */
};

/* The status of a row on the DNS server that receives the DDNS updates. */
enum [[gnu::packed]] name_dns {
    NAME_DNS_NONE,    /* no DDNS: the nodes answer DNS themselves */
    NAME_DNS_WAITS,   /* an update is pending; for a LEAVING row, a deletion */
    NAME_DNS_DONE,    /* the server has the records */
    NAME_DNS_TAKEN,   /* the name has another owner there, and no other is tried */
    NAME_DNS_NO_ZONE, /* the server is not authoritative for the zone */
};

/* The first octet of `identity` and `machine`: an identifier type of RFC 4701 3.3, or our own. */
enum name_id_type {
    NAME_ID_HARDWARE,  /* hardware type and address follow */
    NAME_ID_CLIENT_ID, /* option 61 */
    NAME_ID_DUID,
    NAME_ID_ADDRESS, /* only in `machine`: the host is known only by the row's address */
};

constexpr int NAME_ID_MAX = 1 + CLIENT_KEY_MAX;

/* The `lease_slot` of every IPv6 lease, because their real slots differ between nodes. */
#define NAME_SLOT6 UINT32_MAX

#define NAME_NUMBERS                                                            \
    uint64_t version;           /* unique; increases in log order, from 1 */    \
    struct instant since;       /* when the address first got this name */      \
    struct instant waits_since; /* since when `dns` is NAME_DNS_WAITS */        \
    uint32_t number;            /* 1: no suffix; 2: the suffix "-2" */          \
    uint32_t lease_slot;        /* lease_table_number() of the lease, or 0 */   \
    struct seconds lease;       /* lease time when it was named; 0: no lease */ \
    enum name_state state;                                                      \
    enum name_source source;                                                    \
    enum name_dns dns;                                                          \
    uint8_t n_refused; /* names that the DNS server refused as taken */

struct name_numbers {
    NAME_NUMBERS
};

constexpr int NAME_TEXTS = 6;

struct name_row {
    union {
        struct {
            NAME_NUMBERS
        };
        struct name_numbers numbers;
    };

    union {
        struct {
            struct bytes address; /* 4 or 16 octets, in network byte order */
            struct bytes label;   /* empty when UNWANTED */
            struct bytes zone;
            struct bytes wanted;   /* the label that the client requested */
            struct bytes machine;  /* identifies the host; its addresses share a name */
            struct bytes identity; /* input of the DHCID (dhcid.h) */
        };
        struct bytes texts[NAME_TEXTS];
    };
};

/* Returns true if @row is self-consistent. */
bool name_row_is_sound(const struct name_row *row);

#endif
