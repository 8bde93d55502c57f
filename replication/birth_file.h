#ifndef REPLICATION_BIRTH_FILE_H
#define REPLICATION_BIRTH_FILE_H

/*
 * The file `birth` in the data directory, which tells a node that its data may be old
 * (docs/internals/PROTOCOL.md, A pair that serves alone).
 *
 * Its first line has the file's own birth time in seconds, or 0 if the file system gives none, and
 * an `enum suspicion`. No program can set a birth time, so in a copy the two times differ. Each
 * start writes a new file, which also shows up a copy from before that start that was written over
 * the present files.
 *
 * A tool like rsync leaves this file alone if it is unchanged, and replaces only the others. So two
 * more lines have the birth times of the files that every new lease changes anyway. Such a file was
 * put back if it has another birth time now, and was modified before it was born.
 */
#define BIRTH_FILE_NAME "birth"

/* A sign that a node's data may be old. With one, a node of a pair that starts alone waits for the
 * operator. The file stores these numbers. */
enum suspicion {
    SUSPICION_NONE,
    SUSPICION_COPY,      /* the data directory is a copy */
    SUSPICION_FOREIGN,   /* a node of another cluster has been at its partner's address */
    SUSPICION_OVERRULED, /* the operator lets it serve in spite of such a node */
    SUSPICIONS,
};

/* Returns the sign of old data that the file in @dir has saved, or that its birth time gives. That
 * is SUSPICION_NONE if the file is missing or damaged. A copy is detected only if both times are
 * known. */
enum suspicion birth_file_read(const char *dir);

/* Replaces the file, and logs a failure. May run on any thread. */
void birth_file_write(const char *dir, enum suspicion suspicion);

#endif
