#include <stdio.h>
#include <string.h>

#include "server/import/plan/dns.h"

/* Writes the `names` sections of network.yaml. */

/* Writes a single name as a scalar, and several as a list. */
static void write_some(struct yaml_out *y, const char *key, const struct plan_name *list)
{
    if (list != nullptr && list->next == nullptr) {
        yaml_out_pair(y, key, list->name);
    } else {
        plan_write_names(y, key, list);
    }
}

static void write_records(struct yaml_out *y, const struct plan *p, const char *zone)
{
    bool is_open = false;

    for (const struct plan_dns_record *r = p->dns.records; r != nullptr; r = r->next) {
        char name[256];

        if (r->zone == nullptr || strcmp(r->zone, zone) != 0) {
            continue;
        }
        if (!is_open) {
            yaml_out_text(y, "records");
            yaml_out_map(y, YAML_OUT_BLOCK);
            is_open = true;
        }
        (void)snprintf(
            name, sizeof name, "%.*s", (int)(strlen(r->name) - strlen(zone) - 1), r->name);
        if (r->addresses != nullptr) {
            write_some(y, name, r->addresses);
        } else {
            yaml_out_pair(y, name, r->target);
        }
    }
    if (is_open) {
        yaml_out_map_end(y);
    }
}

static bool is_there(const struct plan_dns *dns)
{
    return dns != nullptr && !dns->is_refused;
}

void plan_write_dns(struct yaml_out *y, const struct plan *p, const struct plan_network *network)
{
    const struct plan_dns *dns = network == nullptr ? p->dns.top : network->dns;

    if (network != nullptr && dns == p->dns.top) {
        return;
    }
    if (!is_there(dns)) {
        yaml_out_switch(y, "names", is_there(p->dns.top) ? "no" : nullptr);
        return;
    }
    yaml_out_text(y, "names");
    yaml_out_map(y, YAML_OUT_BLOCK);
    yaml_out_pair(y, "zone", dns->zone);
    write_some(y, "server", dns->servers);
    yaml_out_pair(y, "key", dns->key);
    yaml_out_pair(y, "account", dns->account);
    yaml_out_switch(y, "reverse", dns->reverse);
    yaml_out_pair(y, "ttl", dns->ttl);
    plan_write_names(y, "never", p->dns.never);
    write_records(y, p, dns->zone);
    yaml_out_map_end(y);
}
