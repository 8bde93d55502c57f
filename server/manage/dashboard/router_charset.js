// Asks in which encoding a RouterOS router keeps the names and comments that people give it.

import { h } from "./dom.js";
import { charsetField } from "./import_charset.js";
import { propose } from "./tell.js";

/**
 * @param {import("./import_charset.js").Charset[]} charsets
 * @param {string} verb
 * @param {(charset: string) => Promise<object>} use
 */
export function askForCharset(charsets, verb, use) {
  let charset = "";
  propose({
    title: "Which encoding does the router use?",
    says: ["Choose the one that you chose at the set-up, or UTF-8 if that did not ask. Each line "
      + "shows how a router with that encoding writes some of your letters in its own export."],
    fields: [h("div", { class: "stack" }, charsetField(charsets, undefined, (chosen) => {
      charset = chosen;
    }))],
    verb,
    act: () => use(charset),
  });
}
