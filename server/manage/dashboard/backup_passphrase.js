// Sets the passphrase under which backups keep accounts, tokens and other secrets, and dismisses
// what a restore without it has left missing.

import { ask, may } from "./ask.js";
import { button, h } from "./dom.js";
import { state } from "./state.js";
import { field, propose } from "./tell.js";
import { naming } from "./verbatim.js";
import { sentence } from "./words.js";

const PATH = "/v1/snapshot/passphrase";

/**
 * The parts of GET /v1/status that this module reads.
 * @typedef {object} Status
 * @property {boolean} backups_sealed
 * @property {string | null} backups_account whose password is the passphrase
 * @property {string | null} backups_former_account with which the passphrase was lost
 * @property {boolean} backups_declined
 * @property {{ kind: string, name: string | null }[]} missing_secrets
 * @property {boolean} majority
 * @property {{ backup_saved_ms: number }[]} members
 */

/** @param {string} passphrase */
async function put(passphrase) {
  await ask(PATH, { method: "PUT", body: { passphrase } });
  return { told: "The passphrase is set. Earlier backups lack it, so download a new one." };
}

/** It is typed twice, because a mistake would show only when all nodes are lost. */
function set() {
  const [first, again] = [0, 1].map(() =>
    h("input", { type: "password", autocomplete: "new-password", required: true }));
  propose({
    title: "Set a passphrase for backups",
    says: ["Backups keep accounts, tokens, receivers, TSIG keys and single sign-on under it. "
      + "Only a restore asks for it.",
    "Take five random words, and write them down. Nobody can read them back."],
    fields: [field("Passphrase", { name: "passphrase" }, first),
      field("The same again", { name: "again" }, again)],
    verb: "Set the passphrase",
    act: async () => {
      if (first.value !== again.value) {
        throw new Error("the two passphrases differ");
      }
      return put(first.value);
    },
  });
}

/** @type {(status: Status) => boolean} */
const hasNeverHadOne = (status) => !status.backups_sealed && !status.backups_declined
  && !status.backups_former_account;

/**
 * Offers an admin who has just signed in to make his password the passphrase.
 * @param {string} password
 */
export function offerPassword(password) {
  const { status } = state;
  if (may("admin") && status?.majority && hasNeverHadOne(status)) {
    propose({
      title: "Keep accounts and receivers in backups?",
      says: ["Backups lack accounts, tokens and receivers, because they have no passphrase. Your "
        + "password can be that, and a restore then asks for it.",
      "On the page Backups, you can set another passphrase, or do without one."],
      verb: "Use my password",
      act: () => put(password),
    });
  }
}

/**
 * Shows what a change of an account means for the backups, until it is closed.
 * @param {{ note?: string }} answer of the node
 * @param {string | Node} told
 */
export const withBackupNote = ({ note }, told) => (note
  ? { told: h("span", {}, told, " ", sentence(note)), stays: true }
  : { told });

/** @param {boolean} hasOne */
function remove(hasOne) {
  propose({
    title: hasOne ? "Remove the passphrase?" : "Do without a passphrase?",
    says: ["Later backups have no accounts, tokens or other secrets. Earlier ones keep theirs."],
    verb: hasOne ? "Remove" : "Do without it",
    isGrave: true,
    act: async () => {
      await ask(PATH, { method: "DELETE" });
      return { told: "Backups have no passphrase now." };
    },
  });
}

/** @param {Status} status */
export function passphraseRow(status) {
  const mayChange = may("admin") && status.majority;
  if (status.backups_account) {
    return h("p", { class: "row" },
      h("span", {}, "To restore accounts and receivers from a new backup, you need the password ",
        naming`of ${status.backups_account}.`, " An older one needs the password of its day."),
      mayChange && button("Set a passphrase", set));
  }
  if (status.backups_sealed) {
    return h("p", { class: "row" },
      h("span", {}, "Backups keep accounts and other secrets under a passphrase."),
      mayChange && [button("Change the passphrase", set),
        button("Remove the passphrase", () => remove(true))]);
  }
  return h("p", { class: "row" }, h("span", {}, "Backups lack accounts, tokens and receivers."),
    mayChange && [button("Set a passphrase", set),
      !status.backups_declined && button("Do without", () => remove(false))]);
}

function dismiss() {
  propose({
    title: "Do without what the restore has left missing?",
    says: ["The alert ends, and nothing else changes."],
    verb: "Do without it",
    act: async () => {
      await ask("/v1/snapshot/missing", { method: "DELETE" });
      return { told: "The alert is dismissed." };
    },
  });
}

/** @param {Status} status */
export const missingRow = ({ missing_secrets: missing, majority }) => missing.length > 0
  && h("p", { class: "row" },
    h("span", {}, "Missing since the restore: ",
      missing.map(({ kind, name }) => (name ? `${kind} ${name}` : kind)).join(", "), "."),
    may("admin") && majority && button("Dismiss", dismiss));

/**
 * Whether the home page advises one: from the first backup on, and to those who can set it.
 * @param {Status} status
 */
export const lacksPassphrase = (status) => hasNeverHadOne(status) && status.majority
  && may("admin") && status.members.some((m) => m.backup_saved_ms > 0);
