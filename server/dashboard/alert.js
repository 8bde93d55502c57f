// Shows the parts of an alert that the home page and the cluster page share.

import { h } from "./dom.js";

/** @typedef {{kind?: string, details?: string[]}} Alert */

/**
 * Whether the alert is an emergency, and gets a red panel.
 * @param {Alert} alert
 * @returns {boolean}
 */
export const isEmergency = ({ kind }) => kind === "no-majority" || kind === "other-server";

/**
 * Lists the consequences of the alert, such as the time at which clients lose their addresses.
 * @param {Alert} alert
 * @returns {HTMLElement | false}
 */
export const detailsOf = ({ details = [] }) => details.length > 0
  && h("ul", { class: "details" }, details.map((detail) => h("li", {}, detail)));
