// Offers what a person can do to a machine or an address. What can be undone is done at once.

import { button, h, link, to } from "./dom.js";
import { ask, ifMatch, mayChange, mayChangeIn } from "./ask.js";
import { blockButton, putBlock, unblock, unblockAct } from "./block.js";
import { mayEdit, mindingFile, onlyAdmin, sendEdit } from "./in_settings.js";
import { completed, fieldsOf, wordsOf } from "./reservation_form.js";
import { keep, where } from "./state.js";
import { dynamicLeases, leasedOf, makeStatic } from "./static.js";
import { act, field, propose } from "./tell.js";
import { changeEach, doneWith } from "./undo.js";
import { withoutAddresses } from "./unfix.js";
import { naming, verbatim } from "./verbatim.js";
import { exact } from "./words.js";

export const nameOf = (m) => m.title ?? m.id;
export const alsoOf = (m) => [m.reservations.find((r) => r.comment)?.comment, !m.label && m.name].find((name) => name && name !== nameOf(m));
export const machineLink = (m) => link(verbatim(nameOf(m)), to("machine", m.id));
export const makerOf = (m) => m.vendor ?? (/^.[26ae]:/.test(m.hw_address) ? "private MAC" : "");
export const addressOf = (m) => m.address ?? m.addresses6[0] ?? m.prefixes[0] ?? m.reservations.find((r) => r.reserved6)?.reserved6.split(" ")[0];
export const stateOf = (m) => (m.waiting ? "No address" : m.online ? "Has a lease" : m.seen_at ? "Not seen recently" : "Never seen");
export const lamp = (m) => h("i", { class: `lamp ${m.waiting && !m.blocked ? "silent" : m.online ? "" : "away"}`, role: "img", title: stateOf(m) });

const send = (method, path, body, headers) => ask(`/v1/${path}`, { method, body, headers });
const end = (address, how, body = {}) => send("POST", `leases/${address.replace("/", "_")}:${how}`, body);

const isIdentified = (m) => Boolean(m.hw_address || m.client_id);

export function rename(m) {
  propose({ title: naming`Rename ${nameOf(m)}`, verb: "Rename", says: ["The name is for people. Leave it empty to go back to the comment or the host name."],
    fields: [field("Name", { name: "label", value: m.title ?? "", maxlength: 255 })],
    act: async ({ label }) => doneWith(label ? naming`${nameOf(m)} is called ${label} now.` : naming`The name ${nameOf(m)} is removed.`,
      label || m.label ? await send("POST", `machines/${encodeURIComponent(m.id)}:label`, { label }) : {}) });
}

/* --- reservations --- */

const add = (words) => sendEdit("POST", "reservations", words);
const fetched = (r) => send("GET", `reservations/${r.id}`);

// Replaces a reservation, as it was fetched, or removes it.
const replace = ({ id, version }, words, isOldGone = false) =>
  sendEdit(words ? "PUT" : "DELETE", `reservations/${id}${isOldGone ? "?old-device-gone=yes" : ""}`, words, ifMatch(version));

// Changes some words of a reservation, or removes it. Its other words stay.
async function change(r, words) {
  const now = await fetched(r), version = r.origin === "file" ? now.version : r.version ?? now.version; // that of the settings is shared
  return replace({ ...now, version }, words ? completed({ ...now.reservation, ...words }, r.subnet) : undefined);
}

// Asks for a new reservation. With the `subnet` of its client, it needs no address.
export function reserve(address = "", mac = "", { subnet, title = `Reserve ${address || "an address"}`, showsOwn } = {}) {
  propose({ title, verb: "Reserve", says: [showsOwn ? "The client gets the new values when it renews. It needs no fixed address for that." : "Only the client with this MAC or client id gets the address."],
    fields: fieldsOf({ address, "hw-address": mac }, { isNew: true, showsOwn }), act: mindingFile(async (values) => {
      const words = wordsOf({}, values, subnet), reserved = words.address ?? words.address6 ?? words.prefixes;
      return doneWith(reserved ? `${reserved} is reserved.` : "The reservation is made.", await add(words));
    }) });
  if (address || showsOwn) document.querySelector(showsOwn ? "[name=routers]" : "[name=hw-address]").focus();
}

const IDENTIFIERS = ["hw-address", "client-id", "duid"];

// A reservation that goes to another client takes the page along.
async function askToChange(r, m) {
  const now = await fetched(r), before = now.reservation, page = to("machine", ...where().rest);
  const gone = field("The old device is gone, so free its address at once", { name: "gone", type: "checkbox" });
  propose({ title: "Change the reservation", verb: "Change", says: ["The client gets the new values when it renews."], fields: [fieldsOf(before), gone],
    act: mindingFile(async (values) => {
      const words = wordsOf(before, values, r.subnet ?? subnetOf(m)), done = await replace(now, words, values.gone);
      const { told, undo } = doneWith("The reservation is changed.", done);
      const hasLeft = !m.seen_at || IDENTIFIERS.some((key) => `${words[key]}` !== `${before[key]}`);
      if (hasLeft) keep(to("machine", done.id));
      return { told, undo: undo && (async () => {
        const result = await undo();
        if (result.told && hasLeft && where().rest[0] === done.id) keep(page);
        return result;
      }) };
    }) });
  gone.hidden = true;
  gone.closest("form").addEventListener("input", ({ target }) => {
    if (m.online && IDENTIFIERS.includes(target.name)) gone.hidden = false;
  });
}

export const reservationActs = (r, m) => (!mayEdit(r) ? onlyAdmin("change this reservation") : [
  button("Change", () => act(() => askToChange(r, m))),
  button("Remove", () => act(mindingFile(async () => doneWith("The reservation is removed.", await change(r)))))]);

const unique = (rows, key) => [...new Map(rows.map((row) => [row[key], row])).values()];
export const reservationsOf = (m) => unique(m.reservations, "id");
export const reservedOf = (r) => [r.address, r.reserved6].filter(Boolean).join(" ");
const subnetOf = (m) => m.leases.find((l) => l.subnet)?.subnet;
const fixedOf = (m) => reservationsOf(m).filter(reservedOf).filter(mayEdit);

const unfix = async (m) => doneWith(naming`${nameOf(m)} may get another address from now on.`, ...await changeEach(fixedOf(m), (r) => change(r, withoutAddresses(m, r))));

// Gives the name by a reservation for each card, so that the leases have it too.
function giveHostName(m, cards) {
  propose({ title: naming`Give ${nameOf(m)} a host name`, verb: "Give the name",
    says: ["Its leases have this name from their next renewal on. Two clients with one host name are shown as one."],
    fields: [field("Host name", { name: "hostname", required: true, value: m.reservations[0]?.hostname ?? m.leases[0]?.hostname ?? "" })],
    act: mindingFile(async (words) => doneWith(naming`Its host name is ${words.hostname} now.`, ...await changeEach([...reservationsOf(m), ...cards],
      (one) => (one.id ? change(one, words) : add({ subnet: one.subnet, "hw-address": one.hw_address, ...words }))))) });
}

/* --- what cannot be undone --- */

const freed = (address, done) => ({ told: done.note ? `${address}: ${done.note}.` : `${address} is free.` });

const freedLater = (address, done) => ({ told: done.free_at === "never" ? `${address} stays with its client, whose lease has no end.`
  : `${address} is free from ${exact(done.free_at)} on.` });

const release = (address, verb, words, fields = () => []) => button(verb, () => propose({ title: `Free ${address}`, verb, isGrave: true,
  says: [words, "This cannot be undone."], fields: fields(),
  async act({ force }) {
    const done = await end(address, "release", { force });
    return (done.revoked ? freedLater : freed)(address, done);
  } }));

export function leaseActs(lease, m) {
  const verb = "Stop renewing", address = leasedOf(lease), { state } = lease;
  return mayChangeIn(lease.network) && [
    state === "declined" && release(address, "End the quarantine", "Another host used this address. Do this when it no longer does."),
    /bound|revoked/.test(state) && release(address, "Free the address", "The client may use the address until its lease ends, so it is free only then.",
      () => [field("The client is gone, so free the address at once", { name: "force", type: "checkbox" })]),
    m && dynamicLeases(m).length > 1 && dynamicLeases(m).includes(lease) && button("Reserve only this", () => act(mindingFile(() => makeStatic(m.id, address)))),
    state === "bound" && button(verb, () => propose({ title: `${verb} ${address}`, verb, isGrave: true,
      says: ["The client may use the address until its lease ends, and then needs another one.", "This cannot be undone."],
      fields: [field("Free it at once, although the client may still use it", { name: "force", type: "checkbox" })],
      async act({ force }) {
        const done = await end(address, "revoke", { force });
        return (force || done.note ? freed : freedLater)(address, done);
      } }))];
}

/* --- the buttons --- */

export const blockAct = (m) => mayChange("operate") && (m.blocked ? unblockAct(nameOf(m), m.blocks, m.id) : isIdentified(m) && blockButton(m.id, nameOf(m)));

export const machineActs = (m) => mayChangeIn(m.network) && [dynamicLeases(m).length > 0 && button("Make static", () => act(mindingFile(() => makeStatic(m.id)))),
  mayChange("operate") && isIdentified(m) && button("Rename", () => rename(m)), blockAct(m)];

export function moreActs(m) {
  const cards = unique(m.leases.filter((l) => l.hw_address && l.subnet && !m.reservations.some((r) => r.hw_address === l.hw_address)), "hw_address");
  const open = m.reservations.find((r) => r.subnet && r.subnet === (subnetOf(m) ?? r.subnet) && mayEdit(r)); // a second one would be refused
  return mayChangeIn(m.network) && [cards.length + m.reservations.length > 0 && m.reservations.every(mayEdit) && button("Give a host name", () => giveHostName(m, cards)),
    fixedOf(m).length > 0 && button("No longer static", () => act(mindingFile(() => unfix(m)))),
    !m.static && button("Reserve an address", () => (open ? act(() => askToChange(open, m)) : reserve("", m.hw_address, { subnet: subnetOf(m) }))),
    cards.length > 0 && button("Set its gateway or DNS", () => reserve("", cards[0].hw_address, { subnet: cards[0].subnet, title: naming`Gateway and DNS of ${nameOf(m)}`, showsOwn: true }))];
}

// Asks for the machine only at the click, so that a map can offer this for each square.
export function addressActs(address, state, network) {
  const own = { kind: "address", value: address }, machine = () => ask(`/v1/machines/${address}`);
  const of = (words, work) => button(words, () => act(mindingFile(work)));
  const unblockIt = async () => {
    const m = await machine().catch(() => null);
    if (m?.blocked) unblock(nameOf(m), m.blocks, m.id);
    else unblock(address, [own]);
  };
  const unfixIt = async () => {
    const m = await machine();
    return fixedOf(m).some((r) => r.address) ? unfix(m) : { told: "Only an administrator can change this reservation." };
  };
  return mayChangeIn(network) && (/free|out|closed/.test(state) ? [button("Reserve", () => reserve(address)), of("Block the address", () => putBlock(own))]
    : /used|quiet/.test(state) ? of("Make static", () => makeStatic(address))
      : { fixed: of("No longer static", unfixIt), blocked: button("Unblock", unblockIt), quarantined: leaseActs({ address, network, state: "declined" }) }[state]);
}
