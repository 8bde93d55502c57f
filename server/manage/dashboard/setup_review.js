// Draws the node's review of the first settings: what clients will get, and what must be decided.

import { button, h } from "./dom.js";
import { changesOf, cardsOf } from "./gets.js";
import { charsetField } from "./import_charset.js";
import { addressColumns, columnFields } from "./import_columns.js";
import { nodeTitle } from "./nodes.js";
import { folded, VERBATIM } from "./setup_parts.js";
import { state } from "./state.js";
import { field } from "./tell.js";
import { withNames } from "./verbatim.js";
import { plural, sentence } from "./words.js";

const SHOWN = 12; // questions
const LONG_ANSWER = 15; // letters; a longer one would be cut off beside its button

/**
 * @typedef {object} Question
 * @property {string} id
 * @property {string} title
 * @property {string} text
 * @property {boolean} needed
 * @property {string} [label] of its field, if it has one
 * @property {string} [suggestion]
 * @property {string} [answer] a valid one
 * @property {string} [error] of an invalid one
 * @property {string} [file] that is refused
 * @property {{ file: string, name?: string, delay: string }} [backup] the router that waited
 * @property {{ value: string, label: string }[]} [options] the only answers
 * @property {"problems" | "harms"} [kind] of the items
 * @property {{ title?: string, text: string }[]} [items] what a yes is for
 * @property {import("./import_charset.js").Charset[]} [choices]
 * @property {import("./import_columns.js").Table & { file: string }} [table]
 *
 * @typedef {object} Replies
 * @property {Record<string, string>} given the answers so far, also invalid ones
 * @property {(answers: Record<string, string>) => unknown} answer
 * @property {(answers: Record<string, string>) => unknown} fillIn keeps what was just typed
 * @property {(name: string) => unknown} remove takes a file away
 * @property {(name: string) => string} columnsOf a table, as chosen so far
 * @property {(name: string, columns: string) => unknown} chooseColumns
 */

/** @param {Question} q */
export const isOpen = (q) => q.answer === undefined;

/** @type {(q: Question, replies: Replies) => unknown} */
function textField(q, { given, answer }) {
  const input = h("input", { value: given[q.id] ?? q.suggestion, autocomplete: "off", ...VERBATIM,
    "aria-invalid": String(Boolean(q.error)) });
  input.classList.toggle("wide", input.value.length > LONG_ANSWER);
  const send = () => answer({ [q.id]: input.value.trim() });
  input.onchange = send;
  return [
    h("div", { class: "reply" }, field(q.label, { name: q.id.replace(" ", "-") }, input),
      isOpen(q) && button("Use this", send)),
    q.error && h("p", { class: "refusal" }, sentence(q.error))];
}

/** @type {(q: Question, replies: Replies) => unknown} */
const choiceField = (q, { answer }) =>
  charsetField(q.choices, q.answer, (charset) => answer({ [q.id]: charset }));

/**
 * A single option is a tick, which can be taken away again.
 * @type {(q: Question, replies: Replies) => unknown}
 */
const optionFields = (q, { answer }) => [
  q.options.map(({ value, label }, i) => {
    const name = encodeURIComponent(q.id);
    const input = h("input", { id: `option-${name}-${i}`, name, checked: q.answer === value,
      type: q.options.length > 1 ? "radio" : "checkbox" });
    input.onchange = () => answer({ [q.id]: input.checked ? value : "" });
    return h("p", { class: "check" }, input, h("label", { for: input.id }, label));
  }),
  q.error && h("p", { class: "refusal" }, sentence(q.error))];

/** @param {{ title?: string, text: string }} note */
const noteLine = ({ title, text }) => h("p", {}, title && h("b", {}, `${title}: `), sentence(text));

/** @type {(q: Question, replies: Replies) => unknown} */
function tableFields({ table }, { columnsOf, chooseColumns }) {
  const before = columnsOf(table.file);
  const { fields, choices } = columnFields(table, before, `-${encodeURIComponent(table.file)}`);
  return [
    table.rivals ? h("p", {}, h("b", {}, table.rivals.title)) : addressColumns(table),
    fields,
    h("p", { class: "row" },
      button("Use these columns", () => chooseColumns(table.file, choices())),
      before !== "" && button("Forget my choices", () => chooseColumns(table.file, ""), "plain"))];
}

/** @param {string} node its host name or number */
const memberCalled = (node) => state.status.members
  .find((/** @type {any} */ m) => m.host === node || String(m.node) === node);

/** @param {string} node as in `delay-threshold` */
function whoWaits(node) {
  if (node === "others") return "Every server but this one";
  const member = memberCalled(node);
  if (!member) return "The next server that you add";
  return member.self ? "This node" : nodeTitle(member.node);
}

/**
 * Of three routers, the suggestion is a number. But the router's node may have joined already.
 * @param {Question} q
 * @returns {string}
 */
function suggestionOf({ backup, suggestion }) {
  return suggestion !== "others" && backup?.name && memberCalled(backup.name)
    ? backup.name : suggestion;
}

/** @param {Question} q */
const isOfBackup = (q) => Boolean(q.backup && q.label && q.suggestion);

/**
 * A router that waited stays the backup, unless its owner takes the tick away.
 * @param {Question[]} questions
 * @param {Record<string, string>} given
 * @returns {Record<string, string>} the answers that are still to be given for him
 */
export const presumedAnswers = (questions, given) => Object.fromEntries(questions
  .filter((q) => isOfBackup(q) && !given[q.id]).map((q) => [q.id, suggestionOf(q)]));

/** @type {(q: Question, replies: Replies) => HTMLElement} */
function backupCard(q, { answer }) {
  const { file, name = `The router of ${file}`, delay } = q.backup;
  const node = q.answer && q.answer !== "none" ? q.answer : suggestionOf(q);
  const tick = h("input", { type: "checkbox", checked: q.answer === node });
  tick.onchange = () => answer({ [q.id]: tick.checked ? node : "none" });
  return h("div", { class: "question" },
    field(withNames(`${name} is the backup`, q.backup.name),
      { name: q.id.replace(" ", "-") }, tick),
    h("p", {}, whoWaits(node),
      ` then answers only if the main one is down, or a client has waited ${delay}.`),
    q.error && h("p", { class: "refusal" }, sentence(q.error)));
}

/** @type {(q: Question, replies: Replies) => HTMLElement} */
function questionCard(q, replies) {
  const kind = isOpen(q) && (q.needed || !q.label) ? "needed" : "";
  return h("div", { class: `question ${kind}`, role: "group", "aria-label": q.title },
    h("strong", {}, q.title),
    q.items?.map(noteLine),
    h("p", {}, sentence(q.text)),
    q.file && h("p", {}, button(`Remove ${q.file}`, () => replies.remove(q.file))),
    q.table && tableFields(q, replies),
    q.options ? optionFields(q, replies)
      : q.label && (q.choices ? choiceField : textField)(q, replies));
}

/** @type {(questions: Question[], replies: Replies) => unknown} */
function decisions(questions, replies) {
  const others = questions.filter((q) => !isOfBackup(q));
  const open = others.filter(isOpen);
  const decided = others.filter((q) => !isOpen(q) && !q.table);
  const tables = others.filter((q) => !isOpen(q) && q.table);
  const suggested = open.filter((q) => q.label && q.suggestion && !q.error);
  const useAll = () =>
    replies.fillIn(Object.fromEntries(suggested.map((q) => [q.id, q.suggestion])));
  return [
    open.length > 0 && h("div", { class: "pair" }, h("h3", {}, "To decide"),
      suggested.length > 1 && button(`Use all ${suggested.length} suggestions`, useAll)),
    open.length > 0
      && h("div", { class: "tiles" }, open.slice(0, SHOWN).map((q) => questionCard(q, replies))),
    open.length > SHOWN && h("p", {}, `${plural(open.length - SHOWN, "more question")} to come.`),
    questions.filter(isOfBackup).map((q) => backupCard(q, replies)),
    tables.length > 0
      && folded("Columns of the tables", tables.map((q) => questionCard(q, replies))),
    decided.length > 0 && folded("Your answers", decided.map((q) => questionCard(q, replies)))];
}

/**
 * @typedef {object} Review
 * @property {import("./gets.js").Subnet[]} [subnets]
 * @property {(import("./gets.js").Changes & { name: string })[]} routers
 * @property {Question[]} questions
 * @property {{ title: string, text: string }[]} warnings
 */

/**
 * @param {Review} review
 * @param {Replies} replies
 * @param {unknown} more what else clients get
 */
export function reviewOf(review, replies, more) {
  const { subnets = [], questions, routers, warnings } = review;
  return [
    decisions(questions, replies),
    subnets.length > 0 && [
      h("h3", {}, "What clients will get"), h("div", { class: "tiles" }, cardsOf(subnets))],
    more,
    warnings.length > 0 && [h("h3", {}, "Check before you start"),
      h("div", { class: "verdict" }, warnings.map(noteLine))],
    routers.map((router) =>
      folded(`What changes for the clients of ${router.name}`, changesOf(router)))];
}
