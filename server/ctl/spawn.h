#ifndef CTL_SPAWN_H
#define CTL_SPAWN_H

/* Spawn - runs another program, without a shell */

/* Runs @words with @out as standard output. Returns the exit status, or -1 if there is none. */
int ctl_spawn(char *const *words, int out);

#endif
