// Lets a person choose the encoding of files that are not in UTF-8, by how a sample reads in each.

import { h } from "./dom.js";

const SHOWN = 4;

/** @typedef {{ value: string, label: string, sample: string }} Charset */

/**
 * @param {Charset[]} charsets
 * @param {string | undefined} chosen none at first, because the node cannot know
 * @param {(charset: string) => unknown} choose
 */
export function charsetField(charsets, chosen, choose) {
  const rows = charsets.map(({ value, label, sample }) => h("p", { class: "check" },
    h("input", { id: `choice-${value}`, type: "radio", name: "charset", required: true,
      checked: value === chosen, onclick: () => choose(value) }),
    h("label", { for: `choice-${value}` },
      h("span", { translate: "no" }, sample), " ", h("small", {}, label))));
  const upToChosen = charsets.findIndex((c) => c.value === chosen) + 1;
  const rest = rows.splice(Math.max(SHOWN, upToChosen));
  return [rows, rest.length > 0 && h("details", {},
    h("summary", {}, "Other encodings"), h("div", { class: "stack" }, rest))];
}
