// Shows the witnesses: nodes that store the leases and vote, but answer no clients.

import { h } from "./dom.js";

/**
 * A member of `members` in GET /v1/status.
 * @typedef {object} Member
 * @property {number} node
 * @property {boolean} witness
 * @property {?string} [rank] "main" or "backup"
 * @property {boolean} fresh it is reachable
 * @property {number} round_trip_ms between it and the node that was asked; 0: not known
 */

/**
 * The backup servers come last, also where a main server is the newer member.
 * @param {Member[]} members
 */
export const servers = (members) => members.filter((m) => !m.witness)
  .sort((a, b) => Number(a.rank === "backup") - Number(b.rank === "backup"));

/** @param {Member[]} members */
export const witnesses = (members) => members.filter((m) => m.witness);

/**
 * Returns the round trip to a witness in words, or "". It is rounded, so that jitter does not
 * redraw the page.
 * @param {Member} m
 */
export function roundTrip(m) {
  if (!m.witness || !m.fresh || !m.round_trip_ms) {
    return "";
  }
  const ms = Math.round(m.round_trip_ms / 10) * 10;
  return ms === 0 ? "Round trip under 5 ms" : `Round trip about ${ms} ms`;
}

/**
 * Draws the witnesses apart from the servers, or nothing if there is none.
 * @param {Member[]} members
 * @param {(m: Member) => Element} card
 */
export function witnessSection(members, card) {
  const list = witnesses(members);
  return list.length > 0 && h("section", {},
    h("h2", { class: "label" }, list.length === 1 ? "Witness" : "Witnesses"),
    h("ul", { class: "cards witnesses" }, list.map(card)));
}
