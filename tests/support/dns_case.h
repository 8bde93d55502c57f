#ifndef TEST_DNS_CASE_H
#define TEST_DNS_CASE_H

#include "server/config/settings_file.h"
#include "server/services/dns/answer/answer.h"

/*
 * Fixture for the DNS server's tests: settings with zones of every kind, and a few named clients.
 *
 * In office.example: anna (192.168.1.100), two (.101 and .102), many (64 addresses), b (.103).
 */
struct dns_case {
    struct settings_file *file;
    struct zones *zones;
    struct answer_rows rows;
};

/* Returns the fixture, which is made at the first call. */
const struct dns_case *dns_case(void);

#endif
