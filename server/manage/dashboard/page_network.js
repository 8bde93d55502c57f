// Shows one network: the map of its addresses, whose each one is, and what machines are told.

import { button, draw, h, link, to } from "./dom.js";
import { addressActs, reserve } from "./acts.js";
import { toNumber, toSubnet, toText } from "./address.js";
import { roomAlone, sparesAlone } from "./alone.js";
import { mayChange, mayChangeIn } from "./ask.js";
import { addressCells, askMap, blockCells, grid, legend, picture, STATES } from "./map.js";
import { ipv6Of, loadIpv6 } from "./network6.js";
import { nodeTitle } from "./nodes.js";
import { askList, strip } from "./page_networks.js";
import { lacksRelay, relayCard } from "./relay_command.js";
import { go, keep, state } from "./state.js";
import { useOf } from "./use.js";
import { verbatim } from "./verbatim.js";
import { ago, capital, count, exact, listed, plural, span } from "./words.js";

const WHAT = { router: "The router.", server: "A server that the settings name.", relay: "A relay, or a node's host.",
  record: "A DNS record points to it. Keep it out of the pools, or a client may get it.",
  service: "The service address (virtual IP). The node that answers first has it.", blocked: "Nobody gets it.", reserved: "Reserved. Its client has no lease now." };
const FREE_LATER = "A node that is or was away may have given it out. It becomes free by itself, when all nodes are back and such a lease would have ended.";
const OPTIONS = { 3: "Gateway", 6: "DNS", 15: "Domain", 42: "Time" };

let opened = null;
const poolsOfSix = () => state.status.pools6.filter((p) => p.network === opened);
let walked = null; // the square that had the focus last keeps the Tab stop when the page is drawn anew
addEventListener("hashchange", () => { walked = null; });

export const every = 10000;
export const watch = (status) => [status.settings_version, status.pools?.filter((p) => p.network === opened).map((p) => p.free), poolsOfSix().map((p) => p.used),
  status.named_prefixes, sparesAlone(opened), lacksRelay(opened)];

// Finds a network without IPv4, which has no map, in the list.
export async function load({ rest: [name = "-"], query: { from, family, offset } }) {
  const map = await askMap(name, { details: "yes", ...from && { from } }).catch((error) => ({ error, network: name }));
  const row = state.status.ipv6 && (await askList({ search: map.network, limit: 10000 })).networks.find((n) => n.network === map.network);
  if (map.error && (!row || row.subnet)) throw map.error;
  const six = row?.ipv6 && (family === "6" || map.error) && await loadIpv6(map.network, Number(offset) || 0);
  return { ...map, ipv6: row?.ipv6, six };
}

const blockName = (address, size) => address.split(".").map((part, i) => (256 ** (3 - i) < size ? "*" : part)).join(".");
const nameOf = (cell) => cell.label ?? (cell.what !== "blocked" ? cell.comment : null) ?? cell.name ?? cell.hw_address ?? cell.client_id;

function wordsOf(cell) {
  if (cell.state === "held") return ["Another host used it. Nobody gets it until ", exact(cell.held_until), "."];
  if (cell.state === "stranger") return "Its client went to a rogue DHCP server.";
  if (cell.what === "lent") return "This node has given it out while it was alone.";
  if (cell.state === "closed") return FREE_LATER;
  if (cell.what === "node") return `${nodeTitle(cell.node)}.`;
  if (cell.state === "out") return "Outside the range that new clients get.";
  if (cell.state === "free" && !state.status.majority && cell.node !== state.status.node) return "A new client can get it when the other nodes are back.";
  return cell.state === "free" ? "The next new client may get it." : !cell.renewed_at && WHAT[cell.what];
}

function about(cell, { first, last, size }) {
  const edge = size > 2 && { [first]: "The network itself.", [last]: "Broadcast." }[toNumber(cell.address)];
  const words = edge || wordsOf(cell), name = cell.state !== "held" && cell.name, machine = to("machine", cell.address);
  return [h("p", { class: "address" }, cell.address),
    h("p", { class: "row" }, h("i", { class: `swatch is-${cell.state}` }),
      h("span", {}, STATES[cell.state === "quiet" ? "used" : cell.state], name && cell.renewed_at && [", seen ", ago(cell.renewed_at)])),
    name && [h("h3", {}, link(verbatim(name), machine)), h("p", { class: "quiet" }, [cell.vendor, cell.hw_address].filter((text) => text && text !== name).join(", "))],
    words && h("p", { class: cell.state === "stranger" ? "alarm" : "quiet" }, words), cell.comment && cell.comment !== name && h("p", {}, h("q", {}, cell.comment)),
    cell.what === "record" && h("p", {}, link("Show the record", to("names", { show: "records", search: cell.address }))),
    h("p", { class: "row" }, !edge && addressActs(cell.address, cell.state === "held" ? "quarantined" : cell.state, opened))];
}

function mapOf(cells, { at, tell, ...more }, beside) {
  const panel = h("section", { class: "told-cell card" }), index = (address) => cells.findIndex((cell) => cell.address === address);
  let shown;
  const show = (cell) => cell !== shown && draw(panel, tell(shown = cell));
  at = Math.max(0, index(walked) < 0 ? index(at) : index(walked));
  show(cells[at]);
  const squares = grid(cells, { at, show, move: (cell) => { walked = cell.address; }, ...more });
  return h("div", { class: "map" }, squares, h("aside", {}, panel, beside(squares)));
}

function addressesOf(map, isChosen) {
  const all = addressCells(map), details = new Map(map.addresses.map((a) => [a.address, a])), subnet = toSubnet(map.subnet);
  const block = Math.floor((toNumber(map.at) - toNumber(map.from)) / 256), part = (n) => all.slice(n * 256, n * 256 + 256);
  const cells = part(block).map((cell) => {
    const known = details.get(cell.address) ?? {}, name = nameOf(known) ?? (known.what === "reserved" ? "Its reservation" : null);
    return { ...known, ...cell, name, label: [cell.address, STATES[cell.state], cell.state !== "held" && name].filter(Boolean).join(", ") };
  });
  return [all.length > 256 && h("nav", { class: "blocks", "aria-label": "Parts of the network" }, all.map(({ address }, i) => i % 256 === 0
    && h("a", { href: `#address/${address}`, "aria-current": i / 256 === block ? "true" : null }, picture(part(i / 256), { columns: 16 }),
      h("span", {}, blockName(address, 256)), h("small", {}, `${map.cells.slice(i, i + 256).replace(/[.fop]/g, "").length} taken`)))),
  mapOf(cells, { at: map.at, chosen: isChosen && map.at, label: `Addresses of ${map.network}`, tell: (cell) => about(cell, subnet),
    choose: (cell) => keep(to("address", cell.address)) }, (squares) => legend(cells, squares))];
}

const levelHash = (map, from, size) => (size < 256 ? to("address", from) : to("networks", map.network, { from, size }));

function blocksOf(map, level) {
  const words = (cell) => `${count(cell.n)} taken, ${count(cell.free)} free`, inside = (cell) => levelHash(map, cell.address, cell.size / 256);
  const cells = blockCells(level).map((cell) => ({ ...cell, label: `${blockName(cell.address, cell.size)}, ${words(cell)}` }));
  return mapOf(cells, { at: toText(toNumber(map.at) - toNumber(map.at) % level.size), label: `Parts of ${map.network}`, choose: (cell) => go(inside(cell)),
    tell: (cell) => [h("p", { class: "address" }, blockName(cell.address, cell.size)), h("p", {}, words(cell)), h("p", {}, link("Open", inside(cell), "button"))] },
  () => h("p", { class: "quiet" }, `Each square has ${count(level.size)} addresses. The fuller it is, the stronger its colour.`));
}

// Offers the other subnets, and the way back up from a part of a large one.
function tabsOf(map, level) {
  const tab = (words, hash, isOn) => h("a", { href: `#${hash}`, "aria-current": isOn ? "true" : null }, words);
  const hash = (subnet) => to("networks", map.network, { from: subnet.split("/")[0] });
  const parts = map.blocks.filter((b) => b.size > (level?.size ?? 1)).map((b) => tab(blockName(map.at, b.size), levelHash(map, map.at, b.size / 256),
    b.size / 256 === (level?.size ?? 1)));
  const subnets = map.subnets.length > 8 ? [map.subnet] : map.subnets;
  return subnets.length + parts.length + map.subnets.length > 2 && h("nav", { class: "tabs", "aria-label": "Subnets" },
    subnets.map((subnet) => (subnet === map.subnet ? [tab(subnet, hash(subnet), !parts.length), parts] : tab(subnet, hash(subnet)))),
    map.subnets.length > 8 && h("select", { "aria-label": "Subnet", value: map.subnet, onchange: (event) => go(hash(event.target.value)) },
      map.subnets.map((subnet) => h("option", {}, subnet))));
}

const leaseOf = (seconds) => (seconds === null ? "infinite" : span(seconds * 1000));
const optionName = (o) => OPTIONS[o.code] ?? o.name ?? `option ${o.code}`;

function toldOf(map) {
  const isPlain = (o) => OPTIONS[o.code] && o.values.length, others = map.options.filter((o) => !isPlain(o));
  return h("dl", { class: "facts" }, [...map.options.filter(isPlain).map((o) => [OPTIONS[o.code], o.values.join(", ")]),
    ["Lease", leaseOf(map.lease_s)], ["Also", others.map(optionName).join(", ")]].map(([title, value]) => value && [h("dt", {}, title), h("dd", {}, value)]));
}

function rangesOf(map) {
  return h("section", { class: "card" }, h("h2", {}, "Address ranges"), h("ul", { class: "plain-list ranges" }, map.pools.map((p) => {
    const reserved = state.status.pools?.find((row) => row.first_address === p.first)?.reserved;
    const own = [p.classes.length && `only for ${listed(p.classes)}`, p.lease_s !== map.lease_s && `lease ${leaseOf(p.lease_s)}`,
      ...p.options.map((o) => `${optionName(o)} ${o.values.join(", ")}`)].filter(Boolean).join("; ");
    return h("li", {}, h("span", {}, link(p.first, to("address", p.first)), ` to ${p.last}`), strip(p.size - p.free, p.size),
      h("small", {}, `${count(p.used)} of ${count(p.size)} taken, ${count(p.free)} free`, p.size > p.used + p.free && `, ${count(p.size - p.used - p.free)} free later`, reserved > 0 && `; ${count(reserved)} more reserved`),
      own && h("small", {}, capital(own)));
  }), map.n_pools > map.pools.length && h("li", {}, `and ${count(map.n_pools - map.pools.length)} more`)),
  map.size > map.used + map.free && h("p", { class: "quiet" }, "Free later: ", FREE_LATER));
}

// Offers both families, if the network has both.
function familiesOf({ network, subnet, ipv6, six }) {
  const tab = (words, prefix, query, isOn, isFull) => h("a", { href: `#${to("networks", network, query)}`, "aria-current": isOn && "true", class: isFull && "bad" },
    words, h("span", {}, prefix), isFull && h("small", {}, "full"));
  return ipv6 && h("nav", { class: "tabs families", "aria-label": "Families" },
    tab("IPv4", subnet, {}, !six), tab("IPv6", ipv6.subnets[0], { family: 6 }, Boolean(six), ipv6.full));
}

function sixWords({ subnets, groups }) {
  const leased = groups.filter((g) => /both|ipv6/.test(g.kind)).reduce((n, g) => n + g.total, 0);
  return `${subnets.length ? `${listed(subnets)}. ` : ""}${plural(leased, "client has", "clients have")} an IPv6 lease.`;
}

const headOf = (map, ...words) => h("header", { class: "lead with-acts" }, h("div", {}, h("h1", {}, map.network), h("p", {}, words)),
  h("p", { class: "row" }, mayChange("admin") && map.size > 0 && map.free === 0 && link("Add addresses", to("settings", map.network, { grow: map.subnet }), "button main"),
    link("Its clients", to("machines", { network: map.network }), "button"), mayChange("admin") && link("Change", to("settings", map.network), "button")));

export function render(map, { name, query }) {
  opened = map.network;
  if (map.error) return { title: opened, content: [headOf(map, "This network has no IPv4. ", map.six && sixWords(map.six)), map.six && ipv6Of(map.six)] };
  if (map.six) return { title: opened, content: [headOf({ network: opened }, sixWords(map.six)), familiesOf(map), ipv6Of(map.six)] };
  const level = name === "address" ? null : map.blocks.find((b) => b.size === Number(query.size)) ?? map.blocks[0];
  const { inside, outside } = map.next_free, next = outside ?? inside;
  return { title: map.network, content: [
    headOf(map, `${map.subnet}. `, map.size ? roomAlone(map.network) ?? `${count(map.free)} of ${count(map.size)} addresses are free for new clients.` : "Only static clients get an address here."),
    lacksRelay(map.network) && relayCard(map.network, map.subnet), familiesOf(map), tabsOf(map, level), level ? blocksOf(map, level) : addressesOf(map, name === "address"),
    h("div", { class: "below-map" }, map.size > 0 && h("section", { class: "card" }, useOf(map)),
      h("section", { class: "card" }, h("h2", {}, "For a static address"), next && h("p", { class: "address" }, link(next, to("address", next))),
        h("p", { class: "quiet" }, outside ? "The next free one that no other client gets by itself." : inside ? "The next free one in the range." : "No address is free."),
        next && mayChangeIn(map.network) && h("p", { class: "row" }, button("Reserve it", () => reserve(next)))),
      h("section", { class: "card" }, h("h2", {}, "DHCP options"), toldOf(map))),
    map.n_pools > 0 && rangesOf(map), !lacksRelay(map.network) && relayCard(map.network, map.subnet)] };
}
