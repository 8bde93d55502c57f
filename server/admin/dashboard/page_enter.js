// Shows the way in.

import { button, h, nodeLink } from "./dom.js";
import { access, forgetToken, hasToken, keepToken } from "./ask.js";
import { changed, state } from "./state.js";
import { sentence } from "./words.js";

export async function arrive() {}

export const signedIn = () => hasToken() && [`Signed in as ${access.name}. `, button("Sign out", () => (forgetToken(), changed()), "plain")];
export const continueAt = (member) => nodeLink(`Continue at node ${member.node}`, member.https, location.hash.slice(1));

export function render() {
  const token = h("input", { id: "token", type: "password", autocomplete: "off", pattern: "[!-~]+", required: true });
  const use = (event) => {
    event.preventDefault();
    keepToken(token.value.trim());
    changed();
  };
  return { title: "Sign in", content: h("form", { class: "door", onsubmit: use }, h("h1", {}, "Sign in"),
    h("label", { for: "token" }, "Token"), token, h("p", { class: "refusal", role: "alert" }, hasToken() && sentence(state.refusal)),
    h("button", { class: "button main" }, "Sign in")) };
}
