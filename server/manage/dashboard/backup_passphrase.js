// Sets the passphrase under which backups keep accounts, tokens and other secrets, and dismisses
// what a restore without it has left missing.

import { ask, may } from "./ask.js";
import { button, h } from "./dom.js";
import { field, propose } from "./tell.js";

const PATH = "/v1/snapshot/passphrase";

/**
 * The parts of GET /v1/status that this module reads.
 * @typedef {object} Status
 * @property {boolean} backups_sealed
 * @property {string | null} backups_account whose password is the passphrase
 * @property {{ kind: string, name: string | null }[]} missing_secrets
 * @property {boolean} majority
 * @property {{ backup_saved_ms: number }[]} members
 */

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
      await ask(PATH, { method: "PUT", body: { passphrase: first.value } });
      return { told: "The passphrase is set. Earlier backups lack it, so download a new one." };
    },
  });
}

function remove() {
  propose({
    title: "Remove the passphrase?",
    says: ["Later backups have no accounts, tokens or other secrets. Earlier ones keep theirs."],
    verb: "Remove",
    isGrave: true,
    act: async () => {
      await ask(PATH, { method: "DELETE" });
      return { told: "The passphrase is removed." };
    },
  });
}

/** @param {Status} status */
export function passphraseRow({ backups_sealed: isSealed, backups_account: account, majority }) {
  const mayChange = may("admin") && majority;
  if (account) {
    return h("p", { class: "row" },
      h("span", {}, `To restore accounts and receivers, you need the password that ${account} had `
        + "on the day of the backup."),
      mayChange && button("Set a passphrase", set));
  }
  if (isSealed) {
    return h("p", { class: "row" },
      h("span", {}, "Backups keep accounts and other secrets under a passphrase."),
      mayChange && [button("Change the passphrase", set), button("Remove the passphrase", remove)]);
  }
  return h("p", { class: "row" }, h("span", {}, "Backups lack accounts, tokens and receivers."),
    mayChange && button("Set a passphrase", set));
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
export const lacksPassphrase = (status) => !status.backups_sealed && status.majority
  && may("admin") && status.members.some((m) => m.backup_saved_ms > 0);
