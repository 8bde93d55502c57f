// Shows one machine: the truth at the top, then what happened to it.

import { h, link, to } from "./dom.js";
import { ask, mayChange } from "./ask.js";
import { blockButton } from "./block.js";
import { state } from "./state.js";
import { lamp, leaseActs, machineActs, makerOf, moreActs, nameOf, reservationActs, reservationsOf, reservedOf } from "./acts.js";
import { listLinks, listsWith } from "./lists.js";
import { picture } from "./map.js";
import { nodeName, nodeTitle } from "./nodes.js";
import { oneHostButton } from "./one_host.js";
import { chips } from "./page_machines.js";
import { reachActs } from "./reach.js";
import { ownOptionsOf } from "./reservation_form.js";
import { leasedOf } from "./static.js";
import { blockedBy, code, reasonOf, reserveAct } from "./waiting.js";
import { verbatim } from "./verbatim.js";
import { ago, clock, day, exact, plural, prose, sentence } from "./words.js";

export const every = 10000;
export const watch = (status) => [status.n_waiting, status.waits.map((w) => w.cause), status.rogue_servers.map((r) => r.hw_address)];
export async function load({ rest: [id] }) {
  const data = await ask(`/v1/machines/${encodeURIComponent(id)}/story`), m = data.machine;
  const reserved = m.reservations.flatMap((r) => reservedOf(r).split(" ")).filter((one) => !one.includes("/"));
  const leased = m.leases.filter((l) => l.state === "bound").map((l) => l.address);
  return { ...data, lists: await listsWith([...leased, ...m.addresses6, ...reserved]) };
}

const verdict = (kind, title, ...content) => h("section", { class: `verdict ${kind}` }, h("strong", {}, title), content);

function blockOf(m) {
  const open = m.identifiers.filter((one) => !one.blocked && !one.shared_with);
  const blocks = new Map(m.blocks.map((b, i) => [b.block_id ? `${b.block_id} ${b.comment}` : i, b]));
  return verdict("", open.length > 0 ? "It is blocked only in part." : m.blocks.every((b) => b.network) ? "It gets no address where it is blocked." : "It gets no address.",
    [...blocks.values()].map((b) => h("p", {}, blockedBy(b), b.origin !== "file" && [", ", ago(b.put_at)], b.kind === "hw-prefix" && `, with all MACs that begin with ${b.value}`, ".")),
    open.length > 0 && [h("p", {}, "It can still get an address by ", open.map((one, i) => [i > 0 && ", ", h("code", {}, one.value)]), "."),
      mayChange("operate") && h("p", { class: "row" }, blockButton(m.id, nameOf(m), "Block the rest", "white"))]);
}

function truth(m) {
  const r = m.refused, isTaken = r?.reason === "STRANGER_CHOSEN";
  const other = state.status.rogue_servers.find((s) => (isTaken ? s.server === r.server : !s.accepted_by && s.hw_address in m.cards));
  if (isTaken || other) return verdict(other && !other.accepted_by ? "grave" : "", isTaken ? "It chose a rogue DHCP server." : "This is a rogue DHCP server.",
    other && h("p", { class: "row" }, link("Show the server", to("stranger", other.network, other.server), "button white")));
  if (m.blocked) return blockOf(m);
  if (!r || (r.reason === "RESERVED_NOT_FREE" && m.waits.length > 0)) return null;
  if (r.cause_gone) return h("section", { class: "card" }, h("h2", {}, "It got no address when it last asked."),
    h("p", {}, prose(sentence(r.next)), " ", code(r.reason)));
  const { title, words, cure } = reasonOf(r), step = cure || reserveAct(m);
  return verdict("", `It ${m.waiting ? "asks for an address and gets" : "asked for an address and got"} none. ${title}.`, words, step && h("p", { class: "row" }, step));
}

const waits = (m) => m.waits.map((w) => verdict("", w.cause === "shared" ? `Only one at a time can have the reserved address ${w.address}.` : `It does not have its reserved address ${w.address}.`,
  h("p", {}, prose(sentence(w.text))), h("p", { class: "quiet" }, prose(sentence(w.next))),
  w.cause === "leased" && h("p", { class: "row" }, link("Show that client", to("machine", w.holder), "button white")),
  w.cause === "other-identity" && h("p", { class: "row" }, oneHostButton(m.reservations.find((r) => reservedOf(r).split(" ").includes(w.address)), w.address))));

// Draws the last seven days by the clock of the browser.
function week({ hours, hours_from: from }) {
  const days = [6, 5, 4, 3, 2, 1, 0].map((back) => {
    const start = new Date();
    start.setDate(start.getDate() - back);
    const cells = Array.from({ length: 24 }, (_, hour) => ({
      state: { h: "used", l: "quiet", ".": "free" }[hours[Math.floor((start.setHours(hour, 0, 0, 0) - new Date(from)) / 3600000)]] ?? "out" }));
    return [h("small", {}, start.toLocaleDateString("en", { weekday: "short" })),
      picture(cells, { columns: 24, label: `${day(start)}: ${plural(cells.filter((c) => /used|quiet/.test(c.state)).length, "hour")}` })];
  });
  return h("section", { class: "card" }, h("h2", {}, "When it had an address"),
    h("div", { class: "week" }, days, h("small"), h("p", { class: "hours", "aria-hidden": "true" }, [0, 6, 12, 18, "24 h"].map((hour) => h("small", {}, String(hour)))),
      h("small"), h("small", { class: "row" }, h("i", { class: "swatch is-used" }), "Seen", h("i", { class: "swatch is-quiet" }), "Leased")));
}

function told({ kind, address, node, count, reason, text, author }) {
  const by = author ? ` by ${author}.` : ".", quoted = text && h("q", {}, text), said = text && prose(sentence(text));
  return {
    bound: ["good", `Got ${address}${node ? ` from ${nodeName(node)}` : ""}.`],
    renewed: ["", `Renewed ${address}.`, `${nodeTitle(node)} answered.${count > 1 ? ` ${count} renewals are on record.` : ""}`],
    released: ["", `Its lease of ${address} was released.`],
    registered: ["good", `Registered ${address}.`],
    unregistered: ["", `Its registration of ${address} ended.`],
    moved: ["", `Left ${address} for another address.`],
    declined: ["bad", `Found ${address} in use by another host.`],
    revoked: ["hand", `Its lease of ${address} was revoked.`],
    reserved: ["hand", `${address ? `${address} was reserved for it` : "Was given a reservation"}${by}`, quoted],
    "reservation-changed": ["hand", `Its reservation${address ? ` of ${address}` : ""} was changed${by}`],
    "reservation-removed": ["hand", `Its reservation${address ? ` of ${address}` : ""} was removed${by}`],
    unblocked: ["hand", `Was unblocked${by}`],
    blocked: ["hand", `Was blocked${by}`, quoted],
    labelled: ["hand", `Was renamed${by}`, quoted],
    refused: ["bad", `Asked${count > 1 ? ` ${count} times` : ""}, and got no address.`, said],
    message: reason === "OFFERED" ? ["", `Asked, and ${nodeName(node)} offered ${address ?? "an address"}.`] : ["", `${nodeTitle(node)} received a message from it${address ? ` about ${address}` : ""}.`, said],
  }[kind] ?? ["", `Its lease of ${address} expired.`];
}

const timeline = (story) => h("ol", { class: "story" }, story.map((s, i) => {
  const [kind, words, why] = told(s);
  return [day(s.at) !== (i ? day(story[i - 1].at) : "Today") && h("li", { class: "day" }, day(s.at)),
    h("li", { class: kind }, h("time", { title: exact(s.at) }, clock(s.at)), h("div", {}, h("b", {}, words), why && h("p", {}, why, " ", s.reason && code(s.reason))))];
}));

const facts = (all) => h("dl", { class: "facts" }, Object.entries(all).map(([title, value]) => value && [h("dt", {}, title), h("dd", {}, value)]));
const when = (at) => (at === "never" ? at : ago(at));
const mono = (text) => text && h("code", {}, text);
const addressLink = (address) => (address.includes(":") ? address : link(address, to("address", address)));
const macsOf = (rows) => rows.map((r) => r.hw_address).filter(Boolean); // a reservation has a row for each
const lines = (texts) => texts.length > 0 && texts.map((text) => h("div", {}, text));

const leaseRow = (l, m) => h("li", { class: "stack" }, facts({ Lease: [addressLink(leasedOf(l)), `, ${l.state}`], Ends: when(l.expires_at),
  Subnet: l.subnet ?? "none of the settings", "Client id": mono(l.client_id), IAID: l.iaid?.toString(), "Next hop": l.next_hop, Relay: l.relay, Switch: verbatim(l.remote_id), "Vendor class": verbatim(l.vendor_class), "User class": verbatim(l.user_class) }),
h("p", { class: "row" }, leaseActs(l, m)));

export function render(data) {
  const { machine: m, story, asked_for: options } = data, cards = [...new Set([...Object.keys(m.cards), ...macsOf(m.reservations)])], leases = [...m.leases, ...m.leases6],
    given = m.reservations.find((r) => r.hostname)?.hostname;
  return { title: nameOf(m), content: [
    h("header", { class: "lead with-acts" }, h("div", {}, h("h1", {}, verbatim(nameOf(m))), h("p", { class: "row" },
      h("span", {}, lamp(m), " ", m.seen_at ? [m.refused ? "Asked " : m.online ? "Has a lease, seen " : "Last seen ", ago(m.seen_at)] : m.first_seen_at ? "Not seen recently" : "Never seen"), chips(m))),
    h("p", { class: "row" }, machineActs(m), reachActs(m))),
    waits(m),
    truth(m),
    h("div", { class: "halves machine-halves" },
      h("div", { class: "stack" },
        h("section", { class: "card" }, facts({ Address: m.address ? addressLink(m.address) : !m.addresses6.length && !m.registrations.length && "none", IPv6: lines(m.addresses6), Prefix: lines(m.prefixes),
          Registered: lines(m.registrations.map((r) => r.address)),
          Network: m.network && link(m.network, to("networks", m.network)),
          "Address lists": listLinks(data.lists),
          "DNS name": mono([...leases, ...m.registrations].find((l) => l.dns_name)?.dns_name), Port: verbatim(m.port), MAC: lines(cards.map(mono)) || mono(m.hw_address), DUID: lines(m.duids.map(mono)), Vendor: verbatim(m.maker) ?? makerOf(m),
          "Host name": given !== m.title && verbatim(given),
          "Sends host name": verbatim(m.names.filter((name) => name !== m.title).join(", ")), "First seen": m.first_seen_at && ago(m.first_seen_at) })),
        reservationsOf(m).map((r) => h("section", { class: "card with-acts" }, h("div", {}, h("h2", {}, reservedOf(r) ? `Reserved: ${reservedOf(r)}` : r.network ? "Reserved without an address" : "Reserved in every network"),
          h("small", { translate: "no" }, [r.hostname, ...macsOf(m.reservations.filter((row) => row.id === r.id)), r.client_id, r.duid, r.circuit_id, r.interface_id, r.remote_id, r.comment !== m.title && r.comment].filter(Boolean).join(", ")),
          ownOptionsOf(r) && h("p", {}, ownOptionsOf(r)), r.classes && h("p", {}, "Classes: ", verbatim(r.classes)),
          r.tags && h("p", { class: "row" }, "Tags:", r.tags.split(" ").map((tag) => link(verbatim(tag), to("machines", { tag }))))), h("p", { class: "row" }, reservationActs(r, m)))),
        leases.length > 0 && week(data),
        h("section", { class: "card" }, h("details", {}, h("summary", {}, "Leases and more"), h("ul", { class: "plain-list" }, leases.map((l) => leaseRow(l, m)),
          options.length > 0 && h("li", {}, facts({ "Requested options": options.map((o) => `${o.name} (${o.code})`).join(", ") }))), h("p", { class: "row more" }, moreActs(m))))),
      h("section", {}, h("h2", { class: "label" }, "History"), story.length ? timeline(story) : h("p", { class: "quiet" }, "Nothing is on record."),
        data.truncated && h("p", { class: "quiet" }, "For older leases, run ", h("code", {}, "leasehold who"), ".")))] };
}
