// Imports reservations from a CSV file, after a review of what that does. The node reads the file,
// as it does for `leasehold reservation import`.

import { toNumber, toSubnet } from "./address.js";
import { ask, ifMatch } from "./ask.js";
import { at, button, h } from "./dom.js";
import { harmLines } from "./harms.js";
import { changesOf } from "./import_changes.js";
import { charsetField } from "./import_charset.js";
import { addressColumns, columnFields } from "./import_columns.js";
import { askMap, cellsOf, picture } from "./map.js";
import { effectOf, namesOf } from "./review.js";
import { ASKS, explain, field, propose } from "./tell.js";
import { doneWith } from "./undo.js";
import { count, listed, plural, prose, sentence } from "./words.js";

/**
 * A member of `results` in POST /v1/reservations:import.
 * @typedef {object} Row
 * @property {string} outcome "done" if it is applied, "stale" if it exists; others are refusals
 * @property {number} line
 * @property {?Record<string, string | string[]>} reservation null if the row is unreadable
 * @property {?string} network
 * @property {string} [detail] why it is refused
 * @property {{field: string, old: string, new: string}[]} [changes] if it differs from `former`
 * @property {Record<string, string | string[]>} [former] the stored reservation
 * @property {string} [id] once it is applied
 */

/**
 * @typedef {{address: string, to: string, hostname: ?string}} Hit
 * @typedef {import("./import_columns.js").Table} Table
 * @typedef {{results: Row[], notes: string[], hits?: ?Hit[], etag?: number} & Table
 *   & import("./undo.js").Done} Outcome
 * @typedef {{name: string, body: Blob, charset: string, columns: string}} Upload
 */

/**
 * What a file would do.
 * @typedef {object} Trial
 * @property {Outcome} outcome
 * @property {string} query with which it does that
 * @property {string} [file] in which the settings are kept, if it changes them
 * @property {{kind: string, text: string}[]} [harms] to which the review is the yes
 * @property {string} [obstacle] why the rows that differ cannot be applied
 */

const MAPS_MAX = 4;
const LINES_MAX = 500; // of each kind
const TRIAL = "&partial=yes&dry-run=yes"; // as the import will run, so that it has the same harms
const PATIENCE_MS = 120000; // for the largest file on a router
const SHOWN_KEYS = ["address", "address6", "prefixes", "hw-address", "client-id", "duid",
  "circuit-id", "remote-id", "interface-id", "hostname", "comment"];

/**
 * @param {Upload} upload
 * @param {string} query
 * @param {object} [more] headers
 * @returns {Promise<Outcome>}
 */
function send({ name, body, charset, columns }, query, more = {}) {
  const type = charset ? `text/csv; charset=${charset}` : "text/csv";
  // For the audit log. A header takes one character for each byte, and no line break.
  const file = String.fromCharCode(...new TextEncoder().encode(name.replace(/\p{Cc}/gu, " ")));
  const headers = { "Content-Type": type, "Leasehold-File": file, ...more };
  const how = { method: "POST", body, headers, patienceMs: PATIENCE_MS };
  return ask(`/v1/reservations:import?${query}&columns=${columns}`, how).catch((error) => {
    throw error.status === 413 ? new Error("the file is too large; split it") : error;
  });
}

/**
 * A person who may not change some of the reservations can still add the new ones.
 * @param {Upload} upload
 * @param {string} [file]
 * @param {Trial["harms"]} [harms]
 * @returns {Promise<Trial>}
 */
async function tryOut(upload, file, harms) {
  const force = harms ? "&force=yes" : "";
  const query = (file ? "update=yes&edit-settings=yes" : "update=yes") + force;
  try {
    return { outcome: await send(upload, query + TRIAL), query, file, harms };
  } catch (error) {
    if (error.problem?.settings_file && !file) {
      return tryOut(upload, error.problem.settings_file, harms);
    }
    if (error.problem?.harms && !harms) {
      return tryOut(upload, file, error.problem.harms);
    }
    if (error.status !== 403 && error.status !== 409) {
      throw error;
    }
    return { ...await tryAdding(upload), obstacle: error.message };
  }
}

/**
 * @param {Upload} upload
 * @param {Trial["harms"]} [harms]
 * @returns {Promise<Trial>}
 */
async function tryAdding(upload, harms) {
  const query = harms ? "update=no&force=yes" : "update=no";
  try {
    return { outcome: await send(upload, query + TRIAL), query, harms };
  } catch (error) {
    if (!error.problem?.harms || harms) {
      throw error;
    }
    return tryAdding(upload, error.problem.harms);
  }
}

/** @param {Row} row */
const isNew = (row) => row.outcome === "done" && !row.changes;

/** @param {Row} row */
const isChanged = (row) => row.outcome === "done" && Boolean(row.changes);

/** @param {Row} row */
const isSame = (row) => row.outcome === "stale" && !row.detail;

/** @param {Row} row */
const isRefused = (row) => row.outcome !== "done" && !isSame(row);

/* --- the review --- */

/**
 * Draws the subnet of the first row as it will be: its new reservations are static, and the
 * addresses that clients must leave are red.
 * @param {Row[]} rows those with a new IPv4 address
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
  const kind = rows.every(isNew) ? "more" : "new or moved";
  const more = `${plural(numbers.length, "reservation")} ${kind}`;
  const marked = new Set(hits.map((hit) => hit.address));
  const element = h("div", {},
    h("p", { class: "pair" }, h("b", {}, map.network, " ", h("small", {}, map.subnet)),
      h("small", {}, more)),
    picture(cells, { marked, label: `${map.network} afterwards, with ${more}` }));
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
 * @param {Trial} trial
 * @param {string} name of the file
 */
async function summaryOf({ outcome: { results, notes, hits }, file, obstacle, harms }, name) {
  /** @type {[number, string, string][]} */
  const kinds = [
    [results.filter(isNew).length, "is new", "are new"],
    [results.filter(isChanged).length, "differs", "differ"],
    [results.filter(isSame).length, "is unchanged", "are unchanged"],
    [results.filter(isRefused).length, "is refused", "are refused"],
  ];
  const counts = kinds.filter(([n]) => n).map(([n, one, many]) => plural(n, one, many));
  const rows = plural(results.length, "row");
  const names = hits && await namesOf(hits, hits.length);
  return [
    h("p", {}, h("b", {}, name), ` has ${rows}${counts.length > 0 ? `: ${listed(counts)}` : ""}.`),
    ...harmLines(harms ?? []),
    obstacle && h("p", { class: "alarm" }, "The rows that differ cannot be applied. ",
      prose(sentence(obstacle))),
    file && h("p", { class: "alarm" }, "This changes the settings, which are kept in ",
      h("code", {}, file), ". Applying that file again undoes the change."),
    hits === null && h("p", { class: "alarm" }, "The node cannot tell now which clients move."),
    hits?.length > 0 && h("p", {}, names, ". On the map they are red."),
    notes.length > 0 && h("div", { class: "found" },
      notes.slice(0, LINES_MAX).map((note) => h("p", { class: "quiet" }, prose(sentence(note)))),
      notes.length > LINES_MAX && h("p", {}, `\u2026 and ${count(notes.length - LINES_MAX)} more`)),
  ];
}

/* --- the import --- */

/**
 * @param {Upload} upload
 * @param {Trial} trial
 */
async function apply(upload, { outcome: shown, query }) {
  const partial = shown.results.some(isRefused) ? "&partial=yes" : "";
  const outcome = await send(upload, query + partial, ifMatch(shown.etag));
  const applied = outcome.results.filter((row) => row.id);
  const changed = applied.filter(isChanged).length;
  const added = applied.length - changed;
  const refused = outcome.results.filter(isRefused).length;
  const sentences = [
    (added > 0 || changed === 0) &&
      `${plural(added, "reservation is", "reservations are")} imported.`,
    changed > 0 && `${plural(changed, "reservation is", "reservations are")} changed.`,
    refused > 0 && `${plural(refused, "row is", "rows are")} left out.`,
  ];
  return doneWith(sentences.filter(Boolean).join(" "), outcome);
}

/**
 * @param {number} added
 * @param {number} changed
 */
function titleOf(added, changed) {
  if (changed === 0) {
    return `Import ${plural(added, "reservation")}`;
  }
  return `Change ${plural(changed, "reservation")}${added > 0 ? ` and add ${count(added)}` : ""}`;
}

/**
 * Replaces the dialog that asked for the file by the review.
 * @param {Upload} upload
 * @param {Trial} trial
 * @param {Element} input a field of that dialog, which is gone if the person has cancelled
 */
async function review(upload, trial, input) {
  const { results } = trial.outcome;
  const added = results.filter(isNew);
  const changed = results.filter(isChanged);
  const refused = results.filter(isRefused);
  const hits = trial.outcome.hits ?? [];
  const unexplained = refused.filter((row) => !(trial.obstacle && row.changes));
  const moved = changed.filter((row) => row.reservation.address !== row.former.address);
  const body = h("div", { class: "review stack" },
    linesOf(unexplained, "out wraps", "Refused rows", refusedLine),
    changesOf(trial.obstacle ? results.filter((row) => row.changes) : changed),
    await mapsOf([...added, ...moved], hits),
    linesOf(added, "in", "New reservations", addedLine));
  const says = await summaryOf(trial, upload.name);
  if (!input.closest("dialog[open]")) {
    return ASKS;
  }
  /** @type {HTMLDialogElement} */ (at("ask")).close();
  const choose = (upload.columns !== "" || trial.outcome.columns.some((column) => !column.key))
    && h("p", {}, button("Choose columns", () => askForColumns(upload, trial.outcome)));
  if (added.length + changed.length === 0) {
    explain("Nothing to import", ...says, choose, body);
    return ASKS;
  }
  const rows = plural(added.length + changed.length, "row");
  const others = `Import the other ${rows}, without the refused ones`;
  const title = titleOf(added.length, changed.length);
  propose({
    title: hits.length > 0 ? `${title}: ${effectOf({ moves: hits.length })}` : title,
    says,
    fields: [choose, body,
      refused.length > 0 && field(others, { name: "partial", type: "checkbox", required: true })],
    verb: "Import",
    isGrave: hits.length > 0 || Boolean(trial.harms),
    act: () => apply(upload, trial),
  });
  return ASKS;
}

/* --- the questions --- */

/**
 * @param {Upload} upload
 * @param {import("./import_charset.js").Charset[]} charsets
 */
function askForCharset(upload, charsets) {
  let charset = "";
  const choices = h("div", { class: "stack" }, charsetField(charsets, undefined, (chosen) => {
    charset = chosen;
  }));
  /** @type {HTMLDialogElement} */ (at("ask")).close();
  propose({
    title: "Which of these reads right?",
    says: [[h("b", {}, upload.name), upload.charset ? ` has text that is not in ${upload.charset}.`
      : " does not name the encoding of its text."]],
    fields: [choices],
    verb: "Review",
    check: () => read({ ...upload, charset }, choices),
  });
}

/**
 * @param {Upload} upload
 * @param {Table} table
 */
function askForColumns(upload, table) {
  const { fields, choices } = columnFields(table, upload.columns);
  const anew = h("input", { type: "checkbox" });
  /** @type {HTMLDialogElement} */ (at("ask")).close();
  propose({
    title: table.rivals?.title ?? "Choose columns",
    says: [["In ", h("b", {}, upload.name),
      ", a column that is not chosen, and has no known heading, is ignored."]],
    fields: [!table.rivals && addressColumns(table), fields,
      upload.columns !== "" && field("Forget my earlier choices", { name: "anew" }, anew)],
    verb: "Review",
    check: () => read({ ...upload, columns: anew.checked ? "" : choices() }, fields[0]),
  });
  fields[0].querySelector("select").focus();
}

/**
 * Reviews the file, once the person has answered what the node asks about it.
 * @param {Upload} upload
 * @param {Element} input as for review()
 * @returns {Promise<unknown>}
 */
async function read(upload, input) {
  try {
    return await review(upload, await tryOut(upload), input);
  } catch (error) {
    const { charsets, rivals } = error.problem ?? {};
    if (!(charsets || rivals) || !input.closest("dialog[open]")) {
      throw error;
    }
    if (charsets) {
      askForCharset(upload, charsets);
    } else {
      askForColumns(upload, error.problem);
    }
    return ASKS;
  }
}

export function askToImport() {
  const input = h("input", { type: "file", accept: ".csv,.tsv,.txt,text/csv" });
  propose({
    title: "Import reservations",
    says: [["Choose a CSV file whose header names its columns, such as ",
      h("code", {}, "IP address, MAC address, Name, Comment"),
      ", or an export that you have edited. You see what it does before anything changes."]],
    fields: [field("CSV file", { name: "file", required: true }, input)],
    verb: "Review",
    async check() {
      const [file] = input.files;
      // A copy, so that the import has the bytes of the review, even if the file is saved again.
      const body = new Blob([await file.arrayBuffer()]);
      return read({ name: file.name, body, charset: "", columns: "" }, input);
    },
  });
}
