// Makes a client static: reserves each address and prefix that it has, in both families.

import { ask } from "./ask.js";
import { h } from "./dom.js";
import { sendEdit } from "./in_settings.js";
import { state } from "./state.js";
import { doneWith } from "./undo.js";
import { verbatim } from "./verbatim.js";
import { listed } from "./words.js";

/**
 * A row of `leases` or `leases6` of a client.
 * @typedef {object} Lease
 * @property {string} address
 * @property {string} state
 * @property {string} expires_at a time, or "never"
 * @property {?string} subnet null if the settings no longer have it
 * @property {?string} hw_address
 * @property {string} [kind] only for IPv6: "address" or "prefix"
 * @property {number} [prefix_length]
 */

/**
 * @typedef {object} Reservation
 * @property {string} id
 * @property {string} origin "command" or "file"
 * @property {?string} address
 * @property {?string} subnet
 * @property {?string} hw_address
 * @property {?string} client_id
 * @property {?string} duid
 * @property {?string} reserved6 IPv6 addresses and prefixes, separated by spaces
 */

/**
 * A member of `machines` in GET /v1/machines.
 * @typedef {object} Client
 * @property {string} id
 * @property {?string} title
 * @property {boolean} static it has some reserved address or prefix
 * @property {Lease[]} leases
 * @property {Lease[]} leases6
 * @property {Reservation[]} reservations
 * @property {string[]} addresses6
 * @property {string[]} prefixes
 * @property {?string} address
 */

/** @param {Lease} l */
export const leasedOf = (l) => (l.kind === "prefix"
  ? `${l.address}/${l.prefix_length}`
  : l.address);

/** @param {Client} m */
export const reserved6Of = (m) => m.reservations.flatMap((r) => r.reserved6?.split(" ") ?? []);

/** @param {Lease} l */
function isActive(l) {
  const hasEnded = Date.parse(l.expires_at) <= Date.parse(state.status.cluster_time);
  return l.state === "bound" && l.subnet !== null && !hasEnded;
}

/**
 * An interface can have one reserved IPv4 address in a subnet, and moves there from any other.
 * @param {Reservation | Lease} one
 * @param {Lease} l
 */
const isOfInterface = (one, l) => one.subnet === l.subnet
  && (!one.hw_address || one.hw_address === l.hw_address);

/**
 * Returns the client's active leases that no reservation covers.
 * @param {Client} m
 */
export function dynamicLeases(m) {
  const reserved = m.reservations.filter((r) => r.address);
  const reserved6 = reserved6Of(m);
  const four = m.leases.filter(isActive)
    .filter((l, i, all) => all.findIndex((other) => isOfInterface(other, l)) === i)
    .filter((l) => !reserved.some((r) => r.address === l.address || isOfInterface(r, l)));
  return [...four, ...m.leases6.filter((l) => isActive(l) && !reserved6.includes(leasedOf(l)))];
}

/**
 * The badge says "static" only if none of the client's addresses and prefixes can change.
 * @param {Client} m
 */
export function staticChip(m) {
  if (!m.static) {
    return null;
  }
  const dynamic = dynamicLeases(m).map(leasedOf);
  if (dynamic.length === 0) {
    return h("span", { class: "chip" }, "static");
  }
  return h("span", { class: "chip partly", title: `Not reserved: ${listed(dynamic)}` },
    "partly static");
}

/**
 * Reserves a client's leases, all or none.
 * @param {string} client its id, or one of its addresses
 * @param {string} [only] the one address or prefix to reserve
 */
export async function makeStatic(client, only) {
  /** @type {Client} */
  const m = await ask(`/v1/machines/${encodeURIComponent(client)}`);
  const addresses = dynamicLeases(m).map(leasedOf).filter((a) => !only || a === only);
  if (addresses.length === 0) {
    throw new Error("the client has no lease that is not reserved");
  }
  const done = await sendEdit("POST", "leases:make-static", { addresses });
  return doneWith([verbatim(m.title ?? m.id), ` keeps ${listed(addresses)} permanently.`], done);
}
