// The page Backups: their passphrase, the daily ones of this node, and how to go back to one.

import { ask, may } from "./ask.js";
import { backupFacts, download, downloadNew, lastBackups } from "./backup.js";
import { missingRow, passphraseRow } from "./backup_passphrase.js";
import { button, h } from "./dom.js";
import { nodeName } from "./nodes.js";
import { revertButton, revertSection } from "./revert.js";
import { isSingle, state } from "./state.js";
import { ago, count, exact } from "./words.js";

/**
 * A row of GET /v1/backups.
 * @typedef {object} Backup
 * @property {string} name
 * @property {string} saved_at
 * @property {number} bytes
 */

const restoreSteps = () => [
  "Download the backup first, because the next step deletes it.",
  `Stop ${isSingle() ? "the" : "every"} node, and empty its data directory. In a container, that `
    + "is its volume.",
  `Start ${isSingle() ? "it" : "one node"}, open the link in its log, and choose the backup on its `
    + "set-up page.",
];

export const every = 5000;
export const watch = backupFacts;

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

/** @param {{ backups: Backup[] | null }} data null without the role admin */
export function render({ backups }) {
  const { status } = state;
  /** @type {(words: string, ...content: any[]) => HTMLElement} */
  const part = (words, ...content) => h("section", {}, h("h2", { class: "label" }, words), content);
  const lead = h("header", { class: "lead with-acts" },
    h("div", {},
      h("h1", {}, "Backups"),
      h("p", {}, "Daily backups stay on a node's disk for up to a week, and are lost with it. So "
        + "download one now and then, and keep it private.")),
    may("admin") && button("Download a backup", () => downloadNew(status.cluster), "main"));
  return { title: "Backups", content: [
    lead,
    h("div", { class: "tips" }, missingRow(status), passphraseRow(status)),
    part("Daily backups", lastBackups(status)),
    backups?.length > 0 && part(`Kept on ${nodeName(status.node)}`,
      h("ul", { class: "card tokens accounts" }, backups.map(item))),
    h("div", { class: "halves even" },
      revertSection(),
      part("Restore a backup", h("div", { class: "stack" },
        h("p", {}, "Leases and settings go back to that day. Accounts, tokens and receivers come "
          + "back with the passphrase. Clients get no answer in between."),
        h("ol", { class: "steps" }, restoreSteps().map((step) => h("li", {}, step)))))),
  ] };
}
