// Prints the commands that turn the old RouterOS routers from DHCP servers into relays.

import { copyButton } from "./add_node.js";
import { toNumber, toSubnet } from "./address.js";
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
 * @property {string} [forwarder]
 * @property {string[]} duties
 */

/** @typedef {{subnet: string}[]} Planned the subnets of settings that are not in force yet */

const UNKNOWN = "ADDRESS_OF_NODE_";

/**
 * Before the first settings, a node is known only by its cluster address. It will answer there if
 * that is in one of the subnets.
 * @param {{address: string}} member
 * @param {Planned} planned
 */
function plannedAddress(member, planned) {
  const [address] = member.address.split(":");
  const isInside = planned.map(({ subnet }) => toSubnet(subnet))
    .some(({ first, last }) => first <= toNumber(address) && toNumber(address) <= last);
  return isInside ? address : null;
}

/**
 * @param {Planned} planned
 * @returns {string[]} the addresses at which the servers answer relays
 */
export const serverAddresses = (planned = []) => state.status.members
  .filter((/** @type {any} */ m) => !m.witness && m.address)
  .map((/** @type {any} */ m) => m.dhcp_address ?? plannedAddress(m, planned) ?? UNKNOWN + m.node);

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
 * @param {string[]} addresses of the servers
 * @param {string[]} rules for its firewall
 */
function scriptOf({ file, name, servers, relays, forwarder, duties }, addresses, rules) {
  const lines = [...servers,
    ...relays.map((command) => `${command} dhcp-server=${addresses}`),
    ...forwarder ? [`${forwarder}${addresses}`] : [], ...duties, ...rules];
  const script = h("pre", { class: "script" }, lines.map((line) => h("code", {}, `${line}\n`)));
  return h("div", { class: "router", role: "group", "aria-label": name ?? file },
    h("p", { class: "pair" },
      h("b", {}, name ? naming`On ${name}` : naming`On the router of ${file}`), copyButton(script)),
    script);
}

/** @param {{routers: Router[], subnets: Planned}} plan */
export function commandsFor({ routers: all, subnets }) {
  const addresses = serverAddresses(subnets);
  const rules = all.length > 1 ? addresses.map(acceptPingReplies) : [];
  const routers = all.filter((r) => [r.servers, r.relays, r.duties, rules].flat().length > 0);
  const hasRelays = routers.some((router) => router.relays.length > 0);
  const hasLists = routers.some((router) => router.forwarder);
  const namesNodes = hasRelays || hasLists;
  const whose = routers.length > 1 ? "each router's" : "the router's";
  return routers.length > 0 && [
    h("p", {}, `Paste this into ${whose} terminal. It turns off the imported DHCP servers`,
      hasRelays && ", and relays the other networks to the nodes", ".",
      hasRelays && " Between those networks and the nodes, your firewall must pass UDP ports 67 "
        + "and 68, and the nodes' pings.",
      hasLists && " The address lists then follow the nodes, which needs RouterOS 7.17 or later.",
      routers[0].duties.some((command) => command.startsWith("/queue"))
        && " Queues keep the speed limits of your static leases.",
      rules.length > 0 && " The firewall rules let the replies to the nodes' pings pass."),
    subnets?.some(({ subnet }) => subnet.includes(":"))
      && h("p", {}, "The commands leave DHCPv6 alone. Disable the servers under ",
        h("code", {}, "/ipv6 dhcp-server"), " yourself, and relay the networks that have no node."),
    namesNodes && addresses.some((address) => address.startsWith(UNKNOWN))
      && h("p", {}, `First replace each ${UNKNOWN}... by an address that this node has in one of `,
        "the networks that it will serve."),
    namesNodes && addresses.length === 1
      && h("p", {}, "If you want a second server, add it first, so that the commands name it too."),
    routers.map((router) => scriptOf(router, addresses, rules)),
    h("small", {}, "These commands follow MikroTik's manual, but have not run on a real router.")];
}
