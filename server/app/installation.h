#ifndef SERVER_APP_INSTALLATION_H
#define SERVER_APP_INSTALLATION_H

#include "proto/peer.h"

/* How this node is installed. It tells its peers, so that advice fits a node that is down. */

enum installation installation_detect(void);

/* Returns whether the log may be a router's, which keeps only its last thousand lines or so. */
bool installation_has_short_log(void);

/* Returns whether the server is started again whatever its exit code, as by an engine or procd. */
bool installation_always_restarts(void);

/* Returns whether the systemd timer of the daily backups is enabled. */
bool installation_has_backup_timer(void);

#endif
