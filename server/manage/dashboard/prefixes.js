// Named IPv6 prefixes: shows their values, sets one, and offers to follow a router's.

import { ask, mayChange } from "./ask.js";
import { button, h, link, to } from "./dom.js";
import { draft } from "./draft.js";
import { state } from "./state.js";
import { field, propose } from "./tell.js";
import { ago, exact, listed, sentence } from "./words.js";
import { parse, set, valueAt } from "./yaml.js";

/**
 * A member of `named_prefixes` in the status.
 * @typedef {object} Named
 * @property {string} name
 * @property {number} length
 * @property {?string} from the network of its router
 * @property {string[]} networks those that use it
 * @property {?string} prefix
 * @property {?string} source
 * @property {?string} since
 * @property {?string} valid_until
 * @property {string[]} deprecated
 * @property {?string} reason of its problem
 */

/**
 * @typedef {{router: string, prefix: string, managed: boolean}} Offer
 * @typedef {(string | number)[]} Path
 */

/* --- values --- */

/** @param {Named} named */
function askForValue({ name, length, prefix }) {
  propose({
    title: `Set the prefix ${name}`,
    says: ["Clients move to it when they renew, and lose their addresses in the former one."],
    fields: [
      field(`Prefix, a /${length}`, { name: "prefix", value: prefix ?? "", required: true }),
      field("Valid for", { name: "valid", placeholder: "infinite, or like 2h" }),
    ],
    verb: "Set",
    act: async (/** @type {{prefix: string, valid: string}} */ body) => {
      await ask(`/v1/prefixes/${encodeURIComponent(name)}`, { method: "PUT", body });
      return { told: `${name} is ${body.prefix}.` };
    },
  });
}

/** @param {Named} p */
function cardOf(p) {
  const source = p.source === "command" ? "Set by a command" : `From the router ${p.source}`;
  return h("section", { class: "card" }, h("h2", {}, `The prefix ${p.name}`),
    h("p", {}, p.prefix ? h("code", {}, p.prefix) : "It has no value."),
    p.prefix && h("p", { class: "quiet" }, `${source}, `, ago(p.since), ". ",
      p.valid_until && `Valid until ${exact(p.valid_until)}, unless it is renewed.`),
    p.deprecated.length > 0 && h("p", { class: "quiet" }, `Deprecated: ${listed(p.deprecated)}.`),
    p.reason && h("p", { class: "alarm" }, sentence(`problem: ${p.reason}`)),
    mayChange("admin") && h("p", { class: "row more" },
      !p.from && button("Set its value", () => askForValue(p)),
      link("Its settings", to("settings", { part: "all", prefix: p.name }), "button")));
}

/** @param {string} network */
export const namedPrefixesOf = (network) => state.status.named_prefixes
  .filter((/** @type {Named} */ p) => p.networks.includes(network)).map(cardOf);

/* --- following a router --- */

/**
 * @param {string} text the settings
 * @param {Path} path
 * @returns {any[]}
 */
function listAt(text, path) {
  const value = valueAt(parse(text).value, path);
  return Array.isArray(value) ? value : [];
}

/**
 * @param {string} text the settings
 * @param {Path} path of a network
 * @returns {boolean} whether one of its subnets is in a named prefix
 */
export function follows(text, path) {
  const names = listAt(text, ["prefixes"]).map((p) => p?.name);
  return listAt(text, [...path, "ipv6", "subnets"])
    .some((s) => names.includes(String(s?.subnet).split(":")[0]));
}

/**
 * A static subnet with the advertised prefix becomes the one that follows, and keeps its keys.
 * @param {string} text the settings
 * @param {Path} path of a network
 * @param {string} from its name
 * @param {Offer} offer
 * @returns {string} the settings in which the network follows the router
 */
function following(text, path, from, { router, prefix }) {
  const names = listAt(text, ["prefixes"]).map((p) => p?.name);
  let name = "isp";
  for (let n = 2; names.includes(name); n++) {
    name = `isp${n}`;
  }
  const subnets = listAt(text, [...path, "ipv6", "subnets"]);
  const same = subnets.findIndex((s) => s?.subnet === prefix);
  return set(set(text, ["prefixes", names.length], { name, from, router }),
    [...path, "ipv6", "subnets", same < 0 ? subnets.length : same, "subnet"], name);
}

/**
 * Asks the routers of a network for their prefix, and offers to follow it.
 * @param {Path} path of the network in the draft
 * @param {(text: string) => Promise<void>} adopt takes the new settings into the draft
 */
export async function offerToFollow(path, adopt) {
  const network = String(valueAt(parse(draft.text).value, [...path, "name"]));
  /** @type {{routers: Offer[], error: ?string}} */
  const { routers, error } = await ask(`/v1/networks/${encodeURIComponent(network)}/routers`)
    .catch((failure) => ({ routers: /** @type {Offer[]} */ ([]), error: failure.message }));
  const heard = routers.map((r) => `The router ${r.router} advertises ${r.prefix}.`
    + (r.managed ? "" : " Set its flag M (managed), or clients ask for no address."));
  const silence = error
    ? sentence(`the routers cannot be asked: ${error}`)
    : `No router advertises a global prefix in ${network} now.`;
  const value = routers.length === 1 ? routers[0].router : "";
  propose({
    title: "Follow the router's prefix",
    says: [...heard, heard.length === 0 && silence,
      "Clients get an address in this router's prefix, and a new one when it changes."],
    fields: [field("The router's link-local address", { name: "router", value, required: true })],
    verb: "Add to the draft",
    act: (/** @type {{router: string}} */ { router }) => adopt(following(draft.text, path, network,
      routers.find((r) => r.router === router) ?? { router, prefix: "", managed: false })),
  });
}
