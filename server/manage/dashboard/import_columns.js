// Lets a person say which columns of a CSV file have the addresses, the names and the comments.

import { h } from "./dom.js";
import { field } from "./tell.js";

/**
 * @typedef {{ number: number, heading: string, example: string, key?: string }} Column
 *
 * The node's question: which of these columns has the key?
 * @typedef {object} Rivals
 * @property {string} key of a reservation
 * @property {string} title
 * @property {Column[]} columns
 * @property {boolean} optional the file can do without
 *
 * @typedef {{ columns: Column[], rivals?: Rivals }} Table
 */

/** @type {Record<string, string>} */
const LABELS = {
  address: "Address",
  address6: "IPv6 address",
  "hw-address": "MAC address",
  hostname: "Host name",
  comment: "Comment",
};
const TEXTS = ["hostname", "comment"];

/** @param {Column} column */
const wordsOf = ({ number, heading, example }) =>
  `${heading || `Column ${number}`}${example ? ` (${example})` : ""}`;

/**
 * @param {Column[]} columns
 * @param {boolean} optional
 * @param {number} [chosen]
 * @returns {HTMLSelectElement}
 */
function selectOf(columns, optional, chosen) {
  return h("select", { value: String(chosen ?? "") },
    chosen === undefined && h("option", { value: "" }, "Choose a column"),
    columns.map((column) => h("option", { value: String(column.number) }, wordsOf(column))),
    optional && h("option", { value: "0" }, "None"));
}

/**
 * Says which columns have the addresses.
 * @param {Table} table
 */
export const addressColumns = ({ columns }) => columns
  .filter(({ key }) => key in LABELS && !TEXTS.includes(key))
  .map((column) => h("p", {}, h("b", {}, `${LABELS[column.key]}: `), wordsOf(column)));

/**
 * Makes a field for the node's question, if it has one, and for the names and the comments.
 * @param {Table} table
 * @param {string} before the choices so far, as in the parameter `columns`
 * @param {string} [id] sets the fields apart from those of other tables
 * @returns {{ fields: HTMLElement[], choices: () => string }} `choices` adds those of the fields
 */
export function columnFields({ columns, rivals }, before, id = "") {
  const free = columns.filter(({ key }) => !key || TEXTS.includes(key));
  const texts = TEXTS.filter((key) => key !== rivals?.key).map((key) => {
    const was = columns.find((column) => column.key === key)?.number ?? 0;
    return { key, was, select: selectOf(free, true, was) };
  });
  // The question comes last, so that its answer wins if a column is chosen twice.
  const asked = rivals ? [{ key: rivals.key, was: -1,
    select: selectOf(rivals.columns, rivals.optional) }] : [];
  return {
    fields: [...asked, ...texts].map(({ key, select }) =>
      field(LABELS[key] ?? key, { name: `column-${key}${id}`, required: true }, select)),
    choices: () => [before, ...[...texts, ...asked]
      .filter(({ was, select }) => select.value !== "" && Number(select.value) !== was)
      .map(({ key, select }) => `${key}:${select.value}`)].filter(Boolean).join(","),
  };
}
