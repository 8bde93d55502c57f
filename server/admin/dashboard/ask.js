// Questions to the node. The token is kept for this tab, until it is closed.

const PATIENCE_MS = 20000;
const TOKEN = "leasehold-token";

export class Refused extends Error {} // another token is needed

// In the node's own words; later it may be. `problem` is the whole answer.
export class Unable extends Error {
  constructor(problem, status) {
    super(problem.detail);
    this.status = status;
    this.problem = problem;
  }
}

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;
export const keepToken = (token) => sessionStorage.setItem(TOKEN, token);
export const forgetToken = () => sessionStorage.removeItem(TOKEN);

export async function ask(path, { method = "GET", body, headers = {}, signal } = {}) {
  const patience = AbortSignal.timeout(PATIENCE_MS);
  const token = sessionStorage.getItem(TOKEN);
  const answer = await fetch(path, {
    method,
    body: body === undefined || typeof body === "string" ? body : JSON.stringify(body),
    headers: { ...headers, ...(token ? { Authorization: `Bearer ${token}` } : {}) },
    cache: "no-store",
    signal: signal && AbortSignal.any ? AbortSignal.any([signal, patience]) : patience,
  });
  const said = await answer.json();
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

/* --- what the token may do --- */

const ROLES = ["none", "read", "operate", "admin"];
export const access = { name: "", role: "none" };
export const learnRole = async () => Object.assign(access, await ask("/v1/access"));
export const may = (needed) => ROLES.indexOf(access.role) >= ROLES.indexOf(needed);
