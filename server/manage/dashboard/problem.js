// Shows one failure as one message: its cause, what it means for clients, the next step, and one
// button. Its details, the alerts that follow from it, and others of its kind are folded below.

import { stepOf, stepsList } from "./advice.js";
import { placeOf } from "./alert.js";
import { h, icon, link } from "./dom.js";
import { firstOffered, jobButton, jobFacts } from "./jobs.js";
import { nodeName } from "./nodes.js";
import { state, where } from "./state.js";
import { withNames } from "./verbatim.js";
import { ago, listed, plural, prose, sentence } from "./words.js";

/**
 * An alert of the status, or a problem that a page has found.
 * @typedef {object} Problem
 * @property {string} title
 * @property {string} network
 * @property {string} subject
 * @property {?string} [summary]
 * @property {string} [kind]
 * @property {string} [tone] "calm", "warning" or "red"
 * @property {number} [node]
 * @property {string} [since]
 * @property {string} [effect]
 * @property {string} [place]
 * @property {string[]} [details]
 * @property {string[]} [steps]
 * @property {import("./advice.js").Job[]} [jobs]
 * @property {?number} [follows]
 * @property {Problem[]} [followers]
 * @property {Problem[]} [alike] the others of its kind
 * @property {string} [words] in place of its summary
 * @property {string[]} [names] of the clients in those words
 * @property {string[]} [link] the label and the target of its button
 * @property {() => HTMLElement} [actions] in place of one button
 */

const NAMED = 3;

/**
 * Returns the alerts that follow from no other, each with its followers, the worst first.
 * @param {Problem[]} alerts all of the status
 * @returns {Problem[]}
 */
export const causesOf = (alerts) => [...new Set(alerts.map((a, i) => a.follows ?? i))]
  .map((i) => ({ ...alerts[i], followers: alerts.filter((a) => a.follows === i) }));

/** The tones, the worst first, and their icons. */
const TONES = { red: "alarm", warning: "warning", calm: "calm" };

const rankOf = (tone = "warning") => Object.keys(TONES).indexOf(tone);

/**
 * A follower can be worse than its cause: then no other node stands in.
 * @param {Problem} p
 */
const worstOf = (p) =>
  [p, ...p.followers ?? []].sort((a, b) => rankOf(a.tone) - rankOf(b.tone))[0];

/** @param {Problem} p */
const toneOf = (p) => /** @type {keyof typeof TONES} */ (worstOf(p).tone ?? "warning");

/**
 * Returns the tone in which it is shown. A node that is away is calm for clients while the others
 * stand in, but somebody has to bring it back.
 * @param {Problem} p
 */
export function colourOf(p) {
  const lacksNode = [p, ...p.followers ?? []].some((a) => a.kind === "node-silent");
  return lacksNode && toneOf(p) === "calm" ? "warning" : toneOf(p);
}

/**
 * Returns one problem of each kind, the worst first. It stands for the others.
 * @param {Problem[]} problems
 * @returns {Problem[]}
 */
export function oneOfEachKind(problems) {
  const all = [...problems].sort((a, b) => rankOf(colourOf(a)) - rankOf(colourOf(b)));
  return [...new Set(all.map((p) => p.kind ?? p.title))].map((kind) => {
    const [first, ...alike] = all.filter((p) => (p.kind ?? p.title) === kind);
    return { ...first, alike };
  });
}

/**
 * What the messages show; a page is drawn anew when this changes.
 * @param {Problem[]} alerts
 */
export const alertFacts = (alerts) =>
  [alerts.map((a) => [a.title, a.tone, a.summary, a.effect, a.details, a.steps]), jobFacts()];

/** @param {Problem} p */
const summaryOf = (p) => (p.summary ? sentence(p.summary) : "");

/**
 * Says where else it is so, by what tells the alerts apart.
 * @param {Problem} p
 */
function othersOf({ alike = [], ...first }) {
  /** @type {(p: Problem) => string} */
  const nameOf = (p) => (p.network !== first.network && p.network)
    || (p.node !== first.node && p.node && nodeName(p.node)) || p.subject;
  const names = [...new Set(alike.map(nameOf))].filter(Boolean);
  const rest = names.length - NAMED;
  const named = rest > 1 ? [...names.slice(0, NAMED), `${rest} more`] : names;
  return named.length > 0 && h("p", { class: "alike" }, `The same goes for ${listed(named)}.`);
}

/**
 * While the others stand in for a node, the headline says so, and the message only names that node.
 * @param {Problem} p
 */
function titleOf(p) {
  const silent = p.followers?.filter((a) => a.kind === "node-silent") ?? [];
  return toneOf(p) === "calm" && silent.length === 1 ? silent[0].title : p.title;
}

/** @param {Problem} p */
function wordsOf(p) {
  const { rogue_servers: rogues, majority, verdict } = state.status;
  const rogue = p.place === "rogue-server" && rogues.find(
    (/** @type {any} */ r) => r.network === p.network && r.server === p.subject && !r.relay);
  if (rogue) {
    const n = rogue.n_clients;
    const deed = n > 0 ? `has taken ${plural(n, "client")}` : "offers addresses";
    return `${rogue.server}${rogue.maker ? ` (${rogue.maker})` : ""} ${deed}.`;
  }
  return p.words ?? ((p.kind === "node-silent" && majority && verdict.outlook) || summaryOf(p));
}

/** @param {{ name: string }} [job] */
const isOff = (job) => ["off", "for-now"].includes(job?.name);

/**
 * Returns the job on a node that gets the button, unless the problem is fixed on another page.
 * @param {Problem} p
 */
function jobOf(p) {
  /** @type {{ node: number, returning: boolean }[]} */
  const members = state.status.members;
  const isExpected = p.kind === "node-silent" // then nothing suggests that it needs replacing
    && members.some((m) => m.node === p.node && m.returning);
  const job = (!p.place || p.place === "cluster") && !isExpected ? firstOffered(p.jobs) : undefined;
  return isOff(job) && where().name === "cluster" ? undefined : job; // a node's card has it
}

/**
 * Returns the first step. It names no second way to where the button leads.
 * @param {Problem} p
 */
const nextOf = (p) => stepOf(p, 0,
  (job) => (jobOf(p) ? job.step === jobOf(p).step : placeOf(p)?.[1].startsWith(job.page)));

/** @param {Problem} p */
function buttonOf(p) {
  const kind = toneOf(p) === "red" ? "white" : "";
  const [label, target] = p.link ?? placeOf(p) ?? [];
  const isElsewhere = target && target !== where().name;
  const job = jobOf(p);
  if (isOff(job)) { // its label does not say what it is good for
    const gain = state.status.majority ? "free its addresses"
      : `${toneOf(p) === "red" ? "serve all clients" : "edit"} meanwhile`;
    return h("div", { class: "actions" }, h("p", {}, `To ${gain}, confirm that`),
      jobButton(job.name, job.node, kind));
  }
  return p.actions?.() ?? (job && jobButton(job.name, job.node, kind))
    ?? (isElsewhere && link(label, target, `button ${kind}`));
}

/** @param {Problem} p */
const detailsOf = ({ details = [] }) => details.length > 0
  && h("ul", { class: "details" }, details.map((detail) => h("li", {}, prose(detail))));

/** @param {Problem} p */
const follower = (p) => h("section", {}, h("h3", {}, p.title),
  p.summary && h("p", {}, prose(summaryOf(p))), detailsOf(p), stepsList(p));

/** @param {Problem} p */
const further = (p) => h("section", {},
  h("div", { class: "pair" }, h("h3", {}, p.title), buttonOf(p)),
  p.summary && h("p", {}, prose(summaryOf(p))), detailsOf(p), p.followers?.map(follower));

/**
 * @param {Problem} p
 * @param {string} words that are shown above it
 */
function foldOf(p, words) {
  const { followers = [], alike = [], steps = [], details = [] } = p;
  const text = summaryOf(p);
  const isNew = text && text !== words;
  const hasMore = steps.length > 1 || details.length + followers.length + alike.length > 0;
  return (isNew || hasMore) && h("details", {},
    h("summary", { id: `details ${p.kind}` }, "Details"),
    isNew && h("p", {}, prose(text)), detailsOf(p),
    steps.length > 1 && [h("h3", {}, "Further steps"), stepsList(p, 1)],
    followers.map(follower), alike.map(further));
}

/**
 * Returns what it means for clients. A calm message leaves the node's verdict to the headline.
 * @param {Problem} p
 */
function meaningOf(p) {
  const { effect } = worstOf(p);
  const isAbove = effect === state.status.verdict.clients && toneOf(p) === "calm";
  return isAbove ? undefined : effect;
}

/**
 * @param {Problem} p
 * @param {number} i
 * @param {Problem[]} all
 */
function item(p, i, all) {
  const colour = colourOf(p);
  const meaning = meaningOf(p);
  const isSaid = all.slice(0, i).some((other) => meaningOf(other) === meaning);
  const words = wordsOf(p);
  const isBrief = toneOf(p) === "calm" && words === summaryOf(p); // the fold has them
  return h("li", { class: colour === "red" ? "grave" : colour },
    icon(TONES[colour]),
    h("div", {}, h("h2", {}, titleOf(p)),
      meaning && !isSaid && h("p", { class: "meaning" }, meaning),
      h("p", {}, p.since && ["It began ", ago(p.since), ". "],
        !isBrief && (p.names ? withNames(words, ...p.names) : prose(words))),
      p.steps && h("p", { class: "next" }, nextOf(p)),
      othersOf(p)),
    buttonOf(p), foldOf(p, isBrief ? "" : words));
}

/** @param {Problem[]} problems */
export const problemList = (problems) => h("ul",
  { "class": "problems", "aria-label": "What needs you" }, oneOfEachKind(problems).map(item));

/**
 * Returns the node's sentence about clients, unless one of the problems has it.
 * @param {Problem[]} problems
 * @returns {string}
 */
export function clientsBeside(problems) {
  const { clients } = state.status.verdict;
  return oneOfEachKind(problems).some((p) => meaningOf(p) === clients) ? "" : `${clients} `;
}

/**
 * Likewise for what it says of the next failure.
 * @param {Problem[]} problems
 * @returns {string}
 */
export function outlookBeside(problems) {
  const { outlook } = state.status.verdict;
  return oneOfEachKind(problems).some((p) => wordsOf(p) === outlook) ? "" : outlook;
}
