// Shows what new settings do before they do it: the machines that they hit, the map, and the lines.

import { toNumber, toRange, toSubnet, toText } from "./address.js";
import { ask } from "./ask.js";
import { diffOf, withLf } from "./diff.js";
import { at, h } from "./dom.js";
import { draft, put, tryOut } from "./draft.js";
import { listOf } from "./form.js";
import { caveatOf, getsOf, isRisky } from "./gets.js";
import { harmLines } from "./harms.js";
import { askMap, blankCells, cellsOf, picture, withPools } from "./map.js";
import { nodeName } from "./nodes.js";
import { renumberedIn, stepsOf } from "./renumber.js";
import { ASKS, field, propose } from "./tell.js";
import { count, listed, plural, prose, sentence } from "./words.js";
import { parse, same } from "./yaml.js";

const MAPS_MAX = 4, NAMES_MAX = 6;
const FATES = [["dropped", "loses its network", "lose their network"], ["refused", "loses its address", "lose their address"],
  ["moves", "gets another address", "get another address"],
  ["until_boot", "keeps its address only until it starts again", "keep their address only until they start again"],
  ["by_class", "may lose its address, depending on its classes", "may lose their address, depending on their classes"]];

// Those who leave a subnet that is renumbered share one fate.
export function effectOf(forecast) {
  const moves = renumberedIn(forecast), isInside = (hit) => moves.some(({ from }) => toNumber(hit.address) >= from.first && toNumber(hit.address) <= from.last);
  const along = forecast.hits_are_all ? forecast.hits.filter(isInside) : [];
  return listed([[along.length, "needs an address in the new subnet", "need an address in the new subnet"],
    ...FATES.map(([fate, ...words]) => [forecast[fate] - along.filter((hit) => hit.fate === fate).length, ...words])]
    .filter(([n]) => n > 0).map(([n, one, many]) => plural(n, `client ${one}`, `clients ${many}`))) || `No client loses its address${caveatOf(forecast)}`;
}

// Names the first clients as the page Clients does, one at a time: each search reads all leases.
export async function namesOf(hits, total) {
  const names = [];
  for (const { address, hostname, to } of hits.slice(0, NAMES_MAX)) {
    const { title } = await ask(`/v1/machines/${address.split("/")[0]}`).catch(() => ({}));
    names.push([names.length > 0 && ", ", h("b", { translate: "no" }, title ?? hostname ?? ""), ` ${address}`, to && ` \u2192 ${to}`]);
  }
  return [names, total > NAMES_MAX && ` and ${count(total - NAMES_MAX)} more`];
}

// The warnings of the node, in its answer to a dry run or in a refusal.
export const warningsOf = (answer) => (answer?.warnings ?? []).map((w) => h("p", { class: "alarm" }, sentence(w.text)));

// The harms that the review does not show in another way: as a warning or a note.
const harmsOf = ({ harms, warnings, notes }) => harmLines(harms.filter(({ text }) => ![...warnings, ...notes].some((w) => w.text === text)));

const notesOf = ({ notes }) => notes.length > 0 && h("div", { class: "many", tabindex: 0, role: "group", "aria-label": "Warnings" },
  notes.map(({ line, text }) => h("p", { class: "alarm" }, prose(sentence(text)), line > 0 && h("small", {}, ` Line ${line}`))));

export const overlap = (a, b) => a.first <= b.last && b.first <= a.last;

export function subnetsOf(text) {
  try {
    return parse(text).value.networks.flatMap((n, i) => listOf(n.subnets).map((s, j) => ({ ...s, ...toSubnet(s.subnet), network: n, path: ["networks", i, "subnets", j] })));
  } catch {
    return [];
  }
}

// Returns the ranges that the pools of a subnet give out.
const rangesOf = (subnet) => listOf(subnet?.pools).flatMap((pool) => listOf(pool.exclude).map(toRange).reduce((ranges, out) => ranges
  .flatMap(([a, b]) => [[a, Math.min(b, out.from - 1)], [Math.max(a, out.to + 1), b]]).filter(([a, b]) => a <= b), [Object.values(toRange(pool.range))]));
const roomOf = (subnet) => rangesOf(subnet).reduce((n, [a, b]) => n + b - a + 1, 0);

async function mapOf({ subnet, old, hits }) {
  const now = subnet ?? old, more = roomOf(subnet) - roomOf(old), { name } = now.network;
  let cells = old ? cellsOf(await askMap(old.network.name, { from: toText(old.first) })) : [];
  if (!(old?.size >= now.size)) {
    const known = new Map(cells.map((cell) => [cell.address, cell.state]));
    cells = blankCells(now.subnet).map((cell) => ({ ...cell, state: known.get(cell.address) ?? cell.state }));
  }
  return h("div", {}, h("p", { class: "pair" }, h("b", {}, name, " ", h("small", {}, now.subnet)), h("small", {}, !subnet ? "is removed"
    : more ? `${plural(Math.abs(more), "address", "addresses")} ${more > 0 ? "more" : "fewer"}` : "as many addresses as before")),
  picture(withPools(cells, rangesOf(subnet)), { marked: new Set(hits.map(toText)), label: `${name} afterwards, ${count(hits.length)} hit` }));
}

// Draws the subnets that have other pools or lose machines. One that is resized stays the same.
async function mapsOf(before, after, forecast) {
  const moved = renumberedIn(forecast).flatMap(({ from, to }) => [from.first, to.first]); // their maps would show nothing new
  const [olds, news] = [before, after].map(subnetsOf), numbers = forecast.hits.map((hit) => toNumber(hit.address));
  if (!news.length || (before && !olds.length)) return null; // yaml.js cannot read them
  const left = new Map(olds.map((old) => [old.subnet, old]));
  const all = news.map((subnet) => {
    const old = left.get(subnet.subnet) ?? [...left.values()].find((o) => overlap(o, subnet));
    left.delete(old?.subnet);
    return { subnet, old };
  }).concat([...left.values()].map((old) => ({ old })));
  const touched = all.filter((t) => !moved.includes((t.subnet ?? t.old).first)).map((t) => ({ ...t, hits: numbers.filter((n) => n >= t.old?.first && n <= t.old.last) }))
    .filter(({ subnet, old, hits }) => hits.length || old?.subnet !== subnet?.subnet || !same(old.pools, subnet.pools)).sort((a, b) => b.hits.length - a.hits.length);
  return (!moved.length || touched.length > 0) && [await Promise.all(touched.slice(0, MAPS_MAX).map(mapOf)),
    touched.length > MAPS_MAX && h("small", {}, `The change touches ${plural(touched.length - MAPS_MAX, "more subnet")}.`)];
}

/**
 * Goes back to an earlier version: at once if that affects no client and gets no warning, else after a review.
 * @param {{source: string, version: number}} earlier
 * @param {{source: string, version: number}} live the version that is undone
 * @returns {Promise<symbol | object>}
 */
export async function undo(earlier, live) {
  const forecast = await tryOut(earlier.source);
  const comment = `back to version ${earlier.version}`;
  const hitsClients = FATES.some(([fate]) => forecast[fate] > 0) || forecast.rebinds > 0 || renumberedIn(forecast).length > 0;
  if (!hitsClients && forecast.warnings.length + forecast.harms.length === 0) {
    return put(earlier.source, { comment }, live.version);
  }
  await review(earlier.source, { title: "Undo", live, comment, forecast });
  return ASKS;
}

// Asks whether to apply the file `body` in place of `live`, and calls `done` when it is in force.
export async function review(body, { title, done, live = draft.live, comment = "", forecast, warnings = [], show = propose }) {
  forecast ??= await tryOut(body);
  const { source, version } = live, { hits } = forecast;
  const [before, after] = [source, body].map(withLf), maps = await mapsOf(before, after, forecast), steps = stepsOf(forecast);
  const total = FATES.reduce((n, [fate]) => n + forecast[fate], 0), names = await namesOf(hits, total);
  show({
    title: (title ? `${title}: ` : "") + effectOf(forecast),
    says: [...warnings.map((words) => h("p", { class: "alarm" }, words)), ...harmsOf(forecast), ...warningsOf(forecast), notesOf(forecast), forecast.rebinds > 0 && h("p", { class: "alarm" },
      `The server DUID changes: ${plural(forecast.rebinds, "IPv6 lease")} cannot be renewed until the clients rebind.`),
    total > 0 && h("p", {}, names,
    !maps ? "." : forecast.hits_are_all ? ". On the map they are red." : `. The map shows only ${count(hits.length)} of them, in red.`)],
    fields: [h("div", { class: "review stack" }, steps, getsOf(forecast), maps, diffOf(before, after)),
      field("Why?", { name: "comment", value: comment, maxlength: 255, autofocus: true, placeholder: "so that others understand it later" })],
    verb: "Apply",
    isGrave: isRisky(forecast) || forecast.misplaced.length + forecast.dropped + forecast.refused + forecast.moves > 0,
    async act({ comment: why }) {
      try {
        const made = await put(body, { ...why && { comment: why }, ...forecast.harms.length > 0 && { force: "yes" } }, version);
        done?.();
        return { told: `Version ${made.version} is active.${made.lagging.length ? ` It reaches ${listed(made.lagging.map(nodeName))} later.` : ""}`,
          undo: version > 0 && (() => undo(live, { source: body, version: made.version })) };
      } catch (error) {
        if (error instanceof TypeError) throw new Error("No result came from this node. The settings may be active nevertheless: check the version before you apply them again.");
        if (error.status !== 412) throw error;
        return { told: "Nothing is applied: somebody else changed the settings meanwhile. Look at them, and apply again." };
      }
    },
  });
  at("ask").scrollTop = 0; // the focus is at the foot, and the warnings are at the top
}
