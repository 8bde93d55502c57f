// Reverts the settings, reservations, blocks and labels to those of a backup, after a review.

import { ask, ifMatch, mayChange } from "./ask.js";
import { button, h } from "./dom.js";
import { review } from "./review.js";
import { state } from "./state.js";
import { act, ASKS, explain, field, propose } from "./tell.js";
import { capital, count, exact, plural, sentence } from "./words.js";

/**
 * @typedef {object} Change
 * @property {string} action
 * @property {string} kind
 * @property {Record<string, unknown> | null} current
 * @property {Record<string, unknown> | null} backup
 * @property {string | null} reason
 */

/**
 * The response of POST /v1/snapshot:revert.
 * @typedef {object} Plan
 * @property {number} plan
 * @property {string} cluster
 * @property {boolean} foreign
 * @property {string} saved_at
 * @property {string | null} settings
 * @property {{harms: unknown[]}} review
 * @property {Record<string, number>} counts
 * @property {Change[]} changes
 */

const PATIENCE_MS = 15 * 60 * 1000;
const HEADINGS = {
  skip: "Cannot come back",
  remove: "Will be removed",
  change: "Will change",
  add: "Will come back",
};
const OBVIOUS = new Set(["address", "hw-address", "hostname", "comment", "label"]);

/** @param {unknown} value */
const textOf = (value) => (typeof value === "object" ? JSON.stringify(value) : `${value ?? "-"}`);

/** @param {Change} change */
function item({ kind, current, backup, reason }) {
  const parts = Object.keys({ ...backup, ...current }).map((key) => {
    const from = textOf((current ?? backup)?.[key]);
    const to = textOf((backup ?? current)?.[key]);
    return [!OBVIOUS.has(key) && `${key} `, from === to ? to : h("b", {}, `${from} \u2192 ${to}`)];
  });
  return h("li", {},
    h("span", { class: "quiet" }, `${capital(kind)} `),
    h("span", { translate: "no" }, parts.map((part, i) => [i > 0 && ", ", part])),
    reason && h("p", { class: "alarm" }, sentence(reason)));
}

/** @param {Plan} plan */
function lists({ counts, changes }) {
  return Object.entries(HEADINGS).map(([action, heading]) => {
    const listed = changes.filter((change) => change.action === action);
    const more = counts[action] - listed.length;
    return listed.length > 0 && h("section", { class: "review" },
      h("h3", {}, `${heading}: ${count(counts[action])}`),
      h("div", { class: "many", tabindex: 0, role: "group", "aria-label": heading },
        h("ul", { class: "plain-list" },
          listed.map(item), more > 0 && h("li", {}, `and ${count(more)} more`))));
  });
}

/** @param {Plan} plan */
function origin({ cluster, foreign, saved_at: at }) {
  return [
    h("p", { tabindex: -1, autofocus: true },
      "The backup is of ", h("b", {}, exact(at)), ". Leases, accounts and tokens stay."),
    cluster !== state.status.cluster && h("p", { class: "alarm" },
      "It is of another cluster: ", h("span", { translate: "no" }, cluster), "."),
    cluster === state.status.cluster && foreign && h("p", { class: "alarm" },
      "It is of another cluster of the same name, or older than the restore of this one."),
  ];
}

/**
 * @param {string} path
 * @param {Blob} [body]
 */
async function reviewRevert(path, body) {
  const how = { method: "POST", body, patienceMs: PATIENCE_MS };
  /** @type {Plan} */
  const plan = await ask(`${path}?dry-run=yes`, how);
  const { add, change, remove, skip } = plan.counts;
  if (plan.settings === null && add + change + remove === 0) {
    explain("Nothing to revert", origin(plan), lists(plan), skip === 0
      && h("p", {}, "Its settings, reservations, blocks and labels are those of today."));
    return;
  }
  const apply = async () => {
    const query = plan.review.harms.length > 0 ? "?force=yes" : "";
    const { counts } = await ask(path + query, { ...how, headers: ifMatch(plan.plan) });
    const rest = ` ${plural(counts.skip, "entry", "entries")} could not come back.`;
    return { told: `Reverted to the backup of ${exact(plan.saved_at)}.${counts.skip ? rest : ""}` };
  };
  const live = await ask("/v1/settings");
  await review(plan.settings ?? live.source, {
    title: "Revert",
    done: null,
    live,
    forecast: plan.review,
    show: ({ title, says = [], fields = [], isGrave }) => propose({
      title,
      says: [...origin(plan), ...says],
      fields: [lists(plan), h("h3", {}, "Settings"), fields[0]],
      verb: "Revert",
      isGrave: isGrave || remove > 0,
      act: apply,
    }),
  });
}

/** @param {string} name of a daily backup */
export function revertButton(name) {
  return mayChange("admin") && h("button", {
    type: "button",
    class: "button",
    "aria-label": `Revert: ${name}`,
    onclick: () => act(() => reviewRevert(`/v1/backups/${name}:revert`)),
  }, "Revert");
}

function askForFile() {
  const input = h("input", { type: "file", required: true });
  propose({
    title: "Revert to a file",
    fields: [field("Backup", { name: "backup" }, input)],
    verb: "Review",
    async act() {
      await reviewRevert("/v1/snapshot:revert", input.files[0]);
      return ASKS;
    },
  });
}

export function revertSection() {
  return mayChange("admin") && h("section", {},
    h("h2", { class: "label" }, "Undo a mistake"),
    h("div", { class: "stack" },
      h("p", {}, "Revert brings back the settings, reservations, blocks and labels of a backup. "
        + "You see first what would change. Leases stay, and no node stops."),
      h("p", { class: "row" }, button("Revert to a file", askForFile))));
}
