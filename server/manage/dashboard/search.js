// Searches everything at once: machines, addresses, DNS records, networks and pages.

import { at, draw, h, to } from "./dom.js";
import { ask, mayChange, mayChangeIn } from "./ask.js";
import { busyWith } from "./busy.js";
import { go } from "./state.js";
import { addressOf, alsoOf, makerOf, nameOf, reserve, stateOf } from "./acts.js";
import { addressCells, STATES } from "./map.js";
import { reasonOf } from "./waiting.js";
import { verbatim } from "./verbatim.js";
import { count, plural, sentence } from "./words.js";

const RECORDS_MAX = 8;
const PAGES = { "Clients without an address": "machines?show=none", "New clients": "machines?show=new", "What changed": "activity",
  "Nodes and who answers": "cluster", Settings: "settings", "Add a network": "settings?add=1" };

function ofAddress({ address, network, cell }) {
  const kind = "Address", [{ state }] = addressCells({ from: address, cells: cell ?? "." });
  return [{ kind, state, title: address, words: network ? `${STATES[state]}, in ${network}` : "It is in none of your networks.", hash: network ? to("address", address) : "networks" },
    network && /free|out|closed/.test(state) && mayChangeIn(network) && { kind, title: `Reserve ${address}`, act: () => reserve(address) }];
}

async function find(text) {
  const pages = Object.entries(PAGES).filter(([title]) => title.toLowerCase().includes(text.toLowerCase()) && (mayChange("admin") || !title.startsWith("Add")))
    .map(([title, hash]) => ({ kind: "Go to", title, hash }));
  if (!text) return pages;
  const { total, machines, networks, address } = await ask(`/v1/search?${new URLSearchParams({ text })}`), kind = plural(total, "client");
  const { names } = await ask(`/v1/names?${new URLSearchParams({ search: text, records: "yes", limit: RECORDS_MAX })}`).catch((error) => {
    const isAllThatIsLeft = total + networks.length + pages.length === 0 && !address;
    if (isAllThatIsLeft && error.status !== 400) throw error; // a failure must not read as "nothing is called so"
    return { names: [] };
  });
  return [address && machines[0]?.address !== text && ofAddress(address),
    machines.map((m) => ({ kind, title: verbatim(nameOf(m)), side: addressOf(m) ?? "no address", hash: to("machine", m.id),
      words: [m.blocked ? "Blocked" : m.waiting ? reasonOf(m.refused).title : stateOf(m), alsoOf(m), makerOf(m), m.network, m.port].filter(Boolean).join(" \u00b7 "),
      state: m.blocked || m.waiting ? "blocked" : m.static ? "fixed" : m.online ? "used" : addressOf(m) ? "quiet" : "free" })),
    total > machines.length && { kind, title: `Show all ${count(total)}`, hash: to("machines", { search: text }) },
    networks.map((n) => ({ kind: "Networks", title: verbatim(n.name), side: n.subnet, hash: to("networks", n.name) })),
    names.map((n) => ({ kind: "DNS records", title: `${n.name}.${n.zone}`, side: n.address ?? n.target, hash: to("names", { show: "records", search: n.name }) })),
    pages].flat().filter(Boolean);
}

export function openSearch() {
  const dialog = at("search"), list = h("div", { id: "found", role: "listbox", "aria-label": "Found", tabindex: -1 });
  let found = [], chosen = 0, looking = null;
  const open = (item) => { dialog.close(); if (item.act) item.act(); else go(item.hash); };
  const choose = (i) => {
    chosen = (i + found.length) % found.length || 0;
    list.querySelectorAll("[role=option]").forEach((option, n) => option.setAttribute("aria-selected", n === chosen));
    input.setAttribute("aria-activedescendant", `found-${chosen}`);
    at(`found-${chosen}`)?.scrollIntoView({ block: "nearest" });
  };
  const hit = (item, i) => [item.kind !== found[i - 1]?.kind && h("h3", { "aria-hidden": "true" }, item.kind),
    h("div", { role: "option", id: `found-${i}`, class: "hit", onclick: () => open(item), onmousemove: () => chosen !== i && choose(i) },
      h("i", { class: item.state ? `swatch is-${item.state}` : "swatch" }), h("b", {}, item.title), h("span", {}, item.side), item.words && h("small", {}, item.words))];
  // Asks one question at a time, and at last for what stands in the field.
  async function look() {
    for (let text = null; text !== input.value.trim();) {
      text = input.value.trim();
      let none = `Nothing here is called \u201c${text}\u201d. A client appears as soon as it asks for an address.`;
      found = await find(text).catch((error) => (none = sentence(error.message), []));
      draw(list, found.length ? found.map(hit) : h("p", { class: "none", role: "status" }, none));
      choose(0);
    }
    looking = null;
  }
  const input = h("input", { enterkeyhint: "go", placeholder: "Name, address, MAC, vendor, port, network", "aria-label": "Search", role: "combobox",
    "aria-expanded": "true", "aria-controls": "found", autocomplete: "off", spellcheck: "false", maxlength: 400,
    oninput() { looking ??= busyWith(look()); },
    async onkeydown(event) {
      const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key];
      if (step === undefined || event.isComposing) return;
      event.preventDefault();
      await looking; // keys that come before the answer are meant for it
      if (step) choose(chosen + step);
      else if (found[chosen] && dialog.open) open(found[chosen]);
    } });
  dialog.replaceChildren(input, list, h("p", { class: "keys" }, h("kbd", {}, "\u2191\u2193"), " choose ", h("kbd", {}, "Enter"), " open ", h("kbd", {}, "Esc"), " close"));
  dialog.showModal();
  looking = busyWith(look());
}
