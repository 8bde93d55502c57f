// Shows one failure as one message: its cause, what it means for clients, the next step, and one
// button. Its details, and the alerts that follow from it, are folded below.

import { stepOf, stepsList } from "./advice.js";
import { placeOf } from "./alert.js";
import { h, icon, link } from "./dom.js";
import { firstOffered, jobButton, jobFacts } from "./jobs.js";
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
 * @property {string} [severity]
 * @property {number} [node]
 * @property {string} [since]
 * @property {string} [effect]
 * @property {string} [place]
 * @property {boolean} [emergency]
 * @property {string[]} [details]
 * @property {string[]} [steps]
 * @property {import("./advice.js").Job[]} [jobs]
 * @property {?number} [follows]
 * @property {Problem[]} [followers]
 * @property {string} [words] in place of its summary
 * @property {string[]} [names] of the clients in those words
 * @property {string[]} [link] the label and the target of its button
 * @property {() => HTMLElement} [actions] in place of one button
 */

/**
 * Returns the alerts that follow from no other, each with its followers, the worst first.
 * @param {Problem[]} alerts all of the status
 * @returns {Problem[]}
 */
export const causesOf = (alerts) => [...new Set(alerts.map((a, i) => a.follows ?? i))]
  .map((i) => ({ ...alerts[i], followers: alerts.filter((a) => a.follows === i) }));

/**
 * What the messages show; a page is drawn anew when this changes.
 * @param {Problem[]} alerts
 */
export const alertFacts = (alerts) =>
  [alerts.map((a) => [a.title, a.summary, a.effect, a.details, a.steps]), jobFacts()];

/** @param {Problem} p */
const summaryOf = (p) => (p.summary ? sentence(p.summary) : "");

/**
 * Returns what was found, where the title does not tell.
 * @param {Problem} p
 */
function findingOf(p) {
  const silent = p.followers?.filter((a) => a.kind === "node-silent").map((a) => `${a.node}`) ?? [];
  if (silent.length > 0) {
    const nodes = silent.length > 1 ? `Nodes ${listed(silent)} are` : `Node ${silent[0]} is`;
    return `${nodes} unreachable. No quorum, so changes wait.`;
  }
  return summaryOf(p);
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
  return p.words ?? ((p.kind === "node-silent" && majority && verdict.outlook) || findingOf(p));
}

/**
 * Returns the job on a node that gets the button, unless the problem is fixed on another page.
 * @param {Problem} p
 */
const jobOf = (p) => (!p.place || p.place === "cluster" ? firstOffered(p.jobs) : undefined);

/**
 * Returns the first step. It names no second way to where the button leads.
 * @param {Problem} p
 */
const nextOf = (p) => stepOf(p, 0,
  (job) => (jobOf(p) ? job === jobOf(p) : placeOf(p)?.[1].startsWith(job.page)));

/** @param {Problem} p */
function buttonOf(p) {
  const kind = p.emergency ? "white" : "";
  const [label, target] = p.link ?? placeOf(p) ?? [];
  const isElsewhere = target && target !== where().name;
  const job = jobOf(p);
  return p.actions?.() ?? (job && jobButton(job.name, job.node, kind))
    ?? (isElsewhere && link(label, target, `button ${kind}`));
}

/** @param {Problem} p */
const detailsOf = ({ details = [] }) => details.length > 0
  && h("ul", { class: "details" }, details.map((detail) => h("li", {}, prose(detail))));

/** @param {Problem} p */
const follower = (p) => h("section", {}, h("h3", {}, p.title),
  p.summary && h("p", {}, prose(summaryOf(p))), detailsOf(p), stepsList(p));

/**
 * @param {Problem} p
 * @param {string} words that are shown above it
 */
function foldOf(p, words) {
  const { followers = [], steps = [], details = [] } = p;
  const text = summaryOf(p);
  const isNew = text && text !== words;
  const more = followers.length > 0 ? `, and ${plural(followers.length, "related alert")}` : "";
  return (isNew || steps.length > 1 || details.length + followers.length > 0) && h("details", {},
    h("summary", { id: `details ${p.kind} ${p.node} ${p.network} ${p.subject}` }, `Details${more}`),
    isNew && h("p", {}, prose(text)), detailsOf(p),
    steps.length > 1 && [h("h3", {}, "Further steps"), stepsList(p, 1)],
    followers.map(follower));
}

/**
 * A follower can be worse than its cause: then no other node stands in.
 * @param {Problem} p
 */
const worstOf = (p) => [p, ...p.followers ?? []].find((a) => a.severity === "critical") ?? p;

/**
 * @param {Problem} p
 * @param {number} i
 * @param {Problem[]} all
 */
function item(p, i, all) {
  const { severity, effect } = worstOf(p);
  const isSaid = all.slice(0, i).some((other) => worstOf(other).effect === effect);
  const words = wordsOf(p);
  return h("li", { class: p.emergency ? "grave" : severity },
    icon(severity === "critical" ? "alarm" : "warning"),
    h("div", {}, h("h2", {}, p.title),
      effect && !isSaid && h("p", { class: "meaning" }, effect),
      h("p", {}, p.since && ["It began ", ago(p.since), ". "],
        p.names ? withNames(words, ...p.names) : prose(words)),
      p.steps && h("p", { class: "next" }, nextOf(p))),
    buttonOf(p), foldOf(p, words));
}

/** @param {Problem[]} problems */
export const problemList = (problems) =>
  h("ul", { "class": "problems", "aria-label": "What needs you" }, problems.map(item));

/**
 * Returns the node's sentence about clients, unless one of the problems has it.
 * @param {Problem[]} problems
 * @returns {string}
 */
export function clientsBeside(problems) {
  const { clients } = state.status.verdict;
  return problems.some((p) => worstOf(p).effect === clients) ? "" : `${clients} `;
}
