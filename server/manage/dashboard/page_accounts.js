// Lists the people who sign in with a password, and lets an admin manage their accounts.

import { accessHead } from "./access_tabs.js";
import { access, ask, may } from "./ask.js";
import { withBackupNote } from "./backup_passphrase.js";
import { button, h } from "./dom.js";
import { changeOwnPassword, fixedName, proposeWithPassword } from "./password_dialog.js";
import { nameField, newPasswordField } from "./password_fields.js";
import { networksField, networksLine, roleOf } from "./role_networks.js";
import { isSingle, state } from "./state.js";
import { field, propose } from "./tell.js";
import { naming } from "./verbatim.js";
import { ago, capital } from "./words.js";

/**
 * A row of GET /v1/accounts.
 * @typedef {object} Account
 * @property {string} name
 * @property {keyof typeof ROLES} role
 * @property {string | null} networks null: all
 * @property {string} author who changed it last
 * @property {string} put_at
 */

const ROLES = {
  read: "Read: looks at everything",
  operate: "Operate: also changes clients",
  admin: "Admin: changes everything",
};

/**
 * @param {string} chosen
 * @param {?string} networks
 */
function roleFields(chosen, networks = null) {
  const options = Object.entries(ROLES).map(([value, text]) => h("option", { value }, text));
  const role = h("select", { value: chosen }, options);
  return [field("Role", { name: "role" }, role), networksField(role, networks)];
}

/** @param {boolean} isFirst */
function add(isFirst) {
  const password = newPasswordField();
  proposeWithPassword({
    title: "Add an account",
    verb: "Add the account",
    says: ["The person can change the password after signing in."],
    fields: [nameField().row, password.row, ...roleFields(isFirst ? "admin" : "operate")],
    act: async ({ username, ...values }) => {
      const name = username.toLowerCase();
      const body = { name, ...roleOf(values), password: password.input.value };
      await ask("/v1/accounts", { method: "POST", body });
      return { told: naming`The account ${name} is added.` };
    },
  });
}

/** @param {Account} account */
function changeRole({ name, role, networks }) {
  propose({
    title: `Change the role of ${name}`,
    verb: "Change the role",
    says: ["The person has to sign in again."],
    fields: roleFields(role, networks),
    act: async (/** @type {{ role: string, networks: string }} */ values) => {
      const body = roleOf(values);
      const answer = await ask(`/v1/accounts/${name}`, { method: "PUT", body });
      const where = body.networks ? ` in ${body.networks}` : "";
      return withBackupNote(answer, naming`The account ${name} has the role ${body.role}${where}.`);
    },
  });
}

/** @param {Account} account */
function resetPassword({ name }) {
  const { input, row } = newPasswordField("New password");
  proposeWithPassword({
    title: `Reset the password of ${name}`,
    verb: "Reset the password",
    says: ["The old password stops working, and the person is signed out."],
    fields: [fixedName(name), row],
    act: async () => {
      const body = { password: input.value };
      const answer = await ask(`/v1/accounts/${name}`, { method: "PUT", body });
      return withBackupNote(answer, naming`The account ${name} has a new password.`);
    },
  });
}

/** @param {Account} account */
function remove({ name }) {
  propose({
    title: naming`Remove the account ${name}`,
    verb: "Remove the account",
    isGrave: true,
    says: ["The person is signed out everywhere. Tokens and accounts that they added stay."],
    act: async () => {
      const answer = await ask(`/v1/accounts/${name}`, { method: "DELETE" });
      return withBackupNote(answer, naming`The account ${name} is removed.`);
    },
  });
}

/** @param {Account} account */
function actions(account) {
  if (account.name === access.account) {
    return button("Change password", changeOwnPassword);
  }
  const all = { "Change role": changeRole, "Reset password": resetPassword, Remove: remove };
  return Object.entries(all).map(([words, action]) => h("button", {
    type: "button",
    class: "button",
    "aria-label": `${words}: ${account.name}`,
    onclick: () => action(account),
  }, words));
}

/** @param {Account} account */
function item(account) {
  return h("li", {},
    h("div", {},
      h("p", { class: "row" },
        h("b", { translate: "no" }, account.name),
        h("span", { class: "chip" }, capital(account.role)),
        account.name === access.account && h("span", { class: "chip" }, "You")),
      networksLine(account.networks),
      h("p", { class: "quiet" }, "Changed ", ago(account.put_at), naming` by ${account.author}.`)),
    state.status.majority && h("p", { class: "row" }, actions(account)));
}

export const every = 5000;

/** @param {{ majority: boolean }} status */
export const watch = (status) => status.majority;

/** @returns {Promise<{ accounts: Account[] | null }>} */
export async function load() {
  return may("admin") ? ask("/v1/accounts") : { accounts: null };
}

/** @param {Account[] | null} accounts */
function list(accounts) {
  if (!accounts) {
    return h("p", {}, "Only an admin manages accounts.");
  }
  if (accounts.length === 0) {
    return h("p", { class: "empty" }, "Nobody has an account yet.");
  }
  return h("ul", { class: "card tokens accounts" }, accounts.map(item));
}

/** @param {{ accounts: Account[] | null }} data null without the role admin */
export function render({ accounts }) {
  const { majority } = state.status;
  const lead = accessHead(
    ["These people can sign in",
      isSingle() ? ". " : " at every node, also while the others are down."],
    accounts && majority && button("Add an account", () => add(accounts.length === 0), "main"));
  return { title: "Accounts", content: [lead, list(accounts)] };
}
