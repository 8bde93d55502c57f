// The screens of a waiting server: its code, and the three ways to become a node.

import { button, draw, h, nodeLink } from "./dom.js";
import { ask } from "./ask.js";
import { nameField, newPasswordField } from "./password_fields.js";
import {
  folded, form, openDashboard, pause, readUpload, screen, step, VERBATIM, warning, warningsOf, way,
} from "./setup_parts.js";
import { ownerOfPassword, secretsConsent, showRestored } from "./setup_restored.js";
import { backupChoice, showTrouble } from "./setup_trouble.js";
import { changed } from "./state.js";
import { field } from "./tell.js";

const POLL_MS = 300;
const START_PATIENCE_MS = 45000;
const LOGS = {
  Debian: "journalctl -u leasehold",
  Docker: "docker compose logs",
  RouterOS: "/log/print",
};

/**
 * @type {{ cluster: string, warnings: { title: string, text: string }[], in_memory?: boolean,
 *   links: { interface: string, address: string, leased: boolean }[],
 *   trouble?: import("./setup_trouble.js").Trouble }}
 */
let host = { cluster: "", warnings: [], links: [] };

/** A code in the link is taken out of the address, so that no history keeps it. */
export function askForCode(isStopped = false) {
  const value = new URLSearchParams(location.hash.slice(1)).get("code");
  const input = h("input", { value, required: true, autocomplete: "off", ...VERBATIM });
  const work = async () => {
    await ask("/v1/setup:enter", { method: "POST", body: { code: input.value } });
    await changed();
  };
  const door = form({ verb: "Continue", doing: "", work },
    field("Set-up code", { name: "code", placeholder: "XXXX-XXXX-XXXX" }, input));
  history.replaceState(null, "", "/");
  screen(isStopped ? "This node cannot serve" : "Welcome to Leasehold",
    "To show that this node is yours, enter the code from its log.",
    door,
    h("h2", { class: "label" }, "Look for the last line with code="),
    h("dl", { class: "facts" }, Object.entries(LOGS).map(([where, command]) =>
      [h("dt", {}, where), h("dd", {}, h("code", {}, command))])));
  input.focus();
  if (value) {
    door.requestSubmit();
  }
}

function showWays() {
  if (host.trouble) {
    const own = host.links.find((link) => link.address === location.hostname) ?? host.links[0];
    const show = { join: showJoin, restore: showRestore, found: showNew };
    showTrouble(host.trouble, own?.address ?? "", show);
    return;
  }
  screen("Set up Leasehold", "This DHCP server gives out no addresses yet.",
    warningsOf(host.warnings),
    way("Start with this node",
      "It is your first or only one. It can take over from your old server.", showNew),
    way("Join a cluster", "Another node runs already, and gives you a token.", showJoin),
    way("Restore a backup", "Bring back your settings and leases when no node is left.",
      showRestore));
}

export async function offerWays() {
  host = await step("host");
  showWays();
}

const back = () => button("Back", showWays);

/**
 * Waits while the server becomes a node, which closes its port for a moment.
 * @param {(door: { accounts: boolean }) => boolean} isReady
 */
async function awaitNode(isReady) {
  const end = performance.now() + START_PATIENCE_MS;
  while (performance.now() < end) {
    if (await ask("/v1/sign-in").then(isReady, () => false)) {
      return true;
    }
    await pause(POLL_MS);
  }
  return false;
}

/** @param {string} address */
function signInAt(address) {
  const url = `https://${address}:${location.port}`;
  return ["Sign in at ", nodeLink(url, url) ?? url,
    ". If it does not answer there, its log says why."];
}

/** @param {string} address */
const leaseWarning = (address) => host.links.some((link) => link.address === address && link.leased)
  && warning(`This host has ${address} from a DHCP server.`,
    "It loses the address when that server is off. Make it static first, and reload this page.");

/** On a RAM disk, a form is not sent until its visitor has accepted that. */
function memoryConsent() {
  const box = h("input", { type: "checkbox", required: true });
  return {
    rows: host.in_memory && [warningsOf(host.warnings),
      field("Go on, although a reboot erases this node", { name: "in_memory" }, box)],
    order: () => ({ in_memory: box.checked }),
  };
}

/** The fields that a new and a restored cluster share, and the step that takes them. */
function firstNode() {
  const name = nameField("admin");
  const password = newPasswordField();
  const consent = memoryConsent();
  const caution = h("div", { class: "stack" });
  const address = h("select", {}, host.links.map((link) => h("option",
    { value: link.address, selected: link.address === location.hostname },
    `${link.address} on ${link.interface}`)));
  address.onchange = () => draw(caution, leaseWarning(address.value));
  address.onchange();

  /**
   * Returns the result of the step, and where to sign in if that is not here.
   * @type {(how: string, more: object) => Promise<{ result: any, elsewhere?: unknown }>}
   */
  const begin = async (how, more) => {
    const body = { name: name.input.value.trim().toLowerCase(), password: password.input.value };
    const moves = address.value !== location.hostname
      && host.links.some((link) => link.address === location.hostname);
    const order = { ...body, ...more, ...consent.order(), address: address.value,
      now_ms: Date.now() };
    const result = await step(how, order);
    if (moves || !(await awaitNode((door) => door.accounts))) {
      return { result, elsewhere: signInAt(address.value) };
    }
    body.name = ownerOfPassword(result, body.name);
    if (body.name) { // if this fails, the next page asks for it
      await ask("/v1/session", { method: "POST", body }).catch(/** @returns {null} */ () => null);
    }
    return { result };
  };
  return {
    begin,
    password: password.input,
    name: name.row,
    account: [password.row, caution, consent.rows],
    address: field("Address of this node", { name: "address" }, address),
  };
}

function showNew() {
  const node = firstNode();
  const cluster = h("input", { value: host.cluster, ...VERBATIM });
  const work = async () => {
    const name = cluster.value.trim().toLowerCase();
    const { elsewhere } = await node.begin("found", { cluster: name });
    return elsewhere ? screen("The node is set up", elsewhere) : changed();
  };
  screen("Create your account", "You sign in with it here, and on any node that you add. Keep the "
    + "password safe: you also need it to restore a backup.",
    form({ verb: "Create the account", doing: "The node is starting...", work, beside: back() },
      node.name, node.account,
      folded("Name and address",
        field("Name of the DHCP service", { name: "cluster" }, cluster), node.address)));
  node.password.focus();
}

function showRestore() {
  const node = firstNode();
  const file = h("input", { type: "file", required: true });
  const force = h("input", { type: "checkbox" });
  const backup = backupChoice(host.trouble, field("Backup file", { name: "backup" }, file));
  const consent = secretsConsent();
  node.password.autocomplete = "current-password";
  const work = async () => {
    const daily = backup.daily();
    const files = daily ? [] : [await readUpload(file.files[0])];
    const order = { files, daily, force: force.checked, ...consent.order() };
    const { result, elsewhere } = await node.begin("restore", order).catch(consent.askAfter);
    showRestored(result, elsewhere ?? button("Open the dashboard", openDashboard, "main"));
  };
  const doing = "Looking for other DHCP servers, then restoring...";
  screen("Restore a backup",
    "Enter your password of the backup's day, or its passphrase if you had set one. If you have "
      + "neither, enter a new password: settings and leases come back without it.",
    form({ verb: "Restore and serve", doing, work, beside: back() },
      h("div", { class: "stack", onchange: consent.withdraw }, backup.rows), node.account,
      warning("This node serves at once.", "All nodes of the old cluster must stay off. It looks "
        + "for other servers first, but not for DHCPv6, and not behind relays."),
      folded("More options",
        h("p", {}, "If no account comes back, you get one with this name:"), node.name,
        node.address,
        field("Restore although another DHCP server answers", { name: "force" }, force)),
      consent.row));
}

function showJoin() {
  const token = h("input", { required: true, autocomplete: "off", ...VERBATIM });
  const address = h("input", { placeholder: "automatic", ...VERBATIM });
  const consent = memoryConsent();
  const work = async () => {
    await step("join",
      { token: token.value.trim(), address: address.value.trim(), ...consent.order() });
    if (await awaitNode(() => true)) {
      screen("This node is joining",
        "You can close this tab. The page that gave you the token says when the node is a member.",
        h("p", {}, button("Sign in here", openDashboard)));
    } else {
      screen("The cluster took the token", "But this node no longer answers at this address. "
        + "Look for it on the page that gave you the token, or read its log.");
    }
  };
  screen("Join a cluster",
    "On a node of the cluster, add a server or a witness. Paste the line that you get there.",
    form({ verb: "Join", doing: "Asking the cluster...", work, beside: back() },
      field("Join token", { name: "token" }, token), leaseWarning(location.hostname), consent.rows,
      folded("Behind NAT, or with published ports?",
        field("Address at which the others reach this node", { name: "address" }, address))));
  token.focus();
}
