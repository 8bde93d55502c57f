// Draws who answers whom: a box for each node, a cable from each server, and across these a line
// for each network, with its relays. It has no legend, so whatever is not well is said in words.

import { h, icon, link, to } from "./dom.js";
import { nodeName, nodeTitle } from "./nodes.js";
import { judgementOf, lookOf, rankChip } from "./verdict.js";
import { servers, witnesses } from "./witness.js";
import { listed, plural, sentence } from "./words.js";

/**
 * @typedef {object} Turn a server in a network
 * @property {number} node
 * @property {string} health
 * @property {string} serves
 * @property {?string} seen
 * @property {?string} seen6
 * @property {boolean} doubtful
 * @property {boolean} answers
 * @property {number} threshold_ms
 * @property {string} text
 * @property {?string} remark that text without its delay
 *
 * @typedef {object} Relay
 * @property {string} address
 * @property {boolean} refused
 * @property {boolean} silent
 * @property {{node: number, reached: string}[]} reaches
 *
 * @typedef {object} Service
 * @property {string} network
 * @property {boolean} awaits_relay
 * @property {number} servers how many answer there
 * @property {Relay[]} relays
 * @property {Turn[]} nodes
 *
 * @typedef {import("./verdict.js").Status & {service: Service[], service_unlisted: number,
 *   refused_relays: {address: string, network: ?string}[], former_members: any[]}} Status
 */

const RELAYS_SHOWN = 3;
const NETWORKS_NAMED = 3;

/** @type {Record<string, string>} */
const SIGNS = { well: "tick", limited: "mark", failed: "cross" };

/**
 * Returns how a cable meets a network: one of SIGNS, "waiting", or "apart" if it does not.
 * @param {Status} status
 * @param {Turn} turn
 */
function jointOf(status, { node, health, serves, doubtful }) {
  const { absent, answers } = judgementOf(status, node);
  if (absent && serves === "no") {
    return "apart";
  }
  if (health === "idle") {
    return serves === "no" ? "apart" : "waiting";
  }
  if (health === "critical") {
    return "failed";
  }
  const isAlone = !status.majority && answers && serves !== "no" && !doubtful;
  return health === "ok" || isAlone ? "well" : "limited";
}

/** @type {(status: Status, relay: Relay) => number[]} the running nodes that it does not reach */
const missedBy = (status, { reaches }) => reaches
  .filter((r) => r.reached === "no" && !judgementOf(status, r.node)?.absent).map((r) => r.node);

/** @type {(status: Status, relay: Relay) => string} */
function faultOf(status, relay) {
  const missed = missedBy(status, relay).map(nodeName);
  if (relay.refused) {
    return "is refused";
  }
  return missed.length > 0 ? `does not reach ${listed(missed)}` : "";
}

/**
 * One of two relays may have failed with a node, if they run on one router.
 * @type {(status: Status, relay: Relay) => boolean}
 */
const seemsDown = ({ verdict }, relay) => relay.silent && verdict.nodes.some((n) => n.absent);

/** @param {{address: string, fault: string, isSilent?: boolean}[]} relays */
function relayBox(relays) {
  const all = [...relays].sort((a, b) => Number(!a.fault) - Number(!b.fault)
    || a.address.localeCompare(b.address, "en", { numeric: true }));
  const shown = all.slice(0, all.length > RELAYS_SHOWN ? RELAYS_SHOWN - 1 : RELAYS_SHOWN);
  return h("span", { class: `relays ${all[0].fault && "limited"}` },
    all.length > 1 ? "relays " : "relay ",
    h("span", {},
      shown.map(({ address, fault, isSilent }) => (isSilent && !fault
        ? h("span", { class: "quiet" }, "silent: ", h("s", {}, address))
        : h(fault ? "b" : "span", {}, `${address} ${fault}`))),
      all.length > shown.length && h("span", {}, `and ${all.length - shown.length} more`)));
}

/** @type {(status: Status, service: Service) => any} */
const relaysOf = (status, { relays, awaits_relay: isAwaited }) => (relays.length > 0
  ? relayBox(relays.map((relay) => ({
    address: relay.address, fault: faultOf(status, relay), isSilent: seemsDown(status, relay) })))
  : isAwaited && h("span", { class: "relays waiting" }, "no relay yet"));

/** @type {(status: Status, turn: Turn) => boolean} */
const isUnheard = (status, turn) => jointOf(status, turn) === "waiting"
  && (turn.seen ?? turn.seen6) === "nothing" && (turn.seen6 ?? turn.seen) === "nothing";

/**
 * Says once for all networks what their empty rings mean.
 * @type {(status: Status, shown: Service[]) => string[]}
 */
function unheardOf(status, shown) {
  /** @type {Map<string, string[]>} */
  const nodesIn = new Map();
  for (const { node } of servers(status.members)) {
    const networks = shown.filter((s) => !s.awaits_relay
      && s.nodes.some((turn) => turn.node === node && isUnheard(status, turn)));
    const place = networks.length > NETWORKS_NAMED
      ? plural(networks.length, "network")
      : listed(networks.map((s) => s.network));
    nodesIn.set(place, [...nodesIn.get(place) ?? [], nodeName(node)]);
  }
  return [...nodesIn].filter(([place]) => place)
    .map(([place, names]) =>
      sentence(`${listed(names)} ${names.length > 1 ? "have" : "has"} not yet heard a client `
        + `connect in ${place}`));
}

/**
 * Says in words what a sign alone would leave open. Nodes with the same words share a sentence,
 * which names none if it holds for all that are there.
 * @param {Status} status
 * @param {Service} service
 */
function notesOf(status, { nodes, relays, awaits_relay: isAwaited }) {
  const missed = relays.flatMap((relay) => missedBy(status, relay));
  const present = nodes.filter((turn) => !judgementOf(status, turn.node).absent);
  const running = nodes.filter((turn) => jointOf(status, turn) !== "apart");
  const odd = running.filter((turn) => {
    const joint = jointOf(status, turn);
    return joint !== "well" && !missed.includes(turn.node) && !(isAwaited && joint === "waiting")
      && !isUnheard(status, turn);
  });
  /** @param {Turn} turn */
  const wordsOf = (turn) => turn.remark ?? turn.text;
  return [...new Set(odd.map(wordsOf))].map((text) => {
    const turns = odd.filter((turn) => wordsOf(turn) === text);
    const names = listed(turns.map((turn) => nodeName(turn.node)));
    return sentence(present.every((turn) => turns.includes(turn)) ? text : `${names}: ${text}`);
  });
}

/**
 * The sign of a server that leaves the clients to an earlier one is hollow.
 * @type {(status: Status, turn: Turn, all: Turn[]) => HTMLElement}
 */
function joint(status, turn, all) {
  const look = jointOf(status, turn);
  const isLater = all.some((other) => other.answers && other.threshold_ms < turn.threshold_ms);
  const kind = `joint ${look} ${look === "well" && isLater ? "ready" : ""}`;
  const words = `${nodeTitle(turn.node)}: ${look === "well" ? "answers " : ""}${turn.text}`;
  return h("span", { class: kind, role: "img", title: words }, SIGNS[look] && icon(SIGNS[look]));
}

/** @type {(status: Status, service: Service) => HTMLElement} */
function line(status, service) {
  const { network, servers: nServers, awaits_relay: isAwaited } = service;
  const cables = servers(status.members).map((m) => m.node);
  const nodes = [...service.nodes].sort((a, b) => cables.indexOf(a.node) - cables.indexOf(b.node));
  const isUnserved = nServers === 0 && status.verdict.tone === "red";
  const notes = notesOf(status, service);
  return h("li", { class: `${isUnserved ? "failed" : ""} ${isAwaited ? "waiting" : ""}` },
    h("span", { class: "path" },
      link(network, to("networks", network), "segment"), relaysOf(status, service)),
    nodes.map((turn) => joint(status, turn, nodes)),
    notes.length > 0 && h("small", {}, notes.join(" ")));
}

/** @param {{address: string}} relay whose address fits no network */
const stray = ({ address }) => h("li", { class: "stray" },
  h("span", { class: "path" }, relayBox([{ address, fault: "fits no network: refused" }])));

/**
 * @param {{node: number, rank?: ?string, witness?: boolean}} member
 * @param {{look: string, text: string}} condition
 * @param {number} [place] of its cable, from the left
 */
const box = (member, { look, text }, place) => h("li", { class: `box ${look}`, vars: { place } },
  icon("box"),
  h("span", {}, h("b", {}, nodeTitle(member.node)), " ", rankChip(member)),
  h("small", {}, text));

/**
 * @param {Status} status
 * @param {number} [most] networks; the node lists those with a fault first
 */
export function whoAnswers(status, most) {
  /** @type {(node: number) => {look: string, text: string}} */
  const condition = (node) =>
    ({ look: lookOf(status, node), text: judgementOf(status, node).text });
  const cabled = servers(status.members);
  const others = [...witnesses(status.members).map((m) => box(m, condition(m.node))),
    ...status.former_members.map((m) => box(m, { look: "off", text: "Has not rejoined" }))];
  const shown = status.service.slice(0, most);
  const rest = status.service.length + status.service_unlisted - shown.length;
  const strays = status.refused_relays.filter((relay) => !relay.network).slice(0, RELAYS_SHOWN);
  return h("div", { class: "card who-answers", vars: { cables: cabled.length } },
    h("div", { class: "wiring" },
      h("ul", { "class": "boxes", "aria-label": "Servers" },
        cabled.map((m, place) => box(m, condition(m.node), place))),
      h("ul", { "class": "segments", "aria-label": "Their networks" },
        shown.map((service) => line(status, service)), strays.map(stray)),
      rest > 0 && h("p", {},
        link(`and ${plural(rest, "more network")}`, most ? "cluster" : "networks"))),
    unheardOf(status, shown).map((words) => h("p", { class: "quiet unheard" }, words)),
    others.length > 0 && h("ul", { "class": "others", "aria-label": "Other nodes" }, others));
}
