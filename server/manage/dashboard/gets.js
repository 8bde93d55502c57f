// Draws what clients will get, for the set-up and for the review of a change.

import { h, icon } from "./dom.js";
import { plural } from "./words.js";

const AS_IS = { translate: "no" };
const UNSCROLLED_MAX = 6;

/**
 * @typedef {object} Subnet IPv6 has no gateway here
 * @property {string} network
 * @property {string} subnet
 * @property {boolean} ready
 * @property {string[]} pools
 * @property {string[]} [excluded]
 * @property {number} [reservations]
 * @property {number} [global_reservations]
 * @property {string} [gateway]
 * @property {string} [dns]
 * @property {string} [lease_time]
 *
 * @typedef {object} Change
 * @property {string} network
 * @property {string} subnet
 * @property {number} subnets that have this change
 * @property {string} clients
 * @property {string} what
 * @property {string} had
 * @property {string} has
 * @property {boolean} risky
 *
 * @typedef {{ changes?: Change[], changes_are_all?: boolean }} Changes
 * @typedef {{ notes?: unknown[], warnings?: unknown[], harms?: unknown[] }} Judgement
 * @typedef {Changes & Judgement & { subnets?: Subnet[] }} Forecast
 */

/** @type {(label: string, value?: string) => unknown} */
const fact = (label, value) => value !== undefined
  && [h("dt", {}, label),
    h("dd", value ? AS_IS : { class: "none" }, value || "none")];

/** @param {Subnet} s */
function subnetCard(s) {
  const pools = s.pools.map((pool) => h("div", {}, pool));
  return h("div", { class: `gets ${s.ready ? "ready" : "lacking"}` },
    h("p", { class: "settled" }, icon(s.ready ? "good" : "warning"),
      h("span", AS_IS, h("b", {}, s.network), " ", h("span", { class: "quiet" }, s.subnet))),
    h("dl", { class: "facts" },
      h("dt", {}, "Addresses"),
      h("dd", {},
        pools, pools.length === 0 && !s.reservations && h("div", { class: "none" }, "No pool"),
        s.excluded?.length > 0 && h("div", {}, `except ${s.excluded.join(", ")}`),
        s.reservations > 0 &&
          h("div", {}, pools.length > 0 ? "and " : "only ", plural(s.reservations, "reservation")),
        s.global_reservations > 0 &&
          h("div", {}, `${plural(s.global_reservations, "client")} registered in all networks`)),
      fact("Gateway", s.gateway), fact("DNS", s.dns), fact("Lease time", s.lease_time)));
}

/** @type {(label: string, cards: HTMLElement[]) => unknown} */
const scrolled = (label, cards) => (cards.length <= UNSCROLLED_MAX ? cards
  : h("div", { class: "many", tabindex: 0, role: "group", "aria-label": label }, cards));

/** @param {Subnet[]} subnets */
export const cardsOf = (subnets) => scrolled("Subnets",
  [...subnets].sort((a, b) => Number(a.ready) - Number(b.ready)).map(subnetCard));

/** @param {Change[]} changes for the same clients */
function changeCard(changes) {
  const [{ network, subnet, subnets, clients, risky }] = changes;
  return h("div", { class: `gets change ${risky ? "lacking" : ""}` },
    h("p", { class: "settled" }, risky && icon("warning"), h("span", {},
      h("b", AS_IS, network), " ", h("span", { class: "quiet", ...AS_IS }, subnet),
      subnets > 1 && ` and ${plural(subnets - 1, "more subnet")}`,
      clients && h("span", { class: "whose", ...AS_IS }, clients))),
    h("dl", { class: "facts" }, changes.map((c) => [h("dt", {}, c.what),
      h("dd", {}, h("span", { class: "quiet" }, c.had), " \u2192 ",
        h("b", { class: c.risky && "alarm" }, c.has))])));
}

/** @param {Changes} result */
export function changesOf({ changes = [], changes_are_all: areAll }) {
  /** @type {Map<string, Change[]>} */
  const groups = new Map();
  for (const change of changes) {
    const key = [change.network, change.subnet, change.subnets, change.clients].join(" ");
    groups.set(key, [...groups.get(key) ?? [], change]);
  }
  return [scrolled("Changes", [...groups.values()].map(changeCard)),
    !areAll && h("p", {}, "More may change: there is too much to compare or list it all.")];
}

/** @param {Forecast} forecast */
export const isRisky = ({ changes = [], harms = [] }) =>
  harms.length > 0 || changes.some((change) => change.risky);

/**
 * Continues a headline that speaks only of addresses.
 * @param {Forecast} forecast
 */
export function caveatOf(forecast) {
  const { changes = [], notes = [], warnings = [] } = forecast;
  if (isRisky(forecast)) {
    return ", but a change may do harm";
  }
  if (notes.length + warnings.length > 0) {
    return `, but check ${plural(notes.length + warnings.length, "warning")}`;
  }
  return changes.length > 0 ? `; ${plural(changes.length, "value changes", "values change")}` : "";
}

/** @param {Forecast} forecast */
export function getsOf(forecast) {
  const { changes = [], subnets = [] } = forecast;
  return changes.length + subnets.length === 0 && forecast.changes_are_all
    ? h("p", { class: "quiet" }, "No change was found in the addresses, options or lease times.")
    : [h("h3", {}, "What clients will get"), changesOf(forecast), cardsOf(subnets)];
}
