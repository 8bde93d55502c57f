#ifndef IMPORT_PLAN_DNS_H
#define IMPORT_PLAN_DNS_H

#include "server/config/yaml_out.h"
#include "server/import/plan/plan.h"

/*
 * Import of the old server's DDNS and local DNS configuration as `names` of the settings.
 *
 * The importers record it as the files have it: a domain per subnet, plus zones, TSIG keys and
 * static records. plan_finalize_dns() turns this into one `names` section per network. DNS names
 * may have upper case and a trailing dot.
 */
struct plan_dns_config {
    unsigned line;
    const char *domain;
    bool is_updated; /* true: DDNS to a DNS server; false: the old server answered queries itself */
    bool without_reverse;
    const char *ttl;        /* a duration; or nullptr */
    const char *advice;     /* how to point the resolver at the nodes, if they answer queries */
    const char *account;    /* in Active Directory, which signs the updates; or nullptr */
    const char *moved_from; /* the domain that had the names, if @domain is another; or nullptr */
};

/* A zone that accepts DDNS updates. The name "*" matches all other zones. */
struct plan_dns_zone {
    struct plan_name *servers; /* in the syntax of network.yaml */
    const char *key;           /* TSIG key name; nullptr: unsigned */
};

struct plan_dns_key {
    struct plan_dns_key *next;
    unsigned line;
    const char *file;             /* as plan_note.file */
    const char *name, *algorithm; /* a nullptr algorithm means hmac-md5 */
    const char *secret;           /* nullptr: missing or unusable in the file */
    bool is_used;
};

struct plan_dns_record {
    struct plan_dns_record *next;
    unsigned line;
    const char *name; /* fully qualified */
    struct plan_name *addresses;
    const char *target; /* CNAME target, instead of addresses */
    const char *zone;   /* the zone that it goes into; nullptr: none */
};

/* A `names` section of the settings. */
struct plan_dns {
    const struct plan_dns_config *config;
    const char *zone;
    const struct plan_name *servers;
    const char *key, *account, *reverse, *ttl; /* nullptr: not set */
    bool is_refused;
};

/* The note for a server that let clients register their names themselves. */
extern const char plan_lost_client_updates[];

/* Sets the DNS configuration of @subnet, which may be nullptr. A later call replaces it. */
void plan_set_dns_config(struct plan *p, struct plan_subnet *subnet, struct plan_dns_config config);

/* Returns the zone @name, and creates it if needed. Returns nullptr when out of memory. */
struct plan_dns_zone *plan_dns_zone(struct plan *p, const char *name);

/* Adds a DNS server to @z; a nullptr @port means 53. A host name in @address is skipped with a note
 * in the import report. */
void plan_add_dns_server(
    struct plan *p, struct plan_dns_zone *z, const char *address, const char *port, unsigned line);

/* Records a TSIG key, unless it has no name. */
void plan_add_dns_key(struct plan *p, struct plan_dns_key key);

/* Adds a static record for @name: A or AAAA if @value is an address, else a CNAME. */
void plan_add_dns_record(struct plan *p, const char *name, const char *value, unsigned line);

/* Forbids clients to register @name. */
void plan_add_dns_never(struct plan *p, const char *name);

/* Returns @name in lower case, without leading or trailing dots. */
const char *plan_dns_name(struct plan *p, const char *name);

/* Returns the domain-name option in effect for @subnet, or nullptr. */
const char *plan_domain_of(const struct plan *p, const struct plan_subnet *subnet);

/* Builds the `names` sections. If @why_not is set, it builds none and reports that reason. An
 * @account signs all updates, in place of the keys and accounts of the files. */
void plan_finalize_dns(struct plan *p, const char *why_not, const char *account);

/* Lets the clients of a domain whose names have moved also search the zone that has them now. */
void plan_add_dns_search(struct plan *p);

/* Reports the manual steps that the remaining sections need. The TSIG secrets will be written to
 * @keys_file; nullptr: nowhere. */
void plan_note_dns_steps(struct plan *p, const char *keys_file);

/* Removes from @dns what validation has rejected at the YAML path @path. Returns its line in the
 * imported file, and describes it in *@ret_what. */
unsigned plan_refuse_dns(
    struct plan *p, struct plan_dns *dns, const char *path, const char **ret_what);

/* Writes the `names` section of @network, or the top-level one if that is nullptr. */
void plan_write_dns(struct yaml_out *y, const struct plan *p, const struct plan_network *network);

#endif
