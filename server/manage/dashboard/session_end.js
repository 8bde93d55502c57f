// Tells an open tab why it has lost its node: the session has ended, or the node was wiped.

import { access, ask } from "./ask.js";
import { h } from "./dom.js";

/** @type {?string} the title of the dialog that was open; "" for none, null if no session ended */
let dropped = null;

/** Call it when the node has refused the session, and before the dialogs are closed. */
export function noteSessionEnd() {
  const title = document.querySelector("dialog[open] #ask-title")?.textContent ?? "";
  dropped = access.role === "none" ? null : title;
}

export const sessionEndNote = () => dropped !== null && h("p", { role: "status" },
  "Your session has ended, perhaps because it has expired or the node has restarted.",
  dropped && [" That has closed ", h("q", {}, dropped), ". Sign in, and start it again."]);

/** Turns to the set-up page if the node waits for one. */
export async function leadToSetup() {
  const { stage, stopped } = await ask("/v1/setup").catch(() => ({}));
  if (stage === "waiting" && !stopped) {
    history.replaceState(null, "", "/");
    location.reload();
  }
}

/** A wiped node has a new certificate, so a script cannot tell it from one that is down. */
export const wipedHint = () => h("p", { class: "row" }, "If it was wiped:",
  h("a", { href: "/", target: "_blank", class: "button" }, "Open its set-up page"));
