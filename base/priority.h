#ifndef BASE_PRIORITY_H
#define BASE_PRIORITY_H

/*
 * Priority - which thread goes first when two want a core (docs/internals/DECISIONS.md)
 *
 * The calls are about the calling thread, and need no privilege. Where the kernel does not know
 * them, everything works, and clients wait longer beside operators.
 */

/*
 * For the thread that answers clients. Its slice of 0.1 ms lets Linux 6.12 and newer run it before
 * a thread in the middle of a longer slice. Threads that it makes afterwards inherit that: make
 * those first that shall stand behind.
 */
void priority_take(void);

/* For a thread that takes work off the loop: as heavy, but it interrupts nobody when it wakes. */
void priority_follow(void);

/* For threads that answer operators: nicer than those above, for the rest of their lives. */
void priority_give(void);

/*
 * For each row of a long work beside the loop. Now and then it lets pass who waits for this core:
 * the kernel's worker that ends a write of the log would wait for milliseconds. The work takes at
 * most twice as long by this.
 */
void priority_let_pass(void);

#endif
