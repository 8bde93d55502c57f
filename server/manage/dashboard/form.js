// Makes forms of the JSON Schema. Each field knows its path in the text, and changes only that.

import { busyWith, later } from "./busy.js";
import { button, draw, h, typedIn } from "./dom.js";
import { draft, tryOut } from "./draft.js";
import { follows, offerToFollow } from "./prefixes.js";
import { act, field, propose } from "./tell.js";
import { verbatim } from "./verbatim.js";
import { capital, count, prose } from "./words.js";
import { isMap, parse, set, valueAt, written } from "./yaml.js";

const SHOWN = 20; // items of a list; a filter finds the others
const INLINE = ["subnets", "pools"]; // their main fields stand among those of the network
const INHERITED = /^(re\w+-time|headroom|without-quorum|spare|next-server|boot-file|server-name|conflict-detection|service-address)$/;
const opened = new Set();
let offered; // the settings of which an open dialog has its path

export const form = {}; // the page puts in change(text) and redraw(path to focus)
export const idOf = (path) => `f/${path.join("/")}`;
export const listOf = (value) => (Array.isArray(value) ? value : []);

const read = (path, text = draft.text) => valueAt(parse(text).value, path);
const keysOf = (schema) => Object.entries(schema.properties).sort(([, a], [, b]) => (a["x-order"] ?? 0) - (b["x-order"] ?? 0));
const nounOf = (schema) => schema.description?.replace(/^an? /, "");
const hintOf = (part) => prose(part.description?.split(/\.(?: |$)/)[0] ?? (part["x-type"] ? `Type: ${part["x-type"]}` : ""));
const isList = (part, old) => Array.isArray(old) || part["x-list"] || part.type === "array" || `${part.type}` === "string,array";
const isWords = (value) => Array.isArray(value) && value.every((v) => /^[^,[{]+$/.test(v) && !isMap(v) && !Array.isArray(v));
const shown = (value) => (isWords(value) ? value.join(", ") : value instanceof Object ? written(value) : value ?? "");

// Reads what was typed: a text, several with commas, or YAML in braces.
function typed(words, part, old) {
  if (part.type === "string" || part.title === "Comment") return words || undefined;
  const isInBrackets = /^\[[\da-f:.]+\][:/]/i.test(words); // an address with a port or a length
  if (/^[[{]/.test(words) && !isInBrackets) return parse(words).value;
  words = words.replace(/^"([^"]*)"$/, "$1"); // as the hints write it
  const list = words.split(",").map((word) => word.trim().replaceAll('"', "")).filter(Boolean);
  const isOne = list.length === 1 && part.type !== "array" && !Array.isArray(old) && (old || !part["x-list"]);
  return !list.length ? undefined : !isOne && (isList(part, old) || /^[\da-f:./, -]+$/i.test(words)) ? list : words;
}

// A redraw keeps what somebody is typing, unless the draft has another value now.
function wordsOf(id, part, value) {
  const words = typedIn(id);
  try {
    return words !== null && shown(typed(words.trim(), part, value)) === shown(value) ? words : shown(value);
  } catch { // they are not complete
    return words;
  }
}

// Makes a field. `write` gives the path and value where they depend on what the text has.
function fieldOf(part, path, value, usual, write = (text, v) => [path, v]) {
  const id = idOf(path), hint = h("small", { id: `${id}-hint` });
  let before = null, last = null; // each key is written into the text as it was before the first one
  const say = (mistake) => {
    input.setAttribute("aria-invalid", Boolean(mistake));
    draw(hint, mistake ? prose(mistake) : hintOf(part));
  };
  const oninput = () => {
    if (draft.text !== last) before = draft.text;
    try {
      form.change(set(before, ...write(before, typed(input.value.trim(), part, value))), path);
      last = draft.text;
      input.className = "";
      say();
    } catch (error) {
      input.className = "unwritten";
      say(error.cause === "syntax" ? "This is not complete." : `${error.message} Change it in the text.`);
    }
  };
  const words = part.enum?.filter((word) => typeof word === "string"), common = { id, oninput, "aria-describedby": hint.id };
  usual = usual === undefined ? part.default ?? "" : shown(usual);
  const placeholder = usual === "" ? part["x-without"]?.replaceAll("`", "") ?? "" : `${usual} (as usual)`;
  const input = words ? h("select", { ...common, value: shown(value), disabled: form.isLocked }, h("option", { value: "" }, placeholder),
    [...new Set([...words, shown(value) || words[0]])].map((word) => h("option", {}, word)))
    : h("input", { ...common, value: wordsOf(id, part, value), placeholder, readonly: form.isLocked, autocomplete: "off", spellcheck: "false" });
  input.say = say;
  say();
  return h("div", { class: "field" }, h("label", { for: id }, part.title), input, hint);
}

// Draws its content when it is opened: a network has hundreds of fields.
function fold(title, path, content) {
  const id = idOf(path), inner = h("div", { class: "form" });
  const isOpen = () => opened.has(id) || form.wanted?.startsWith(`${id.replace(/\/more$/, "")}/`);
  const toggle = (open) => {
    opened[open ? "add" : "delete"](id);
    if (open && !inner.firstChild) draw(inner, content());
  };
  if (isOpen()) toggle(true);
  return h("details", { open: opened.has(id), ontoggle: (event) => toggle(event.target.open) }, h("summary", { id }, title), inner);
}

const offer = (words, work) => !form.isLocked && button(words, () => work(offered = draft.base), "add");

// Puts a value into the draft, unless the node finds a new mistake then.
export const add = async (path, value, base) => adopt(set(draft.text, path, value), path, base);

async function adopt(text, path, base = offered) {
  const mistakes = (error) => error?.problem?.problems?.map((p) => p.text) ?? [error?.message];
  const [before, error] = await Promise.all([draft.text, text].map((t) => tryOut(t).then(() => null, (e) => e)));
  if (error && mistakes(error).some((words) => !mistakes(before).includes(words))) throw error;
  if (draft.base !== base) throw new Error("somebody else changed the settings meanwhile: cancel, and try again");
  form.change(text);
  later(() => form.redraw(path)); // when the dialog has given the focus back
}

export const remover = (schema, path) => offer(`Remove this ${nounOf(schema)}`, () => act(async () => {
  const before = draft.text;
  form.change(set(before, path));
  const after = draft.text;
  form.redraw();
  return { told: `The ${nounOf(schema)} is removed from the draft.`, undo: async () => {
    if (draft.text !== after) throw new Error("the draft has changed since");
    form.change(before);
    form.redraw();
  } };
}));

export const asked = (part, name, more) => h("div", { class: "field" }, field(part.title, { name, spellcheck: "false", ...more }), h("small", {}, hintOf(part)));

// Asks for the main fields of a new item of a list.
export function adder(schema, path) {
  const leaves = (s, above) => keysOf(s).filter(([key, part]) => part["x-often"] && !part.items?.properties && key !== "options")
    .flatMap(([key, part]) => (part.properties ? leaves(part, [...above, key]) : [[[...above, key], part]]));
  const fields = leaves(schema, []), title = `Add ${schema.description}`;
  return offer(title, () => propose({ title, verb: "Add to the draft",
    fields: fields.map(([keys, part]) => asked(part, keys.join(), { required: schema.required.includes(keys.join()) })),
    act(values) {
      const item = {};
      for (const [[key, inner], part] of fields) {
        const value = typed(values[inner ? `${key},${inner}` : key], part);
        if (value) item[key] = inner ? { ...item[key], [inner]: value } : value;
      }
      return add([...path, listOf(read(path)).length], item);
    } }));
}

function optionAdder(part, path, whose) {
  const names = [...Object.keys(part.properties), ...listOf(read(["option-definitions"])).map((d) => d?.name)];
  return offer(`Add an option${whose}`, () => propose({ title: `Add an option${whose}`, verb: "Add to the draft",
    fields: [field("Option", { name: "option", list: "options", required: true }), h("datalist", { id: "options" }, names.map((n) => h("option", {}, n))),
      field("Value", { name: "value", required: true }), field("Send it also to clients that do not ask for it", { name: "force", type: "checkbox" })],
    act({ option, value, force }) {
      if (read([...path, option]) !== undefined) throw new Error(`${option} is set here already`);
      value = typed(value, part.properties[option] ?? {});
      return add([...path, option], force ? { value, force: "yes" } : value);
    } }));
}

function sixAdder({ properties: { subnets, delegation, options } }, path) {
  const { prefix, length } = delegation.items.properties, title = "Turn IPv6 on";
  return offer(title, () => propose({ title, verb: "Add to the draft", says: ["Clients ask for an address when the router announces the flag M."],
    fields: [asked(subnets.items.properties.subnet, "subnet", { required: true }), asked(options.properties["dns-servers"], "dns"),
      asked({ ...prefix, title: "Prefix delegation pool" }, "prefix"), asked(length, "bits", { value: 56 })],
    act: (v) => add(path, { subnets: [{ subnet: v.subnet }], ...(v.prefix && { delegation: [{ prefix: v.prefix, length: v.bits }] }),
      ...(v.dns && { options: { "dns-servers": v.dns.split(/[\s,]+/) } }) }) }));
}

function optionsOf(part, path, values, usual, whose) {
  const often = keysOf(part).filter(([, p]) => p["x-often"]).map(([name]) => name);
  return [...new Set([...often, ...Object.keys(isMap(values) ? values : {})])].map((name) => {
    const value = values?.[name], inner = value?.value === undefined ? [] : ["value"];
    const known = part.properties[name];
    return fieldOf({ ...known, title: known?.title ? known.title + whose : name }, [...path, name, ...inner], value?.value ?? value,
      usual?.[name]?.value ?? usual?.[name], (text, v) => [[...path, name, ...(v ? inner : [])], v]);
  });
}

// Shows the lease time and its limits. The text has one duration, which is also the
// maximum, until a limit needs a mapping. A maximum that equals the lease time follows it.
function timesOf(part, path, value, usual) {
  const whole = (v) => (isMap(v) ? v : v ? { default: v, max: v } : {});
  const own = isMap(value) ? value : { default: value }, outer = { ...whole(usual), ...(!isMap(value) && value && { max: value }) };
  const withTime = (old, v) => (v && old.max && old.max === old.default ? [path, { ...old, default: v, max: v }] : [[...path, "default"], v]);
  return keysOf(part.anyOf[1]).map(([key, inner], i) => fieldOf(i ? inner : part, i ? [...path, key] : path, own[key], outer[key],
    (text, v, old = read(path, text)) => (isMap(old) && !isMap(v) ? (i ? [[...path, key], v] : withTime(old, v))
      : [path, !i ? v : v ? { ...whole(old), [key]: v } : old])));
}

// Shows `names` as its zone, which is all that most need, or as "no". Its other keys are in a fold.
function namesOf(part, path, value, usual) {
  const inner = part.anyOf[1], zoneOf = (v) => (isMap(v) ? v.zone : v);
  const description = path.length > 1 ? "The zone of this network, or `no` for no names." : "The zone of the clients' names, like `office.internal`.";
  const write = (text, v, old = read(path, text)) => (typeof v !== "string" || /^(no|false)$/.test(v) ? [path, v] : isMap(old) ? [[...path, "zone"], v] : [path, { zone: v }]);
  return [fieldOf({ ...part, description }, path, zoneOf(value), zoneOf(usual), write), isMap(value) && fold("More about DNS names", [...path, "more"],
    () => keysOf(inner).filter(([key]) => key !== "zone").map(([key, one]) => fieldOf(one, [...path, key], read([...path, key]))))];
}

const nameOf = (item) => ["name", "subnet", "prefix", "range", "address", "node"]
  .map((key) => shown(item?.[key])).filter(Boolean).slice(0, 2).concat(item?.comment || []).join(", ");

export function itemsOf(schema, path, usual) {
  const items = listOf(read(path)), place = h("div", { class: "items" }), id = `find-${idOf(path)}`;
  const show = (filter) => {
    const words = filter?.trim().toLowerCase();
    const found = [...items.entries()].filter(([, item]) => !words || JSON.stringify(item).toLowerCase().includes(words));
    const last = found.length > SHOWN ? found.slice(-1) : []; // which is the one that was just added
    draw(place, found.slice(0, SHOWN - last.length).concat(last).map(([i, item]) => fold(verbatim(nameOf(item)) || capital(nounOf(schema)), [...path, i],
      () => [fieldsOf(schema, [...path, i], usual), remover(schema, [...path, i])])),
      last.length > 0 && h("small", {}, `${SHOWN} of ${count(found.length)} are shown.`));
  };
  show(typedIn(id));
  return [items.length > SHOWN && h("input", { type: "search", id, value: typedIn(id), "aria-label": `Find ${schema.description}`, placeholder: `Find ${schema.description}`,
    oninput: (event) => show(event.target.value) }), place];
}

// Sorts the keys of a mapping: `often` is shown at once, `lists` and the buttons of `adds` follow,
// `folds` and `more` are hidden at first. `usual` has the values of the places around it.
function partsOf(schema, path, usual) {
  const values = read(path) ?? {}, parts = { often: [], lists: [], adds: [], folds: [], more: [] }, { often, lists, adds, folds, more } = parts;
  const isInline = INLINE.includes(path.at(-2)), whose = ` of the ${nounOf(schema)}`;
  const within = { ...usual, ...values, options: { ...usual.options, ...values.options } };
  for (const [key, part] of keysOf(schema)) {
    const here = [...path, key], value = values[key], isOften = part["x-often"];
    if (!path.length && ["networks", "classes"].includes(key)) continue; // they have tabs
    if (key === "options") {
      often.push(optionsOf(part, here, value, usual.options, ["networks", "pools"].includes(path.at(-2)) ? whose : ""));
      (isInline ? more : adds).push(optionAdder(part, here, isInline ? whose.replace("of", "for") : ""));
    } else if (key === "ipv6") {
      if (value) parts.six = h("div", { class: "form part" }, h("h2", {}, part.title),
        fieldsOf({ ...part, description: "IPv6" }, here, { ...within, options: usual.options6, "service-address": undefined }, null, "More IPv6 settings"));
      else adds.push(sixAdder(part, here));
      adds.push(!follows(draft.text, path)
        && offer("Follow the router's IPv6 prefix", () => busyWith(offerToFollow(path, (text) => adopt(text, here)))));
    } else if (key === "names") {
      (!path.length || value ? often : more).push(namesOf(part, here, value, usual.names));
    } else if (key === "lease-time") {
      const [time, ...limits] = timesOf({ ...part, title: part.title + (isInline ? whose : "") }, here, value, usual[key]);
      (isOften || value ? often : more).push(time);
      more.push(limits);
    } else if (INLINE.includes(key)) {
      listOf(value).slice(0, SHOWN).forEach((item, i, all) => {
        const inner = partsOf(part.items, [...here, i], within);
        if (key === "subnets" && all.length > 1) often.push(h("div", { class: "form part" }, mainOf(inner)));
        else ["often", "lists", "adds"].forEach((kind) => parts[kind].push(...inner[kind]));
        folds.push(fold(`${capital(nounOf(part.items))} ${nameOf(item)}`, [...here, i, "more"],
          () => [partsOf(part.items, [...here, i], within).more, remover(part.items, [...here, i])]), inner.folds);
      });
      if (value?.length > SHOWN) often.push(h("small", {}, `The text has ${count(value.length - SHOWN)} more ${key}.`));
      (key === "pools" ? adds : folds).push(adder(part.items, here));
    } else if (key === "reservations") {
      continue; // Clients has them all, also those that are not in the text
    } else if (part.items?.properties && isOften) {
      lists.push(value?.length > 0 && h("div", {}, h("h2", {}, part.title), itemsOf(part.items, here, within)));
      adds.push(adder(part.items, here));
    } else if (part.items?.properties) {
      const inherited = key === "delay-threshold" && !value && listOf(usual[key]).map((one) => `${isNaN(one?.node) ? "" : "node "}${one?.node}: ${one?.value}`).join(", ");
      folds.push(fold(part.title, here, () => [inherited && h("small", {}, `As usual: ${inherited}. A list here replaces that one.`),
        itemsOf(part.items, here, {}), adder(part.items, here)]));
    } else if (part.properties && isOften) {
      often.push(h("div", { class: "form part" }, h("p", {}, h("b", {}, part.title, ". "), hintOf(part)), fieldsOf(part, here, {}, null, "More conditions")));
    } else if (part.properties) {
      folds.push(fold(part.title, here, () => ["often", "more"].map((kind) => partsOf(part, here, {})[kind])));
    } else {
      (isOften || (value && ["match", "pools"].includes(path.findLast((step) => isNaN(step)))) ? often : more).push(fieldOf(part, here, value, INHERITED.test(key) ? usual[key] : undefined));
    }
  }
  return parts;
}

const mainOf = ({ often, lists, adds, six }) => [often, lists, adds.some(Boolean) && h("p", { class: "row adds" }, adds), six];

export function fieldsOf(schema, path, usual, last, title = "More settings") {
  const parts = partsOf(schema, path, usual);
  return [mainOf(parts), parts.more.length > 0 && fold(title, [...path, "more"], () => [parts.folds, parts.more, last])];
}
