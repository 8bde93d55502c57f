// Lists the machines, each once. The node searches, sorts and pages, so a million are no burden.

import { button, h, link, to } from "./dom.js";
import { ask, mayChange, mayChangeSome } from "./ask.js";
import { later } from "./busy.js";
import { changed, keep, state, where } from "./state.js";
import { addressOf, alsoOf, blockAct, lamp, machineLink, makerOf, rename, reserve } from "./acts.js";
import { askToAddBlock, KINDS, unblockAct } from "./block.js";
import { askToChangeAll } from "./act_on_all.js";
import { askToExport } from "./export.js";
import { askToImport } from "./import.js";
import { leasedOf, staticChip } from "./static.js";
import { blockedBy, waitingList } from "./waiting.js";
import { verbatim } from "./verbatim.js";
import { ago, count, plural } from "./words.js";

const PAGE = 100, BLOCKS_SHOWN = 1000;
const TABS = { "": "All", online: "With a lease", new: "New today", static: "Static", blocked: "Blocked", none: "No address" };
const COLUMNS = { title: "Client", mac: "MAC address", maker: "Vendor", address: "Address", network: "Network", port: "Port", ends: "Lease ends", seen: "Seen" };

const withinOf = ({ network, tag }) => ({ ...network && { network }, ...tag && { tag } });
const filterOf = ({ show, search = "", sort = "title", ...more }) => ({ search, sort, ...withinOf(more),
  ...(/^(online|new|static|blocked|unseen)$/.test(show) && { [show]: "yes" }) });
const choose = (more) => { keep(to("machines", { ...where().query, offset: "", ...more })); changed(); };

let last = null, cancelSearch = null;
const narrow = h("input", { type: "search", id: "narrow", class: "narrow", maxlength: 400, autocomplete: "off", "aria-label": "Show only clients with",
  placeholder: "Name, address, MAC, vendor, port, network",
  oninput() {
    cancelSearch?.();
    cancelSearch = later(() => where().name === "machines" && choose({ search: narrow.value.trim() }), 150);
  } });

// Keeps the rows in their places when the page asks by itself: new ones wait behind a button.
function settle(found) {
  const now = new Map(found.machines.map((m) => [m.id, m])), isCut = found.total > now.size;
  const machines = last.machines.map((m) => now.get(m.id) ?? (isCut && m)).filter(Boolean);
  return machines.length ? { ...found, machines, more: found.machines.filter((m) => !machines.includes(m)).length } : found;
}

// A block of a MAC prefix holds in every network.
async function loadOtherBlocks(within) {
  const lists = await Promise.all([{ kind: "address", ...within }, { kind: "hw-prefix" }].map((keys) => ask(`/v1/blocks?${new URLSearchParams(keys)}`)));
  return { blocks: lists.flatMap((list) => list.blocks), isCut: lists.some((list) => list.truncated) };
}

export const every = 10000;
export const watch = (status) => waitingCount(status) > 0;

export async function load({ query }, isAsked) {
  const isNone = query.show === "none", keys = new URLSearchParams({ ...filterOf(query), offset: query.offset ?? 0, limit: isNone ? 1000 : PAGE });
  const [found, blocks] = await Promise.all([ask(`/v1/${isNone ? "waiting" : "machines"}?${keys}`),
    query.show === "blocked" ? loadOtherBlocks(withinOf(query)) : { blocks: [] }]);
  last = isAsked || isNone || !last ? found : settle(found);
  return { ...last, blocks, query };
}

const chip = (words, kind = "") => h("span", { class: `chip ${kind}` }, words);
export const chips = (m) => [staticChip(m), m.blocked && chip("blocked", "bad"), m.refused?.reason === "STRANGER_CHOSEN" && chip("rogue server", "bad")];

// The end of the lease of the address that the list shows. A node without quorum gives shorter leases, and keeps the later end.
function leaseEnd(m) {
  const at = [...m.leases, ...m.leases6].find((l) => l.state === "bound" && leasedOf(l) === addressOf(m))?.expires_at;
  return at && (at === "never" ? at : [ago(at), !state.status.majority && " at most"]);
}

// The columns that are hidden while no row of the page has a value.
const OPTIONAL = { mac: (m) => m.hw_address, maker: (m) => verbatim(m.vendor) ?? makerOf(m), network: (m) => m.network && link(m.network, to("networks", m.network)), port: (m) => verbatim(m.port), ends: leaseEnd };

function cell(key, m, show) {
  if (key === "title") return h("td", { class: "name" }, lamp(m), machineLink(m), chips(m), alsoOf(m) && h("small", { class: "also" }, verbatim(alsoOf(m))),
    show === "blocked" && m.blocks[0] && h("small", {}, blockedBy(m.blocks[0])));
  if (key === "address") return h("td", { class: m.address || !addressOf(m) ? "address" : "address six" }, addressOf(m) ?? h("span", { class: m.waiting && !m.blocked ? "alarm" : "quiet" }, "none"),
    [m.addresses6[0] ?? m.registrations?.[0]?.address, m.prefixes[0]].map((more) => more && more !== addressOf(m) && h("small", {}, more)));
  return h("td", { class: key }, key === "seen" ? (m.seen_at ? ago(m.seen_at) : "never") : OPTIONAL[key](m));
}

const row = (m, columns, show) => h("tr", {}, columns.map(([key]) => cell(key, m, show)), show === "blocked" && h("td", {}, blockAct(m)));

function table({ machines, total, query }) {
  const { sort, search } = filterOf(query), offset = Number(query.offset ?? 0), by = sort.replace("-", "");
  const columns = Object.entries(COLUMNS).filter(([key]) => !OPTIONAL[key] || by === key || machines.some(OPTIONAL[key]));
  const heading = ([key, words]) => h("th", { class: key, "aria-sort": by === key && (sort === key ? "ascending" : "descending") },
    /^(mac|maker|ends)$/.test(key) ? words : button(words, () => choose({ search, sort: (by === key ? sort === key : key === "seen") ? `-${key}` : key }), "plain"));
  const turn = (words, by) => button(words, () => choose({ search, offset: Math.max(0, offset + by) }));
  return [machines.length === 0 ? h("p", { class: "empty" }, "No client matches. One appears here as soon as it asks for an address.")
    : h("table", { class: "card machines-table", "aria-label": "Clients" },
      h("thead", {}, h("tr", {}, columns.map(heading), query.show === "blocked" && h("td"))), h("tbody", {}, machines.map((m) => row(m, columns, query.show)))),
  h("p", { class: "row quiet" }, machines.length > 0 && h("span", { role: "status" }, `${count(offset + 1)} to ${count(offset + machines.length)} of ${plural(total, "client")}`),
    offset > 0 && turn("Previous", -PAGE), offset + PAGE < total && turn("Next", PAGE))];
}

const otherBlocks = ({ blocks, isCut }) => blocks.length > 0 && h("section", { class: "card" }, h("h2", {}, "Other blocks"), h("ul", { class: "plain-list" },
  blocks.slice(0, BLOCKS_SHOWN).map((b) => h("li", { class: "pair" }, h("span", {}, `${KINDS[b.kind]} ${b.value} `, h("small", {}, blockedBy(b))),
    unblockAct(b.value, [b])))),
blocks.length > BLOCKS_SHOWN && h("p", { class: "quiet" }, `These are ${count(BLOCKS_SHOWN)} of ${count(blocks.length)}${isCut ? " or more" : ""}. `, h("code", {}, "leasehold block list"), " shows all."));

export function render(data) {
  const { counts, machines, total, more, query } = data, { show = "" } = query, filter = filterOf(query), { search } = filter, isNone = show === "none", within = withinOf(query);
  if (document.activeElement !== narrow) narrow.value = search;
  const tab = ([key, words]) => h("a", { href: `#${to("machines", { show: key, search, ...within })}`, "aria-current": key === (show === "unseen" ? "static" : show) && "true",
    class: key === "none" && counts.waiting && waitingCount(state.status) ? "bad" : "" }, words, h("small", {}, count(counts[{ "": "all", none: "waiting" }[key] ?? key])));
  return { title: isNone ? "No address" : "Clients", content: [
    h("header", { class: "lead with-acts" }, h("div", {}, h("h1", {}, isNone && total ? "Why do they get no address?" : "Clients"),
      isNone && h("p", {}, total ? `${plural(total, "client")} asked in the last hour, and got none.` : `No client${search && " like that"} has been refused an address in the last hour.`)),
    !isNone && h("p", { class: "row" }, mayChangeSome() && [show !== "blocked" && [button("Reserve an address", () => reserve()), button("Import reservations", askToImport)], show === "blocked" && button("Add a block", askToAddBlock)],
      mayChangeSome() && total > 1 && button(`Change all ${count(total)}`, () => askToChangeAll(filter, total)),
      button("Export", () => askToExport(filter)))),
    Object.keys(within).length > 0 && h("p", { class: "row" }, h("span", {}, "Only those", within.network && [" in ", link(within.network, to("networks", within.network))],
      within.tag && [" with the tag ", verbatim(within.tag)], "."), link("Show all", to("machines", { show, search }))),
    h("nav", { class: "tabs", "aria-label": "Show" }, Object.entries(TABS).map(tab)),
    (!isNone || search || total > 20) && h("p", { class: "row", role: "search" }, narrow, more > 0 && button(`${count(more)} new`, changed),
      show === "static" && link("Only those never seen", to("machines", { show: "unseen", search, ...within }))),
    isNone ? [waitingList(machines), total > machines.length && h("p", { class: "quiet" }, `These are the first ${count(machines.length)}.`)]
      : [table(data), otherBlocks(data.blocks)]] };
}

/* --- for Home and the navigation --- */

export const waitingCount = (status) => status.n_waiting - status.n_waiting_blocked;

export async function loadSummary() {
  const fresh = await ask("/v1/machines?new=yes&limit=6");
  return { fresh };
}

export const newToday = ({ machines, total }) => total > 0 && [h("h2", { class: "label" }, "New today"),
  h("ul", { class: "plain-list first" }, machines.map((m) => h("li", { class: "pair" }, h("span", {}, lamp(m), " ", machineLink(m)),
    h("small", { class: "row" }, [makerOf(m), m.network].filter(Boolean).join(", "), mayChange("operate") && !m.label && button("Rename", () => rename(m), "plain"))))),
  total > machines.length && h("p", { class: "more" }, link(`All ${count(total)}`, "machines?show=new"))];
