#ifndef SERVER_JSON_ITEMS_H
#define SERVER_JSON_ITEMS_H

#include "base/bytes.h"

/*
 * Cuts the text of a JSON array into its elements, or that of an object into its members, without
 * parsing them. jansson parses only whole texts, whose tree takes seven times their memory.
 */

/* Sets *@ret_items to what stands between @open at the beginning of @text and its partner at the
 * end, white space aside. Returns false if either is missing. */
[[nodiscard]] bool items_open(struct bytes text, char open, struct bytes *ret_items);

/* Moves the next item from @items to *@ret_item. Returns false at the end. An item is not checked,
 * and is empty where a comma is too many. */
[[nodiscard]] bool items_next(struct bytes *items, struct bytes *ret_item);

/* These read a list whose end is not known yet. items_take() returns the unchecked item with which
 * @text begins. items_skip() returns true if @text begins with @mark, white space aside. Both move
 * @text behind what they have found. */
struct bytes items_take(struct bytes *text);
bool items_skip(struct bytes *text, char mark);

/* Returns true if @text stands for itself between the quotes of a JSON string, and is ASCII. */
bool items_is_plain(struct bytes text);

/* Returns the length of the longest beginning of @text that is plain. */
size_t items_plain_length(struct bytes text);

#endif
