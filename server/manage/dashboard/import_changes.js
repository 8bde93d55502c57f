// Shows the rows of an imported file that differ from their reservations.

import { h } from "./dom.js";
import { count } from "./words.js";

/** @typedef {import("./import.js").Row} Row */

const ROWS_MAX = 500;
const NAMING_KEYS = ["address", "address6", "hw-address", "duid", "client-id", "circuit-id"];

/** @type {Record<string, string>} */
const LABELS = { "hw-address": "MAC address", hostname: "host name", address6: "IPv6 address" };

/**
 * @param {string} kind the class of the text
 * @param {string} text
 */
const valueOf = (kind, text) => (text ? h("span", { class: kind, translate: "no" }, text) : "none");

/** @param {Row} row */
function linesOf({ line, former, changes }) {
  const names = [NAMING_KEYS.flatMap((key) => former[key] ?? [])[0], former.hostname];
  return [
    h("span", { class: "wraps" }, h("b", { translate: "no" }, names.filter(Boolean).join("  ")),
      `  line ${line}\n`),
    changes.map((change) => h("span", { class: "wraps" },
      `  ${LABELS[change.field] ?? change.field}: `,
      valueOf("out", change.old), " \u2192 ", valueOf("in", change.new), "\n")),
  ];
}

/** @param {Row[]} rows that have `changes` */
export function changesOf(rows) {
  return rows.length > 0 && h("pre", { class: "diff", tabindex: 0, "aria-label": "Differences" },
    rows.slice(0, ROWS_MAX).map(linesOf),
    rows.length > ROWS_MAX && h("span", {}, `\u2026 and ${count(rows.length - ROWS_MAX)} more`));
}
