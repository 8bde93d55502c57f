// Dialogs that take a password, and the one in which people change their own.

import { access, ask, Refused } from "./ask.js";
import { withBackupNote } from "./backup_passphrase.js";
import { at } from "./dom.js";
import { currentPasswordField, nameField, newPasswordField } from "./password_fields.js";
import { propose } from "./tell.js";

// The event comes late, so the next dialog may be open already.
addEventListener("close", () => {
  document.querySelector("dialog:not([open]) .with-password")?.remove();
}, { capture: true });

/**
 * Like propose(), but the page keeps no password once the dialog has closed.
 * @param {{ title: string, verb: string, says: string[], fields: HTMLElement[],
 *   act: (values: Record<string, string>) => Promise<{ told: string | Node }> }} dialog
 */
export function proposeWithPassword(dialog) {
  propose(dialog);
  const form = at("ask").querySelector("form");
  [...form.querySelectorAll("input")].find((input) => !input.readOnly).focus();
  form.classList.add("with-password");
}

/**
 * Tells a password manager whose password changes.
 * @param {string} name
 */
export function fixedName(name) {
  const { input, row } = nameField(name);
  input.readOnly = true;
  return row;
}

/**
 * The change ends every session of the account, so this signs in again.
 * @param {string} name
 * @param {string} current
 * @param {string} password
 */
async function requestChange(name, current, password) {
  const answer = await ask("/v1/password", { method: "PUT", body: { current, password } })
    .catch((error) => {
      throw error instanceof Refused ? new Error(error.message) : error; // keeps the dialog open
    });
  await ask("/v1/session", { method: "POST", body: { name, password } });
  return withBackupNote(answer, "Your password is changed.");
}

export function changeOwnPassword() {
  const name = access.account;
  const current = currentPasswordField("Current password", "current-password");
  const fresh = newPasswordField("New password");
  proposeWithPassword({
    title: "Change your password",
    verb: "Change the password",
    says: ["Your other browsers are signed out."],
    fields: [fixedName(name), current.row, fresh.row],
    act: () => requestChange(name, current.input.value, fresh.input.value),
  });
}
