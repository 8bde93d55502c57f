#ifndef SERVER_CTL_OUTPUT_DURATION_H
#define SERVER_CTL_OUTPUT_DURATION_H

/* Durations for people. */

enum { CTL_DURATION_MAX = 48 };

/* Writes @seconds in its two largest units, like "3 h 20 min". Returns @out. */
const char *ctl_format_duration(long long seconds, char out[CTL_DURATION_MAX]);

#endif
