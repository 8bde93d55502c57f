// Finds the other clients that have a client's name. A telephone that has changed its MAC address
// is such a one, and a block of the first does not stop it.

import { ask } from "./ask.js";
import { h, link, to } from "./dom.js";
import { ago } from "./words.js";

const SEARCHED = 200; // clients whose texts contain a name
const SHOWN = 5;

/**
 * @typedef {{id: string, title: ?string, names: string[], blocked: boolean, address: ?string,
 *   seen_at: ?string}} Client
 */

/** @param {Client} m */
const namesOf = (m) => [m.title, m.names[0]].filter(Boolean).map((name) => name.toLowerCase());

/** @param {string} search */
async function find(search) {
  const query = new URLSearchParams({ search, limit: `${SEARCHED}` });
  /** @type {{machines?: Client[]}} */
  const { machines = [] } = await ask(`/v1/machines?${query}`).catch(() => ({}));
  return machines.filter((other) => namesOf(other).includes(search));
}

/**
 * Returns a notice of those that are not blocked, or false if there are none.
 * @param {Client} m
 */
export async function namesakesOf(m) {
  const found = (await Promise.all([...new Set(namesOf(m))].map(find))).flat();
  const others = [...new Map(found.map((other) => [other.id, other])).values()]
    .filter((other) => other.id !== m.id && !other.blocked);
  return others.length > 0 && h("div", { class: "stack" },
    h("p", {}, h("b", {}, others.length === 1 ? "Another client has" : "Other clients have",
      " the same name, and will not be blocked."), " A device may change its MAC address."),
    h("ul", { class: "plain-list first" }, others.slice(0, SHOWN).map((other) =>
      h("li", { class: "pair" }, link(other.id, to("machine", other.id)),
        h("small", {}, other.seen_at ? ["seen ", ago(other.seen_at)] : "not seen"))),
    others.length > SHOWN && h("li", { class: "quiet" }, "and more")));
}
