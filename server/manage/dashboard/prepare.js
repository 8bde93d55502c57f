// Prepares drafts: a larger pool, and a new network.

import { isAddress, toNumber, toRange, toSubnet, toText } from "./address.js";
import { ask } from "./ask.js";
import { at, button, h } from "./dom.js";
import { draft } from "./draft.js";
import { failoverOfNewNetwork } from "./failover.js";
import { add, asked, listOf } from "./form.js";
import { overlap, subnetsOf } from "./review.js";
import { usualOption } from "./suggest.js";
import { propose } from "./tell.js";
import { prose } from "./words.js";
import { parse, same, set } from "./yaml.js";

// Returns the draft with as many addresses again in a pool, as far as there is room on its sides.
// `which` may be an address or a subnet. Pools for everyone come first.
export function grown(name, which) {
  const n = isAddress(which.split("/")[0]) && toNumber(which.split("/")[0]);
  const [subnets, before] = [draft.text, draft.base].map((text) => subnetsOf(text).filter((s) => s.network.name === name));
  if (!same(...[subnets, before].map((list) => list.map((s) => s.pools)))) return draft.text; // it has grown already
  const pools = subnets.flatMap((s) => listOf(s.pools).map((pool, i) => ({ s, i, ...toRange(pool.range), isClosed: Boolean(pool.classes) })));
  const rank = (p) => (n >= p.from && n <= p.to ? 0 : n >= p.s.first && n <= p.s.last ? 2 : 4) + p.isClosed;
  for (const { s, i, from, to } of pools.sort((a, b) => rank(a) - rank(b))) {
    const taken = [s.first, s.last, ...pools.flatMap((p) => [p.from, p.to]), toNumber(s.network["service-address"] ?? "0")], size = to - from + 1;
    const last = Math.max(to, Math.min(to + size, s.last - 1, ...taken.filter((t) => t > to).map((t) => t - 1)));
    const first = Math.min(from, Math.max(from - size + last - to, s.first + 1, ...taken.filter((t) => t < from).map((t) => t + 1)));
    if (last - first >= size) return set(draft.text, [...s.path, "pools", i, "range"], `${toText(first)}-${toText(last)}`);
  }
  throw new Error(`no pool of ${name} has space to grow: make its subnet larger, or add a subnet or a pool`);
}

// The options that a new network is likely to share with the others, by the names of their fields.
const SHARED = { dns: "domain-name-servers", domain: "domain-name", search: "domain-search", ntp: "ntp-servers" };

// Asks for a new network. It suggests the subnets in which this node has an address and no network.
export async function addNetwork(schema, query = {}) {
  const { auto, interfaces } = await ask("/v1/interfaces").catch(() => ({ interfaces: [] })), known = subnetsOf(draft.text);
  const spare = interfaces.flatMap((i) => i.addresses.map((a) => ({ ...a, ...toSubnet(a.subnet), on: i.interface })))
    .filter((a) => a.size > 2 && !known.some((s) => overlap(s, a)));
  (known.length ? spare.reverse() : spare).sort((a, b) => a.leased - b.leased); // a new VLAN is the last interface
  const network = schema.properties.networks.items.properties, { subnet, pools, options } = network.subnets.items.properties;
  const input = (name) => at(`field-${name}`), suggested = {};
  const suggest = (values) => Object.entries(values).forEach(([name, value]) => { // never over what was typed
    if (!input(name).value || input(name).value === suggested[name]) input(name).value = suggested[name] = value;
  });
  const shared = Object.entries(SHARED).map(([name, option]) => ({ name, option, ...usualOption(draft.text, option) }))
    .filter((o) => o.name === "dns" || o.suggest("router"));
  const followRouter = () => suggest(Object.fromEntries(shared.map((o) => [o.name, o.suggest(input("router").value.trim())])));
  const follow = () => {
    const { first, last, size } = toSubnet(input("subnet").value.trim()), own = spare.map((a) => a.address);
    const top = Math.max(1, Math.min(16, size >> 3)); // routers and their virtual IPs are often at the end
    if (size > 2) suggest({ range: `${toText(first + Math.max(2, Math.min(50, size >> 2)))}-${toText(last - top)}`,
      router: query.relay ?? (own.includes(toText(first + 1)) ? "" : toText(first + 1)) });
    followRouter();
  };
  const choose = ({ on = "", subnet: prefix }) => {
    input("subnet").value = prefix ?? "";
    suggest({ title: query.name ?? on.toLowerCase().replace(/.*\.(?=\d+$)/, "vlan").replace(/[^\w.-]/g, "-") });
    follow();
  };
  propose({
    title: "Add a network",
    says: [spare.length > 0 && h("p", { class: "row" }, "This node is also in", spare.slice(0, 8).map((a) => button(`${a.subnet} on ${a.on}`, () => choose(a))))],
    fields: [asked(network.name, "title", { required: true }), asked(subnet, "subnet", { required: true, oninput: follow }),
      asked(pools.items.properties.range, "range"), asked(options.properties.routers, "router", { oninput: followRouter }),
      shared.map((o) => asked(options.properties[o.option], o.name, { placeholder: o.inherited && `${o.inherited}, as all networks` })),
      h("small", {}, prose(auto ? "Each node that has an address in the subnet serves it at once. Clients behind a relay need no such address."
        : "Clients behind a relay are served at once. For a VLAN, node.yaml of each node needs `links: auto` or a link to the network, and one restart."))],
    verb: "Add to the draft",
    act({ title, subnet: prefix, range, router, ...more }) {
      const told = [["routers", router], ...shared.map((o) => [o.option, more[o.name]])].filter(([, v]) => v).map(([key, v]) => [key, key === "domain-name" ? v : v.split(/[\s,]+/)]);
      return add(["networks", listOf(parse(draft.text).value?.networks).length], { name: title, ...failoverOfNewNetwork(draft.text),
        subnets: [{ subnet: prefix, ...(range && { pools: [{ range }] }), ...(told.length && { options: Object.fromEntries(told) }) }] }, draft.base);
    },
  });
  const prefix = query.subnet ?? query.relay?.replace(/\d+$/, "0/24");
  choose(spare.find((a) => (prefix ? a.subnet === prefix : a.on === (query.interface ?? a.on))) ?? { subnet: prefix });
  input("title").focus();
  input("title").select();
}
