// Works out what stays of a reservation when its client is no longer static.

const QUEUE_TAG = "rate-limit."; // the queue was for the address

/**
 * @typedef {import("./static.js").Reservation & {families: string, hostname: ?string,
 *   comment: ?string, tags: ?string, options: ?string, classes: ?string, boot_file: ?string}} Row
 */

/**
 * Returns the words to change in a reservation, or null if it then says nothing. A host name
 * counts for a client that was seen, unless it is for IPv6 alone and one for IPv4 gives the same.
 * @param {{reservations: Row[], seen_at: ?string}} m
 * @param {Row} r
 */
export function withoutAddresses(m, r) {
  const isCopy = r.families === "ipv6"
    && m.reservations.some((other) => other.families !== "ipv6" && other.hostname === r.hostname);
  const tags = r.tags?.split(" ").filter((tag) => !tag.startsWith(QUEUE_TAG)) ?? [];
  const saysMore = r.options || r.classes || r.boot_file || r.comment || tags.length > 0
    || (r.hostname && m.seen_at && !isCopy);
  // Without an IPv6 part, a DUID beside the MAC address would be required in IPv4 too.
  const noDuid = r.families !== "ipv6" && r.hw_address && r.reserved6 && { duid: "" };
  return saysMore ? { address: "", address6: "", prefixes: "", tags, ...noDuid } : null;
}
