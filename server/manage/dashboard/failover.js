// What a new network takes over from the others, where the settings do not say it at their top.
import { listOf } from "./form.js";
import { parse } from "./yaml.js";

/**
 * Returns the key that gives a new network the backup role of all others.
 * @param {string} settings
 * @returns {object}
 */
export function failoverOfNewNetwork(settings) {
  const top = parse(settings).value ?? {};
  /** @type {Record<string, any>[]} */
  const networks = listOf(top.networks);
  const thresholds = new Set(networks.map((network) => JSON.stringify(network["delay-threshold"])));
  const common = thresholds.size === 1 ? networks[0]["delay-threshold"] : undefined;
  return common && !top["delay-threshold"] ? { "delay-threshold": common } : {};
}
