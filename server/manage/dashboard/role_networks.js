// The networks to which the role operate of a token or an account is limited: their field, and how
// they are shown.

import { h } from "./dom.js";
import { field } from "./tell.js";

/**
 * Returns the field, which shows only while the role operate is chosen.
 * @param {HTMLSelectElement} role
 * @param {?string} networks the present ones
 */
export function networksField(role, networks = null) {
  const row = field("Only in these networks", {
    name: "networks",
    value: networks?.replaceAll(",", ", ") ?? "",
    placeholder: "All networks",
    autocapitalize: "none",
    spellcheck: false,
  });
  const follow = () => {
    row.hidden = role.value !== "operate";
  };
  row.append(h("small", {}, "Their names, with commas between them. Reading is not limited."));
  role.addEventListener("change", follow);
  follow();
  return row;
}

/**
 * Returns the members of a request that gives this role.
 * @param {Record<string, string>} values of the form
 */
export function roleOf({ role, networks }) {
  return { role, networks: role === "operate" && networks ? networks : undefined };
}

/** @param {?string} networks */
export function networksLine(networks) {
  return networks && h("p", {},
    "Only in ", h("span", { translate: "no" }, networks.replaceAll(",", ", ")));
}
