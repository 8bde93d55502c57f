// The owner's one step when a node will be off for a while: he confirms that it is off. With
// quorum, that frees the addresses that wait for it. Without, this node recovers, and the others
// rejoin by themselves when they return.

import { ask, mayChange } from "./ask.js";
import { h } from "./dom.js";
import { nodeName, nodeTitle } from "./nodes.js";
import { askToRecover } from "./recovery.js";
import { state } from "./state.js";
import { propose, tell } from "./tell.js";
import { listed } from "./words.js";

/** @returns {number[]} the other voters that this node cannot reach */
function lost() {
  /** @type {{ node: number, role: string, self: boolean, fresh: boolean }[]} */
  const members = state.status.members;
  return members.filter((m) => m.role === "voter" && !m.self && !m.fresh).map((m) => m.node);
}

/**
 * Lists the unreachable nodes, also removed ones, for which unused addresses stay held.
 * @returns {{ node: number, removed: boolean }[]}
 */
export const awaitedNodes = () => state.status.unvouched
  .filter((/** @type {{ reachable: boolean, off: boolean }} */ n) => !n.reachable && !n.off);

export const mayGoOn = () => Boolean(state.status.outage?.may_go_on);

/** Returns the node of the button without quorum: the one that is off, or 0 for several. */
const onlyLost = () => (lost().length === 1 ? lost()[0] : 0);

/** @param {number} node 0 for several */
const label = (node) => (node ? `${nodeTitle(node)} is off` : "The others are off");

/** @param {number} node */
const whenBack = (node) => (node
  ? `Connect ${nodeName(node)} to the network before you switch it on. It then rejoins by itself.`
  : "Connect the others to the network before you switch them on. They then rejoin by themselves.");

/**
 * Returns the dialog, which is the same with quorum and without, except for its `effect`.
 * @param {number[]} nodes
 * @param {string} effect
 */
function question(nodes, effect) {
  const who = listed(nodes.map(nodeName));
  const isOne = nodes.length === 1;
  return {
    title: `${isOne ? "Is" : "Are"} ${who} switched off?`,
    verb: `Yes, ${isOne ? "it is" : "they are"} off`,
    says: [
      h("p", {}, h("b", {}, `Be sure that ${who} ${isOne ? "is" : "are"} switched off, and not `
        + "only cut off, or two clients may get the same address.")),
      effect,
    ],
  };
}

/** @param {number} node */
const confirmWithoutQuorum = (node) => askToRecover({
  ...question(lost(), "This node restarts within seconds, and you sign in again. It then serves "
    + `without ${listed(lost().map(nodeName))}, and you can make changes.`),
  then: whenBack(node),
  off: lost(),
  sequel: { job: "off", node, words: "your work", isForNow: true },
});

/** @param {number} node */
const confirmWithQuorum = (node) => propose({
  ...question([node], `Some unused addresses wait for ${nodeName(node)}, because it may be giving `
    + "them out. An hour from now, new clients can get them."),
  isGrave: true,
  async act() {
    await ask(`/v1/nodes/${node}:off`, { method: "POST", body: {} });
    return { told: `You have confirmed that ${nodeName(node)} is off.` };
  },
});

/**
 * A job of jobs.js. Its node is the one that is off, or 0 if several have taken the quorum along.
 * @type {import("./jobs.js").Job}
 */
export const off = {
  label,
  isOffered: (node) => (mayGoOn()
    ? (node ?? 0) === onlyLost()
    : mayChange("admin") && awaitedNodes().some((n) => n.node === node)),
  start: (node) => (mayGoOn() ? confirmWithoutQuorum(node) : confirmWithQuorum(node)),
  goOn: () => tell("This node accepts changes again."),
};

/**
 * Returns the node of the button that has to be pressed before a job is offered, or else null.
 * @param {{ name: string, node: number }} job
 * @returns {?number}
 */
export function offBefore({ name, node }) {
  if (!["recover", "replace", "remove"].includes(name)) {
    return null;
  }
  if (mayGoOn()) {
    return onlyLost();
  }
  return off.isOffered(node) ? node : null;
}
