// Shows what needs a person, the networks as pictures, who answers, and what has changed.

import { h, link } from "./dom.js";
import { ask } from "./ask.js";
import { lacksPassphrase, passphraseRow } from "./backup_passphrase.js";
import { fullPoolsText, waitingText } from "./full.js";
import { alertFacts, causesOf, clientsBeside, problemList } from "./problem.js";
import { nobodyNotified } from "./receivers.js";
import { isSingle, state } from "./state.js";
import { undoneProblems } from "./undone.js";
import { verdictFacts, whoAnswers } from "./verdict.js";
import { ago, listed, plural } from "./words.js";
import { eventsList, withoutElections } from "./page_activity.js";
import { loadSummary, newToday } from "./page_machines.js";
import { loadCards, networkCards } from "./page_networks.js";

const REFUSED_LISTED = 20; // by the status

// Lists the causes of the alerts, and then the machines without an address that no alert and no
// block explains. `waiting` are the clients without an address, with the names that people gave
// them.
export function problems({ alerts, refused, verdict, undone_settings: loss }, waiting) {
  const nameOf = (r) => waiting?.find((m) => m.label && m.hw_address === r.hw_address && (m.hw_address || m.client_id === r.client_id))?.label;
  const withPools = (a) => (a.explains === "POOL_EXHAUSTED" && waiting ? { ...a, words: `${fullPoolsText(a.network, a.subject)} ${waitingText(a.network, waiting)}` } : a);
  const known = [...causesOf(alerts).map(withPools), ...undoneProblems(loss)];
  const names = verdict.refused.map((r) => nameOf(r) || r.hostname || r.hw_address || r.client_id);
  return names.length === 0 ? known : [...known, { names, link: ["See why", "machines?show=none"],
    title: `${refused.length < REFUSED_LISTED ? "" : "At least "}${plural(names.length, "client")} got no address`,
    words: `${listed(names.length > 4 ? [...names.slice(0, 3), "others"] : names)} asked in the last hour.` }];
}

export const every = 10000;
export const watch = (status) => [state.isGone, alertFacts(status.alerts), problems(status).map((p) => [p.title, p.words]),
  verdictFacts(status), status.events?.[0], status.n_waiting, status.receivers.length, status.edited_settings, status.edited_settings_outdated,
  lacksPassphrase(status)];

const loadWaiting = async () => (state.status.n_waiting > 0 ? (await ask("/v1/waiting?limit=1000")).machines : []);

// Lets each part fail alone: the problems must show when the database does not answer.
export const load = () => (state.isGone ? []
  : Promise.all([loadCards(6), loadSummary(), ask("/v1/activity?limit=7"), loadWaiting()].map((part) => part.catch(() => null))));

export function render([cards, summary, recent, waiting]) {
  const { status, isGone } = state, list = problems(status, waiting), label = (words) => h("h2", { class: "label" }, words);
  const hasUndone = status.majority && undoneProblems(status.undone_settings).length > 0; // only the browser knows
  const title = isGone ? "This node is unreachable" : hasUndone ? `${plural(list.length, "thing needs", "things need")} you` : status.verdict.headline;
  const missing = h("p", { class: "quiet" }, "The node cannot tell this now.");
  return { title, content: [
    h("header", { class: "lead" }, h("h1", {}, title),
      !isGone && h("p", {}, clientsBeside(list), Number.isInteger(summary?.online) && `${plural(summary.online, "client is", "clients are")} online.`),
      status.edited_settings && h("p", {}, `${status.edited_settings} was edited, and has not been applied.`,
        status.edited_settings_outdated && " It lacks later changes, so make yours under Settings.")),
    problemList(list),
    !isGone && nobodyNotified(status),
    !isGone && lacksPassphrase(status) && passphraseRow(status),
    !isGone && h("div", { class: "halves" },
      h("section", {}, label("Networks"), cards ? networkCards(cards) : missing.cloneNode(true),
        label("Recent activity"), recent ? eventsList(withoutElections(recent.activity), ago) : missing, h("p", { class: "more" }, link("All activity", "activity"))),
      h("section", {}, label("Who answers"), whoAnswers(status, 6),
        status.majority && !isSingle() && h("p", { class: "more" }, status.verdict.outlook), summary && newToday(summary.fresh))),
  ] };
}
