// Tells this node where another one is, after all of them have changed their addresses.

import { ask, may } from "./ask.js";
import { button } from "./dom.js";
import { nodeName } from "./nodes.js";
import { state } from "./state.js";
import { field, propose } from "./tell.js";

/**
 * @typedef {object} Member
 * @property {number} node
 * @property {string} address
 * @property {boolean} self
 * @property {boolean} fresh
 */

/** @param {Member} member */
function askForAddress({ node, address }) {
  propose({
    title: `Where is ${nodeName(node)} now?`,
    says: [
      `It was last known at ${address}. You need to enter its address only if this node has `
        + "moved too. Clients keep their addresses, and a wrong entry does no harm.",
    ],
    fields: [field("New address", { name: "address", required: true, spellcheck: "false" })],
    verb: "Connect",
    act: async (/** @type {{ address: string }} */ body) => {
      const taken = await ask(`/v1/nodes/${node}:locate`, { method: "POST", body });
      return { told: `This node now looks for ${nodeName(node)} at ${taken.address}.` };
    },
  });
}

/**
 * Returns the button for a node that is unreachable. It needs no quorum.
 * @param {number} node
 * @returns {HTMLElement | false}
 */
export function locateButton(node) {
  /** @type {Member[]} */
  const members = state.status.members;
  const lost = members.find((m) => m.node === node && !m.self && !m.fresh);
  return may("admin") && !!lost
    && button("Enter its new address", () => askForAddress(lost), "plain");
}
