// The set-up page's last screen of a restore: what has come back, and what is missing.

import { h } from "./dom.js";
import { screen, warning } from "./setup_parts.js";
import { verbatim } from "./verbatim.js";
import { plural } from "./words.js";

/**
 * The result of the step.
 * @typedef {object} Restored
 * @property {boolean} sealed
 * @property {{ kind: string, name: string, role?: string }[]} secrets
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
  return warning(sealed ? "You gave no passphrase." : "This backup was made without a passphrase.",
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
