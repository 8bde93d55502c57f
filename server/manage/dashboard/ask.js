// Asks the node. Over HTTPS the browser adds the cookie of the session, which no script can read.

import { afterClick } from "./busy.js";
import { keyHeader } from "./session_key.js";
import { state } from "./state.js";

const PATIENCE_MS = 20000;

export class Refused extends Error {} // nobody is signed in

// In the node's own words; later it may be. `problem` is the whole answer.
export class Unable extends Error {
  constructor(problem, status) {
    super(problem.detail);
    this.status = status;
    this.problem = problem;
  }
}

/**
 * @type {(path: string, how?: {method?: string, body?: any, headers?: object, signal?: AbortSignal,
 *   patienceMs?: number}) => Promise<any>}
 */
export async function ask(path, { method = "GET", body, headers = {}, signal, patienceMs = PATIENCE_MS } = {}) {
  const patience = AbortSignal.timeout(patienceMs);
  const answer = await fetch(path, {
    method,
    body: body === undefined || typeof body === "string" || body instanceof Blob ? body : JSON.stringify(body),
    headers: { "Content-Type": "application/json", ...keyHeader, ...headers }, // which no other site can send
    cache: "no-store",
    signal: signal && AbortSignal.any ? AbortSignal.any([signal, patience]) : patience,
  }).catch((error) => {
    if (!patience.aborted || method === "GET" || path === "/v1/sql") throw error;
    throw new Error("No result came in time. A change may still take effect: check before you try again.");
  });
  // A proxy refuses a large upload with a page of its own. Its other errors mean that the node is away.
  const said = await answer.json().catch((error) => {
    if (answer.status !== 413) throw error;
    return { detail: "the reverse proxy refuses a request of this size" };
  });
  await afterClick(); // most answers are drawn
  if (answer.status === 401 || answer.status === 429) throw new Refused(said.detail);
  if (!answer.ok) throw new Unable(said, answer.status);
  return said;
}

// Asks the views, and returns their rows as objects.
export async function sql(text) {
  const { columns, rows } = await ask("/v1/sql", { method: "POST", body: { sql: text } });
  return rows.map((row) => Object.fromEntries(columns.map((name, i) => [name, row[i]])));
}

// A change of what was seen as `version`; somebody else may have been faster.
export const ifMatch = (version) => ({ "If-Match": `"${version}"` });

/* --- what the person may do --- */

const ROLES = ["none", "read", "operate", "admin"];
export const access = { name: "", role: "none", networks: null, from_provider: false, account: "" };
export const learnRole = async () => Object.assign(access, await ask("/v1/access"));
export const may = (needed) => ROLES.indexOf(access.role) >= ROLES.indexOf(needed);
// A change also needs quorum. mayChange() is false for a role that is limited to some networks.
export const mayChange = (needed) => may(needed) && state.status.verdict.may_change && !access.networks;
export const mayChangeSome = () => may("operate") && state.status.verdict.may_change;
export const mayChangeIn = (network) => mayChangeSome() && (!access.networks || access.networks.split(",").includes(network));
