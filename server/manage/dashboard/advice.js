// Shows the steps of an alert. Where a terminal gets the command of a job, a page names its button.

import { h, link } from "./dom.js";
import { mayGoOn, off, offBefore } from "./off.js";
import { isBarred } from "./old_data.js";
import { isSingle } from "./state.js";
import { prose } from "./words.js";

/**
 * A row of server/manage/admin/status/jobs.def, as the node has worded it for a step.
 * @typedef {object} Job
 * @property {number} step
 * @property {string} name
 * @property {number} node
 * @property {string} text
 * @property {?string} label
 * @property {string} page
 *
 * @typedef {{steps?: string[], jobs?: Job[]}} Advice
 */

/** The name of the page that lists the nodes. */
export const nodesTitle = () => (isSingle() ? "Node" : "Cluster");

/** @type {Record<string, string>} */
const TITLES = {
  activity: "Activity",
  backups: "Backups",
  lists: "Address lists",
  machines: "Clients",
  names: "DNS",
  networks: "Networks",
  receivers: "Notifications",
  settings: "Settings",
};

/**
 * @param {Advice} alert
 * @param {number} index of the step
 * @param {(job: Job) => boolean} [isBeside] whether a button beside the step leads to its job
 */
export function stepOf({ steps, jobs }, index, isBeside) {
  const job = jobs?.find(({ step }) => step === index);
  if (!job) {
    return prose(steps[index]);
  }
  const labels = [offBefore(job) !== null && off.label(offBefore(job)), job.label].filter(Boolean);
  const presses = labels.map((label) => `\u201c${label}\u201d`).join(" and then ");
  const way = [job.label ? `: press ${presses} under ` : ": open ",
    link(TITLES[job.page] ?? nodesTitle(), job.page)];
  return [prose(job.text), !isBeside?.(job) && way, "."];
}

/**
 * Returns whether a step has no button: its job is barred, or it asks for a recovery, which the
 * confirmation that the others are off does.
 * @type {(alert: Advice, index: number) => boolean}
 */
const isCovered = ({ jobs }, index) => jobs?.some((job) =>
  job.step === index && (isBarred(job) || (job.name === "recover" && mayGoOn())));

/**
 * @param {Advice} alert
 * @param {number} [from] the index of the first step to show
 */
export const stepsList = (alert, from = 0) => h("ol", { class: "steps" },
  alert.steps.map((_, i) => i >= from && !isCovered(alert, i) && h("li", {}, stepOf(alert, i))));
