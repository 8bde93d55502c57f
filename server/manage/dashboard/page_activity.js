// Shows what has happened and who did it.

import { button, h, link, to } from "./dom.js";
import { ask } from "./ask.js";
import { withLocalTimes } from "./local_times.js";
import { changed, isSingle, redraw } from "./state.js";
import { undoButton } from "./undo.js";
import { withNames } from "./verbatim.js";
import { clock, day, exact } from "./words.js";

const STEP = 100, MOST = 1000;
let limit = STEP, newest = null; // the time of the first row; later ones wait behind a button
addEventListener("hashchange", () => { limit = STEP; newest = null; });

// The client of a reservation that has been removed since may be unknown.
const isOfReservation = (e) => /^(reserved|reservation-(changed|removed))$/.test(e.kind);
const isRemoved = (e, all) => isOfReservation(e) && all.find((o) => isOfReservation(o) && o.hw_address === e.hw_address).reservation;

function placeOf(e, all) {
  if (e.summary) return to("activity", { change: e.change });
  if (e.kind.startsWith("settings-")) return "settings";
  if (e.kind.startsWith("token-")) return "tokens";
  if (/^(account|password)-/.test(e.kind)) return "accounts";
  if (/^(new-client|offers-ignored|client-id-shared|address-duplicate|(un)?blocked|reserv.*|label.*|lease.*|quarantine-ended|name-assigned)$/.test(e.kind)) {
    return e.hw_address && !isRemoved(e, all) ? to("machine", e.hw_address) : e.address?.includes(".") ? to("address", e.address) : "machines";
  }
  return e.network ? to("networks", e.network) : "cluster";
}

// A single node elects itself at each start.
const withoutElections = (events) => events.filter((e) => !isSingle() || !/^(leader-changed|quorum-)/.test(e.kind));
const textOf = (e) => (/recover|restored/.test(e.kind) ? withLocalTimes(e.text) : e.text); // others may quote people

function rowOf(e, time, all, offersUndo) {
  return h("li", {},
    h("i", { class: `who ${e.author ? "" : "dot"} ${e.warning ? "bad" : ""}`, "aria-hidden": "true", translate: "no" }, e.author?.split(" ").find((word) => !["token", "user"].includes(word))?.charAt(0).toUpperCase()),
    h("span", {}, h("a", { href: `#${placeOf(e, all)}`, title: e.kind }, withNames(textOf(e), ...e.names)), offersUndo && [" ", undoButton(e)]),
    h("small", {}, time(e.at)));
}

export const eventsList = (events, time, all = events, offersUndo = false) => (events.length === 0 ? h("p", { class: "quiet" }, "Nothing has happened yet.")
  : h("ol", { class: "events" }, events.map((e) => rowOf(e, time, all, offersUndo))));

export const every = 5000;
export const load = ({ query }) => ask(`/v1/activity?limit=${limit}${query.by === "people" ? "&by=people" : ""}${query.change ? `&change=${encodeURIComponent(query.change)}` : ""}`);

const timeOf = (at) => h("time", { title: exact(at) }, clock(at));
const more = () => h("p", {}, limit < MOST ? button("Show more", () => { limit += STEP; changed(); }) : ["For more, run ", h("code", {}, "leasehold events")]);

const renderChange = (events, truncated, number) => ({ title: `Change ${number}`, content: [
  h("header", { class: "lead" }, h("h1", {}, `Change ${number}`), h("p", {}, "Its row in ", link("Activity", "activity"), " has the Undo.")),
  h("div", { class: "card flat" }, eventsList(events, timeOf)),
  truncated && more(),
] });

export function render({ activity: all, truncated }, { query }) {
  const activity = withoutElections(all);
  if (query.change) return renderChange(all, truncated, query.change);
  if (!activity.some((e) => e.at <= newest)) newest = activity[0]?.at;
  const shown = activity.filter((e) => e.at <= newest), fresh = activity.length - shown.length;
  const tab = (words, by) => h("a", { href: `#${to("activity", { by })}`, "aria-current": (query.by === "people") === !!by && "true" }, words);
  return { title: "Activity", content: [
    h("header", { class: "lead" }, h("h1", {}, "Activity"), h("p", {}, "What a client did is on ", link("its own page", "machines"), ".")),
    h("nav", { class: "tabs", "aria-label": "Show" }, tab("Everything"), tab("Done by people", "people"),
      fresh > 0 && button(`${fresh} new`, () => { newest = null; redraw(); }, "main")),
    shown.length === 0 && eventsList([]),
    [...new Set(shown.map((e) => day(e.at)))].map((name) => h("section", {}, h("h2", { class: "label" }, name), h("div", { class: "card flat" },
      eventsList(shown.filter((e) => day(e.at) === name), timeOf, all, true)))),
    truncated && more(),
  ] };
}
