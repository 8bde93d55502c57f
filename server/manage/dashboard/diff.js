// Compares and merges texts, line by line.

import { h } from "./dom.js";

const CONTEXT = 2, SHOWN = 1000;
const STEPS_MAX = 2000; // lines that differ; beyond that all between counts as one change

// Finds the shortest way from one list of lines to the other (Myers). Returns its changes:
// lines `from` to `to` of the first give way to `lines`, which begin at line `at` of the second.
export function changesOf(a, b) {
  const trace = [], changes = [];
  let x, k;
  search: for (let d = 0; ; d++) {
    const before = trace.at(-1), now = [];
    if (d > STEPS_MAX) return [{ from: trace[0][0], to: a.length, at: trace[0][0], lines: b.slice(trace[0][0]) }];
    trace.push(now);
    for (let i = 0; i <= d; i++) {
      k = 2 * i - d;
      x = d && Math.max(i < d ? before[i] : 0, i ? before[i - 1] + 1 : 0);
      while (x < a.length && a[x] === b[x - k]) x++;
      now.push(x);
      if (x >= a.length && x - k >= b.length) break search;
    }
  }
  for (let d = trace.length - 1; d > 0; d--) {
    const before = trace[d - 1], i = (k + d) / 2, isIn = !i || (i < d && before[i] > before[i - 1]);
    k += isIn ? 1 : -1;
    x = before[isIn ? i : i - 1];
    const to = isIn ? x : x + 1;
    if (changes[0]?.from !== to) changes.unshift({ to, lines: [] });
    Object.assign(changes[0], { from: x, at: x - k }).lines.unshift(...(isIn ? [b[x - k]] : []));
  }
  return changes;
}

export const changesIn = (before, after) => changesOf(before.split("\n"), after.split("\n"));

function patched(lines, changes, from, to) {
  const parts = changes.flatMap((c, i) => [lines.slice(changes[i - 1]?.to ?? from, c.from), c.lines]);
  return [...parts, lines.slice(changes.at(-1)?.to ?? from, to)].flat();
}

/**
 * Of two insertions at one place, the one that is indented more belongs to the lines above.
 * @param {{lines: string[]}} change
 * @returns {number}
 */
const indentOf = ({ lines }) => lines.find((line) => /^\s*[^\s#]/.test(line))?.search(/\S/) ?? 0;

// Puts the changes of two people together. Where both changed the same lines, those of `winner`
// count, and `collisions` has their numbers in my text.
export function merge(base, mine, theirs, winner = "mine") {
  const lines = base.split("\n"), groups = [], collisions = [];
  const all = Object.entries({ theirs, mine }).flatMap(([who, text]) => changesIn(base, text).flatMap((c) => (
    c.to - c.from !== c.lines.length ? { ...c, who }
      : c.lines.map((line, i) => ({ from: c.from + i, to: c.from + i + 1, at: c.at + i, lines: [line], who })))));
  for (const c of all.sort((p, q) => p.from - q.from || p.to - q.to || indentOf(q) - indentOf(p))) {
    const last = groups.at(-1), isTwin = last?.from === c.from && last.to === c.to && `${last.all[0].lines}` === `${c.lines}`;
    if (last && (c.from < last.to || isTwin)) Object.assign(last, { to: Math.max(last.to, c.to) }).all.push(c);
    else groups.push({ ...c, all: [c] });
  }
  for (const group of groups.filter((g) => g.all.length > 1)) {
    const of = (who) => patched(lines, group.all.filter((c) => c.who === who), group.from, group.to);
    if (of("mine").join("\n") !== of("theirs").join("\n")) collisions.push(group.all.find((c) => c.who === "mine").at + 1);
    group.lines = of(winner);
  }
  return { text: patched(lines, groups, 0).join("\n"), collisions };
}

// Gives lines back the ends that they had in the file; an editor in a browser knows only LF.
export const withLf = (text) => text.replace(/\r\n?/g, "\n");

export function withEndsOf(source, text) {
  const lines = source.split(/(?<=\n|\r(?!\n))/), endOf = (line) => line?.match(/\r\n?|\n/)?.[0];
  const changes = changesOf(lines.map(withLf), text.split(/(?<=\n)/));
  return patched(lines, changes.map((c) => ({ ...c, lines: c.lines.map((line) => line.replace("\n", endOf(lines[c.from]) ?? endOf(source) ?? "\n")) })), 0).join("");
}

// Shows the lines that differ, with a few around them.
export function diffOf(before, after) {
  const lines = before.split("\n"), changes = changesIn(before, after);
  const rows = changes.flatMap(({ from, to, lines: come }, i) => {
    const shown = i ? Math.min(changes[i - 1].to + CONTEXT, from) : 0, start = Math.max(shown, from - CONTEXT);
    const around = (a, b) => lines.slice(a, b).map((line) => ["", `  ${line}`]);
    return [...(i && start > shown ? [["", "\u2026"]] : []), ...around(start, from), ...lines.slice(from, to).map((line) => ["out", `- ${line}`]),
      ...come.map((line) => ["in", `+ ${line}`]), ...around(to, Math.min(to + CONTEXT, changes[i + 1]?.from ?? Infinity))];
  });
  if (rows.length > SHOWN) rows.splice(SHOWN, Infinity, ["", `\u2026 and ${rows.length - SHOWN} more lines`]);
  return !rows.length ? h("p", {}, "The texts are the same.") : h("pre", { class: "diff", tabindex: 0, "aria-label": "Changed lines" },
    rows.map(([kind, line]) => h("span", { class: kind }, `${line}\n`)));
}
