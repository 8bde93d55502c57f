// Shows the use of a subnet over time, and when it will be full at this pace.

import { draw, h, svg } from "./dom.js";
import { toNumber, toSubnet } from "./address.js";
import { sql } from "./ask.js";
import { state } from "./state.js";
import { count, sentence, span } from "./words.js";

const STEPS = 96, ENOUGH = 12; // to see a pace in them
const DAY = 86400000, SPANS = { day: DAY, week: 7 * DAY, year: 365 * DAY };

// Counts a tenancy from the first step after it began to the first one after it ended.
const changes = (from, step, ranges) => `
  SELECT max(0, (started_at_ms - ${from - step + 1}) / ${step}) AS began, (ended_at_ms - ${from - step + 1}) / ${step} AS ended, count(*) AS n
  FROM history WHERE (ended_at_ms IS NULL OR ended_at_ms > ${from})
    AND (${ranges.map(([first, last]) => `address_n BETWEEN ${first} AND ${last}`).join(" OR ")}) GROUP BY 1, 2`;

// Finds where the record begins: after the last number that is missing, which is among the oldest
// 4096 (storage/state/thin.h).
const FORGOTTEN = `
  SELECT ended_at_ms + coalesce((SELECT offset_ms FROM wall WHERE since_ms <= ended_at_ms ORDER BY since_ms DESC LIMIT 1), 0) AS at
  FROM lease_history WHERE id = (
    SELECT max(id) FROM (SELECT id, lag(id, 1, 0) OVER (ORDER BY id) AS before FROM (SELECT id FROM lease_history ORDER BY id LIMIT 4097))
    WHERE id > before + 1)`;

async function read(map, step) {
  const from = Date.now() - STEPS * step, { first, last } = toSubnet(map.subnet);
  const ranges = map.n_pools > map.pools.length ? [[first, last]] : map.pools.map((p) => [p.first, p.last].map(toNumber));
  const rows = await sql(changes(from, step, ranges)), [known] = await sql(FORGOTTEN);
  const line = Array.from({ length: STEPS + 1 }, (_, i) => rows.reduce((n, r) => n + (r.began <= i && i < (r.ended ?? Infinity) ? r.n : 0), 0));
  return line.slice(Math.min(STEPS - 1, Math.max(0, Math.ceil(((known?.at ?? 0) - from) / step))));
}

// Goes by the straight line that fits best.
function outlook(map, line, step) {
  const known = line.slice(Math.max(0, line.findIndex((n) => n > 0))), middle = (known.length - 1) / 2;
  const pace = known.reduce((sum, n, i) => sum + (i - middle) * n, 0) / known.reduce((sum, _, i) => sum + (i - middle) ** 2, 0);
  const left = map.free / pace * step;
  if (known.length < ENOUGH || map.used === 0) return "";
  return pace <= 0 || left > SPANS.year ? "At this pace it will not be full within a year." : `At this pace it will be full in about ${span(left)}.`;
}

function chart(line, room) {
  const y = (n) => 110 - 110 * n / (Math.max(room, ...line, 1) * 1.08);
  const d = line.map((n, i) => `${i ? "L" : "M"}${560 * i / (line.length - 1)} ${y(n)}`).join("");
  return svg("svg", { viewBox: "0 0 560 112", class: "chart", "aria-hidden": "true", preserveAspectRatio: "none" },
    svg("path", { d: `${d}V112H0z`, class: "area" }), svg("path", { d, class: "line" }), svg("path", { d: `M0 ${y(room)}H560`, class: "room" }));
}

const place = h("div", {});
const over = h("select", { "aria-label": "Use over the last", onchange: () => show() }, Object.keys(SPANS).map((name) => h("option", { value: name, selected: name === "week" }, `Last ${name}`)));
const range = h("select", { "aria-label": "Range", onchange: () => show() }), title = h("h2", {});
let whole, past = {};

// Asks once for each step of the chart, and lets the page go on meanwhile: a long history takes seconds.
function show() {
  const pool = whole.pools.find((p) => p.first === range.value), map = pool ? { ...whole, ...pool, n_pools: 1, pools: [pool] } : whole;
  const step = SPANS[over.value] / STEPS, key = JSON.stringify([map.pools.map((p) => [p.first, p.last]), step, Math.floor(Date.now() / step)]);
  if (past.key !== key) {
    const asked = past = { key };
    read(map, step).then((line) => { asked.line = line; }, (error) => { asked.failure = sentence(error.message); }).then(show);
  }
  const line = past.line && [...past.line.slice(0, -1), map.used];
  draw(title, `${count(map.used)} of ${count(map.size)} taken in the ${map.n_pools > 1 ? "ranges" : "range"}`);
  draw(place, map.free === 0 ? h("p", { class: "alarm" }, "Full. The next new client gets no address.")
    : state.status.majority && h("p", {}, line ? outlook(map, line, step) : past.failure ?? "Reading the history\u2026"),
  line && [chart(line, map.size), h("p", { class: "pair" }, h("small", {}, `${span((line.length - 1) * step)} ago${line.length <= STEPS ? ", where the record begins" : ""}`),
    h("small", {}, `${count(Math.min(...line))} to ${count(Math.max(...line))} taken`), h("small", {}, "now"))]);
}

export function useOf(shown) {
  const chosen = range.value;
  whole = shown;
  draw(range, ["All ranges", ...whole.pools.map((p) => p.first)].map((text) => h("option", { value: text, selected: text === chosen }, text.replace(/^\d/, "From $&"))));
  show();
  return [h("div", { class: "pair" }, title, h("span", { class: "row" }, whole.n_pools > 1 && range, over)), place];
}
