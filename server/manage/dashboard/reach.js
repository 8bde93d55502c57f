// Asks whether a client is on now, and wakes it. Both happen only at a click, and need no quorum.

import { copyButton } from "./add_node.js";
import { access, ask, may } from "./ask.js";
import { button, h } from "./dom.js";
import { nodeTitle } from "./nodes.js";
import { act, close as untell, explain, tell } from "./tell.js";
import { sentence } from "./words.js";

/**
 * @typedef {{address: string, by: ?string, result: string, hw_address: ?string}} Probe
 * @typedef {{text: string, command: ?string}} Packet
 * @typedef {{network: ?string}} Row
 * @typedef {Row & {id: string, hw_address: ?string, leases: Row[], leases6: Row[],
 *   reservations: Row[]}} Machine
 */

/** @type {Record<string, string>} */
const METHODS = { arp: "ARP", nd: "Neighbour discovery", ping: "Ping" };
/** @type {Record<string, string>} */
const RESULTS = { "answers": "answers", "no-answer": "no answer", "other-host": "answered by ",
  "unknown": "cannot tell" };

/** @type {(m: Machine, verb: string) => Promise<any>} */
const send = (m, verb) =>
  ask(`/v1/machines/${encodeURIComponent(m.id)}:${verb}`, { method: "POST" });

/** @param {Probe} p */
const probeRow = (p) => h("li", {}, h("code", {}, p.address), h("div", { class: "quiet" },
  p.by ? [METHODS[p.by], ": ", RESULTS[p.result]] : "Not asked",
  p.result === "other-host" && h("code", {}, p.hw_address)));

/** @param {Machine} m */
async function probe(m) {
  tell("Asking\u2026");
  /** @type {{node: number, text: string, probes: Probe[]}} */
  const { node, text, probes } = await send(m, "probe");
  untell();
  explain("Is it on?", h("p", {}, h("b", {}, text)),
    h("ul", { class: "plain-list" }, probes.map(probeRow)),
    h("small", {}, `${nodeTitle(node)} has asked.`));
}

/** @param {Packet} p */
function packetOf(p) {
  const command = h("pre", { class: "lines" }, p.command);
  return h("div", { class: "stack" }, h("p", {}, sentence(p.text)), p.command && [
    h("p", {}, "Run this on a RouterOS router. Enter its interface in the client's network."),
    command,
    h("p", { class: "row" }, copyButton(command),
      h("small", {}, "This has not run on a real router."))]);
}

/** @param {Machine} m */
async function wake(m) {
  /** @type {{packets: Packet[]}} */
  const { packets } = await send(m, "wake");
  explain("Wake", packets.map(packetOf), h("p", { class: "quiet" },
    "The client wakes only if Wake-on-LAN is turned on in its own settings."));
}

/** @param {Machine} m */
const mayReach = (m) => may("operate") && (!access.networks
  || [m, ...m.leases, ...m.leases6, ...m.reservations]
    .some((row) => access.networks.split(",").includes(row.network)));

/** @param {Machine} m */
export const reachActs = (m) => mayReach(m) && [
  button("Is it on?", () => act(() => probe(m))),
  m.hw_address && button("Wake", () => act(() => wake(m)))];
