// Saves a list as a file for a spreadsheet.

import { h } from "./dom.js";
import { ask } from "./ask.js";
import { forSpreadsheet } from "./spreadsheet.js";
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
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** @type {(name: string, lines: string[], type?: string) => {told: string}} */
export function download(name, lines, type = "text/csv") {
  const href = URL.createObjectURL(new Blob(lines, { type }));
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
  return { told: `${name} is saved.` };
}

const FLAGS = { online: false, static: false, blocked: false };

export const save = async (list, query) => {
  const columns = (COLUMNS[list] + (state.status.ipv6 ? OF_IPV6[list] : "") + LAST[list]).split(" "), lines = [`${columns}\r\n`];
  const path = list === "leases" ? "/v1/leases" : "/v1/machines:export";
  for (let n = 0, page = list === "leases" ? { limit: 10000 } : {}; page;) {
    const answer = await ask(`${path}?${new URLSearchParams({ ...query, ...page })}`), rows = answer[list];
    lines.push(rows.map((row) => `${columns.map((c) => cellOf(row[c] ?? FLAGS[c]))}\r\n`).join(""));
    n += rows.length;
    page = answer.next && { ...page, after: answer.next };
    tell(`Saving ${count(n)} of ${count(answer.total ?? n)}.`);
  }
  return download(`${list}.csv`, forSpreadsheet(lines));
};
