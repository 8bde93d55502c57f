// Lists the nodes' scheduled backups, and downloads a backup of the cluster.

import { Refused, Unable } from "./ask.js";
import { h } from "./dom.js";
import { nodeTitle } from "./nodes.js";
import { keyHeader } from "./session_key.js";
import { act, tell } from "./tell.js";
import { ago, prose, sentence } from "./words.js";

const KEPT_MS = 60000; // the browser needs the file's URL until it has begun to save it

/**
 * A member of `members` in GET /v1/status.
 * @typedef {object} Member
 * @property {number} node
 * @property {boolean} self
 * @property {number} backup_saved_ms its last scheduled backup that succeeded; 0: none
 * @property {boolean} backup_failed
 */

/**
 * The parts of GET /v1/status that this module reads.
 * @typedef {object} Status
 * @property {string} cluster
 * @property {Member[]} members
 * @property {string | null} backup_error of this node
 * @property {boolean} backups_sealed
 * @property {string | null} backups_account
 * @property {boolean} backups_declined
 * @property {object[]} missing_secrets
 * @property {boolean} majority
 * @property {{backups: string | null}} verdict
 */

let isSaving = false;

/**
 * Saves the snapshot only when it is complete. With a plain link, the browser would also save an
 * error under the name of a backup.
 * @param {string} path
 * @param {string} name
 */
async function fetchSnapshot(path, name) {
  const answer = await fetch(path, { cache: "no-store", headers: keyHeader });
  if (!answer.ok) {
    const problem = await answer.json();
    throw answer.status === 401 ? new Refused(problem.detail) : new Unable(problem, answer.status);
  }
  const href = URL.createObjectURL(await answer.blob());
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
  return { told: `${name} is saved.` };
}

/**
 * @param {string} path
 * @param {string} name of the file
 */
export async function download(path, name) {
  if (isSaving) {
    return;
  }
  isSaving = true;
  tell("Fetching the backup.", null, true);
  await act(() => fetchSnapshot(path, name), "No backup was saved. ");
  isSaving = false;
}

/** @param {string} cluster */
export function downloadNew(cluster) {
  const name = `${cluster}-${new Date().toISOString().replace(/[-:]|\.\d+/g, "")}.snapshot`;
  return download("/v1/snapshot", name);
}

/** @param {Member} m */
const hasRun = (m) => m.backup_failed || m.backup_saved_ms > 0;

/** @param {Member} m */
function lampOf(m) {
  if (m.backup_failed) {
    return "silent";
  }
  return hasRun(m) ? "" : "paused";
}

/**
 * @param {Member} m
 * @param {string | null} error
 */
function row(m, error) {
  const saved = m.backup_saved_ms > 0 ? ["Last backup ", ago(m.backup_saved_ms)] : "No backup yet";
  const failure = m.self && error ? `the last attempt failed: ${error}` : "the last attempt failed";
  return h("li", {},
    h("div", { class: "pair" },
      h("b", {}, h("i", { class: `lamp ${lampOf(m)}` }), nodeTitle(m.node)),
      h("span", { class: "quiet" }, saved)),
    m.backup_failed && h("p", { class: "refusal" }, sentence(failure)));
}

/**
 * What the part shows; the page is drawn anew when this changes.
 * @param {Status} status
 */
export function backupFacts(status) {
  return [status.backup_error, status.backups_sealed, status.backups_account,
    status.backups_declined, status.missing_secrets, status.verdict.backups,
    status.members.map((m) => [m.backup_saved_ms, m.backup_failed])];
}

/**
 * Says when each node made its last scheduled backup.
 * @param {Status} status
 */
export const lastBackups = (status) => (status.verdict.backups
  ? h("p", {}, prose(status.verdict.backups))
  : h("ul", { class: "card receivers" }, status.members.map((m) => row(m, status.backup_error))));
