// Suggests the DHCP options of a new network from those of the other networks.

import { subnetsOf } from "./review.js";
import { parse } from "./yaml.js";

/** Stands for "the subnet's own router", which is the DNS or NTP server of many small networks. */
const OWN_ROUTER = "\n";

/**
 * @param {any} option its value in the settings: a scalar, a list, or a map with `value`
 * @returns {string} as it is typed into a field
 */
function textOf(option) {
  const value = option?.value ?? option ?? [];
  return [value].flat().filter((item) => typeof item === "string").join(", ");
}

/**
 * @param {string[]} texts
 * @returns {string} the most frequent one, of several the first; "" if there is none
 */
function mostFrequent(texts) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const text of texts) {
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return [...counts].sort((a, b) => b[1] - a[1])[0]?.[0] ?? "";
}

/**
 * @param {string} settings the text of the draft
 * @param {string} name of an option
 * @returns {{inherited: string, suggest: (router: string) => string}} what all networks get; and,
 *   if that is nothing, what most subnets have, for a subnet with this router
 */
export function usualOption(settings, name) {
  const inherited = textOf(parse(settings).value?.options?.[name]);
  const values = subnetsOf(settings).map((/** @type {any} */ subnet) => {
    const options = { ...subnet.network.options, ...subnet.options };
    const value = textOf(options[name]);
    return value && value === textOf(options.routers) ? OWN_ROUTER : value;
  });
  const usual = inherited ? "" : mostFrequent(values.filter(Boolean));
  return { inherited, suggest: (router) => (usual === OWN_ROUTER ? router : usual) };
}
