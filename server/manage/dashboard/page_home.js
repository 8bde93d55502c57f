// Shows what needs a person, who answers, the networks as pictures, and what has changed.

import { h, link } from "./dom.js";
import { ask } from "./ask.js";
import { lacksPassphrase, passphraseRow } from "./backup_passphrase.js";
import { fullPoolsText, waitingText } from "./full.js";
import { whoAnswers } from "./picture.js";
import { alertFacts, causesOf, clientsBeside, oneOfEachKind, problemList } from "./problem.js";
import { nobodyNotified } from "./receivers.js";
import { isRestarting } from "./recovery.js";
import { state } from "./state.js";
import { undoneProblems } from "./undone.js";
import { verdictFacts } from "./verdict.js";
import { ago, listed, plural } from "./words.js";
import { eventsList } from "./page_activity.js";
import { loadSummary, newToday } from "./page_machines.js";
import { loadCards, networkCards } from "./page_networks.js";

const REFUSED_LISTED = 20; // by the status
const NETWORKS = 6, EVENTS = 5;
const LEFT_OUT = /^(leader-changed|quorum-|backup-quiet|new-client)/; // Activity has them, and "New today" the clients

// Lists the causes of the alerts, and then the machines without an address that no alert and no
// block explains. `waiting` are the clients without an address, with the names that people gave
// them.
export function problems({ alerts, refused, verdict, undone_settings: loss }, waiting) {
  const nameOf = (r) => waiting?.find((m) => m.title && m.hw_address === r.hw_address && (m.hw_address || m.client_id === r.client_id))?.title;
  const withPools = (a) => (a.explains === "POOL_EXHAUSTED" && waiting ? { ...a, words: `${fullPoolsText(a.network, a.subject)} ${waitingText(a.network, waiting)}` } : a);
  const known = [...causesOf(alerts).map(withPools), ...undoneProblems(loss)];
  const names = verdict.refused.map((r) => nameOf(r) || r.hostname || r.hw_address || r.client_id);
  return names.length === 0 ? known : [...known, { names, link: ["See why", "machines?show=none"],
    title: `${refused.length < REFUSED_LISTED ? "" : "At least "}${plural(names.length, "client")} got no address`,
    words: `${listed(names.length > 4 ? [...names.slice(0, 3), "others"] : names)} asked in the last hour.` }];
}

export const every = 10000;
export const watch = (status) => [state.isGone, isRestarting(), alertFacts(status.alerts), problems(status).map((p) => [p.title, p.words]),
  verdictFacts(status), status.events?.[0], status.n_waiting, status.receivers.length, status.edited_settings, status.edited_settings_outdated,
  lacksPassphrase(status)];

const loadWaiting = async () => (state.status.n_waiting > 0 ? (await ask("/v1/waiting?limit=1000")).machines : []);

// Lets each part fail alone: the problems must show when the database does not answer.
export const load = () => (state.isGone ? []
  : Promise.all([loadCards(NETWORKS), loadSummary(), ask("/v1/activity?limit=50"), loadWaiting()].map((part) => part.catch(() => null))));

// The outlook is news only while nothing can be edited, or if the next failure would hurt.
const outlookOf = ({ verdict, alerts }) => (!verdict.may_change || (verdict.failover === "no" && !alerts.some((a) => a.kind === "node-silent"))) && verdict.outlook;

export function render([cards, summary, recent, waiting]) {
  const { status, isGone } = state, list = problems(status, waiting), label = (words) => h("h2", { class: "label" }, words);
  const hasUndone = status.majority && undoneProblems(status.undone_settings).length > 0; // only the browser knows
  const title = isGone ? (isRestarting() ? "One moment" : "This node is unreachable") : hasUndone ? `${plural(oneOfEachKind(list).length, "thing needs", "things need")} you` : status.verdict.headline;
  const missing = () => h("p", { class: "quiet" }, "The node cannot tell this now.");
  const events = recent?.activity.filter((e) => !LEFT_OUT.test(e.kind));
  const tips = [nobodyNotified(status), lacksPassphrase(status) && passphraseRow(status)].filter(Boolean);
  return { title, content: [
    h("header", { class: "lead" }, h("h1", {}, title),
      !isGone && h("p", {}, clientsBeside(list), outlookOf(status)),
      status.edited_settings && h("p", {}, `${status.edited_settings} was edited, and has not been applied.`,
        status.edited_settings_outdated && " It lacks later changes, so make yours under Settings.")),
    !isGone && problemList(list),
    !isGone && h("div", { class: "halves even" },
      h("section", {}, label("Who answers"), whoAnswers(status, NETWORKS), tips.length > 0 && h("div", { class: "tips" }, tips)),
      h("section", {}, label(cards?.length < status.service.length ? "The fullest networks" : "Addresses"), cards ? networkCards(cards) : missing()),
      events?.length !== 0 && h("section", {}, h("h2", { class: "label" }, link("Recent activity", "activity")),
        events ? eventsList(events.slice(0, EVENTS), ago, recent.activity) : missing()),
      summary?.fresh.total > 0 && h("section", {}, newToday(summary.fresh))),
  ] };
}
