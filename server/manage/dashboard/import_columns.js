// Lets a person choose among the columns of a CSV file that could all mean the same.

import { h } from "./dom.js";
import { field, propose } from "./tell.js";

/**
 * The member `rivals` of a refused POST /v1/reservations:import.
 * @typedef {object} Rivals
 * @property {string} key of a reservation
 * @property {{number: number, heading: string, example: string}[]} columns
 */

/** @type {Record<string, string>} */
const WORDS = {
  address: "address",
  address6: "IPv6 address",
  "hw-address": "MAC address",
  hostname: "host name",
};

/**
 * No column is chosen beforehand, because the node does not know which one is right.
 * @param {string} name of the file
 * @param {Rivals} rivals
 * @param {(choice: string, select: Element) => Promise<unknown>} goOn gets an item for `columns`
 */
export function askForColumn(name, { key, columns }, goOn) {
  const what = WORDS[key] ?? key;
  const select = h("select", {},
    h("option", { value: "" }, "Choose a column"),
    columns.map(({ number, heading, example }) => h("option", { value: String(number) },
      `${heading || `Column ${number}`}${example ? ` (${example})` : ""}`)),
    key !== "hw-address" && h("option", { value: "0" }, "None of them"));
  propose({
    title: `Which column has the ${what}?`,
    says: [["In ", h("b", {}, name), `, several columns could have the ${what} of each host. `,
      "The import ignores those that you do not choose."]],
    fields: [field("Column", { name: "column", required: true }, select)],
    verb: "Review",
    act: (/** @type {{column: string}} */ { column }) => goOn(`${key}:${column}`, select),
  });
}
