// The recovery of a node without quorum, alone or as the first step of another job. It restarts the
// node and ends its sessions, so the browser remembers what is left to do.

import { ask, may, mayChange } from "./ask.js";
import { h } from "./dom.js";
import { nodeName } from "./nodes.js";
import { state } from "./state.js";
import { act, ASKS, explain, propose } from "./tell.js";
import { exact, listed, prose, sentence, span } from "./words.js";

/**
 * @typedef {object} Recovery
 * @property {number} number
 * @property {string} window_from
 * @property {number} probes_s
 * @property {{ node: number, address: string }[]} absent
 *
 * @typedef {object} Plan the answer of GET /v1/recovery
 * @property {?string} obstacle
 * @property {boolean} too_early
 * @property {boolean} under_way
 * @property {boolean} raises_level
 * @property {boolean} ipv6
 * @property {?string} kept
 * @property {boolean} stands_back
 * @property {?string} risk
 * @property {?Recovery} next
 * @property {?Recovery} last
 *
 * @typedef {object} Sequel what follows the recovery
 * @property {string} job its name in jobs.js
 * @property {number} node
 * @property {string} words that name it, such as "the removal of node 2"
 * @property {boolean} [isForNow] the other nodes will come back
 */

const KEY = "recovering"; // not for one tab alone, because a sign-in link opens another
const REMEMBERED_MS = 60 * 60 * 1000;
const RESTART_MS = 60 * 1000;
const EARLY_POLLS = 20;
const POLL_MS = 500;

/** @returns {?{ before: number, until: number, sequel: ?Sequel }} */
function pending() {
  const asked = JSON.parse(localStorage.getItem(KEY));
  return Date.now() < asked?.until ? asked : null;
}

/**
 * Waits while the node is still looking for the others.
 * @returns {Promise<Plan>}
 */
async function loadPlan() {
  let plan = await ask("/v1/recovery");
  for (let i = 0; i < EARLY_POLLS && plan.too_early; i++) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    plan = await ask("/v1/recovery");
  }
  return plan;
}

/**
 * Says what the recovery can lose.
 * @param {Plan} plan
 */
function lossesOf({ next, kept, stands_back: standsBack, raises_level: raises, ipv6 }) {
  const losses = [
    next && "Nothing is lost, unless another node went on working without this one after "
      + `${exact(next.window_from)}. For ${span(next.probes_s * 1000)}, this node checks that an `
      + "address is unused before a client gets it.",
    next && ipv6 && "A delegated prefix is protected only if its router answers or has renewed it.",
    kept && "It starts from the data that it had when it was replaced. All later changes are lost.",
    standsBack && "Whatever the other cluster has stored is lost.",
    raises && "This also finishes the upgrade, so upgrade the other nodes before they return.",
  ];
  return h("p", { class: "quiet" }, losses.filter(Boolean).join(" "));
}

/**
 * Says what the recovery does to clients.
 * @param {Plan} plan
 */
function consequences({ next }) {
  const others = listed(next?.absent.map((m) => `${nodeName(m.node)} at ${m.address}`) ?? []);
  return [
    state.status.is_witness
      ? "This node is a witness: it will answer no client, and will stop the servers when they "
        + "return. Recover a server instead, unless all of them have lost their data."
      : "This node restarts as a cluster of one, with its leases and settings. Clients keep their "
        + "addresses, and get no answer during the restart.",
    h("p", {}, h("b", {},
      `If ${others || "another node"} ${next?.absent.length > 1 ? "are" : "is"} only cut off, `
      + "two clients may get the same address.")),
  ];
}

/**
 * Asks once, and has the node recover. It refuses if `off` are no longer the unreachable nodes.
 * @param {{ title: string, verb: string, then: string, says?: unknown[], off?: number[],
 *   sequel?: Sequel }} question
 */
export const askToRecover = ({ title, verb, then, says, off, sequel = null }) => act(async () => {
  const plan = await loadPlan();
  if (plan.obstacle) {
    explain("This node cannot recover now", h("p", {}, prose(sentence(plan.obstacle))));
    return;
  }
  const recover = async () => {
    const body = { others_are_off: true, for_now: Boolean(sequel?.isForNow), off: off?.join() };
    /** @type {Plan} */
    const { last } = await ask("/v1/recovery", { method: "POST", body });
    const asked = { before: last?.number ?? 0, until: Date.now() + REMEMBERED_MS, sequel };
    localStorage.setItem(KEY, JSON.stringify(asked));
    explain("This node restarts", h("p", { role: "status" }, "You may have to sign in again."));
    return ASKS;
  };
  // One of two has every change.
  const isWhole = sequel?.isForNow && plan.next?.absent.length === 1 && !plan.raises_level;
  const all = [...says ?? consequences(plan), ...isWhole ? [] : [lossesOf(plan)], then,
    ...plan.risk ? [plan.risk] : []];
  propose({ title, says: all, verb, isGrave: true, act: recover });
});

/** Returns whether the node is silent because this browser has just asked it to recover. */
export const isRestarting = () => Date.now() < pending()?.until - REMEMBERED_MS + RESTART_MS;

/** Says on the sign-in page why the session has ended. */
export function recoveryNote() {
  const asked = pending();
  return asked && h("p", { role: "status" },
    `This node has restarted. Sign in to go on with ${asked.sequel?.words ?? "the recovery"}.`);
}

/**
 * Reports the end of a recovery that this browser has asked for, once.
 * @returns {Promise<?Sequel>} what is left to do
 */
export async function endRecovery() {
  const asked = may("admin") && pending();
  /** @type {?Plan} */
  const plan = asked && await ask("/v1/recovery").catch(/** @returns {null} */ () => null);
  if (!plan || plan.under_way || pending()?.until !== asked.until) {
    return null;
  }
  const hasRecovered = plan.last?.number > asked.before;
  if (hasRecovered && !mayChange("admin")) {
    return null;
  }
  localStorage.removeItem(KEY);
  if (!hasRecovered) {
    explain("This node has not recovered", h("p", {}, "It keeps its data. Its log says why."));
  } else if (asked.sequel?.isForNow
    || plan.last.absent.some(({ node }) => node === asked.sequel?.node)) {
    return asked.sequel;
  } else {
    explain("This node has recovered", h("p", {}, "It is a cluster of one, and has quorum.",
      plan.last.absent.length > 0 && " Rejoin the other nodes before you start them, or replace "
        + "or remove them."));
  }
  return null;
}
