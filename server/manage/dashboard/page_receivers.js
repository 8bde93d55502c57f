// Lists the receivers of notifications that the cluster keeps, and lets an admin change them.

import { ask, may, mayChange } from "./ask.js";
import { button, h } from "./dom.js";
import { KINDS, editReceiver } from "./receiver_form.js";
import { isSingle } from "./state.js";
import { propose } from "./tell.js";

/** @typedef {import("./receiver_form.js").Stored} Stored */

/** @param {Stored} receiver */
function remove({ name }) {
  propose({
    title: `Remove the receiver ${name}`,
    verb: "Remove the receiver",
    isGrave: true,
    says: ["No node notifies it any more. To add it again, you need its secrets."],
    act: async () => {
      await ask(`/v1/receivers/${encodeURIComponent(name)}`, { method: "DELETE" });
      return { told: `The receiver ${name} is removed.` };
    },
  });
}

/** @param {Stored} receiver */
function row(receiver) {
  const { name, kind, keys, author } = receiver;
  const facts = [
    KINDS[kind]?.title ?? kind,
    keys[kind],
    keys.only === "critical" && "only critical alerts",
    keys.also?.length > 0 && `also ${keys.also.join(", ")}`,
  ];
  /** @type {(verb: string, work: (receiver: Stored) => void) => HTMLElement} */
  const action = (verb, work) => h("button", {
    type: "button",
    class: "button",
    "aria-label": `${verb} ${name}`,
    onclick: () => work(receiver),
  }, verb);
  return h("li", {},
    h("div", {},
      h("b", { translate: "no" }, name),
      h("p", { class: "quiet" }, `${facts.filter(Boolean).join(", ")}. Set by ${author}.`)),
    mayChange("admin") && h("p", { class: "row" },
      KINDS[kind] && action("Change", editReceiver), action("Remove", remove)));
}

export const every = 5000;

/** @returns {Promise<{ receivers: ?Stored[] }>} */
export async function load() {
  return may("admin") ? ask("/v1/receivers") : { receivers: null };
}

/** @param {{ receivers: ?Stored[] }} data null without the role admin */
export function render({ receivers }) {
  const title = "Receivers";
  const lead = h("header", { class: "lead with-acts" },
    h("div", {},
      h("h1", {}, title),
      h("p", {}, isSingle() ? "The node notifies them of a failure."
        : "Every node notifies them of a failure, also without quorum.")),
    mayChange("admin") && button("Add a receiver", () => editReceiver(null), "main"));
  if (!receivers) {
    return { title, content: [lead, h("p", {}, "Only an admin manages receivers.")] };
  }
  const list = receivers.length === 0
    ? h("p", { class: "empty" }, "There are no receivers yet.")
    : h("ul", { class: "card tokens accounts" }, receivers.map(row));
  const note = h("p", { class: "quiet" }, "Receivers in a node's node.yaml are not listed here.");
  return { title, content: [lead, list, note] };
}
