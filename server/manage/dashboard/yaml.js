// Reads network.yaml with the place of each value, so that a form changes only those characters.
// It knows the YAML that people and the importers write; the node reads the whole and judges it.
// Lines end with LF here. A value is a text, null, a list or a mapping.

export class Unsure extends Error {}

const QUOTED = /"(?:[^"\\]|\\[^])*"|'(?:[^']|'')*'/y;
const KEY = /("[^"\\\n]*"|'[^'\n]*') *:|(\w[\w.-]*|<<) *:(?=\s|$)/y;
const PLAIN = /(?![[\]{},&*!|>'"%@`#]|[-?:]\s)(?:[^\s:]|:(?=\S)|[ \t]+(?=[^\s#]))+/y;
const IN_FLOW = /(?![&*!|>'"%@`#]|[-?:]\s)(?:[^\s:,[\]{}]|:(?=\S)|[ \t]+(?=[^\s#,\]}]))+/y;
const DASH = /-(?=\s|$)/y, COMMENT = /(^|\s)#/, ANCHOR = /&([\w-]+)/y, ALIAS = /\*([\w-]+)/y, MERGE = "<<";
// What a reader of YAML 1.1, such as PyYAML, would write in another way; as in yaml_out.c.
const KEYWORD = /^(?!true$|false$)(?:[yY]|[nN]|[yY][eE][sS]|[nN][oO]|[oO][nN]|[oO][fF]{2}|True|TRUE|False|FALSE|null|Null|NULL)$/;
const NUMBER = /^(?!(0|[1-9]\d{0,14})$)(0[xob].*|\d[\d_eE-]*\.?[\d_eE-]*)$/;
const TEXT_KEYS = new Set(["name", "comment", "hostname", "host-name", "network", "zone", "from", "key"]); // where yes and no are no switch

export const isMap = (value) => value?.constructor === Object;
export const lineAt = (text, at) => text.slice(0, at).split("\n").length;
export const valueAt = (value, path) => path.reduce((inner, step) => inner?.[step], value);
const lineStart = (text, at) => (at && text.lastIndexOf("\n", at - 1) + 1);
const lineEnd = (text, at) => (text.indexOf("\n", at) + 1 || text.length + 1) - 1;
const splice = (text, start, end, words) => text.slice(0, start) + words + text.slice(end);

export const same = (a, b) => a === b || (a instanceof Object && a.constructor === b?.constructor
  && Object.keys(a).length === Object.keys(b).length && Object.keys(a).every((key) => same(a[key], b[key])));

function unquote(raw) {
  const folded = (gap) => gap.replace(/[ \t]/g, "").slice(1) || " ";
  if (raw[0] === "'") return raw.slice(1, -1).replaceAll("''", "'").replace(/[ \t]*\n\s*/g, folded);
  return raw.slice(1, -1).replace(/\\(x..|u.{4}|U.{8}|\n[ \t]*|.)|[ \t]*\n\s*/g, (all, code) => (!code ? folded(all)
    : code[0] === "\n" ? "" : code[1] ? String.fromCodePoint(parseInt(code.slice(1), 16) % 0x110000 || 0) : { n: "\n", t: "\t" }[code] ?? code));
}

// Returns a node: { value, start, end }, and of lists and mappings `items`, each with its `key`,
// its `node`, its `start` and the place `after` its colon or dash. An alias has the value of its
// anchor, and no items.
function read(text) {
  let at = text[0] === "\ufeff" ? 1 : 0, line = at;
  const anchors = new Map();
  const fail = () => { throw new Unsure(`The form cannot read line ${lineAt(text, at)}.`, { cause: "syntax" }); };
  const peek = (pattern) => (pattern.lastIndex = at, pattern.exec(text));
  const take = (pattern, found = peek(pattern)) => (at += found?.[0].length ?? 0, found);

  function column() { // skips to what comes next; -1 at the end
    for (; ; at++) {
      if (text[at] === "#") at = lineEnd(text, at);
      const c = text[at];
      if (c === "\n") line = at + 1;
      else if (c !== " " && c !== "\t") return !c || (c === "." && peek(/\.{3}\s*$/y)) ? -1 : at - line;
    }
  }
  function add(node, inner) {
    const start = at, isList = Array.isArray(node.value), found = isList ? node.isFlow || take(DASH) : take(KEY);
    if (!found) fail();
    const key = isList ? node.items.length : found[2] ?? found[1].slice(1, -1);
    if (key in node.value && (!node.items.some((item) => item.key === MERGE) || node.items.some((item) => item.key === key))) fail();
    const item = { key, start, after: at, node: inner() };
    node.items.push(item);
    if (key === MERGE) node.value = Object.assign({}, ...[item.node.value].flat().reverse(), node.value);
    else node.value[key] = item.node.value;
    node.end = item.node.end;
  }
  function anchored(inner) { // reads a value that may have an anchor
    const before = [at, line], name = (column(), take(ANCHOR)?.[1]);
    if (!name) [at, line] = before;
    const node = inner();
    if (name) anchors.set(name, Object.assign(node, { isShared: true }));
    return node;
  }
  function flow(plain) {
    const start = (column(), at), open = text[at], alias = take(ALIAS)?.[1];
    if (alias) return { value: (anchors.get(alias) ?? fail()).value, start, end: at, isAlias: true };
    if (open !== "[" && open !== "{") {
      const quoted = take(QUOTED)?.[0];
      return { value: quoted ? unquote(quoted) : (take(plain) ?? fail())[0], start, end: at };
    }
    const node = { value: open === "[" ? [] : {}, items: [], start, isFlow: true }, close = open === "[" ? "]" : "}";
    for (at++, column(); text[at] !== close; column()) {
      add(node, () => anchored(() => flow(IN_FLOW)));
      column();
      if (text[at] === ",") at++;
      else if (text[at] !== close) fail();
    }
    node.end = ++at;
    return node;
  }
  function block(outer, isOfKey) {
    const after = at, indent = column(), isList = peek(DASH);
    if (indent < 0 || indent < outer + (isList && isOfKey ? 0 : 1)) return { value: null, start: after, end: after };
    const start = at, long = text[at] === ">" && take(new RegExp(`>-.*((?:\\n {${outer + 1},}\\S.*)+)`, "y"));
    if (long) return { value: long[1].trim().replace(/\n */g, " "), start, end: at };
    if (!isList && !peek(KEY)) return flow(PLAIN);
    const node = { value: isList ? [] : {}, items: [], start, indent };
    while (column() === indent && (!isList || peek(DASH))) add(node, () => anchored(() => block(indent, !isList)));
    if (column() > indent) fail();
    return node;
  }
  column();
  take(/---(?=\s)/y);
  const root = block(-1);
  return column() < 0 ? root : fail();
}

let recent = [];

export function parse(text) {
  const known = recent.find(([other]) => other === text) ?? [text, read(text)];
  recent = [known, ...recent.filter((other) => other !== known)].slice(0, 3);
  return known[1];
}

// Returns the items along a path like ["networks", 0, "lease-time"], as far as the text has them.
export function itemsAt(text, path) {
  const items = [{ node: parse(text) }];
  path.every((step) => items.push(items.at(-1).node.items?.find((item) => item.key === step)) && items.at(-1));
  return items.filter(Boolean);
}

export function pathAt(text, at, node = parse(text)) {
  const item = node.items?.find((i) => i.start <= at && at < i.node.end);
  return item ? [item.key, ...pathAt(text, at, item.node)] : [];
}

/* --- writing --- */

const isSwitch = (key, value) => typeof key === "string" && !TEXT_KEYS.has(key) && (value === "yes" || value === "no");
const isPlain = (key, value) => /^[\w/]([\w./% -]*[\w./%])?$/.test(value) && !NUMBER.test(value) && (isSwitch(key, value) || !KEYWORD.test(value));

// Writes the value of `key`, which is a number or undefined if the value is no entry of a mapping.
export function written(value, key, quote) {
  if (Array.isArray(value)) return `[${value.map((v) => written(v)).join(", ")}]`;
  if (isMap(value)) return `{${Object.entries(value).map(([k, v]) => `${written(k)}: ${written(v, k)}`).join(", ")}}`;
  if (quote === "'" && /^[ -~]*$/.test(value)) return `'${value.replaceAll("'", "''")}'`;
  return quote !== '"' && isPlain(key, value) ? value : JSON.stringify(value ?? "");
}

const isTall = (value) => (Array.isArray(value) ? value.some(isMap) : isMap(value) && Object.values(value).some(isTall));

// Writes an item of a block. What holds lists of mappings, and an item with a name, gets lines.
function lines(key, value, indent, isBlock = isTall(value) || (typeof key === "number" && value.name)) {
  const head = typeof key === "number" ? "-" : `${written(key)}:`, gap = `\n${" ".repeat(indent + 2)}`;
  if (!isBlock) return `${head} ${written(value, key)}`;
  return head + (head === "-" ? " " : gap)
    + (isMap(value) ? Object.entries(value) : [...value.entries()]).map(([k, v]) => lines(k, v, indent + 2)).join(gap);
}

function insert(text, node, key, value) {
  const last = node.items.at(-1), isList = typeof key === "number";
  if (!node.isFlow) { // a short line stands before the first long part
    const long = isList || isTall(value) ? 0 : node.items.findIndex((item) => isTall(item.node.value));
    const end = lineEnd(text, (node.items[long - 1] ?? last).node.end);
    const isBlock = isList && isMap(value) && (isTall(value) || !last.node.isFlow) || undefined;
    return splice(text, end, end, `\n${" ".repeat(node.indent)}${lines(key, value, node.indent, isBlock)}`);
  }
  const words = isList ? written(value) : `${written(key)}: ${written(value, key)}`;
  if (!last) return splice(text, node.start + 1, node.start + 1, words);
  const { end } = last.node, before = text.slice(lineStart(text, last.start), last.start), rest = text.slice(end, lineEnd(text, end));
  const [, comma] = rest.match(/^ *(,?) *(?:#.*)?$/) ?? [];
  if (comma === undefined) return splice(text, end, end, `, ${words}`);
  return splice(text, end, end + rest.length, `${comma ? "" : ","}${rest}\n${before.replace(/\S/g, " ")}${words}${comma}`);
}

function remove(text, node, item) {
  const i = node.items.indexOf(item), from = lineStart(text, item.start), isAlone = !text.slice(from, item.start).trim();
  let { end } = item.node;
  if (node.isFlow) {
    const before = node.items[i - 1]?.node.end, [comma] = text.slice(end).match(/^( *, *)?/);
    if (!comma && before && !COMMENT.test(text.slice(before, item.start))) return splice(text, before, end, "");
    end += comma.length;
    return isAlone && text[end] === "\n" ? splice(text, from, end + 1, "") : splice(text, item.start, end, "");
  }
  end = lineEnd(text, end);
  const next = node.items[i + 1]?.start;
  if (!isAlone) return splice(text, item.start, text.slice(end, next).trim() ? end : next, "");
  const comments = isMap(node.value) ? text.slice(from, end + 1).match(/^ *#.*\n/gm) : null;
  return splice(text, from, end + 1, comments?.join("") ?? "");
}

function replace(text, parent, { node, key, start, after }, value) {
  const gap = (node.items && !node.isFlow) || node.value === null ? " " : "", from = gap ? after : node.start;
  if (node.items && COMMENT.test(text.slice(from, node.end))) throw new Unsure("This would take a comment away.", { cause: "comment" });
  if (!parent.isFlow && isTall(value) && typeof key === "string" && !node.items?.length) {
    const end = lineEnd(text, node.end);
    return splice(text, start, end, lines(key, value, parent.indent).replace("\n", () => `${text.slice(node.end, end)}\n`));
  }
  return splice(text, from, node.end, gap + written(value, key, text[node.start]));
}

// Changes as little as gives the path this value.
function edit(text, path, value) {
  const items = itemsAt(text, path), item = items.at(-1), { node } = item, parent = items.at(-2)?.node, old = node.value;
  const [step, ...rest] = path.slice(items.length - 1);
  if (step !== undefined && node.isAlias) return replace(text, parent, item, changed(old, [step, ...rest], value));
  if (step !== undefined) {
    const inner = rest.reduceRight((v, key) => (typeof key === "number" ? [v] : { [key]: v }), value);
    if (old === null && !parent) return `${text}${/(^|\n)$/.test(text) ? "" : "\n"}${lines(step, inner, 0)}\n`;
    return node.items?.length || (node.items && (parent?.isFlow || !parent || !isTall([inner]))) ? insert(text, node, step, inner)
      : replace(text, parent, item, typeof step === "number" ? [inner] : { [step]: inner });
  }
  if (value === undefined) return remove(text, parent, item);
  if (same(old, value)) return text;
  const keys = Object.keys(value).map((key) => (Array.isArray(value) ? Number(key) : key));
  if (!node.items || old.constructor !== value.constructor || !keys.length) return replace(text, parent, item, value);
  const fewer = old.length > value.length ? old.findIndex((v, i) => !same(v, value[i])) : -1; // its comment goes with it
  if (fewer >= 0) return edit(edit(text, [...path, fewer]), path, value);
  return [...new Set([...keys, ...node.items.map((i) => i.key)])].filter((key) => key !== MERGE && !same(old[key], value[key]))
    .reduce((t, key) => edit(t, [...path, key], value[key]), text);
}

function changed(old, [step, ...rest], value) {
  if (step === undefined) return value;
  const inner = changed(old?.[step], rest, value), copy = typeof step === "number" ? [...old ?? []] : { ...old, [step]: inner };
  if (typeof step === "number") copy.splice(step, 1, ...(inner === undefined ? [] : [inner]));
  else if (inner === undefined) delete copy[step];
  return copy;
}

// Returns the text with another value at a path; undefined takes it away, and what it leaves empty.
// Reads the result again, and throws Unsure unless exactly this has changed.
export function set(text, path, value) {
  const old = parse(text).value;
  if (same(valueAt(old, path), value)) return text;
  const above = path.slice(0, -1), outer = valueAt(old, above);
  if (value === undefined && above.length && Object.keys(outer).length === 1) {
    return typeof above.at(-1) === "number" ? set(text, above, {}) : set(text, above);
  }
  try {
    const result = edit(text, path, value);
    if (same(parse(result).value, changed(old, path, value))) return result;
  } catch (error) {
    if (error instanceof Unsure && error.cause === "comment") throw error;
  }
  const isShared = itemsAt(text, path).some(({ node }) => node.isShared || node.items?.some((item) => item.key === MERGE));
  throw new Unsure(isShared ? "A YAML anchor shares this with another place." : "The form is not sure how to write this.");
}
