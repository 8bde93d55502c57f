// Saves a list as a file for a spreadsheet.

import { h } from "./dom.js";
import { ask } from "./ask.js";
import { state } from "./state.js";
import { tell } from "./tell.js";
import { count } from "./words.js";

const COLUMNS = {
  machines: "name address hw_address maker network port online static blocked first_seen_at seen_at",
  leases: "address hw_address maker hostname network state client_id started_at renewed_at expires_at node relay circuit_id remote_id vendor_class user_class",
};
const OF_IPV6 = { machines: " addresses6 prefixes duids", leases: " prefix_length duid iaid interface_id" };
const LAST = { machines: " hostname comment leased_address", leases: "" };

// Puts an apostrophe before a text that a spreadsheet would take for a formula.
function cellOf(value) {
  const text = String(value ?? "").replace(/^[=+\-@\t\r]/, "'$&");
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** @type {(name: string, lines: string[]) => {told: string}} */
export function download(name, lines, type = "text/csv") {
  const href = URL.createObjectURL(new Blob(lines, { type }));
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
  return { told: `${name} is saved.` };
}

// The list can be imported as reservations, so a static client has what is reserved for it.
function withReservation(m) {
  const r = m.reservations.find((one) => one.address && one.address === m.address) ?? m.reservations.find((one) => one.address) ?? m.reservations[0];
  return { ...m, address: r?.address ?? m.address, leased_address: m.leases.find((l) => l.state === "bound")?.address,
    hostname: r ? r.hostname : m.names.find((name) => /^[\w.-]+$/.test(name)), comment: r?.comment };
}

// Clients are paged by offset, so in the order of their last contact, one that renews meanwhile would be missed.
const PAGED_ORDER = { sort: "address" };

export const save = async (list, query) => {
  const columns = (COLUMNS[list] + (state.status.ipv6 ? OF_IPV6[list] : "") + LAST[list]).split(" "), lines = [`${columns}\r\n`];
  for (let n = 0, page = {}; page;) {
    const answer = await ask(`/v1/${list}?${new URLSearchParams({ ...query, ...page, limit: list === "leases" ? 10000 : 1000 })}`), rows = answer[list];
    if (list === "machines" && rows.length < answer.total && query.sort?.endsWith("seen")) {
      query = { ...query, ...PAGED_ORDER };
      continue;
    }
    lines.push((list === "machines" ? rows.map(withReservation) : rows).map((row) => `${columns.map((c) => cellOf(row[c]))}\r\n`).join(""));
    n += rows.length;
    page = list === "leases" ? answer.next && { after: answer.next } : rows.length && n < answer.total && { offset: n };
    tell(`Saving ${count(n)} of ${count(answer.total)}.`);
  }
  return download(`${list}.csv`, lines);
};
