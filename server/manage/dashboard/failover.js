// What a new network takes over from the others, where the settings do not say it at their top.
import { listOf } from "./form.js";
import { parse } from "./yaml.js";

/**
 * Returns the keys that give a new network the backup role of all others, and its subnet the ping.
 * @param {string} settings
 * @returns {{network: object, subnet: object}}
 */
export function failoverOfNewNetwork(settings) {
  const top = parse(settings).value ?? {};
  /** @type {Record<string, any>[]} */
  const networks = listOf(top.networks);
  const thresholds = new Set(networks.map((network) => JSON.stringify(network["delay-threshold"])));
  const subnets = networks.flatMap((network) => listOf(network.subnets));
  const probes = subnets.map((subnet) => subnet["conflict-detection"]);
  const common = thresholds.size === 1 ? networks[0]["delay-threshold"] : undefined;
  const isPinged = probes.includes("yes") && !probes.includes("no");
  return {
    network: common && !top["delay-threshold"] ? { "delay-threshold": common } : {},
    subnet: isPinged && !top["conflict-detection"] ? { "conflict-detection": "yes" } : {},
  };
}
