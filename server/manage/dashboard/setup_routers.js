// Prints the commands that turn the old RouterOS routers from DHCP servers into relays.

import { copyButton } from "./add_node.js";
import { h } from "./dom.js";
import { state } from "./state.js";
import { naming } from "./verbatim.js";

/**
 * A member of `commands` in the review; see server/manage/ctl/setup/router_commands.h.
 * @typedef {object} Router
 * @property {string} file
 * @property {string} [name]
 * @property {string[]} servers
 * @property {string[]} relays
 * @property {string[]} duties
 */

/** @returns {string[]} the addresses at which the servers answer relays */
export const serverAddresses = () => state.status.members
  .filter((/** @type {any} */ m) => !m.witness && m.address)
  .map((/** @type {any} */ m) => m.dhcp_address ?? `ADDRESS_OF_NODE_${m.node}`);

/**
 * A ping can leave through one router and its reply return through the other, whose default
 * firewall drops it as invalid. The node would then take an address in use for a free one.
 * @param {string} node its address
 */
const acceptPingReplies = (node) => "/ip firewall filter add chain=forward action=accept "
  + `protocol=icmp icmp-options=0:0 dst-address=${node} comment="Leasehold's pings" `
  + "place-before=[:pick [find where chain=forward dynamic=no] 0]";

/**
 * @param {Router} router
 * @param {string[]} rules for its firewall
 */
function scriptOf({ file, name, servers, relays, duties }, rules) {
  const lines = [...servers,
    ...relays.map((command) => `${command} dhcp-server=${serverAddresses()}`), ...duties, ...rules];
  const script = h("pre", { class: "script" }, lines.map((line) => h("code", {}, `${line}\n`)));
  return h("div", { class: "router", role: "group", "aria-label": name ?? file },
    h("p", { class: "pair" },
      h("b", {}, name ? naming`On ${name}` : naming`On the router of ${file}`), copyButton(script)),
    script);
}

/** @param {Router[]} all */
export function commandsFor(all) {
  const rules = all.length > 1 ? serverAddresses().map(acceptPingReplies) : [];
  const routers = all.filter((r) => [r.servers, r.relays, r.duties, rules].flat().length > 0);
  const hasRelays = routers.some((router) => router.relays.length > 0);
  const whose = routers.length > 1 ? "each router's" : "the router's";
  return routers.length > 0 && [
    h("p", {}, `Paste this into ${whose} terminal. It turns off the imported DHCP servers`,
      hasRelays && ", and relays the other networks to the nodes", ".",
      routers[0].duties.length > 0
        && " It also keeps the address lists and speed limits of your static leases.",
      rules.length > 0 && " The firewall rules let the replies to the nodes' pings pass."),
    hasRelays && serverAddresses().length === 1
      && h("p", {}, "If you want a second server, add it first, so that the relays name it too."),
    routers.map((router) => scriptOf(router, rules)),
    h("small", {}, "These commands follow MikroTik's manual, but have not run on a real router.")];
}
