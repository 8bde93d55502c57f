#ifndef SERVER_ADMIN_LEASES_SEARCH_WORDS_H
#define SERVER_ADMIN_LEASES_SEARCH_WORDS_H

#include <wchar.h>

#include "server/manage/admin/leases/lease_filter.h"

/* Search in text that people wrote, in any script. The process's locale must be UTF-8. */
struct search_words {
    wchar_t letters[LEASE_FILTER_SEARCH_MAX]; /* in lower case; a NUL ends each word */
    size_t n;
};

void search_words_init(const char *typed, struct search_words *ret_words);

/* Returns true if there are words, and each occurs in @text, in any order and letter case. */
bool search_words_are_in(const struct search_words *words, struct bytes text);

/* Orders two texts by their letters in any case. Returns less than 0, 0, or more. */
int search_words_compare(struct bytes one, struct bytes other);

#endif
