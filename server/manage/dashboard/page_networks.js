// Shows all networks: a picture of each, or a strip where there are many.

import { h, link, to } from "./dom.js";
import { ask, mayChange } from "./ask.js";
import { laterWords, whyLater } from "./later.js";
import { askMap, cellsOf, picture } from "./map.js";
import { endedAsFree } from "./recallable.js";
import { changed, keep } from "./state.js";
import { moreLater, sparesAlone } from "./alone.js";
import { count, plural } from "./words.js";

const CARDS = 12, STRIPS = 100;

export const askList = (query) => ask(`/v1/networks?${new URLSearchParams(query)}`)
  .then((list) => ({ ...list, networks: list.networks.map(endedAsFree) }));
const withMaps = (networks) => Promise.all(networks.map(async (n) => {
  const { from, cells, blocks } = n.subnet ? await askMap(n.network).catch(() => ({})) : {}; // it may just have been removed
  return { ...n, map: cells && { from, cells, blocks } };
}));
const subnets = (n) => (n.subnet ?? n.ipv6?.subnets[0] ?? "no subnet") + (n.n_subnets > 1 ? ` and ${count(n.n_subnets - 1)} more` : "") + (n.subnet && n.ipv6 ? ", IPv6" : "");
const freeNow = (n) => sparesAlone(n.network) ?? n.free;
const room = (n) => ((n.size && !n.free) || n.ipv6?.full ? h("strong", { class: "alarm" }, n.free ? "IPv6 is full" : "Full")
  : n.size === 0 ? h("small", {}, n.ipv6 && !n.subnet ? "IPv6 only" : "static clients only")
  : h("small", {}, h("b", {}, count(freeNow(n))), " free", laterWords(n)));

export const strip = (used, size) => h("span", { class: `strip ${size && used >= size ? "full" : ""}`, vars: { part: `${100 * used / (size || 1)}%` } });

// Asks for all networks in the order of the settings; of many, for the fullest.
export async function loadCards(most) {
  const fullest = await askList({ sort: "fullest", limit: most });
  return (fullest.total > CARDS ? fullest : await askList({})).networks;
}

export const networkCards = (networks) => [h("div", { class: "cards" }, networks.map((n) => h("a", { class: "card network", href: `#${to("networks", n.network)}` },
  h("span", { class: "pair" }, h("b", {}, n.network), h("small", {}, subnets(n))),
  n.map ? picture(cellsOf(n.map)) : n.size > 0 && strip(n.leased, n.leased + freeNow(n)),
  h("span", { class: "pair" }, h("small", {}, [n.subnet && `${count(n.leased)} in use`,
    n.ipv6 && `${plural(n.ipv6.used, "lease")} of IPv6`].filter(Boolean).join(", ")), room(n))))), moreLater(networks), whyLater(networks)];

export const every = 10000;
export const watch = (status) => [status.settings_version];

export async function load({ query: { search = "", offset = 0 } }) {
  const list = await askList({ search, offset, sort: "fullest", limit: STRIPS });
  const all = search ? (await askList({ limit: 0 })).total : list.total;
  return { ...list, all, ...all <= CARDS && { networks: await withMaps((await askList({})).networks) } };
}

const filter = h("input", { type: "search", class: "narrow", "aria-label": "Find a network", placeholder: "Name, subnet or address", oninput() {
  keep(to("networks", { search: filter.value.trim() }));
  changed();
} });

function strips({ total, next, networks }, { search = "", offset = 0 }) {
  const page = (words, at) => link(words, to("networks", { search, offset: at || null }), "button");
  if (document.activeElement !== filter) filter.value = search;
  return [filter, total === 0 ? h("p", { class: "empty" }, "No network has this.") : h("ul", { class: "card strips" }, networks.map((n) => h("li", {},
    h("a", { href: `#${to("networks", n.network)}` }, h("b", {}, n.network), h("small", {}, subnets(n)), strip(n.size - n.free, n.size), room(n))))),
  moreLater(networks), whyLater(networks),
  total > STRIPS && h("p", { class: "row" }, offset > 0 && page("Fuller ones", Math.max(0, offset - STRIPS)), next && page("Emptier ones", next),
    h("small", {}, `${count(+offset + 1)} to ${count(+offset + networks.length)} of ${count(total)}`))];
}

export const render = (data, { query }) => ({ title: "Networks", content: [
  h("header", { class: "lead with-acts" }, h("div", {}, h("h1", {}, "Networks"),
    h("p", {}, data.all > CARDS ? `${plural(data.all, "network")}, the fullest first.`
      : data.all ? "Each square is an address, or in a large network a block of them." : "There is no network yet.")),
  mayChange("admin") && link("Add a network", "settings?add=1", "button main")),
  data.all > CARDS ? strips(data, query) : networkCards(data.networks)] });
