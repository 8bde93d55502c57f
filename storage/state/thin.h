#ifndef STORAGE_STATE_THIN_H
#define STORAGE_STATE_THIN_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Thin - chooses the rows that go first from a list that is too long, so that what is rare stays
 *
 * Pure. A row goes the sooner, the more newer ones its group has; of equal ones the oldest. So a
 * group with few rows loses none before the others have as few.
 */
enum { THIN_MAX = 4096 };

struct thin_row {
    uint64_t number, group;
    unsigned weight; /* 1, or more for what matters less */
    unsigned rank;   /* is found here: the higher, the sooner it goes */
};

/*
 * Writes the numbers of the @excess rows that go into @out, in their order. @n is at most THIN_MAX;
 * the oldest rows come first. With @keeps_first, the first of a group counts as if only one were
 * newer.
 */
void thin(struct thin_row *rows, unsigned n, unsigned excess, bool keeps_first, uint64_t *out);

#endif
