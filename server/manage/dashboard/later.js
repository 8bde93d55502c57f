// Says which unused addresses new clients cannot get yet, why, and until when.

import { h } from "./dom.js";
import { state } from "./state.js";
import { clock, count, day, plural } from "./words.js";

const MINUTE_MS = 60000;

/** @typedef {{size: number, used: number, free: number, later_at?: string}} Use */

/**
 * Without quorum, alone.js has the words.
 * @param {Use} use
 */
export const freeLater = ({ size, used, free }) => (state.status.majority ? size - used - free : 0);

/**
 * Returns when the first of them is free, if the node knows that.
 * @param {Use[]} networks
 */
function firstAt(networks) {
  const ends = networks.filter((n) => n.later_at).map((n) => Date.parse(n.later_at));
  if (ends.length === 0) {
    return "";
  }
  const at = Math.min(...ends) + MINUTE_MS; // the clock shows no seconds
  return `, the first by ${clock(at)}${day(at) === "Today" ? "" : ` on ${day(at)}`}`;
}

/** @param {Use} use */
export const laterWords = (use) => freeLater(use) > 0 && `, ${count(freeLater(use))} later`;

/**
 * Returns the sentence below a list of networks.
 * @param {Use[]} networks
 */
export function whyLater(networks) {
  const waiting = networks.filter((n) => freeLater(n) > 0);
  const n = waiting.reduce((sum, one) => sum + freeLater(one), 0);
  return n > 0 && h("p", { class: "quiet later" },
    `${plural(n, "more address becomes", "more addresses become")} free later${firstAt(waiting)}. `,
    `A node that is or was away may have given ${n === 1 ? "it" : "them"} out.`);
}
