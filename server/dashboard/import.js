// Imports reservations from a CSV file, after a review of what that does. The node reads the file,
// as it does for `leasehold reservation import`.

import { toNumber, toSubnet } from "./address.js";
import { ask, ifMatch } from "./ask.js";
import { at, h } from "./dom.js";
import { askMap, cellsOf, picture } from "./map.js";
import { effectOf, namesOf } from "./review.js";
import { ASKS, explain, field, propose, tell } from "./tell.js";
import { count, listed, plural, prose, sentence } from "./words.js";

/**
 * A member of `results` in POST /v1/reservations:import.
 * @typedef {object} Row
 * @property {string} outcome "done" if it is new, "stale" if it exists; all others are refusals
 * @property {number} line
 * @property {?Record<string, string | string[]>} reservation null if the row is unreadable
 * @property {?string} network
 * @property {string} [detail] why it is refused
 * @property {string} [id] once it is added
 */

/**
 * @typedef {{address: string, to: string, hostname: ?string}} Hit
 * @typedef {{results: Row[], notes: string[], hits?: ?Hit[], index: number}} Outcome
 * @typedef {{name: string, body: Blob, charset: string}} Upload
 */

const MAPS_MAX = 4;
const LINES_MAX = 500; // of each kind
const REMOVALS_AT_ONCE = 4;
const SHOWN_KEYS = ["address", "address6", "prefixes", "hw-address", "client-id", "duid",
  "circuit-id", "remote-id", "interface-id", "hostname", "comment"];

/**
 * @param {Upload} upload
 * @param {string} query
 * @returns {Promise<Outcome>}
 */
function send({ name, body, charset }, query) {
  const type = charset ? `text/csv; charset=${charset}` : "text/csv";
  // For the audit log. A header takes one character for each byte, and no line break.
  const file = String.fromCharCode(...new TextEncoder().encode(name.replace(/\p{Cc}/gu, " ")));
  const how = { method: "POST", body, headers: { "Content-Type": type, "Leasehold-File": file } };
  return ask(`/v1/reservations:import?${query}`, how).catch((error) => {
    throw error.status === 413 ? new Error("the file is too large; split it") : error;
  });
}

/** @param {Row} row */
const isNew = (row) => row.outcome === "done";

/** @param {Row} row */
const isRefused = (row) => !isNew(row) && row.outcome !== "stale";

/* --- the review --- */

/**
 * Draws the subnet of the first row as it will be: its new reservations are static, and the
 * addresses that clients must leave are red.
 * @param {Row[]} rows new ones with an IPv4 address
 * @param {Hit[]} hits
 */
async function mapOf(rows, hits) {
  const map = await askMap(rows[0].network, { from: rows[0].reservation.address });
  const { first, last } = toSubnet(map.subnet);
  /** @param {Row} row */
  const numberOf = (row) => toNumber(row.reservation.address);
  const numbers = rows.map(numberOf).filter((n) => n >= first && n <= last);
  const cells = cellsOf(map).map((/** @type {{address: string, size?: number}} */ cell) => {
    const start = toNumber(cell.address);
    const isReserved = numbers.some((n) => n >= start && n < start + (cell.size ?? 1));
    return isReserved ? { ...cell, state: "fixed" } : cell;
  });
  const more = plural(numbers.length, "reservation");
  const marked = new Set(hits.map((hit) => hit.address));
  const element = h("div", {},
    h("p", { class: "pair" }, h("b", {}, map.network, " ", h("small", {}, map.subnet)),
      h("small", {}, `${more} more`)),
    picture(cells, { marked, label: `${map.network} afterwards, with ${more} more` }));
  return { element, others: rows.filter((row) => numberOf(row) < first || numberOf(row) > last) };
}

/**
 * @param {Row[]} added
 * @param {Hit[]} hits
 */
async function mapsOf(added, hits) {
  const maps = [];
  let rows = added.filter((row) => row.reservation.address);
  while (rows.length > 0 && maps.length < MAPS_MAX) {
    const { element, others } = await mapOf(rows, hits);
    maps.push(element);
    rows = others;
  }
  const rest = `${plural(rows.length, "more reservation")} in other subnets`;
  return [maps, rows.length > 0 && h("small", {}, rest)];
}

/**
 * Lists rows like the lines of a change of the settings.
 * @param {Row[]} rows
 * @param {string} kind the class of a line
 * @param {string} label
 * @param {(row: Row) => string} lineOf
 */
function linesOf(rows, kind, label, lineOf) {
  return rows.length > 0 && h("pre", { class: "diff", tabindex: 0, "aria-label": label },
    rows.slice(0, LINES_MAX).map((row) => h("span", { class: kind }, `${lineOf(row)}\n`)),
    rows.length > LINES_MAX && h("span", {}, `\u2026 and ${count(rows.length - LINES_MAX)} more`));
}

/** @param {Row} row */
const addedLine = (row) => `+ ${SHOWN_KEYS.flatMap((k) => row.reservation[k] ?? []).join("  ")}`;

/** @param {Row} row */
const refusedLine = (row) => `Line ${row.line}: ${row.detail}`;

/**
 * @param {Outcome} outcome
 * @param {string} name of the file
 */
function summaryOf({ results, notes, hits }, name) {
  /** @type {[number, string, string][]} */
  const kinds = [
    [results.filter(isNew).length, "is new", "are new"],
    [results.filter((row) => row.outcome === "stale").length, "exists already", "exist already"],
    [results.filter(isRefused).length, "is refused", "are refused"],
  ];
  const counts = kinds.filter(([n]) => n).map(([n, one, many]) => plural(n, one, many));
  const rows = plural(results.length, "row");
  return [
    h("p", {}, h("b", {}, name), ` has ${rows}${counts.length > 0 ? `: ${listed(counts)}` : ""}.`),
    hits === null && h("p", { class: "alarm" }, "The node cannot tell now which clients move."),
    hits?.length > 0 && h("p", {}, namesOf(hits, hits.length), ". On the map they are red."),
    notes.length > 0 && h("div", { class: "found" },
      notes.slice(0, LINES_MAX).map((note) => h("p", { class: "quiet" }, prose(sentence(note)))),
      notes.length > LINES_MAX && h("p", {}, `\u2026 and ${count(notes.length - LINES_MAX)} more`)),
  ];
}

/* --- the import --- */

/**
 * Removes what an import has added, except for reservations that were changed since.
 * @param {Outcome} outcome
 */
async function undo({ results, index }) {
  const ids = results.filter((row) => row.id).map((row) => row.id);
  let edited = 0;
  const how = { method: "DELETE", headers: ifMatch(index) };
  /** @param {string} id */
  const remove = (id) => ask(`/v1/reservations/${id}`, how)
    .catch((error) => {
      if (error.status !== 404 && error.status !== 412) {
        throw error;
      }
      edited += Number(error.status === 412);
    });
  for (let i = 0; i < ids.length; i += REMOVALS_AT_ONCE) {
    if (i > 0) {
      tell(`Removed ${count(i)} of ${count(ids.length)}. Leave this tab open.`);
    }
    await Promise.all(ids.slice(i, i + REMOVALS_AT_ONCE).map(remove));
  }
  if (edited === 0) {
    return null;
  }
  tell(`Undone, but for ${plural(edited, "reservation")} that somebody has changed since.`);
  return ASKS;
}

/**
 * @param {Upload} upload
 * @param {boolean} isPartial the review has shown refused rows
 */
async function apply(upload, isPartial) {
  const outcome = await send(upload, isPartial ? "partial=yes" : "");
  const added = outcome.results.filter((row) => row.id).length;
  const refused = outcome.results.filter(isRefused).length;
  const rest = refused > 0 ? ` ${plural(refused, "row is", "rows are")} left out.` : "";
  return {
    told: `${plural(added, "reservation is", "reservations are")} imported.${rest}`,
    undo: added > 0 && (() => undo(outcome)),
  };
}

/**
 * Replaces the dialog that asked for the file by the review.
 * @param {Upload} upload
 * @param {Element} input the file field, which is gone if the person has cancelled
 */
async function review(upload, input) {
  const outcome = await send(upload, "dry-run=yes");
  const added = outcome.results.filter(isNew);
  const refused = outcome.results.filter(isRefused);
  const hits = outcome.hits ?? [];
  const body = h("div", { class: "review stack" },
    linesOf(refused, "out wraps", "Refused rows", refusedLine),
    await mapsOf(added, hits),
    linesOf(added, "in", "New reservations", addedLine));
  const says = summaryOf(outcome, upload.name);
  if (!input.closest("dialog[open]")) {
    return ASKS;
  }
  /** @type {HTMLDialogElement} */ (at("ask")).close();
  if (added.length === 0) {
    explain("Nothing to import", ...says, body);
    return ASKS;
  }
  const others = `Import the other ${plural(added.length, "row")}, without the refused ones`;
  const title = `Import ${plural(added.length, "reservation")}`;
  propose({
    title: hits.length > 0 ? `${title}: ${effectOf({ moves: hits.length })}` : title,
    says,
    fields: [body,
      refused.length > 0 && field(others, { name: "partial", type: "checkbox", required: true })],
    verb: "Import",
    isGrave: hits.length > 0,
    act: () => apply(upload, refused.length > 0),
  });
  return ASKS;
}

export function askToImport() {
  const input = h("input", { type: "file", accept: ".csv,.tsv,.txt,text/csv" });
  const charset = { name: "charset", pattern: "[\\w.:\\-]*", placeholder: "automatic" };
  propose({
    title: "Import reservations",
    says: [["Choose a CSV file whose header names its columns, such as ",
      h("code", {}, "IP address, MAC address, Name, Comment"),
      ". You see what it does before anything changes."]],
    fields: [field("CSV file", { name: "file", required: true }, input),
      field("Character set, if it is not Unicode", charset)],
    verb: "Review",
    async act(/** @type {{charset: string}} */ values) {
      const [file] = input.files;
      // A copy, so that the import has the bytes of the review, even if the file is saved again.
      const body = new Blob([await file.arrayBuffer()]);
      return review({ name: file.name, body, charset: values.charset }, input);
    },
  });
}
