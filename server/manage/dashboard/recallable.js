// Shows the addresses of ended leases as free, because new clients get them.

/**
 * @template {{used: number, free: number, recallable: number}} T
 * @param {T} use a network, subnet or pool as the API counts it
 * @returns {T} a copy in which they count as free instead of used
 */
export function endedAsFree(use) {
  return { ...use, used: use.used - use.recallable, free: use.free + use.recallable };
}
