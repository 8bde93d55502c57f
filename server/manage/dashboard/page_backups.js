// Lists the daily backups of this node for download, and says how to restore one.

import { ask, may } from "./ask.js";
import { download } from "./backup.js";
import { h } from "./dom.js";
import { revertButton, revertSection } from "./revert.js";
import { ago, count, exact } from "./words.js";

/**
 * A row of GET /v1/backups.
 * @typedef {object} Backup
 * @property {string} name
 * @property {string} saved_at
 * @property {number} bytes
 */

const RESTORE_STEPS = [
  "Download the backup first, because the next step deletes it.",
  "Stop every node, and empty its data directory. In a container, that is its volume.",
  "Start one node, open the link in its log, and choose the backup on its set-up page.",
];

export const every = 5000;

/** @returns {Promise<{ backups: Backup[] | null }>} */
export async function load() {
  return may("admin") ? ask("/v1/backups") : { backups: null };
}

/** @param {Backup} backup */
function item({ name, saved_at: at, bytes }) {
  return h("li", {},
    h("div", {},
      h("p", {}, h("b", {}, exact(at))),
      h("p", { class: "quiet" }, "Made ", ago(at), `, ${count(Math.ceil(bytes / 1000))} kB.`)),
    h("p", { class: "row" }, revertButton(name), h("button", {
      type: "button",
      class: "button",
      "aria-label": `Download: ${name}`,
      onclick: () => download(`/v1/backups/${name}`, name),
    }, "Download")));
}

/** @param {Backup[] | null} backups */
function list(backups) {
  if (!backups) {
    return h("p", {}, "Only an admin downloads backups.");
  }
  if (backups.length === 0) {
    return h("p", { class: "empty" }, "The first one is made when this node has run for an hour.");
  }
  return h("ul", { class: "card tokens accounts" }, backups.map(item));
}

/** @param {{ backups: Backup[] | null }} data null without the role admin */
export function render({ backups }) {
  const lead = h("header", { class: "lead" },
    h("h1", {}, "Daily backups"),
    h("p", {}, "This node keeps those of the last week, as far as its disk has room. They are "
      + "lost with that disk, so download one now and then, and keep it private."));
  const restore = h("section", {},
    h("h2", { class: "label" }, "Restore a backup"),
    h("p", {}, "Leases and settings go back to that day. Accounts, tokens and receivers come "
      + "back if the backup has a passphrase. Clients get no answer in between."),
    h("ol", { class: "steps" }, RESTORE_STEPS.map((step) => h("li", {}, step))));
  return { title: "Daily backups", content: [lead, list(backups), revertSection(), restore] };
}
