// The form that signs in with a token. It has the shape that password managers know.

import { h } from "./dom.js";
import { changed } from "./state.js";

/** @param {(body: { name: string, token: string }) => Promise<boolean>} signIn */
export function tokenForm(signIn) {
  const name = h("input", {
    id: "token-name",
    name: "username",
    autocomplete: "username",
    autocapitalize: "none",
    spellcheck: "false",
  });
  const token = h("input", {
    id: "token",
    name: "password",
    type: "password",
    autocomplete: "current-password",
    required: true,
  });
  /** @param {Event} event */
  const submit = async (event) => {
    event.preventDefault();
    if (await signIn({ name: name.value.trim(), token: token.value.trim() })) {
      await changed();
    } else {
      token.select();
    }
  };
  return h("form", { method: "post", "aria-labelledby": "by-token", onsubmit: submit },
    h("h2", { id: "by-token", class: "label" }, "Or use your token"),
    h("p", { class: "field" }, h("label", { for: "token-name" }, "Name"), name),
    h("p", { class: "field" }, h("label", { for: "token" }, "Token"), token),
    h("button", { class: "button main" }, "Sign in"));
}
