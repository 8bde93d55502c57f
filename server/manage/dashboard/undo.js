// Tells what the node has answered to a change, and asks for its Undo. The cluster keeps what that
// puts back, and refuses it if somebody has changed the same things since.

import { ask, mayChange, mayChangeIn, mayChangeSome } from "./ask.js";
import { button, h } from "./dom.js";
import { mindingFile, sendEdit } from "./in_settings.js";
import { takeBack } from "./tell.js";
import { prose, sentence } from "./words.js";

/**
 * The answer to a change.
 * @typedef {{undo?: object[], note?: string}} Done
 */

/** @param {Done[]} answers */
const stepsOf = (answers) => answers.flatMap((done) => done.undo ?? []);

/**
 * Returns a function that takes back these changes, or null if they have changed nothing.
 * @param {Done[]} answers the oldest first
 * @returns {?(() => Promise<symbol | object>)}
 */
function undoOf(answers) {
  const undo = stepsOf(answers);
  const send = () => sendEdit("POST", "undo", { undo }).then(() => ({ told: "Undone." }));
  return undo.length > 0 ? mindingFile(send) : null;
}

/**
 * An entry of GET /v1/activity.
 * @typedef {{change?: number, undone?: boolean, undo_role?: string, summary?: boolean,
 *   as_rows?: boolean, network: ?string}} Entry
 */

/**
 * Returns the Undo of a row of Activity, if this person may use it.
 * @param {Entry} entry
 */
export function undoButton({ change, undone, undo_role: role, summary, as_rows, network }) {
  if (undone) return h("small", {}, "Undone");
  // Whether a change of many rows stays within a role's networks, only the node knows.
  const isOwn = role === "operate" && (summary ? mayChangeSome() : mayChangeIn(network));
  const undo = undoOf([{ undo: [{ change, as_rows }] }]);
  return Boolean(role) && (isOwn || mayChange(role))
    && Object.assign(button("Undo", () => takeBack(undo), "plain"), { title: `Change ${change}` });
}

/**
 * Returns the result of an action, for act() and propose(): the words, the node's warnings, and the
 * Undo.
 * @param {any} told
 * @param {...Done} answers
 */
export function doneWith(told, ...answers) {
  const notes = new Set(answers.map((done) => done.note).filter(Boolean));
  const warnings = [...notes].map((note) => prose(` ${sentence(note)}`));
  return { told: [told, warnings], undo: undoOf(answers) };
}

/**
 * Makes one change for each item, and returns the answers. A failure undoes those before it.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => Promise<Done>} change
 */
export async function changeEach(items, change) {
  const answers = [];
  try {
    for (const item of items) {
      answers.push(await change(item));
    }
  } catch (error) {
    const undo = stepsOf(answers);
    if (undo.length > 0) await ask("/v1/undo?force=yes", { method: "POST", body: { undo } });
    throw error;
  }
  return answers;
}
