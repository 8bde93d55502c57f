#ifndef SERVER_EXCHANGE_LENDING_H
#define SERVER_EXCHANGE_LENDING_H

#include "server/dhcp/exchange/exchange.h"
#include "server/dhcp/policy/loans.h"

/* Returns whether a lasting run serves known and reserved clients even if it can no longer change
 * its file of loans. */
bool exchanges_may_lend_unsaved(const struct exchanges *x);

/* Returns the loans, for display. A change of one marks its lease row as changed. */
const struct loans *exchanges_loans(const struct exchanges *x);

#endif
