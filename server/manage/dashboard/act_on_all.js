// Changes all clients of a list at once. The node selects the rows, shows them in a dry run, and
// then changes those.

import { ask, ifMatch, mayChange } from "./ask.js";
import { at, button, h } from "./dom.js";
import { mindingFile, sendEdit } from "./in_settings.js";
import { act, ASKS, explain, field, propose } from "./tell.js";
import { doneWith } from "./undo.js";
import { verbatim } from "./verbatim.js";
import { count, plural, sentence } from "./words.js";

const SHOWN = 5;

/**
 * @typedef {object} Act
 * @property {string} route after /v1/machines:
 * @property {string} label
 * @property {string} purpose
 * @property {string} noun of what it changes
 * @property {string} verb
 * @property {string} done
 * @property {string} [promise] what a person must confirm
 * @property {boolean} [isFinal]
 */

/** @type {Act[]} */
const ACTS = [
  {
    route: "revoke", label: "Stop renewing", noun: "lease", verb: "Stop renewing",
    done: "Stopped renewing", isFinal: true,
    purpose: "Each client may use its address until its lease ends, and then needs another one.",
  },
  {
    route: "release", label: "Free their addresses", noun: "lease", verb: "End", done: "Ended",
    isFinal: true, promise: "These clients are gone",
    purpose: "The addresses are free at once. If a client still uses one, another may get it too.",
  },
  {
    route: "unreserve", label: "Remove their reservations", noun: "reservation", verb: "Remove",
    done: "Removed",
    purpose: "A client keeps its address only if that is in a pool which it may use.",
  },
  {
    route: "unblock", label: "Unblock them", noun: "block", verb: "Lift", done: "Lifted",
    purpose: "They get addresses again. A block of a MAC prefix stays.",
  },
];

/** @typedef {{address: ?string, client: ?string, name: ?string, network: ?string}} Hit */

/** @param {{selected: number, sample: Hit[]}} plan */
const hitsOf = ({ selected, sample }) => h("ul", { class: "plain-list first" },
  sample.slice(0, SHOWN).map((hit) => h("li", { class: "pair" },
    h("span", {}, verbatim(hit.name ?? hit.client)),
    h("small", {}, [hit.address, hit.network].filter(Boolean).join(" in ")))),
  selected > SHOWN && h("li", { class: "quiet" }, `and ${count(selected - SHOWN)} more`));

/**
 * @param {Act} one
 * @param {Record<string, string>} filter
 * @param {boolean} isAgain the list has changed since it was shown
 */
async function review(one, filter, isAgain = false) {
  const path = `machines:${one.route}?${new URLSearchParams(filter)}`
    + (one.isFinal ? "" : "&in-parts=yes");
  const body = one.promise ? { force: true } : undefined;
  // Whether to outdate a file of the settings, or to leave a queue behind, is asked
  // when the change is made.
  const asIfEdited = one.route === "unreserve" ? "&edit-settings=yes&force=yes" : "";
  const plan = await ask(`/v1/${path}&dry-run=yes${asIfEdited}`, { method: "POST", body });
  if (plan.selected === 0) {
    return doneWith(`These clients have no ${one.noun} that this would change.`, plan);
  }
  propose({
    title: `${one.verb} ${plural(plan.selected, one.noun)}`,
    verb: one.verb,
    isGrave: true,
    says: [isAgain && "The list has changed meanwhile, so nothing was done. It now has these:",
      hitsOf(plan), ...plan.effect?.map(sentence) ?? [one.purpose],
      one.isFinal && "This cannot be undone.",
      plan.parts > 1 && `This takes ${count(plan.parts)} steps. If one fails, the Undo in Activity `
        + "takes back those before it."],
    fields: [one.promise && field(one.promise, { name: "sure", type: "checkbox", required: true })],
    act: mindingFile(async () => {
      try {
        const done = await sendEdit("POST", path, body, ifMatch(plan.etag));
        return doneWith(`${one.done} ${plural(done.changed, one.noun)}.`, done);
      } catch (/** @type {any} */ error) {
        if (error.status !== 412 || error.problem.changed) throw error;
        return review(one, filter, true);
      }
    }),
  });
  return ASKS;
}

/**
 * @param {Record<string, string>} list the parameters of GET /v1/machines
 * @param {number} total its clients, on all pages
 */
export function askToChangeAll(list, total) {
  const filter = { ...list };
  delete filter.sort;
  const start = (/** @type {Act} */ one) => {
    /** @type {HTMLDialogElement} */ (at("ask")).close();
    act(() => review(one, filter));
  };
  const offered = ACTS.filter((one) => one.route !== "unblock" || mayChange("operate"));
  explain(`Change all ${plural(total, "client")} of this list`,
    ...offered.map((one) => h("div", {}, button(one.label, () => start(one)),
      h("p", { class: "quiet" }, one.purpose))));
}
