// Offers what can be written where the cursor is, by the schema of the settings file.

import { button, draw, h } from "./dom.js";

const SHOWN = 16;

// Where the key of a line begins, behind the dashes of lists; -1: it has none.
const columnOf = (line) => (/^\s*(#|$)/.test(line) ? -1 : line.match(/^[\s-]*/)[0].length);

// The keys above a place that is so far in, from the top of the file on.
function pathOf(lines, column) {
  const path = [];
  for (const line of [...lines].reverse()) {
    const at = columnOf(line);
    const key = line.slice(at).match(/^"?([\w-]+)"?\s*:/);
    if (at >= 0 && at < column && key) {
      path.unshift(key[1]);
      column = at;
    }
  }
  return path;
}

// The parts of a schema that say what is inside: of a list its items, of several forms each.
const insides = (schema) => [schema, ...(schema.anyOf ?? []).flatMap(insides), ...(schema.items ? insides(schema.items) : [])];

const below = (schemas, key) => schemas.flatMap(insides).map((s) => s.properties?.[key]).filter(Boolean);

// The word before the cursor, and those that it can become.
function possible(schema, text) {
  const lines = text.split("\n");
  const line = lines.pop();
  const [word] = line.match(/[\w-]*$/);
  const before = line.slice(0, line.length - word.length);
  const value = before.match(/([\w-]+):\s+$/);
  const path = pathOf(lines, Math.max(columnOf(line), before.length === before.match(/^[\s-]*/)[0].length ? before.length : 0));
  const outer = before.match(/([\w-]+):\s*\[?(?:\s*\{[^{}]*\}\s*,)*\s*\{[^{}]*$/); // within braces on this line
  if (outer) path.push(outer[1]);
  const here = path.reduce(below, [schema]);
  const words = value ? below(here, value[1]).flatMap(insides).flatMap((s) => s.enum ?? [])
    : /(^|[\s{,-])$/.test(before) && !/:\s/.test(before.slice(before.lastIndexOf("{") + 1).split(",").at(-1))
      ? here.flatMap(insides).flatMap((s) => Object.keys(s.properties ?? {})).map((key) => `${key}: `) : [];
  return { word, words: [...new Set(words.map(String))].filter((w) => w.startsWith(word) && w !== word) };
}

// Shows buttons below the editor. `above` gives the text that the editor leaves out at its top.
export function completionOf(area, schema, above) {
  const place = h("div", { class: "row possible", role: "group", "aria-label": "Possible here; Ctrl and space take the first" });
  function take(words, n) {
    area.focus();
    area.setRangeText(words, area.selectionStart - n, area.selectionEnd, "end");
    area.dispatchEvent(new Event("input"));
  }
  function show() {
    const { word, words } = possible(schema, above() + area.value.slice(0, area.selectionStart));
    draw(place, words.slice(0, SHOWN).map((w) => button(w.replace(/: $/, ""), () => take(w, word.length))));
  }
  for (const event of ["input", "keyup", "click"]) area.addEventListener(event, ({ key }) => key === "Tab" || key === "Shift" || show());
  area.addEventListener("keydown", (event) => {
    if (!event.ctrlKey || event.code !== "Space") return;
    event.preventDefault();
    show(); // the page may have been drawn anew since the last key
    place.firstChild?.click();
  });
  return place;
}
