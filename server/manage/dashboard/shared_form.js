// What the forms of a receiver and of the identity provider share. Their fields have the names of
// the keys in the API.

import { h } from "./dom.js";
import { field } from "./tell.js";

/** @typedef {Record<string, any>} Keys */

/**
 * @typedef {object} Input
 * @property {string} name its key
 * @property {string} label
 * @property {string} [example]
 * @property {string} [hint]
 * @property {boolean} [isRequired]
 * @property {boolean} [isSecret] the node never shows it again
 * @property {"password" | "lines"} [type]
 */

/** @type {Input} */
export const CA = {
  name: "ca",
  label: "Certificate of a private CA",
  type: "lines",
  example: "-----BEGIN CERTIFICATE-----",
};

// A closed dialog stays in the page, where the next person at this browser could read the secrets.
addEventListener("close", () => {
  document.querySelector("dialog:not([open]) .shared")?.closest("form").reset();
}, { capture: true });

/**
 * @param {Input} input
 * @param {?Keys} stored the values, if something is being changed
 */
export function inputField({ name, label, example, hint, isRequired, isSecret, type }, stored) {
  const isKept = isSecret && stored !== null;
  const element = h(type === "lines" ? "textarea" : "input", {
    type: type === "password" && type,
    value: [stored?.[name] ?? ""].flat().join("\n"),
    placeholder: isKept ? "Not shown" : example,
    required: isRequired && !isKept,
    autocomplete: type === "password" ? "new-password" : "off",
    autocapitalize: "none",
    spellcheck: "false",
  });
  const made = field(label, { name }, element);
  if (hint) {
    made.append(h("small", {}, hint));
  }
  return made;
}

/** @param {any[]} fields those that most people leave alone */
export function moreFields(fields) {
  return h("details", {},
    h("summary", {}, "More"),
    h("div", { class: "form" },
      fields, field("Save it even if the test fails", { name: "anyway", type: "checkbox" })));
}

/** @param {string} text */
export function lines(text) {
  return text.split("\n").map((line) => line.trim()).filter(Boolean);
}

/**
 * Leaves out the keys whose text, list or mapping is empty.
 * @param {Keys} keys
 * @returns {Keys}
 */
export function filled(keys) {
  /** @type {(value: unknown) => boolean} */
  const isSet = (value) => value !== undefined && value !== ""
    && !(value instanceof Object && Object.keys(value).length === 0);
  return Object.fromEntries(Object.entries(keys).filter(([, value]) => isSet(value)));
}

/**
 * Applies what was typed. An untouched value stays exactly as it is stored, with its type and its
 * line ends, or the node would ask for the secrets again.
 * @param {Keys | undefined} stored
 * @param {Record<string, string>} typed
 * @returns {Keys}
 */
export function withChanges(stored, typed) {
  /** @type {(key: string) => string} */
  const shown = (key) => String(stored?.[key] ?? "").replaceAll("\r", "").trim();
  const changes = Object.entries(typed).filter(([key, text]) => text !== shown(key));
  return { ...stored, ...Object.fromEntries(changes) };
}
