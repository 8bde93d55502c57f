#ifndef IO_LINK_NEWS_H
#define IO_LINK_NEWS_H

#include <stdbool.h>

/*
 * Link news - whether an interface or an address of this machine has changed (rtnetlink)
 *
 * It takes one system call to learn that nothing has, and twenty to read all again (link.h).
 */
struct link_news;

/* Follows the addresses of @family, AF_INET or AF_INET6. NULL: the kernel does not tell. */
struct link_news *link_news_new(int family);
struct link_news *link_news_free(struct link_news *n);

/* Returns whether something has changed since the last call; true if @n is NULL. */
bool link_news_take(struct link_news *n);

#endif
