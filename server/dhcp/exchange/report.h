#ifndef EXCHANGE_REPORT_H
#define EXCHANGE_REPORT_H

#include "base/log.h"

/* Sets the level of the log lines of renewals, for the whole process. It is LOG_INFO at first. */
void exchanges_log_renewals_at(enum log_level level);

#endif
