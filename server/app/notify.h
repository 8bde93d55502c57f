#ifndef SERVER_APP_NOTIFY_H
#define SERVER_APP_NOTIFY_H

/*
 * Notifies systemd that the server is ready (sd_notify(3), "READY=1").
 *
 * Does nothing if NOTIFY_SOCKET is not set.
 */
void notify_ready(void);

/* The same for a node that only shows its page. `systemctl status` then has the @reason. */
void notify_cannot_serve(const char *reason);
void notify_starting_again(void); /* takes that status back */

#endif
