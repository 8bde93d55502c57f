// Shows what the node says about a subnet that the draft replaces.

import { toSubnet } from "./address.js";
import { ask } from "./ask.js";
import { h } from "./dom.js";

/**
 * @typedef {{network: string, from: string, to: string, steps: string[]}} Renumbered
 * @typedef {{moved: number, source: string, tried: string, says?: string[], stuck?: string}} Offer
 */

/** Where the addresses were moved last, in case that was a slip. */
let tried = "";

/**
 * Asks what is still in a subnet that the draft has replaced.
 * @param {string} text of the draft
 * @returns {Promise<Offer>}
 */
export const askOffer = (text) => ask(`/v1/settings:renumber?${new URLSearchParams({ tried })}`,
  { method: "POST", body: text, headers: { "Content-Type": "application/yaml" } });

/**
 * @param {Offer} offer
 * @param {(text: string, isComplete: boolean) => void} adopt
 */
export function offerToMove(offer, adopt) {
  const move = () => {
    tried = offer.tried;
    adopt(offer.source, !offer.stuck);
  };
  return offer.says && h("div", { class: "stack" },
    offer.says.map((words) => h("p", {}, words)),
    offer.stuck && h("p", { class: "alarm" }, offer.stuck),
    offer.moved > 0 && h("p", {}, h("button", { id: "move", class: "button main", onclick: move },
      "Move them along")));
}

/** @param {string} subnet */
const subnetOf = (subnet) => ({ subnet, ...toSubnet(subnet) });

/**
 * Returns the subnets of a dry run whose clients must change their addresses.
 * @param {{renumbered?: Renumbered[]}} forecast
 */
export const renumberedIn = ({ renumbered = [] }) => renumbered
  .filter(({ steps }) => steps.length > 0)
  .map((r) => ({ ...r, from: subnetOf(r.from), to: subnetOf(r.to) }));

/**
 * Says, in the review, what moves and what only the owner can do.
 * @param {{renumbered?: Renumbered[]}} forecast
 */
export const stepsOf = (forecast) => renumberedIn(forecast).map(({ network, from, to, steps }) =>
  h("section", { class: "review stack" },
    h("p", {}, `In ${network}, ${from.subnet} becomes ${to.subnet}, with its reservations.`),
    h("h3", {}, "What you must do yourself"),
    h("ol", { class: "to-do" }, steps.map((step) => h("li", {}, step)))));
