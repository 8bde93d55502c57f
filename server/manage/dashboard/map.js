// Draws addresses as squares: small as a picture with one path for each state, large as a grid.

import { h, svg } from "./dom.js";
import { toNumber, toSubnet, toText } from "./address.js";
import { ask } from "./ask.js";
import { endedAsFree } from "./recallable.js";
import { state } from "./state.js";
import { count } from "./words.js";

export const STATES = { stranger: "Taken by a rogue server", blocked: "Blocked", held: "Quarantined", own: "Router, server or node", fixed: "Static",
  used: "Leased", quiet: "Leased, not seen recently", closed: "Free later", free: "Free", out: "Not given out" };
/** @type {Record<string, string>} */
export const LETTERS = { ...Object.fromEntries(Object.keys(STATES).map((state, i) => ["tbqosumcf."[i], state])), p: "free" }; // a spare address

export async function askMap(name, query = {}) {
  const map = endedAsFree(await ask(`/v1/networks/${encodeURIComponent(name)}/map?${new URLSearchParams(query)}`));
  map.pools = map.pools.map(endedAsFree);
  const hasStranger = state.status.rogue_servers.some((s) => s.network === map.network && !s.accepted_by);
  return hasStranger ? map : { ...map, cells: map.cells.replaceAll("t", "m") }; // an accepted server takes nothing away
}

export const addressCells = ({ from, cells }) => [...cells].map((c, i) => ({ address: toText(toNumber(from) + i), state: LETTERS[c] }));

// Returns the state of a block: the fuller, the stronger its colour.
/** @type {(used: number, free: number) => string} */
export const shadeOf = (used, free) => (used ? (used >= free ? "used" : used * 4 >= free ? "quiet" : "few") : free ? "free" : "out");

// Makes a square of each block.
export const blockCells = ({ from, size, used, free }) => used.map((n, i) => ({ address: toText(toNumber(from) + i * size), size, n,
  free: free[i], state: shadeOf(n, free[i]) }));

export const cellsOf = (map) => (map.blocks.length ? blockCells(map.blocks[0]) : addressCells(map));

export function blankCells(subnet) {
  const { first, size: all } = toSubnet(subnet), size = all > 4096 ? all / 256 : 1;
  return Array.from({ length: all / size }, (_, i) => ({ address: toText(first + i * size), size, state: "out" }));
}

// Shows the squares as they would be with other pools, each [first, last] as numbers.
export const withPools = (cells, pools) => cells.map((cell) => {
  const at = toNumber(cell.address), isIn = pools.some(([first, last]) => at + (cell.size ?? 1) > first && at <= last);
  return cell.state === "free" || cell.state === "out" ? { ...cell, state: isIn ? "free" : "out" } : cell;
});

// Fills a frame of four by one, which is 32 by 8 for 256 squares.
/** @type {(cells: any[], how?: {label?: string, marked?: Set<string>, columns?: number}) => SVGElement} */
export function picture(cells, { label, marked, columns } = {}) {
  const frame = !columns, paths = {};
  columns ??= Math.min(cells.length, 2 ** Math.floor(Math.log2(cells.length) / 2 + 1));
  const rows = Math.ceil(cells.length / columns), wide = frame ? Math.max(1, 4 * rows / columns) * 10 : 10;
  const marks = [...marked ?? []].map(toNumber);
  const isMarked = ({ address, size }) => (size > 1 ? marks.some((n) => n - n % size === toNumber(address)) : marked?.has(address));
  cells.forEach((cell, i) => {
    const state = isMarked(cell) ? "marked" : cell.state, gap = state === "out" ? 3.6 : 0.9, side = state === "out" ? gap + (wide - 10) / 2 : gap;
    paths[state] = `${paths[state] ?? ""}M${(i % columns) * wide + side} ${Math.floor(i / columns) * 10 + gap}h${wide - 2 * side}v${10 - 2 * gap}h${2 * side - wide}z`;
  });
  return svg("svg", { viewBox: `0 0 ${columns * wide} ${frame ? columns * wide / 4 : rows * 10}`, class: "picture",
    role: "img", "aria-label": label, "aria-hidden": label ? null : "true" },
  Object.entries(paths).map(([state, d]) => svg("path", { d, class: `is-${state}` })));
}

// Has 16 squares in a row and one Tab stop. Arrows move it, and Enter chooses. show() tells what is
// under the pointer or the focus.
export function grid(cells, { at, chosen, show, move, choose, label }) {
  const focus = (i) => {
    buttons[at].tabIndex = -1;
    buttons[at = i].tabIndex = 0;
    move(cells[i]);
    show(cells[i]);
  };
  const click = (i) => {
    buttons.forEach((b, k) => { b.ariaSelected = k === i ? "true" : null; });
    focus(i);
    choose(cells[i]);
  };
  const buttons = cells.map((cell, i) => h("button", { type: "button", role: "gridcell", id: `cell-${cell.address}`, class: `cell is-${cell.state}`,
    tabindex: i === at ? 0 : -1, "aria-selected": cell.address === chosen ? "true" : null, "aria-label": cell.label, onclick: () => click(i),
    onfocus: () => focus(i), onmousemove: () => show(cell) }, h("span", {}, Math.floor(toNumber(cell.address) / (cell.size ?? 1)) % 256)));
  const onkeydown = (event) => {
    const line = event.ctrlKey ? 256 : 16, start = at - at % line;
    const next = { ArrowRight: at + 1, ArrowLeft: at - 1, ArrowDown: at + 16, ArrowUp: at - 16, Home: start, End: Math.min(start + line, cells.length) - 1 }[event.key];
    if (next === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    buttons[next]?.focus();
  };
  return h("div", { class: "grid", role: "grid", "aria-label": label, onkeydown, onmouseleave: () => show(cells[at]) },
    buttons.map((_, i) => i % 16 === 0 && h("div", { role: "row" }, buttons.slice(i, i + 16))));
}

// Explains and counts the colours. Pointing at one leaves only its squares bright.
export function legend(cells, map) {
  const only = (state) => map.querySelectorAll(".cell").forEach((cell) => cell.classList.toggle("dim", !!state && !cell.matches(`.is-${state}`)));
  return h("ul", { class: "legend", "aria-label": "Colours" }, Object.entries(STATES).map(([state, words]) => {
    const n = cells.filter((cell) => cell.state === state).length;
    return n > 0 && h("li", { onmouseenter: () => only(state), onmouseleave: () => only() }, h("i", { class: `swatch is-${state}` }), words, h("b", {}, count(n)));
  }));
}
