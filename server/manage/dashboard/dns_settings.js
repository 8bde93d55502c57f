// Changes the `names` of the settings from the page of DNS names: turns them on, and adds, changes
// and removes static records. Each change is a new version, in which only these lines differ.

import { ask } from "./ask.js";
import { withEndsOf, withLf } from "./diff.js";
import { h } from "./dom.js";
import { put } from "./draft.js";
import { listOf } from "./form.js";
import { review, undo } from "./review.js";
import { act, field, propose } from "./tell.js";
import { isMap, parse, set, Unsure, valueAt } from "./yaml.js";

/**
 * @typedef {(string | number)[]} Path a place in the settings
 * @typedef {{zone: string, name: string}} RecordName `name` is relative to the zone
 */

/** @param {string} name */
export const canonical = (name) => name.trim().toLowerCase().replace(/\.$/, "");

/**
 * Returns a record's name without the zone, as the node reads it.
 * @param {string} name
 * @param {string} zone
 */
function relative(name, zone) {
  const whole = canonical(name);
  return whole.endsWith(`.${zone}`) ? whole.slice(0, -zone.length - 1) : whole;
}

/**
 * Applies `edit` to the settings in force, without storing the result.
 * @param {(text: string) => string} edit
 */
export async function edited(edit) {
  const live = await ask("/v1/settings");
  try {
    return { live, source: withEndsOf(live.source, edit(withLf(live.source))) };
  } catch (error) {
    throw error instanceof Unsure ? new Error(`${error.message} Change it under Settings.`) : error;
  }
}

/**
 * Writes these keys into the `names` of all networks.
 * @param {string} text
 * @param {object} keys
 */
export function withNames(text, keys) {
  const { names, networks } = parse(text).value;
  const named = set(text, ["names"], { ...isMap(names) && names, ...keys });
  // If each network says `names: no`, the line at the top would have no effect.
  const all = listOf(networks);
  const off = all.every((/** @type {{names?: string}} */ n) => n.names) ? [...all.keys()] : [];
  return off.reduce((t, i) => set(t, ["networks", i, "names"]), named);
}

/**
 * Gives all networks names in `zone`, after a review.
 * @param {string} zone
 */
export async function turnOn(zone) {
  const { live, source } = await edited((text) => withNames(text, { zone }));
  const title = "Turn DNS names on";
  const comment = `turn DNS names on, in ${zone}`;
  await review(source, { title, live, comment, forecast: undefined, done: undefined });
}

/**
 * Returns the places of the `names` that have this zone and are in effect for some network.
 * @param {string} text
 * @param {string} zone
 * @returns {Path[]}
 */
export function placesOf(text, zone) {
  const settings = parse(text).value;
  const networks = listOf(settings.networks);
  const own = [...networks.keys()].filter((i) => networks[i].names);
  const places = own.map((i) => ["networks", i, "names"]);
  return (own.length < networks.length ? [["names"], ...places] : places)
    .filter((path) => canonical(valueAt(settings, path)?.zone ?? "") === zone);
}

/**
 * Returns the places of a record, however its name is spelled.
 * @param {string} text
 * @param {RecordName} record
 * @returns {Path[]}
 */
function find(text, { zone, name }) {
  return placesOf(text, zone).flatMap((path) => Object
    .keys(valueAt(parse(text).value, path).records ?? {})
    .filter((key) => relative(key, zone) === name)
    .map((key) => [...path, "records", key]));
}

/**
 * @param {string} text
 * @param {RecordName} record
 * @returns {string} the record's value as the form shows it; empty if there is no such record
 */
function valueOf(text, record) {
  const [path] = find(text, record);
  return path ? [valueAt(parse(text).value, path)].flat().join(", ") : "";
}

/**
 * Writes a record into the text.
 * @param {string} text
 * @param {RecordName} record
 * @param {string} words its addresses or its target
 * @param {Path[]} replaced the places of the record that it replaces
 */
function withRecord(text, record, words, replaced) {
  const values = words.split(/[\s,]+/).filter(Boolean);
  const value = values.length > 1 ? values : values[0] ?? words;
  const there = find(text, record);
  if (there.length > 0 && `${there}` !== `${replaced}`) {
    throw new Error(`there is a record ${record.name}.${record.zone} already`);
  }
  if (there.length > 0) {
    return there.reduce((t, path) => set(t, path, value), text);
  }
  const places = replaced.length > 0
    ? replaced.map((path) => path.slice(0, -2))
    : placesOf(text, record.zone).slice(0, 1);
  if (places.length === 0) {
    throw new Error(`the settings no longer have the zone ${record.zone}`);
  }
  const added = places.reduce((t, path) => set(t, [...path, "records", record.name], value), text);
  return replaced.reduce((t, path) => set(t, path), added);
}

/**
 * Applies a change of a record at once: it takes no client's address, and can be undone.
 * @param {RecordName} record
 * @param {string} verb "add", "change" or "remove"
 * @param {(text: string) => string} edit
 */
async function change({ zone, name }, verb, edit) {
  const { live, source } = await edited(edit);
  if (source === live.source) {
    return { told: "Nothing is changed." };
  }
  const comment = `${verb} the DNS record ${name}`.slice(0, 255);
  const { version, warnings } = await put(source, { comment }, live.version);
  const done = `The record ${name}.${zone} is ${verb.replace(/e?$/, "ed")}.`;
  const texts = warnings.map((/** @type {{text: string}} */ w) => `Warning: ${w.text}.`);
  return {
    told: [done, ...texts].join(" "),
    undo: () => undo(live, { source, version }),
  };
}

/**
 * @param {string} name
 * @param {string} value
 */
function fieldsOf(name, value) {
  const common = { required: true, spellcheck: "false", autocapitalize: "none" };
  return [
    h("div", { class: "field" }, field("Name", { ...common, name: "name", value: name }),
      h("small", {}, "A client that has this name gets a numbered one instead.")),
    h("div", { class: "field" }, field("Points to", { ...common, name: "value", value }),
      h("small", {}, "IPv4 or IPv6 addresses with commas between them, or another name.")),
  ];
}

/** @param {string[]} zones those that the nodes answer for */
export function addRecord(zones) {
  const choice = h("select", {}, zones.map((zone) => h("option", {}, zone)));
  propose({
    title: zones.length > 1 ? "Add a record" : `Add a record to ${zones[0]}`,
    fields: [fieldsOf("", ""), zones.length > 1 && field("Zone", { name: "zone" }, choice)],
    verb: "Add",
    act(/** @type {Record<string, string>} */ { name, value, zone = zones[0] }) {
      const record = { zone, name: relative(name, zone) };
      return change(record, "add", (text) => withRecord(text, record, value, []));
    },
  });
}

/** @param {RecordName} old */
export async function changeRecord(old) {
  let seen = "";
  await edited((text) => {
    seen = valueOf(text, old);
    return text;
  });
  propose({
    title: `Change ${old.name}.${old.zone}`,
    fields: fieldsOf(old.name, seen),
    verb: "Change",
    act(/** @type {Record<string, string>} */ { name, value }) {
      const record = { zone: old.zone, name: relative(name, old.zone) };
      return change(record, "change", (text) => {
        if (valueOf(text, old) !== seen) {
          throw new Error("somebody else changed the record meanwhile: cancel, and try again");
        }
        return withRecord(text, record, value, find(text, old));
      });
    },
  });
}

/** @param {RecordName} record */
export const removeRecord = (record) => act(() => change(record, "remove",
  (text) => find(text, record).reduce((t, path) => set(t, path), text)));
