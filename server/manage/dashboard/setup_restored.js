// The secrets of a restore on the set-up page: the question whether to do without them, and the
// last screen with what has come back.

import { draw, h } from "./dom.js";
import { screen, warning } from "./setup_parts.js";
import { field } from "./tell.js";
import { verbatim } from "./verbatim.js";
import { plural } from "./words.js";

/**
 * The result of the step.
 * @typedef {object} Restored
 * @property {boolean} sealed
 * @property {{ kind: string, name: string, role?: string, account?: string }[]} secrets
 * @property {string[]} missing kinds
 * @property {number} damaged_rows
 */

/** @type {Record<string, string>} */
const KINDS = {
  account: "Accounts",
  token: "Tokens",
  receiver: "Receivers",
  "tsig-key": "TSIG keys",
  "sign-in": "Single sign-on",
};

/** The question appears only when the password has not opened the backup. */
export function secretsConsent() {
  const box = h("input", { type: "checkbox" });
  const question = field("Restore without accounts, tokens and receivers, and make this my new "
    + "password", { name: "without_secrets" }, box);
  const row = h("div", { class: "stack" });
  return {
    row,
    order: () => ({ without_secrets: box.checked }),
    /** @type {(error: any) => never} */
    askAfter(error) {
      if (error.problem?.asks === box.name) {
        row.replaceChildren(question);
      }
      throw error;
    },
    withdraw() {
      box.checked = false;
      draw(row);
    },
  };
}

/**
 * Returns the account that has the password of a step; none if that was a passphrase.
 * @param {Partial<Restored>} result of the step
 * @param {string} first the name for a first account
 */
export function ownerOfPassword({ secrets = [] }, first) {
  const hasAccounts = secrets.some(({ kind }) => kind === "account");
  return hasAccounts ? secrets.find(({ account }) => account)?.account : first;
}

/** @type {(restored: Restored, kind: string) => unknown} */
function namesOf({ secrets, missing }, kind) {
  const names = secrets.filter((secret) => secret.kind === kind)
    .map(({ name, role }) => (role ? `${name} (${role})` : name));
  return verbatim(names.join(", ")) || (missing.includes(kind) ? "not restored" : "none");
}

/** @param {Restored} restored */
function advice({ sealed, missing }) {
  if (missing.length === 0) {
    return warning("These are as on the day of the backup.",
      "Remove those that you have removed since. Passwords are those of that day.");
  }
  return warning(sealed ? "Your password did not open the backup."
    : "This backup was made without a passphrase.",
    "Add again what you had. Later backups keep it, and your new password opens them.");
}

/**
 * @param {Restored} restored
 * @param {unknown} next how to go on
 */
export function showRestored(restored, next) {
  screen("The backup is restored",
    "Its settings and leases are back. Add the other nodes again. This node has a new "
      + "certificate, which routers and programs must trust anew.",
    h("dl", { class: "facts" }, Object.entries(KINDS).map(([kind, title]) =>
      [h("dt", {}, title), h("dd", {}, namesOf(restored, kind))])),
    advice(restored),
    restored.damaged_rows > 0 && warning(`It had ${plural(restored.damaged_rows, "damaged row")}.`,
      "At most that much history is lost, and no lease or setting."),
    h("p", {}, next));
}
