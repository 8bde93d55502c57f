#ifndef SERVER_CTL_COMMON_PAUSE_H
#define SERVER_CTL_COMMON_PAUSE_H

/* The pause between two polls of a node. */

/* Sleeps for @ms, or until a signal is handled. */
void ctl_pause(unsigned ms);

#endif
