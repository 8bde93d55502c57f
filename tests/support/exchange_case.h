#ifndef EXCHANGE_CASE_H
#define EXCHANGE_CASE_H

#include "server/dhcp/policy/decision.h"
#include "support/client.h"

/* Fixture for the component tests of DHCP exchanges: one node, opened afresh for each test. */
extern struct one_node node;

/* cmocka's setup and teardown. Only this node serves; unit/policy/test_responder.c tests
 * failover. */
int exchange_case_setup(void **state);
int exchange_case_teardown(void **state);

/* Returns how many exchanges ended for @reason. */
uint64_t count_of(enum reason reason);

#endif
