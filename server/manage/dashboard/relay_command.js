// Shows the command with which a RouterOS router relays a network to the nodes.

import { copyButton } from "./add_node.js";
import { h } from "./dom.js";
import { serverAddresses } from "./setup_routers.js";
import { state } from "./state.js";

/**
 * @param {string} network
 * @returns {{relayed: boolean, awaits_relay: boolean, only_relay?: ?string} | undefined}
 */
const serviceOf = (network) =>
  state.status.service.find((/** @type {any} */ s) => s.network === network);

/**
 * Returns whether a router is known to lack its relay for the network.
 * @param {string} network
 */
export const lacksRelay = (network) =>
  Boolean(serviceOf(network)?.awaits_relay || serviceOf(network)?.only_relay);

/**
 * Returns the card for a network that no node has an interface in. The nodes do not know what the
 * routers call its interface, or which addresses they have there.
 * @param {string} network
 * @param {string} subnet
 */
export function relayCard(network, subnet) {
  const command = h("code", {}, `/ip dhcp-relay add name="${network}" interface=INTERFACE `
    + `local-address=ADDRESS dhcp-server=${serverAddresses()} disabled=no`);
  return serviceOf(network)?.relayed && h("section", { class: "card relay-command" },
    h("details", { open: lacksRelay(network) },
      h("summary", {}, "Relay this network to the nodes"),
      h("div", { class: "stack" },
        h("p", {}, `Each router of ${network} must relay to all of these: `,
          `${serverAddresses().join(", ")}. On RouterOS, run this on each router. Enter its `,
          `interface, and its own address in ${subnet}, not a VRRP address.`),
        h("pre", {}, command),
        h("p", { class: "row" }, copyButton(command),
          h("small", {}, "This follows MikroTik's manual, but has not run on a real router.")))));
}
