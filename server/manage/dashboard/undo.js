// Tells what the node has answered to a change, and sends back its Undo. The node works out what
// that is, and refuses it if somebody has changed the same things since.

import { ask } from "./ask.js";
import { prose, sentence } from "./words.js";

const PATIENCE_MS = 120000; // for the largest import on a router

/**
 * The answer to a change.
 * @typedef {{undo?: object[], note?: string}} Done
 */

/**
 * Returns a function that takes back these changes, or null if they have changed nothing.
 * @param {Done[]} answers the oldest first
 * @returns {?(() => Promise<Done>)}
 */
function undoOf(answers) {
  const undo = answers.flatMap((done) => done.undo ?? []);
  const how = { method: "POST", body: { undo }, patienceMs: PATIENCE_MS };
  return undo.length > 0 ? () => ask("/v1/undo", how) : null;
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
    await undoOf(answers)?.();
    throw error;
  }
  return answers;
}
