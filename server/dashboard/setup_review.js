// Draws the node's review of the first settings: what clients will get, and what must be decided.

import { button, h, icon } from "./dom.js";
import { folded, VERBATIM, warningsOf } from "./setup_parts.js";
import { field } from "./tell.js";
import { plural, sentence } from "./words.js";

const SHOWN = 12; // subnets, and likewise questions
const CHOICES_SHOWN = 3;

/**
 * @typedef {object} Subnet IPv6 has no gateway and no DNS servers here
 * @property {string} network
 * @property {string} subnet
 * @property {boolean} ready
 * @property {string[]} pools
 * @property {string[]} [excluded]
 * @property {number} [reservations]
 * @property {string} [gateway]
 * @property {string} [dns]
 * @property {string} [lease_time]
 *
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
 * @property {{ value: string, label: string, sample: string }[]} [choices]
 *
 * @typedef {object} Replies
 * @property {Record<string, string>} given the answers so far, also invalid ones
 * @property {(answers: Record<string, string>) => unknown} answer
 * @property {(answers: Record<string, string>) => unknown} fillIn keeps what was just typed
 * @property {(name: string) => unknown} remove takes a file away
 */

/** @param {Question} q */
export const isOpen = (q) => q.answer === undefined;

/** @type {(label: string, value?: string) => unknown} */
const fact = (label, value) => value !== undefined
  && [h("dt", {}, label), h("dd", { class: !value && "none" }, value || "none")];

/** @param {Subnet} s */
function subnetCard(s) {
  const pools = s.pools.map((pool) => h("div", {}, pool));
  return h("div", { class: `gets ${s.ready ? "ready" : "lacking"}` },
    h("p", { class: "settled" }, icon(s.ready ? "good" : "warning"),
      h("span", {}, h("b", {}, s.network), " ", h("span", { class: "quiet" }, s.subnet))),
    h("dl", { class: "facts" },
      h("dt", {}, "Addresses"),
      h("dd", {}, pools.length > 0 ? pools : h("div", {}, "No pool"),
        s.excluded?.length > 0 && h("div", {}, `except ${s.excluded.join(", ")}`),
        s.reservations > 0 && h("div", {}, `and ${plural(s.reservations, "reservation")}`)),
      fact("Gateway", s.gateway), fact("DNS", s.dns), fact("Lease time", s.lease_time)));
}

/** @type {(q: Question, replies: Replies) => unknown} */
function textField(q, { given, answer }) {
  const input = h("input", { value: given[q.id] ?? q.suggestion, autocomplete: "off", ...VERBATIM,
    "aria-invalid": String(Boolean(q.error)) });
  const send = () => answer({ [q.id]: input.value.trim() });
  input.onchange = send;
  return [
    h("div", { class: "reply" }, field(q.label, { name: q.id.replace(" ", "-") }, input),
      isOpen(q) && button("Use this", send)),
    q.error && h("p", { class: "refusal" }, sentence(q.error))];
}

/** @type {(q: Question, replies: Replies) => unknown} */
function choiceField(q, { answer }) {
  const chosen = q.answer ?? q.suggestion;
  const rows = q.choices.map(({ value, label, sample }) => h("p", { class: "check" },
    h("input", { id: `choice-${value}`, type: "radio", name: q.id, checked: value === chosen,
      onclick: () => answer({ [q.id]: value }) }),
    h("label", { for: `choice-${value}` }, h("span", {}, sample), " ", h("small", {}, label))));
  const upToChosen = q.choices.findIndex((c) => c.value === chosen) + 1;
  const rest = rows.splice(Math.max(CHOICES_SHOWN, upToChosen));
  return [rows, rest.length > 0 && folded("Other encodings", rest)];
}

/** @type {(q: Question, replies: Replies) => HTMLElement} */
function questionCard(q, replies) {
  const kind = isOpen(q) && (q.needed || !q.label) ? "needed" : "";
  return h("div", { class: `question ${kind}`, role: "group", "aria-label": q.title },
    h("strong", {}, q.title),
    h("p", {}, sentence(q.text)),
    q.file && h("p", {}, button(`Remove ${q.file}`, () => replies.remove(q.file))),
    q.label && (q.choices ? choiceField : textField)(q, replies));
}

/** @type {(questions: Question[], replies: Replies) => unknown} */
function decisions(questions, replies) {
  const open = questions.filter(isOpen);
  const decided = questions.filter((q) => !isOpen(q));
  const suggested = open.filter((q) => q.label && q.suggestion && !q.error);
  const useAll = () =>
    replies.fillIn(Object.fromEntries(suggested.map((q) => [q.id, q.suggestion])));
  return [
    open.length > 0 && h("div", { class: "pair" }, h("h3", {}, "To decide"),
      suggested.length > 1 && button(`Use all ${suggested.length} suggestions`, useAll)),
    open.slice(0, SHOWN).map((q) => questionCard(q, replies)),
    open.length > SHOWN && h("p", {}, `${plural(open.length - SHOWN, "more question")} to come.`),
    decided.length > 0 && folded("Your answers", decided.map((q) => questionCard(q, replies)))];
}

/**
 * @param {{ subnets?: Subnet[], questions: Question[], warnings: any[] }} review
 * @param {Replies} replies
 * @param {unknown} more what else clients get
 */
export function reviewOf({ subnets = [], questions, warnings }, replies, more) {
  return [
    subnets.length > 0 && h("h3", {}, "What clients will get"),
    subnets.slice(0, SHOWN).map(subnetCard),
    subnets.length > SHOWN
      && folded(plural(subnets.length - SHOWN, "more subnet"),
        subnets.slice(SHOWN).map(subnetCard)),
    more, decisions(questions, replies),
    warnings.length > 0 && h("h3", {}, "Check before you start"), warningsOf(warnings)];
}
