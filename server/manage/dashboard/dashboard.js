// Runs the frame: who may see the pages, which one is open, and the status every two seconds.

import { at, draw, h, icon, link } from "./dashboard/dom.js";
import { nodesTitle } from "./dashboard/advice.js";
import { access, ask, learnRole, Refused, Unable } from "./dashboard/ask.js";
import { busyWith } from "./dashboard/busy.js";
import { localize } from "./dashboard/local_times.js";
import { menu } from "./dashboard/menu.js";
import { nodeName, nodeTitle } from "./dashboard/nodes.js";
import { colourOf, oneOfEachKind } from "./dashboard/problem.js";
import { isRestarting } from "./dashboard/recovery.js";
import { leadToSetup, noteSessionEnd, wipedHint } from "./dashboard/session_end.js";
import { watchForSilence } from "./dashboard/silence.js";
import { frame, isSingle, state, where } from "./dashboard/state.js";
import { learnNames } from "./dashboard/verbatim.js";
import { ago, prose, sentence } from "./dashboard/words.js";
import { resumeJob } from "./dashboard/jobs.js";
import { openSearch } from "./dashboard/search.js";
import * as accounts from "./dashboard/page_accounts.js";
import * as activity from "./dashboard/page_activity.js";
import * as backups from "./dashboard/page_backups.js";
import * as cluster from "./dashboard/page_cluster.js";
import * as enter from "./dashboard/page_enter.js";
import * as home from "./dashboard/page_home.js";
import * as lists from "./dashboard/page_lists.js";
import * as machine from "./dashboard/page_machine.js";
import * as machines from "./dashboard/page_machines.js";
import * as names from "./dashboard/page_names.js";
import * as network from "./dashboard/page_network.js";
import * as networks from "./dashboard/page_networks.js";
import * as provider from "./dashboard/page_provider.js";
import * as receivers from "./dashboard/page_receivers.js";
import * as settings from "./dashboard/page_settings.js";
import * as stranger from "./dashboard/page_stranger.js";
import * as tokens from "./dashboard/page_tokens.js";

const PERIOD_MS = 2000;
const PAGES = { home, networks, address: network, machines, machine, names, lists, activity, cluster, provider, receivers, settings, stranger, accounts, tokens, backups };
const ABOVE = { address: "networks", machine: "machines", stranger: "home", provider: "accounts", tokens: "accounts" };

let page = null; // the open one: its module, its data, and what was drawn from them
let heard = 0, timer = 0, round = 0;
const drawn = {};

function drawChanged(id, facts, content) {
  if (drawn[id] !== (drawn[id] = JSON.stringify(facts))) draw(at(id), content());
}

function drawTitle(title) {
  if (drawn.title !== title) document.title = drawn.title = title;
}

function drawFrame() {
  const { status } = state, above = ABOVE[page.name] ?? page.name;
  const needs = oneOfEachKind(home.problems(status)).map(colourOf);
  const badges = { home: { n: needs.length, words: " need you", tone: needs[0] },
    machines: { n: machines.waitingCount(status), words: " without an address", tone: "red" } };
  drawTitle(`${needs.length ? `(${needs.length}) ` : ""}${page.title ?? ""}, ${status.cluster}`);
  drawChanged("bar", status.cluster, () => [
    h("a", { href: "#home", class: "brand" }, h("span", { class: "mark" }, Array.from({ length: 6 }, () => h("i"))), status.cluster),
    h("button", { class: "find", onclick: () => openSearch(), "aria-label": "Search", "aria-keyshortcuts": "/ Control+K" },
      icon("search"), h("span", {}, "Search"), h("kbd", {}, "/"))]);
  drawChanged("nav", [above, badges, nodesTitle()], () => menu(above, nodesTitle(), badges));
  const { may_change: mayChange, outlook } = status.verdict, isFrozen = !mayChange && ![home, cluster].includes(page.module);
  drawChanged("frozen", isFrozen && outlook, () => isFrozen && h("section", { class: "verdict" }, h("p", {}, outlook, " ", link("See why", "home"))));
  drawChanged("foot", [nodeName(status.node), status.majority, access], () => [h("p", {}, `Seen by ${nodeName(status.node)}`), h("p", {}, enter.signedIn())]);
}

const trouble = (error, title = error.status === 404 ? "Not found" : "This page cannot be shown") => ({ title,
  content: h("header", { class: "lead" }, h("h1", {}, title), h("p", {}, prose(sentence(error.message)), " ", link("Go to Home", "home"))) });

function redraw() {
  if (!page.facts && page.module !== enter) return; // the page before asks, and this one has no data yet
  const isFirst = page.title === undefined;
  const tab = isFirst && document.activeElement?.closest(".tabs a");
  document.body.className = page.module === enter ? "alone" : "";
  page.offersChanges = state.status?.verdict.may_change;
  if (isFirst) draw(at("content"));
  draw(at("content"), () => {
    const { title, content } = page.error ? trouble(page.error) : page.module.render(page.data, where());
    page.title = title;
    return h("div", { class: `page ${page.name}` }, content);
  });
  if (page.module === enter) drawTitle(page.title);
  else drawFrame();
  if (tab) [...document.querySelectorAll(".tabs a")].find((a) => a.hash === tab.hash)?.focus();
  const focus = document.activeElement;
  if (isFirst) scrollTo(0, 0);
  if ((isFirst && !at("content").contains(focus)) || focus === document.body) at("content").focus({ preventScroll: true });
}

// Asks for the data of the page when it is due, and draws it if they differ.
async function load(isDue) {
  const mine = page, { module } = mine, watched = JSON.stringify(module.watch?.(state.status));
  if (!isDue && (mine.isLoading || document.querySelector("dialog[open]") || !(mine.error || watched !== mine.watched || Date.now() - mine.at >= module.every))) return;
  const turn = ++mine.turn;
  mine.isLoading = true;
  const { data, error } = await Promise.resolve(module.load?.(where(), isDue)).then((got) => ({ data: got }), (e) => ({ error: e }));
  if (mine !== page || turn !== mine.turn) return;
  mine.isLoading = false;
  if (!isDue && mine.title && document.querySelector("dialog[open]")) return; // the focus goes back to what opened it
  Object.assign(mine, { at: Date.now(), watched });
  if (error && mine.title && !mine.error && error.status !== 404) return; // keeps what it shows
  const facts = JSON.stringify([data, error?.message, module.showsOnlyData || watched, access]);
  if (facts === mine.facts) return;
  Object.assign(mine, { data, error, facts });
  redraw();
}

const closeDialogs = () => document.querySelectorAll("dialog").forEach((dialog) => dialog.close());

function open() {
  closeDialogs();
  const { name: asked, rest } = where(), name = Object.hasOwn(PAGES, asked) ? asked : "home";
  page = { name, module: name === "networks" && rest[0] ? network : PAGES[name], turn: 0 };
  return busyWith(load(true));
}

function askToEnter() {
  const isNew = page?.module !== enter;
  if (isNew) noteSessionEnd();
  access.role = "none";
  if (!isNew) return;
  closeDialogs();
  draw(at("told"));
  page = { name: "enter", module: enter };
  redraw();
}

// Shows the way to the other nodes. During a recovery there is none: they are off.
function showGone(error) {
  const who = state.status && !isSingle() ? nodeTitle(state.status.node) : "This node", isExpected = isRestarting();
  const words = error && (isExpected ? `${who} restarts.` : error instanceof Unable ? sentence(error.message) : `${who} does not answer.`);
  const isStale = heard > 0 && page?.module !== home; // Home is emptied instead
  state.isGone = !!error;
  const others = () => (state.status?.members ?? []).filter((m) => !m.self && m.https).map(enter.continueAt);
  drawChanged("gone", [words, isStale], () => words && h("section", { class: "verdict" }, h("strong", {}, words),
    !isExpected && [isStale && h("p", {}, "You see the page as it was ", ago(heard), "."), h("p", { class: "row" }, others()), !(error instanceof Unable) && wipedHint()]));
}

// Asks for the status, and returns why there is none.
async function hear(isChanged, mine) {
  try {
    if (isChanged || access.role === "none") await learnRole();
    const status = localize(await ask("/v1/status?iso_times=yes"));
    if (mine === round || !state.status) state.status = status;
    learnNames(status);
    heard = Date.now();
    return null;
  } catch (error) {
    return error;
  }
}

async function refresh(isChanged) {
  const mine = ++round;
  clearTimeout(timer);
  const error = await watchForSilence(hear(isChanged, mine), (silence) => {
    if (mine !== round) return;
    showGone(silence);
    if (page?.module === home) load(true);
  });
  if (mine !== round && !isChanged) return; // overtaken, perhaps by a sign-in or sign-out
  showGone(error instanceof Refused ? null : error);
  if (error instanceof Refused || error instanceof Unable) leadToSetup();
  if (error instanceof Refused) return askToEnter();
  if (mine === round && !document.hidden) timer = setTimeout(refresh, PERIOD_MS);
  if (error) return page?.module === home && load(true);
  if (!page || page.module === enter) return open();
  resumeJob();
  if (page.title) drawFrame();
  if (page.offersChanges !== state.status.verdict.may_change && !document.querySelector("dialog[open]")) redraw();
  return load(isChanged);
}

Object.assign(frame, { refresh, redraw });
addEventListener("hashchange", async () => {
  if (["enter", "sign-in"].includes(where().name)) await busyWith(enter.arrive().then(() => refresh(true)));
  if (state.status && page?.module !== enter) open();
});
addEventListener("keydown", (event) => {
  const isTyping = event.target.matches("input, textarea, select"), key = (event.ctrlKey || event.metaKey ? "^" : "") + event.key;
  if (document.querySelector("dialog[open], .alone")) return;
  if (key === "^k" || (key === "/" && !isTyping)) openSearch();
  else if (key === "^z" && !isTyping && at("undo")) at("undo").click();
  else return;
  event.preventDefault();
});
document.querySelector(".skip").addEventListener("click", (event) => { event.preventDefault(); at("content").focus(); });
for (const dialog of document.querySelectorAll("dialog")) {
  dialog.addEventListener("mousedown", (event) => event.target === dialog && dialog.dispatchEvent(new Event("cancel", { cancelable: true })) && dialog.close());
}
document.addEventListener("visibilitychange", () => document.hidden || refresh());
busyWith(enter.arrive().finally(refresh));
