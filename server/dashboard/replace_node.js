// "Replace node". The survivor of a pair has no quorum to invite a successor, so it first recovers.
// That restarts it and ends its sessions, and the browser remembers what is left to do.

import { addNode } from "./add_node.js";
import { ask, may, mayChange } from "./ask.js";
import { button, h } from "./dom.js";
import { state } from "./state.js";
import { ASKS, explain, propose } from "./tell.js";

/**
 * @typedef {object} Member
 * @property {number} node
 * @property {string} address
 * @property {string} role
 * @property {boolean} self
 * @property {boolean} fresh
 */

const KEY = "replacing"; // not for one tab alone, because a sign-in link opens another
const REMEMBERED_MS = 60 * 60 * 1000;

/**
 * Returns the unreachable other voter, if this node is one of two and has no quorum.
 * @returns {Member | undefined}
 */
function lostPartner() {
  const { status } = state;
  /** @type {Member[]} */
  const members = status.members;
  const others = members.filter((m) => !m.self && m.role === "voter");
  const isLeft = status.is_voter && !status.majority && !status.fenced && !status.stands_back;
  return isLeft && others.length === 1 && !others[0].fresh ? others[0] : undefined;
}

/**
 * Returns the node for whose replacement this browser has asked for a recovery, or 0.
 * @returns {number}
 */
function pending() {
  const { node = 0, until = 0 } = JSON.parse(localStorage.getItem(KEY) ?? "{}");
  return Date.now() < until ? node : 0;
}

/** @param {Member} partner */
function askToRecover({ node, address }) {
  /** @type {Member[]} */
  const members = state.status.members;
  const standbys = members.filter((m) => !m.self && m.node !== node);
  propose({
    title: `Is node ${node} off for good?`,
    says: [
      "This node then restarts as a cluster of one, with its leases and settings, and shows the "
        + "line with which the new node joins. Clients keep their addresses, and get no answer "
        + "during the restart.",
      `If node ${node} at ${address} is only cut off, two clients may get the same address.`,
      ...standbys.map((m) => h("p", {}, "Afterwards, take the standby in again: ",
        h("code", {}, `leasehold node rejoin ${m.node}`))),
    ],
    verb: "It is off for good",
    isGrave: true,
    async act() {
      await ask("/v1/recovery", { method: "POST", body: { others_are_off: true } });
      localStorage.setItem(KEY, JSON.stringify({ node, until: Date.now() + REMEMBERED_MS }));
      explain(`Replace node ${node}`,
        h("p", { role: "status" }, "This node restarts. You may have to sign in again."));
      return ASKS;
    },
  });
}

/**
 * Returns the button for a node, if that is dead and the user can replace it now.
 * @param {number} node
 * @param {string} [kind] of the button
 * @returns {HTMLElement | false}
 */
export function replaceButton(node, kind = "") {
  const { status } = state;
  /** @type {Member[]} */
  const known = [...status.members, ...status.former_members];
  const isDead = known.some((m) => m.node === node && !m.self && !m.fresh);
  const isOffered = mayChange("admin") ? isDead : may("admin") && lostPartner()?.node === node;
  const replace = () => {
    const partner = lostPartner();
    return partner?.node === node ? askToRecover(partner) : addNode("server", node);
  };
  return status.invites && isOffered && button(`Replace node ${node}`, replace, kind);
}

/**
 * Returns the button for an alert that a replacement ends.
 * @param {{ kind?: string, node?: number }} alert
 * @param {string} [kind] of the button
 * @returns {HTMLElement | false}
 */
export function replaceButtonOf(alert, kind = "") {
  if (alert.kind === "no-majority") {
    return replaceButton(lostPartner()?.node ?? 0, kind);
  }
  return alert.kind === "node-not-rejoined" && replaceButton(alert.node, kind);
}

/** Says on the sign-in page why the session has ended. */
export const replacingNote = () => pending() > 0 && h("p", { role: "status" },
  `This node has restarted. Sign in to go on with the replacement of node ${pending()}.`);

/** Shows the join line once the node is back from its recovery. Call it after each status. */
export async function resumeReplacing() {
  const node = pending();
  if (node === 0 || !may("admin")) {
    return;
  }
  /** @type {?{ under_way: boolean, last: ?{ absent: { node: number }[] } }} */
  const recovery = await ask("/v1/recovery").catch(() => null);
  const isAbsent = recovery?.last?.absent.some((one) => one.node === node);
  if (!recovery || recovery.under_way || (isAbsent && !mayChange("admin")) || pending() !== node) {
    return;
  }
  localStorage.removeItem(KEY);
  if (isAbsent) {
    await addNode("server", node);
  } else if (lostPartner()?.node === node) {
    explain(`Node ${node} is not replaced`,
      h("p", {}, "This node has not recovered, and keeps its data. Its log says why."));
  }
}
