// Tells why machines get no address, and offers the cure. The reasons are those of REASONS.md.

import { button, h, link, to } from "./dom.js";
import { mayChange, mayChangeIn } from "./ask.js";
import { blockAct, machineLink, makerOf, reserve } from "./acts.js";
import { fullPoolsText } from "./full.js";
import { askMap } from "./map.js";
import { isSingle, state } from "./state.js";
import { act } from "./tell.js";
import { naming } from "./verbatim.js";
import { ago, plural, prose, sentence } from "./words.js";

const settings = (words, ...where) => mayChange("admin") && [words, to("settings", ...where)];
const full = (r) => [`${r.network} is full`, settings("Add addresses", r.network, { grow: r.family !== 6 && 1 })];
const taken = (r) => ["Another host has the address", r.address && ["Show the address", to("address", r.address)]];
const isStaticOnly = (r) => r.reason === "NOT_ADMITTED" && r.family !== 6
  && !state.status.pools_uncounted && !state.status.pools.some((p) => p.network === r.network);
const REASONS = {
  POOL_EXHAUSTED: full, NO_AUTO_CONFIG: full, DECLINED: taken, IN_QUARANTINE: taken, LEASED_TO_OTHER: taken,
  RESERVED_NOT_FREE: () => ["Its reserved address is not free"],
  NOT_ADMITTED: (r) => (isStaticOnly(r) ? [`${r.network} serves only static clients`] : [`No pool of ${r.network} admits it`, settings("Open the settings", r.network)]),
  BLOCKED: () => ["Blocked"],
  OFFERS_IGNORED: () => ["Offers do not reach it"],
  NO_MAJORITY: () => [isSingle() ? "The node did not serve" : "Too few nodes were running", ["See why", "home"]],
  UNKNOWN_RELAY: (r) => [`No network has the relay ${r.relay}`, settings("Add a network", { add: 1, relay: r.family !== 6 && r.relay })],
  UNKNOWN_NETWORK: (r) => [`The settings lack ${r.network}`, settings("Add a network", { add: 1, name: r.network })],
  LIMITED: (r) => [`${r.network} has reached a limit`, settings("Change the limits", r.network, { field: "new-clients" })],
};

export function reasonOf(r) {
  const [title, cure] = REASONS[r.reason]?.(r)
    ?? [`No address${r.network && ` in ${r.network}`}`, /BOOTP|RESERVED|SUBNET|ROOM|LEASE/.test(r.reason) && settings("Open the settings", r.network)];
  return { title, cure: cure && link(...cure, "button main"),
    words: !isStaticOnly(r) && [h("p", {}, REASONS[r.reason] === full && fullPoolsText(r.network) || prose(sentence(r.text)), " ", code(r.reason)), h("p", { class: "quiet" }, prose(sentence(r.next)))] };
}

// Offers a client of a network without pools the next free address.
export function reserveAct({ refused: r }) {
  return isStaticOnly(r) && r.hw_address && mayChangeIn(r.network)
    && button("Reserve an address", () => act(async () => reserve((await askMap(r.network)).next_free.outside ?? "", r.hw_address)), "main");
}

export const code = (reason) => h("abbr", { class: "code", title: "Its name in the log and in REASONS.md" }, reason);
export const blockedBy = (b) => ["Blocked", b.network && naming` in ${b.network}`, b.author && naming` by ${b.author}`, b.comment && naming`: \u201c${b.comment}\u201d`];

function row(m) {
  const { reason, count, first_at: since, at } = m.refused, isBlock = reason === "BLOCKED";
  return h("li", { class: "pair" },
    h("span", {}, machineLink(m), " ", h("small", {}, [makerOf(m), m.port, isBlock && m.blocks[0] && blockedBy(m.blocks[0])].filter(Boolean).map((part, i) => [i > 0 && ", ", part]))),
    h("small", { class: "row" }, h("span", {}, count > 1 ? [`asked ${plural(count, "time")}, first `, ago(since)] : ["asked ", ago(at)]), isBlock && blockAct(m), reserveAct(m)));
}

export function waitingList(machines) {
  const groups = {};
  for (const m of machines) (groups[`${reasonOf(m.refused).title} ${m.refused.reason}`] ??= []).push(m);
  return Object.values(groups).map((group) => {
    const { title, words, cure } = reasonOf(group[0].refused);
    return h("section", { class: "card reason" }, h("header", { class: "with-acts" }, h("div", {}, h("h2", {}, title), words), cure),
      h("ul", { class: "plain-list" }, group.map(row)));
  });
}
