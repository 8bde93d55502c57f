// What a new network takes over from the others, where the settings do not say it once at their top.
import { listOf } from "./form.js";
import { parse } from "./yaml.js";

/**
 * Returns the keys that give a new network the main and backup servers of all others, and its subnet their ping.
 * @param {string} settings
 * @returns {{network: object, subnet: object}}
 */
export function failoverOfNewNetwork(settings) {
  const top = parse(settings).value ?? {};
  /** @type {Record<string, any>[]} */
  const networks = listOf(top.networks);
  const thresholds = new Set(networks.map((network) => JSON.stringify(network["delay-threshold"])));
  const probes = networks.flatMap((network) => listOf(network.subnets)).map((subnet) => subnet["conflict-detection"]);
  const areAlike = thresholds.size === 1 && !thresholds.has(JSON.stringify(undefined));
  const isPinged = probes.includes("yes") && !probes.includes("no");
  return {
    network: areAlike && !top["delay-threshold"] ? { "delay-threshold": networks[0]["delay-threshold"] } : {},
    subnet: isPinged && !top["conflict-detection"] ? { "conflict-detection": "yes" } : {},
  };
}
