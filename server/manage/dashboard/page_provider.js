// Shows the identity provider that the cluster keeps, and lets an admin set, test and remove it.

import { accessHead } from "./access_tabs.js";
import { ask, may, mayChange } from "./ask.js";
import { button, h } from "./dom.js";
import { nodeName } from "./nodes.js";
import { CA, filled, inputField, lines, moreFields, withChanges } from "./shared_form.js";
import { state } from "./state.js";
import { act, propose } from "./tell.js";

/** @typedef {import("./shared_form.js").Keys} Keys */
/** @typedef {import("./shared_form.js").Input} Input */
/** @typedef {{ provider: ?{ keys: Keys, author: string }, overridden: boolean }} Shown */

const PATH = "/v1/sign-in/provider";
const ROLES = ["admin", "operate", "read"];
const SIGNS_OUT = "Everybody who came from the provider is signed out.";

/** @type {Input[]} */
const CLIENT = [
  { name: "issuer", label: "Issuer", example: "https://HOST/PATH", isRequired: true },
  { name: "client-id", label: "Client ID", isRequired: true },
  { name: "secret", label: "Client secret", type: "password", isRequired: true, isSecret: true },
];
/** @type {Input[]} */
const CLAIMS = [
  { name: "groups-claim", label: "Claim with the groups", example: "groups" },
  { name: "name-claim", label: "Claim with the name" },
  CA,
];

/** @returns {{ node: number, site: string }[]} the address that each node takes for its own */
function sites() {
  return [...state.status.members].filter((m) => m.https)
    .map((m) => ({ node: m.node, site: m.https }));
}

/** @param {{ checks: { ok: boolean, text: string }[] }} result */
function requirePassed({ checks }) {
  const failed = checks.find((check) => !check.ok);
  if (failed) {
    throw new Error(`the test failed: ${failed.text}`);
  }
}

/** @type {Input} */
const LIMITED = {
  name: "operate-in",
  label: "Groups with the role operate in some networks",
  type: "lines",
  example: "GROUP: NETWORK, NETWORK",
};

/** @param {?Keys} stored */
function limitedLines(stored) {
  return Object.entries(stored?.roles[LIMITED.name] ?? {})
    .map(([group, networks]) => `${group}: ${[networks].flat().join(", ")}`);
}

/**
 * Reverses limitedLines(). The name of a group may have colons.
 * @param {string} text
 */
function limitedGroups(text) {
  /** @type {Map<string, string[]>} */
  const groups = new Map();
  for (const line of lines(text)) {
    const [, group, networks] = /^(.*\S)\s*:([^:]+)$/.exec(line) ?? [];
    if (!group) {
      throw new Error(`expected a group, a colon and its networks in "${line}"`);
    }
    groups.set(group, [...groups.get(group) ?? [], ...networks.split(/[\s,]+/).filter(Boolean)]);
  }
  return Object.fromEntries(groups);
}

/** @type {(values: Keys, stored: ?Keys) => Keys} */
function keysOf(values, stored) {
  const typed = [...CLIENT, ...CLAIMS].map(({ name }) => [name, values[name]]);
  const urls = Object.entries(values).filter(([name]) => /^\d+$/.test(name));
  return {
    ...filled({
      ...withChanges(stored, Object.fromEntries(typed)),
      scopes: lines(values.scopes),
      urls: filled({ ...stored?.urls, ...Object.fromEntries(urls) }),
    }),
    roles: filled({
      ...Object.fromEntries(ROLES.map((role) => [role, lines(values[role])])),
      [LIMITED.name]: limitedGroups(values[LIMITED.name]),
    }),
  };
}

/** @param {?Keys} stored */
function fieldsOf(stored) {
  /** @type {(name: string, label: string) => Input} */
  const list = (name, label) => ({ name, label, type: "lines", example: "One on each line" });
  return h("div", { class: "form shared" },
    CLIENT.map((input) => inputField(input, stored)),
    ROLES.map((role) => inputField(list(role, `Groups with the role ${role}`), stored?.roles)),
    inputField(LIMITED, { [LIMITED.name]: limitedLines(stored) }),
    moreFields([
      sites().map(({ node, site }) => inputField(
        { name: String(node), label: `URL of ${nodeName(node)}`, example: site }, stored?.urls)),
      [list("scopes", "Scopes"), ...CLAIMS].map((input) => inputField(input, stored)),
    ]));
}

/** @param {?Keys} stored */
function edit(stored) {
  propose({
    title: stored ? "Change the provider" : "Set up single sign-on",
    says: [stored && `${SIGNS_OUT} A new issuer, client ID or CA needs the secret again.`],
    fields: [fieldsOf(stored)],
    verb: "Test and save",
    /** @param {Keys} values */
    check: async (values) => {
      const body = keysOf(values, stored);
      if (!values.anyway) {
        requirePassed(await ask(`${PATH}:check`, { method: "POST", body }));
      }
      return body;
    },
    /** @type {(values: Keys, body: Keys) => Promise<object>} */
    act: async (_, body) => {
      await ask(PATH, { method: "PUT", body });
      return { told: "Single sign-on is offered now." };
    },
  });
}

async function test() {
  requirePassed(await ask("/v1/sign-in:check", { method: "POST" }));
  return { told: "The provider accepts this node. Only a real sign-in tests the groups." };
}

function remove() {
  propose({
    title: "Turn off single sign-on",
    verb: "Remove the provider",
    isGrave: true,
    says: [`${SIGNS_OUT} Make sure that you have another way in.`],
    act: async () => {
      await ask(PATH, { method: "DELETE" });
      return { told: "The provider is removed." };
    },
  });
}

/** @param {Shown["provider"]} provider */
function summary({ keys, author }) {
  /** @type {(label: string, text: string) => HTMLElement} */
  const line = (label, text) => h("li", {}, h("b", {}, label), h("p", {}, text));
  return h("section", {},
    h("ul", { class: "card receivers" },
      line(keys.issuer, `Client ID ${keys["client-id"]}. Set by ${author}.`),
      ROLES.filter((role) => keys.roles[role]).map(
        (role) => line(`Role ${role}`, [keys.roles[role]].flat().join("; "))),
      limitedLines(keys).length > 0
        && line("Role operate in some networks", limitedLines(keys).join("; "))),
    h("p", { class: "row" },
      button("Test", () => act(test)),
      mayChange("admin") && [button("Change", () => edit(keys)), button("Remove", remove)]));
}

/** @param {Record<number, string>} urls */
function redirects(urls = {}) {
  /** @type {(one: { node: number, site: string }) => string} */
  const uri = ({ node, site }) => `${(urls[node] ?? site).replace(/\/$/, "")}/v1/sign-in/return`;
  return h("section", {},
    h("h2", { class: "label" }, "Redirect URIs to register at the provider"),
    h("ul", { class: "card receivers" }, sites().map((s) => h("li", {}, h("code", {}, uri(s))))));
}

export const every = 5000;

/** @returns {Promise<Partial<Shown>>} */
export async function load() {
  return may("admin") ? ask(PATH) : {};
}

/** @param {Partial<Shown>} data empty without the role admin */
export function render({ provider, overridden }) {
  const title = "Single sign-on";
  const lead = accessHead("People sign in through a provider of OpenID Connect.",
    provider === null && mayChange("admin") && button("Set it up", () => edit(null), "main"));
  if (provider === undefined) {
    return { title, content: [lead, h("p", {}, "Only an admin manages single sign-on.")] };
  }
  const note = overridden && h("p", {}, "This node uses the provider in its node.yaml instead.");
  const content = [lead, note, provider && summary(provider), redirects(provider?.keys.urls)];
  return { title, content };
}
