// Carries out what a person asks for: says what came of it, and how to take it back.

import { at, button, draw, h, link, to } from "./dom.js";
import { Refused } from "./ask.js";
import { busyWith } from "./busy.js";
import { changed, where } from "./state.js";
import { prose, sentence } from "./words.js";

const SHOWN_MS = 15000;
export const ASKS = Symbol("asks"); // an undo or an act returns it if it has opened a dialog or told its own result
let timer = 0, staysOn = null;

export function close() {
  if (at("told").contains(document.activeElement)) at("content").focus({ preventScroll: true });
  draw(at("told"));
}

const openPage = () => [where().name, ...where().rest].join("/");
addEventListener("hashchange", () => staysOn !== null && staysOn !== openPage() && close());

export function takeBack(undo) {
  close();
  act(async () => (await undo() === ASKS ? null : { told: "Undone." }), "This cannot be undone: ");
}

// Shows a message for a while. One with Undo or a failure stays until it is replaced or closed, or
// its page is left.
export function tell(words, undo = null, stays = undo) {
  draw(at("told"), h("div", { class: "told" }, h("span", {}, words),
    undo && h("button", { id: "undo", class: "button plain", title: "Ctrl-Z", "aria-keyshortcuts": "Control+Z", onclick: () => takeBack(undo) }, "Undo"),
    button("Close", close, "plain")));
  clearTimeout(timer);
  staysOn = stays ? openPage() : null;
  if (!stays) timer = setTimeout(close, SHOWN_MS);
}

const finish = (result) => (result?.told && tell(result.told, result.undo, result.stays), changed());

export const whyNot = (error) => [prose(error instanceof TypeError ? "This node does not answer." : sentence(error.message)),
  error.problem?.reservation && [" ", link("Show the reservation", to("machine", error.problem.reservation))]];

// Does it at once. `work` returns what is to be told, and how to undo it.
export const act = (work, failure = "") => busyWith(work().catch((error) => tell([failure, whyNot(error)], null, true)).then(finish));

export function field(label, properties, input = null) {
  const id = `field-${properties.name}`;
  input = input ? Object.assign(input, { id }, properties) : h("input", { id, autocomplete: "off", ...properties });
  const title = h("label", { for: id }, label);
  return input.type === "checkbox" ? h("p", { class: "check" }, input, title) : h("p", { class: "field" }, title, input);
}

export const valuesOf = (form) => Object.fromEntries([...form.elements].filter((e) => e.name)
  .map((e) => [e.name, e.type === "checkbox" ? e.checked : e.value.trim()]));

// Asks first, for what cannot be undone or needs a value. A refusal stays in the dialog.
// `check` changes nothing, so Cancel ends it.
// It may open the next dialog, or else `act` gets its result.
// What `act` has sent cannot be called back, so the dialog stays until it is done.
export function propose({ title, says = [], fields = [], verb, isGrave = false, check = null, act: work = null }) {
  const dialog = at("ask"), refusal = h("div", { class: "refusal", role: "alert" });
  const cancel = button("Cancel", () => dialog.close());
  let isBusy = false;
  const submit = async (event) => {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    draw(refusal);
    try {
      const values = valuesOf(event.target), checked = check && await check(values);
      if (!dialog.open || !cancel.isConnected) return;
      cancel.disabled = true;
      const result = await work(values, checked);
      if (result === ASKS) return;
      dialog.close();
      finish(result);
    } catch (error) {
      if (error instanceof Refused) changed(); // the page that asks to sign in closes the dialog
      draw(refusal, h("p", {}, whyNot(error)), error.problem?.problems?.map((p) => h("p", {}, prose(sentence(p.text)))));
      refusal.scrollIntoView({ block: "nearest" });
    }
    isBusy = cancel.disabled = false;
  };
  dialog.oncancel = (event) => { if (cancel.isConnected && cancel.disabled) event.preventDefault(); };
  dialog.replaceChildren(h("form", { class: "asks", onsubmit: (event) => busyWith(submit(event)) }, h("h2", { id: "ask-title" }, title),
    says.map((s) => (s instanceof Node ? s : s && h("p", {}, s))), fields, refusal,
    h("p", { class: "row end" }, cancel, h("button", { class: `button ${isGrave ? "grave" : "main"}` }, verb))));
  dialog.showModal();
  dialog.querySelector("input")?.select();
}

export function explain(title, ...content) {
  at("ask").replaceChildren(h("div", { class: "asks" }, h("h2", { id: "ask-title" }, title), ...content,
    h("p", { class: "row end" }, button("Close", () => at("ask").close(), "main"))));
  at("ask").showModal();
}
