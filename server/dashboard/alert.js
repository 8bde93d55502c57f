// Shows the parts of an alert that the home page and the cluster page share.

import { mayChange } from "./ask.js";
import { h, to } from "./dom.js";
import { state } from "./state.js";
import { prose } from "./words.js";

/**
 * @typedef {object} Alert
 * @property {string} title
 * @property {string} text
 * @property {string} network
 * @property {string} subject
 * @property {string} [place]
 * @property {string[]} [details]
 */

/**
 * Leads into the settings, if the user may change them now.
 * @param {string} label
 * @param {...(string | object)} path
 * @returns {string[] | null}
 */
const settings = (label, ...path) =>
  (mayChange("admin") ? [label, to("settings", ...path)] : null);

/**
 * The label and the target of a link, for each `place` of alerts.def. The pages Cluster and Names
 * also list the alerts of their place.
 * @type {Record<string, (alert: Alert) => string[] | null>}
 */
const PLACES = {
  "cluster": () => ["What to do", "cluster"],
  "names": () => null,
  "rogue-server": (a) => ["Show it", to("stranger", a.network, a.subject)],
  "max-leases": (a) => settings("Open the settings", a.network, { field: "max-leases" }),
  "headroom": (a) => settings("Open the settings", a.network, { field: "headroom" }),
  "pools": (a) => (a.subject.includes(":")
    ? settings("Open the settings", a.network)
    : settings("Add addresses", a.network, { grow: a.subject })),
  "new-network": () => (state.status.invites ? null : settings("Add a network", { add: 1 })),
  "network-of-link": (a) =>
    settings("Add a network", { add: 1, name: a.network, interface: a.subject }),
  "network-of-relay": (a) => settings("Add a network", { add: 1, relay: a.subject }),
};

/**
 * Returns the link to where the alert is fixed, or null if there are only its steps.
 * @param {Alert} alert
 * @returns {string[] | null}
 */
export const placeOf = (alert) => (alert.place ? PLACES[alert.place](alert) : null);

/**
 * Returns the text of the alert without a beginning that repeats its network or its title.
 * @param {Alert} alert
 * @returns {string}
 */
export function textOf({ network, title, text }) {
  const rest = network ? text.slice(network.length + 2) : text;
  const repeats = rest.toLowerCase().startsWith(`${title.toLowerCase()}: `);
  return repeats ? rest.slice(title.length + 2) : rest;
}

/**
 * Lists the consequences of the alert, such as the time at which clients lose their addresses.
 * @param {Alert} alert
 * @returns {HTMLElement | false}
 */
export const detailsOf = ({ details = [] }) => details.length > 0
  && h("ul", { class: "details" }, details.map((detail) => h("li", {}, prose(detail))));
