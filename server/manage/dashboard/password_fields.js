// The fields for a name and a password, in the shape that password managers know.

import { button, draw, h } from "./dom.js";

const CHARACTERS_MIN = 10;
const VERBATIM = { autocapitalize: "none", autocorrect: "off", spellcheck: "false" };

/**
 * @typedef {object} Field
 * @property {HTMLInputElement} input
 * @property {HTMLElement} row the input with its label
 */

/**
 * @param {string} label
 * @param {HTMLInputElement} input
 * @param {...HTMLElement} content what stands below the label
 * @returns {Field}
 */
function labelled(label, input, ...content) {
  return { input, row: h("p", { class: "field" }, h("label", { for: input.id }, label), content) };
}

/** The name of the account that gets a new password. */
export function nameField(value = "", id = "account-name") {
  const input = h("input", {
    id, name: "username", autocomplete: "username", value, required: true, ...VERBATIM,
  });
  return labelled("Name", input, input);
}

export function currentPasswordField(label = "Password", id = "password") {
  const input = h("input", {
    id, name: "password", type: "password", autocomplete: "current-password", required: true,
  });
  return labelled(label, input, input);
}

/** It can be shown, so that nobody has to type it twice. */
export function newPasswordField(label = "Password") {
  const input = h("input", {
    id: "new-password",
    name: "new-password",
    type: "password",
    autocomplete: "new-password",
    minlength: CHARACTERS_MIN,
    required: true,
    "aria-describedby": "password-rule",
    ...VERBATIM,
  });
  const toggle = button("Show", () => {
    const isHidden = input.type === "password";
    input.type = isHidden ? "text" : "password";
    draw(toggle, isHidden ? "Hide" : "Show");
  });
  return labelled(label, input,
    h("span", { class: "new-password" }, input, toggle),
    h("span", { id: "password-rule", class: "quiet" }, `At least ${CHARACTERS_MIN} characters.`));
}
