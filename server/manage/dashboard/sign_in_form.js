// The form that signs in with a name and a password. A token can take the place of the password.

import { offerPassword } from "./backup_passphrase.js";
import { busyWith } from "./busy.js";
import { h } from "./dom.js";
import { currentPasswordField, nameField } from "./password_fields.js";
import { changed } from "./state.js";

/**
 * The body of POST /v1/session. A token needs no name, and blanks count only in a password.
 * @param {string} name
 * @param {string} secret
 */
function credentials(name, secret) {
  const token = secret.trim();
  return token.startsWith("lht_") ? { name, token } : { name, password: secret };
}

/** @param {(body: object) => Promise<boolean>} signIn */
export function signInForm(signIn) {
  const name = nameField("", "username");
  const password = currentPasswordField();
  const send = async () => {
    const body = credentials(name.input.value.trim(), password.input.value);
    if (await signIn(body)) {
      await changed();
      if (body.password) {
        offerPassword(body.password);
      }
    } else {
      password.input.select();
    }
  };
  /** @param {Event} event */
  const submit = (event) => {
    event.preventDefault();
    busyWith(send());
  };
  name.input.required = false;
  return h("form", { method: "post", "aria-label": "Sign in", onsubmit: submit },
    name.row, password.row, h("button", { class: "button main" }, "Sign in"));
}
