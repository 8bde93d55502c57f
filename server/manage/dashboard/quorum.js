// Shows what this node does without quorum, and for which nodes released addresses wait.

import { may } from "./ask.js";
import { h, link, to } from "./dom.js";
import { nodeName } from "./nodes.js";
import { PAIR_KEY, PAIR_PRICE } from "./pair.js";
import { count, exact, listed, plural, span } from "./words.js";
import { parse, set } from "./yaml.js";

const LISTED = 6;
const MINUTE = "2000-01-01T00:00".length; // of a time; its seconds would redraw the page

/**
 * @typedef {{node: number, reachable: boolean, off: boolean, until: string | null}} Unvouched
 * @typedef {object} Status the part of GET /v1/status that is shown here
 * @property {number} node
 * @property {{serve: string[], renew: string[], headroom_s: number, closed: number,
 *   pair: string | null, long_headroom: boolean, recovered: boolean}} holds
 * @property {{role: string}[]} members
 * @property {{network: string, family: number, left: number}[]} spares
 * @property {{network: string, nodes: {misses_clients: boolean}[]}[]} service
 * @property {Unvouched[]} unvouched
 */

/**
 * Returns the settings with `without-quorum: serve` for all networks. A pair that does not serve
 * alone also gets the headroom for a night.
 * @param {string} settings
 * @param {Status} status
 */
export function servingWithoutQuorum(settings, { members }) {
  const top = parse(settings).value;
  let text = set(settings, ["without-quorum"], "serve");
  const isPair = members.filter((m) => m.role === "voter").length === 2;
  if (isPair && top[PAIR_KEY] !== "yes" && !top.headroom) {
    text = set(text, ["headroom"], "16h");
  }
  for (const [i, network] of (top.networks ?? []).entries()) {
    if (network["without-quorum"] === "renew") {
      text = set(text, ["networks", i, "without-quorum"], "serve");
    }
  }
  return text;
}

/** @param {string} settings */
export const servingAlone = (settings) => set(settings, [PAIR_KEY], "yes");

/** @param {string[]} items */
const some = (items) =>
  listed(items.length > LISTED ? [...items.slice(0, LISTED), "others"] : items);

/**
 * @param {Unvouched} n
 * @param {number} closed
 */
const waitFor = (n, closed) => h("p", {},
  `${plural(closed, "unused address waits", "unused addresses wait")} for ${nodeName(n.node)}`,
  n.until && [" until ", exact(n.until)], ".");

/** @param {Status} status */
export const quorumFacts = ({ holds, spares, unvouched }) =>
  [holds, spares, holds.closed > 0 && unvouched.map((n) => [n.node, n.until?.slice(0, MINUTE)])];

/** @param {Status} status */
export function withoutQuorum({ node, holds, spares, unvouched, service }) {
  const missed = service.filter((s) => s.nodes.some((n) => n.misses_clients)).map((s) => s.network);
  const served = holds.serve.filter((network) => !missed.includes(network));
  const isEverywhere = served.length === holds.serve.length + holds.renew.length;
  const left = spares.map((s) =>
    `${count(s.left)} in ${s.network}${s.family === 6 ? " (IPv6)" : ""}`);
  return h("div", { class: "stack" },
    served.length > 0 && h("p", {},
      `It serves known and reserved clients${isEverywhere ? "" : ` in ${some(served)}`} `,
      holds.pair === "on" ? "with no time limit, also after a power cut. "
        : `within a headroom of ${span(holds.headroom_s * 1000)}. `,
      left.length > 0 && `For new ones, ${nodeName(node)} has these addresses: ${some(left)}.`),
    holds.long_headroom && h("p", { class: "quiet" },
      "To get addresses back sooner when a node fails, remove headroom: 16h from the settings."),
    holds.pair === "on" && h("p", {},
      "Wipe a node that you have replaced, and never start one from an old disk image."),
    holds.pair === "idle" && h("p", { class: "quiet" },
      `The setting ${PAIR_KEY} has no effect unless `,
      holds.serve.length > 0 ? "exactly two nodes vote."
        : "a network serves all clients without quorum."),
    holds.pair === "suggested" && h("p", { class: "row" },
      h("span", {}, "Either node can serve alone with no time limit, also after a power cut. ",
        PAIR_PRICE),
      may("admin")
        && link("Let one node serve alone", to("settings", { part: "all", alone: 1 }), "button")),
    holds.renew.length > 0 && h("p", { class: "row" },
      `It only renews leases${holds.serve.length > 0 ? ` in ${some(holds.renew)}` : ""}.`,
      may("admin")
        && link("Serve all clients", to("settings", { part: "all", serve: 1 }), "button")),
    holds.closed > 0 && unvouched.filter((n) => !(holds.recovered && n.reachable))
      .map((n) => waitFor(n, holds.closed)));
}
