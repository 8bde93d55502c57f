// The jobs of an admin on the nodes, by name: when each is offered, and what it asks. Any page can
// show their buttons.

import { addNode } from "./add_node.js";
import { ask, may, mayChange } from "./ask.js";
import { at, button, h } from "./dom.js";
import { nodeName, nodeTitle } from "./nodes.js";
import { awaitedNodes, off, offBefore } from "./off.js";
import { isBarred, serveAnyway } from "./old_data.js";
import { askToRecover, endRecovery } from "./recovery.js";
import { state } from "./state.js";
import { ASKS, act, explain, propose } from "./tell.js";
import { prose } from "./words.js";

/**
 * @typedef {object} Member
 * @property {number} node
 * @property {string} role
 * @property {boolean} self
 * @property {boolean} fresh
 * @property {boolean} refused
 * @property {boolean} witness
 *
 * @typedef {object} Job
 * @property {(node: number) => string} label
 * @property {(node: number) => boolean} isOffered to an admin
 * @property {(node: number) => unknown} start
 * @property {(node: number) => unknown} [goOn] after a recovery that `start` has asked for
 */

/** @type {(list: Member[], node: number) => Member | undefined} */
const find = (list, node) => list.find((m) => m.node === node && !m.self);

/** @param {number} node another member, or one from before a recovery */
const other = (node) => find([...state.status.members, ...state.status.former_members], node);

/** Returns the unreachable other voter, if this node is one of two and has no quorum; else 0. */
function lostPartner() {
  const { status } = state;
  /** @type {Member[]} */
  const members = status.members;
  const others = members.filter((m) => !m.self && m.role === "voter");
  const isLeft = status.is_voter && !status.majority && !status.fenced && !status.stands_back;
  return isLeft && others.length === 1 && !others[0].fresh ? others[0].node : 0;
}

/** @param {number} node */
const isPartner = (node) => node > 0 && node === lostPartner();

/**
 * The survivor of a pair has no quorum for a change of its members, so it first recovers.
 * @param {import("./recovery.js").Sequel} sequel
 * @param {string} then
 */
const recoverFirst = (sequel, then) => askToRecover(
  { title: `Is ${nodeName(sequel.node)} off for good?`, verb: "It is off for good", then, sequel });

/** @type {(path: string, told: string, method?: string) => Promise<{ told: string }>} */
const change = (path, told, method = "POST") =>
  ask(`/v1/nodes/${path}`, { method, body: method === "POST" ? {} : undefined })
    .then(() => ({ told }));

/** @type {Job} */
const recover = {
  label: () => "Recover this node",
  isOffered: () => !state.status.verdict.may_change && !state.status.starting,
  start: () => askToRecover({
    title: "Are all other nodes off?",
    verb: "They are off: recover",
    then: "Afterwards, you can rejoin, replace or remove each of them.",
  }),
};

/** @type {Job} */
const replace = {
  label: (node) => `Replace ${nodeName(node)}`,
  isOffered: (node) => state.status.invites
    && (mayChange("admin") ? Boolean(other(node)) && !other(node).fresh : isPartner(node)),
  start: (node) => (isPartner(node)
    ? recoverFirst({ job: "replace", node, words: `the replacement of ${nodeName(node)}` },
      "Afterwards, you get the line with which the new node joins.")
    : replace.goOn(node)),
  goOn: (node) => addNode("server", node),
};

/**
 * A request that is repeated after the node has arrived is refused, but has what it wants.
 * @param {number} node
 */
function requestRejoin(node) {
  const told = `${nodeTitle(node)} is taken in again. Start it, unless it runs.`;
  return change(`${node}:rejoin`, told).catch(async (error) => {
    const member = error.status === 409 && find((await ask("/v1/status")).members, node);
    if (member && member.fresh && !member.refused) {
      return { told };
    }
    throw error;
  });
}

/** @type {Job} */
const rejoin = {
  label: (node) => `Rejoin ${nodeName(node)}`,
  isOffered: (node) => mayChange("admin") && Boolean(other(node)?.refused
    || find([...state.status.former_members, ...state.status.rivals], node)),
  start(node) {
    const isRival = Boolean(find(state.status.rivals, node));
    propose({
      title: `Rejoin ${nodeName(node)}?`,
      says: [
        `${nodeTitle(node)} gets the leases and settings of this cluster, and serves when it has `
          + "caught up. The clients of this cluster keep their addresses.",
        isRival
          ? "It gives up its own cluster. What only that has stored is lost, so its clients may "
            + "lose their addresses."
          : "Start it only where it can reach this node, or it may serve as a second cluster.",
      ],
      verb: "Rejoin",
      isGrave: isRival,
      act: () => requestRejoin(node),
    });
  },
};

const WIPE = "Wipe its disk before it is ever switched on again, or it could give out addresses "
  + "that are in use.";

/** @param {number} node */
const requestRemoval = (node) =>
  change(`${node}`, `${nodeTitle(node)} is removed. ${WIPE}`, "DELETE");

/** @type {Job} */
const remove = {
  label: (node) => `Remove ${nodeName(node)}`,
  isOffered: (node) => (mayChange("admin") ? Boolean(other(node)) : isPartner(node)),
  start: (node) => (isPartner(node)
    ? recoverFirst({ job: "remove", node, words: `the removal of ${nodeName(node)}` },
      `Afterwards, ${nodeName(node)} is removed for good. ${WIPE}`)
    : propose({
      title: `Remove ${nodeName(node)} for good?`,
      says: [
        other(node)?.witness
          ? "Clients notice nothing, but fewer nodes may fail afterwards."
          : "Clients keep their addresses, and renew them at the other servers. A network that "
            + "only this node reaches is no longer served.",
        `${nodeTitle(node)} can never come back. ${WIPE}`,
      ],
      verb: "Remove for good",
      isGrave: true,
      act: () => requestRemoval(node),
    })),
  goOn(node) {
    /** @type {HTMLDialogElement} */ (at("ask")).close();
    return act(() => requestRemoval(node));
  },
};

/** @type {Job} */
const finishUpgrade = {
  label: () => "Finish the upgrade",
  isOffered: () =>
    mayChange("admin") && state.status.feature_level_possible > state.status.feature_level,
  start: () => propose({
    title: "Finish the upgrade",
    says: [
      "Clients keep their addresses, and are served throughout.",
      "This turns on the functions and the defaults of the new version. Afterwards, no node can go "
        + "back to an older one.",
    ],
    verb: "Finish the upgrade",
    isGrave: true,
    async act() {
      const { note } = await ask("/v1/upgrade:finish", { method: "POST" });
      if (!note) {
        return { told: "The upgrade is finished." };
      }
      explain("The upgrade is finished", h("p", {}, prose(note)));
      return ASKS;
    },
  }),
};

/** @type {Record<string, Job>} */
const JOBS = {
  recover, replace, rejoin, remove, off, "for-now": off, "finish-upgrade": finishUpgrade,
  "serve-anyway": serveAnyway,
};

/**
 * Returns the button of a job, if the user can do that now.
 * @param {string} name in JOBS
 * @param {number} [node]
 * @param {string} [kind] of the button
 * @returns {HTMLElement | false}
 */
export function jobButton(name, node = 0, kind = "") {
  const job = JOBS[name];
  return may("admin") && job.isOffered(node)
    && button(job.label(node), () => job.start(node), kind);
}

/** Which jobs are offered for which node. A page with their buttons is drawn anew with this. */
export function jobFacts() {
  const { members, former_members: former, rivals } = state.status;
  return [...members, ...former, ...rivals, ...awaitedNodes()]
    .map(({ node }) => Object.values(JOBS).map((job) => Boolean(job.isOffered(node))));
}

/**
 * Returns the buttons of all jobs that the user can do to a node now. While he can confirm that
 * it is off, the graver jobs wait for that.
 * @param {number} node
 */
export function jobButtonsOfNode(node) {
  const isSelf = node === state.status.node;
  return (isSelf ? ["off", "recover"] : ["off", "rejoin", "replace", "remove"])
    .filter((name) => !isBarred({ name }) && offBefore({ name, node }) === null)
    .map((name) => jobButton(name, isSelf ? 0 : node)).filter(Boolean);
}

/**
 * Returns the first of an alert's jobs that is one of these, and that the user can do now. Its
 * place is taken by the confirmation that a node is off, if that comes first.
 * @param {import("./advice.js").Job[]} jobs
 */
export const firstOffered = (jobs = []) => jobs
  .map((job) => (offBefore(job) === null ? job : { ...job, name: "off", node: offBefore(job) }))
  .find(({ name, node }) => may("admin") && !isBarred({ name }) && JOBS[name]?.isOffered(node));

/** Goes on with a job once the node is back from its recovery. Call it after each status. */
export async function resumeJob() {
  const sequel = await endRecovery();
  return sequel && JOBS[sequel.job].goOn(sequel.node);
}
