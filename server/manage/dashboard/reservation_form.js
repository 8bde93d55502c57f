// The dialog of a reservation: its fields, and the words of network.yaml that they stand for.

import { toText } from "./address.js";
import { at, h } from "./dom.js";
import { listFields, tagsOf } from "./lists.js";
import { state } from "./state.js";
import { field } from "./tell.js";

/**
 * @typedef {Record<string, any>} Words a reservation in the form of network.yaml
 * @typedef {string | string[]} Value addresses; in a row of the view, they are in hex
 * @typedef {Value | {value?: Value, force?: boolean, send?: boolean}} Option
 */

const FIELDS = {
  "address": "Address",
  "hw-address": "MAC",
  "client-id": "Client id, in hex",
  "hostname": "Host name",
  "comment": "Comment",
};
const OF_IPV6 = { address6: "IPv6 addresses", prefixes: "Prefixes", duid: "DUID, in hex" };
const OWN = [
  { key: "option-3", name: "routers", title: "Gateway", none: "No gateway" },
  { key: "option-6", name: "domain-name-servers", title: "DNS servers", none: "No DNS servers" },
];
/** @type {(options: Record<string, Option>, own: {key: string, name: string}) => Option} */
const find = (options, { key, name }) => options[name] ?? options[key];
const PLACES = ["address", "address6", "prefixes"];

/** @param {string} text */
const itemsOf = (text) => text.replace(/\s*\/\s*/g, "/").split(/[\s,;]+/).filter(Boolean);

/** @param {unknown} value */
const textOf = (value) => [value ?? []].flat().join(", ");

/**
 * @param {Option} option a list of addresses; none if it is withheld
 * @returns {string}
 */
function addressesOf(option) {
  const isValue = typeof option === "string" || Array.isArray(option);
  const value = (isValue ? option : option?.value) ?? [];
  return textOf(Array.isArray(value) ? value
    : value.slice(2).match(/.{8}/g)?.map((one) => toText(parseInt(one, 16))));
}

/** @param {Words} words */
const isIpv6Alone = (words) => Boolean(words.network);

/** @param {Words} words */
const isEverywhere = (words) => ![...PLACES, "subnet", "network"].some((key) => words[key]);

/**
 * Returns a client's own gateway and DNS servers, like "Gateway 10.0.0.2, No DNS servers".
 * @param {{options: ?string, families: string}} row of the view `reservations`
 */
export function ownOptionsOf({ options, families }) {
  const all = families === "ipv6" ? {} : JSON.parse(options ?? "{}");
  return OWN.filter(({ key }) => key in all).map(({ key, title, none }) =>
    (addressesOf(all[key]) ? `${title}: ${addressesOf(all[key])}` : none)).join(". ");
}

/**
 * A check box that turns off the fields with these names.
 * @type {(label: string, name: string, checked: boolean, others: string[]) => HTMLElement}
 */
const instead = (label, name, checked, others) => field(label, {
  name,
  type: "checkbox",
  checked,
  /** @param {{target: HTMLInputElement}} event */
  onchange: ({ target }) => others.forEach((other) =>
    at(`field-${other}`)?.toggleAttribute("disabled", target.checked)),
});

/** @type {(words: Words, isOpen: boolean) => HTMLElement} */
function ownFields({ options = {} }, isOpen) {
  return h("details", { class: "own", open: isOpen || OWN.some((own) => find(options, own)) },
    h("summary", {}, "Its own gateway and DNS servers"),
    OWN.map(({ key, name, title, none }) => {
      const option = find(options, { key, name });
      const value = addressesOf(option);
      const isNone = Boolean(option) && !value;
      return [
        field(title, { name, value, disabled: isNone, placeholder: "as in its network" }),
        instead(none, `no-${name}`, isNone, [name]),
      ];
    }));
}

/**
 * @param {Words} words
 * @param {{isNew?: boolean, showsOwn?: boolean}} how
 */
export function fieldsOf(words, { isNew = false, showsOwn = false } = {}) {
  const everywhere = !isNew && isEverywhere(words);
  /** @param {Record<string, string>} labels */
  const textFields = (labels) => Object.entries(labels).map(([name, label]) => field(label, {
    name,
    value: textOf(words[name]),
    disabled: everywhere && PLACES.includes(name),
    spellcheck: "false",
  }));
  return [
    textFields(FIELDS),
    listFields(words.tags),
    state.status.ipv6 && textFields(OF_IPV6),
    instead("No fixed address, and for all networks", "everywhere", everywhere, PLACES),
    !isIpv6Alone(words) && ownFields(words, showsOwn),
  ];
}

/** @type {(before: Words, values: Record<string, any>) => Record<string, unknown>} */
function optionsOf({ options: before = {} }, values) {
  const options = { ...before };
  for (const { key, name } of OWN.filter((own) => own.name in values)) {
    const value = itemsOf(values[name]);
    const former = find(before, { key, name });
    const isWithheld = values[`no-${name}`];
    if (isWithheld || textOf(value) !== addressesOf(former) || value.length === 0) {
      delete options[key];
      delete options[name];
      const option = Object(former).force ? { force: true, value } : value;
      Object.assign(options, isWithheld ? { [name]: { send: false } }
        : value.length > 0 && { [name]: option });
    }
  }
  return options;
}

/**
 * Leaves out what is empty, and keeps the place of a reservation that has lost its address.
 * @param {Words} words
 * @param {?string} [subnet] the one that it is in
 * @returns {Words}
 */
export function completed(words, subnet) {
  const all = { ...words, subnet: !words.address && !isIpv6Alone(words) && subnet };
  if (words.address && isIpv6Alone(words)) {
    Object.assign(all, { network: "", options: {}, options6: words.options });
  }
  return Object.fromEntries(Object.entries(all).filter(([, value]) =>
    value && (typeof value !== "object" || Object.keys(value).length > 0)));
}

/**
 * Returns the reservation that the dialog shows now. What it has no field for stays.
 * @param {Words} before
 * @param {Record<string, any>} values of the fields
 * @param {?string} [subnet] for a reservation without an address
 * @returns {Words}
 */
export function wordsOf(before, values, subnet) {
  /** @type {Words} */
  const words =
    { ...before, options: optionsOf(before, values), tags: tagsOf(before.tags, values) };
  for (const name of Object.keys({ ...FIELDS, ...OF_IPV6 }).filter((key) => key in values)) {
    const isList = /^(address6|prefixes)$/.test(name)
      || (name === "hw-address" && values[name].includes(","));
    words[name] = isList ? itemsOf(values[name]) : values[name];
  }
  if (!values["hw-address"]) {
    delete words["hw-type"];
  }
  if (values.everywhere) {
    const six = isIpv6Alone(words) && { options: {}, options6: words.options };
    return completed({ ...words, ...six, address: "", address6: "", prefixes: "", network: "" });
  }
  const result = completed(words, subnet);
  if (isEverywhere(result)) {
    throw new Error("enter an address, or tick \u201cNo fixed address\u201d");
  }
  return result;
}
