// Shows why the node calls a change of reservations or blocks harmful, and asks for a yes.

import { h } from "./dom.js";
import { askAboutQueues } from "./queues.js";
import { ASKS, propose } from "./tell.js";
import { prose, sentence } from "./words.js";

/** @typedef {{ kind: string, text: string }} Harm */

/** @param {Harm[]} harms */
export const harmLines = (harms) =>
  harms.map(({ text }) => h("p", { class: "alarm" }, prose(sentence(text))));

/**
 * @param {Harm[]} harms
 * @param {() => Promise<any>} act makes the change
 */
export function askAboutHarms(harms, act) {
  if (harms.every(({ kind }) => kind === "queue-left-behind")) {
    return askAboutQueues(harms, act);
  }
  propose({
    title: "This change is harmful",
    says: harmLines(harms),
    verb: "Make the change",
    isGrave: true,
    act,
  });
  return ASKS;
}
