// Shows how the node has judged its cluster. Nothing is judged here.

import { h, link, to } from "./dom.js";
import { isSingle } from "./state.js";
import { servers } from "./witness.js";
import { count } from "./words.js";

/**
 * @typedef {{node: number, health: string, text: string, state?: string,
 *   serves?: string}} Judgement
 * @typedef {{network: string, relayed: boolean, nodes: Judgement[]}} Service
 * @typedef {object} Status the part of GET /v1/status that is shown here
 * @property {number} leader
 * @property {any[]} members
 * @property {{nodes: Judgement[]}} verdict
 * @property {Service[]} service
 * @property {number} service_unlisted
 */

/** @type {Record<string, string>} */
const LAMPS = {
  ok: "", untried: "untried", idle: "paused", warning: "limited", critical: "silent",
};

/** @param {string} health */
export const lamp = (health) => h("i", { class: `lamp ${LAMPS[health]}` });

/**
 * @param {Status} status
 * @param {number} node
 */
export const judgementOf = ({ verdict }, node) => verdict.nodes.find((n) => n.node === node);

/**
 * What the pages show of it; they are drawn anew when this changes.
 * @param {Status} status
 */
export const verdictFacts = (status) =>
  [{ ...status.verdict, refused: 0 }, status.service, status.service_unlisted, status.leader];

/**
 * Draws the nodes above, the networks beside, and in each cell whether the node answers there.
 * @param {Status} status
 * @param {number} [most] networks; with it, the cells have only lamps
 */
export function whoAnswers(status, most) {
  const heading = (/** @type {any} */ { node }) => {
    const { health, state } = judgementOf(status, node);
    return h("th", { scope: "col", class: health }, `Node ${node}`,
      h("small", {}, node === status.leader && health === "ok" && !isSingle() ? "leads" : state));
  };
  const cell = (/** @type {Judgement} */ { health, serves, text }) =>
    h("td", { title: text }, lamp(health === "ok" && serves !== "yes" ? "untried" : health),
      h("small", { class: most && "unseen" }, text));
  const row = (/** @type {Service} */ { network, relayed, nodes }) => h("tr", {},
    h("th", { scope: "row" },
      link(network, to("networks", network)), relayed && h("small", {}, "by relay")),
    nodes.map(cell));
  const shown = status.service.slice(0, most);
  const all = status.service.length + status.service_unlisted;
  return [
    h("table", { class: "who-answers card" },
      h("thead", {}, h("tr", {}, h("td"), servers(status.members).map(heading))),
      h("tbody", {}, shown.map(row))),
    all > shown.length && h("p", { class: "more" },
      link(`All ${count(all)} networks`, most ? "cluster" : "networks")),
  ];
}
