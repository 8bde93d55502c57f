// Lists the cluster tokens, which every node accepts, and lets an admin add and remove them.

import { accessHead } from "./access_tabs.js";
import { access, ask, may, mayChange } from "./ask.js";
import { at, button, h } from "./dom.js";
import { networksField, networksLine, roleOf } from "./role_networks.js";
import { isSingle, redraw } from "./state.js";
import { field, propose, tell } from "./tell.js";
import { trustEntry } from "./trust.js";
import { naming } from "./verbatim.js";
import { ago, capital } from "./words.js";

/**
 * A row of GET /v1/tokens.
 * @typedef {object} Token
 * @property {string} name
 * @property {keyof typeof ROLES} role
 * @property {string | null} networks null: all
 * @property {string | null} expires_at null: never
 * @property {number} expired 1 or 0
 * @property {string | null} author who added it
 * @property {string} put_at
 */

const ROLES = {
  read: "looks at everything",
  operate: "also changes clients",
  admin: "also changes settings and tokens",
  prefix: "only reports a changed IPv6 prefix",
  metrics: "only reads the metrics, for Prometheus",
};
const LIFETIMES = { "30d": "30 days", "90d": "90 days", "1y": "1 year", "": "No end" };

/**
 * The token that was just added. The node cannot show it again. `session` says who may see it, so
 * that the next person who signs in at this browser does not.
 * @type {{ name: string, token: string, session: string, isNew: boolean } | null}
 */
let added = null;

addEventListener("hashchange", () => {
  added = null;
});

/**
 * @param {[string, string][]} choices pairs of value and text
 * @param {string} chosen
 */
function select(choices, chosen) {
  const options = choices.map(([value, text]) => h("option", { value }, text));
  return h("select", { value: chosen }, options);
}

/** @param {{ name: string, role: string, networks: string, lifetime: string }} values */
async function requestAdd({ name, lifetime, ...values }) {
  const body = { name: name.toLowerCase(), ...roleOf(values), for: lifetime || undefined };
  const { token } = await ask("/v1/tokens", { method: "POST", body });
  added = { name: body.name, token, session: JSON.stringify(access), isNew: true };
}

function add() {
  /** @type {[string, string][]} */
  const roles = Object.entries(ROLES).map(([role, does]) => [role, `${capital(role)}: ${does}`]);
  const role = select(roles, "operate");
  propose({
    title: "Add a token",
    verb: "Add the token",
    says: ["Give each program its own. Its changes then carry this name."],
    fields: [
      field("Name", { name: "name", required: true, autocapitalize: "none", spellcheck: false }),
      field("Role", { name: "role" }, role),
      networksField(role),
      field("Valid for", { name: "lifetime" }, select(Object.entries(LIFETIMES), "1y")),
    ],
    act: requestAdd,
  });
}

/** @param {Token} token */
function remove({ name }) {
  const isOwn = access.name === `token ${name}`;
  propose({
    title: `Remove the token ${name}`,
    verb: "Remove the token",
    isGrave: true,
    says: [
      "It is refused at once, and whoever signed in with it is signed out. This cannot be undone.",
      isOwn && "You are signed in with this token yourself.",
    ],
    act: async () => {
      const { note } = await ask(`/v1/tokens/${encodeURIComponent(name)}`, { method: "DELETE" });
      added = added?.name === name ? null : added;
      const but = note ? ` But ${note}.` : "";
      return { told: `The token ${name} is removed.${but}` };
    },
  });
}

/** @param {string} token */
async function copy(token) {
  try {
    await navigator.clipboard.writeText(token);
    tell("The token is copied.");
  } catch {
    getSelection()?.selectAllChildren(at("secret"));
    tell("The token is selected. Press Ctrl-C to copy it.");
  }
}

function forget() {
  added = null;
  redraw();
}

function secret() {
  if (added?.session !== JSON.stringify(access)) {
    added = null;
    return null;
  }
  const { name, token, isNew } = added;
  const copier = button("Copy", () => copy(token), "main");
  added.isNew = false;
  if (isNew) {
    queueMicrotask(() => copier.focus()); // when it is in the page
  }
  return h("section", { class: "verdict secret", "aria-label": "The new token" },
    h("strong", {}, naming`This is the token ${name}. You see it only now.`),
    h("code", { id: "secret" }, token),
    h("p", {}, "A program sends it as a bearer token. A person can enter it as a password."),
    h("p", { class: "row" }, copier, button("Done", forget)));
}

/** @param {Token} token */
function end({ expires_at: time, expired }) {
  if (time === null) {
    return "No end";
  }
  return [expired ? "Expired " : "Expires ", ago(time)];
}

/** @param {Token} token */
function row(token) {
  return h("li", {},
    h("div", {},
      h("p", { class: "row" },
        h("b", { translate: "no" }, token.name),
        h("span", { class: "chip" }, capital(token.role)),
        token.expired > 0 && h("span", { class: "chip bad" }, "Expired")),
      networksLine(token.networks),
      h("p", { class: "quiet" },
        end(token), ". Added ", ago(token.put_at),
        token.author && naming` by ${token.author}`, ".")),
    mayChange("admin") && h("button", {
      type: "button",
      class: "button",
      "aria-label": `Remove ${token.name}`,
      onclick: () => remove(token),
    }, "Remove"));
}

/** @param {Token[]} tokens */
function list(tokens) {
  if (tokens.length === 0) {
    return h("p", { class: "empty" }, "There are no tokens yet.");
  }
  return h("ul", { class: "card tokens" }, tokens.map(row));
}

export const every = 5000;

/** @returns {Promise<{ tokens: Token[] | null }>} */
export async function load() {
  return may("admin") ? ask("/v1/tokens") : { tokens: null };
}

/** @param {{ tokens: Token[] | null }} data null without the role admin */
export function render({ tokens }) {
  const lead = accessHead(
    isSingle() ? "Programs and people sign in with these tokens."
      : "Every node accepts these tokens, also while other nodes are down.",
    mayChange("admin") && button("Add a token", add, "main"));
  if (!tokens) {
    const refusal = h("p", {}, "Only an admin manages tokens.");
    return { title: "Tokens", content: [lead, refusal, trustEntry()] };
  }
  const note = h("p", { class: "quiet" },
    "Tokens in the file of a single node are not listed. Run ",
    h("code", {}, "leasehold token list"), " there, which points to them.");
  return { title: "Tokens", content: [lead, secret(), list(tokens), note, trustEntry()] };
}
