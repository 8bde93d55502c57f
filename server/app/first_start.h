#ifndef SERVER_APP_FIRST_START_H
#define SERVER_APP_FIRST_START_H

/*
 * Finds this host's node.yaml. Without one, the server waits in the set-up mode until the set-up
 * page, $LEASEHOLD_JOIN or a command has written it; SIGTERM and SIGINT exit the process meanwhile.
 * Under systemd it also exits, to be started again, if that file is outside the data directory.
 * Returns the path, or NULL after logging why the host cannot be set up.
 */
const char *first_start_find_config(void);

#endif
