#include <sys/timex.h>

/*
 * Time server - tells one process that NTP keeps its wall clock right (LD_PRELOAD)
 *
 * A node asks the kernel for that, and counts an outage only then. The machine of a test may have
 * no time server. No clock is changed.
 */
int adjtimex(struct timex *state)
{
    state->status = 0;
    state->maxerror = 0;
    return TIME_OK;
}
