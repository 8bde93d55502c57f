#ifndef SIM_DATABASE_H
#define SIM_DATABASE_H

#include <sys/types.h>

#include "sim/random.h"

/* The nodes' SQLite files: their directory, and their loss or corruption while a node is down. */

void database_remove(const char *path);

/* Overwrites random bytes of the file, if it exists. */
void database_damage(const char *path, struct random *random);

/* Makes a directory for the databases of this process, in /dev/shm if possible. Writes its path to
 * @ret_path, which has @n bytes. */
void database_make_dir(char *ret_path, size_t n);

/* Removes @dir with all files in it, including databases that were moved aside. */
void database_remove_dir(const char *dir);

/* Removes the directory that the aborted process @pid has left, if any. */
void database_forget_process(pid_t pid);

#endif
