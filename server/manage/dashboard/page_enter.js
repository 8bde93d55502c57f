// Signs in by a password, a token, or a link of the command line.

import { at, button, draw, h, nodeLink } from "./dom.js";
import { access, ask, Refused, Unable } from "./ask.js";
import { busyWith } from "./busy.js";
import { nodeName } from "./nodes.js";
import { keep, state, where } from "./state.js";
import { meetProvider, providerDoor, viaProvider } from "./provider.js";
import { changeOwnPassword } from "./password_dialog.js";
import { recoveryNote } from "./recovery.js";
import { leadToSetup, sessionEndNote } from "./session_end.js";
import { signInForm } from "./sign_in_form.js";
import { act, tell } from "./tell.js";
import { naming } from "./verbatim.js";
import { exact, sentence } from "./words.js";

const refusal = h("p", { class: "refusal", role: "alert" });

const refuse = (error) => draw(refusal, error instanceof Refused || error instanceof Unable ? sentence(error.message) : "This node does not answer.");

async function signIn(body, path = "/v1/session") {
  try {
    await busyWith(ask(path, { method: "POST", body }));
    draw(refusal);
    draw(at("told"));
    return true;
  } catch (error) {
    refuse(error);
    if (error instanceof Unable) leadToSetup();
    return false;
  }
}

// Takes the code out of the address first, so that no bookmark or history keeps it.
export async function arrive() {
  await meetProvider(signIn, refuse);
  const { name, query } = where();
  if (name !== "enter") return;
  keep(query.to === "accounts" ? "accounts" : "home");
  if (query.code && !(await signIn({ code: query.code }))) tell(refusal.textContent); // for who is signed in already
  else if (query.code && query.to === "accounts") tell("The link has signed you in. Now give your account a new password.");
}

const signOut = () => act(async () => {
  await ask("/v1/session", { method: "DELETE" });
  access.role = "none";
  draw(refusal);
  return { told: "You are signed out." };
});

// An account goes by its own name, and a role is not said twice.
function whoIsIn() {
  const name = access.account || access.name;
  if (access.networks) return `${name} (operate in ${access.networks.replaceAll(",", ", ")})`;
  return name.split(" ").includes(access.role) ? name : `${name} (${access.role})`;
}

export const signedIn = () => access.by === "session"
  && [h("span", { title: `Until ${exact(access.ends_at)}` }, naming`Signed in as ${whoIsIn()}`), button("Sign out", signOut, "plain"),
    access.account && state.status.majority && [h("br"), button("Change password", changeOwnPassword, "plain")]];

export const continueAt = (member) => nodeLink(`Continue at ${nodeName(member.node)}`, member.https, viaProvider(location.hash.slice(1)));

export function render() {
  return { title: "Sign in", content: h("section", { class: "door" },
    h("span", { class: "mark large", "aria-hidden": "true" }, Array.from({ length: 6 }, () => h("i"))),
    h("h1", {}, "Sign in"), recoveryNote() || sessionEndNote(), refusal, providerDoor(refuse), signInForm(signIn),
    h("details", {}, h("summary", {}, "No password, or forgotten?"), h("div", { class: "stack" },
      h("p", {}, `Enter a token in its place. Or run this on the node ${location.hostname}, for a link that signs you in:`),
      h("pre", {}, h("code", {}, "leasehold dashboard")),
      h("p", {}, "Without a shell, restart the node's container with this variable, and open the link from its log. If the variable is set already, raise its number:"),
      h("pre", {}, h("code", {}, "LEASEHOLD_FORGOT_PASSWORD=1"))))) };
}
