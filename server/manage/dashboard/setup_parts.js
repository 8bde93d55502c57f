// What the screens of the set-up page are made of.

import { at, draw, h, icon } from "./dom.js";
import { ask, Refused } from "./ask.js";
import { busyWith } from "./busy.js";
import { changed } from "./state.js";
import { whyNot } from "./tell.js";
import { sentence } from "./words.js";

const STEP_PATIENCE_MS = 310000;
const UPLOAD_MAX_MB = 20;

/**
 * @typedef {object} Upload
 * @property {string} name
 * @property {string} content in base64
 * @property {string} [columns] of a table, as a person has chosen them
 */

export const VERBATIM = { autocapitalize: "none", autocorrect: "off", spellcheck: "false" };

/** @param {number} ms */
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** @param {string} name */
export function step(name, body = {}) {
  return ask(`/v1/setup/${name}`, { method: "POST", body, patienceMs: STEP_PATIENCE_MS })
    .catch((error) => {
      if (error instanceof Refused) {
        changed(); // asks for the code or the password again
      }
      throw error;
    });
}

/**
 * Replaces the page.
 * @param {string} title
 * @param {unknown} lead
 * @param {...unknown} content
 */
export function screen(title, lead, ...content) {
  const squares = Array.from({ length: 6 }, () => h("i"));
  const mark = h("span", { class: "mark large", "aria-hidden": "true" }, squares);
  document.title = title;
  at("content").replaceChildren(h("div", { class: "screen" },
    h("header", { class: "lead" }, mark, h("h1", {}, title), h("p", {}, lead)), content));
  at("content").focus({ preventScroll: true });
  scrollTo(0, 0);
}

/** @type {(words: unknown) => HTMLElement} */
export const settled = (words) => h("p", { class: "settled" }, icon("good"), h("span", {}, words));

/** @type {(title: string, words: unknown) => HTMLElement} */
export const warning = (title, words) =>
  h("div", { class: "verdict" }, h("strong", {}, title), h("p", {}, words));

/** @type {(title: string, words: string, show: () => void) => HTMLElement} */
export const way = (title, words, show) => h("div", { class: "card way" },
  h("button", { onclick: show }, title), h("p", { class: "quiet" }, words), icon("next"));

/** @type {(title: string, ...content: unknown[]) => HTMLElement} */
export const folded = (title, ...content) =>
  h("details", {}, h("summary", {}, title), h("div", { class: "stack" }, content));

/** @param {{ title: string, text: string }[]} warnings of a step */
export const warningsOf = (warnings) =>
  warnings.map(({ title, text }) => warning(title, sentence(text)));

/**
 * What a step has printed.
 * @param {string[]} lines
 */
export function report(lines = []) {
  const box = { class: "report", tabindex: 0, role: "group", "aria-label": "Report" };
  return lines.length > 0 && h("div", box, lines.map((line) => h("p", {}, line)));
}

/** @param {any} error */
export const refusalOf = (error) =>
  [report(error.problem?.report), h("p", { class: "refusal" }, whyNot(error))];

/** @param {HTMLElement} place */
export const revealRefusal = (place) =>
  place.querySelector(".refusal")?.scrollIntoView({ block: "nearest" });

/**
 * A form that says what it is doing, and keeps its input if that fails.
 * @param {{ verb: string, doing: string, work: () => Promise<unknown>, beside?: unknown }} what
 * @param {...unknown} fields
 * @returns {HTMLFormElement}
 */
export function form({ verb, doing, work, beside }, ...fields) {
  const refusal = h("div", { class: "stack", role: "alert" });
  const progress = h("p", { class: "quiet", role: "status" });
  const main = h("button", { class: "button main" }, verb);
  /** @param {Event} event */
  const submit = async (event) => {
    event.preventDefault();
    main.disabled = true;
    draw(refusal);
    draw(progress, doing);
    await work().catch((error) => draw(refusal, refusalOf(error)));
    draw(progress);
    main.disabled = false;
    revealRefusal(refusal);
  };
  return h("form", { method: "post", onsubmit: (/** @type {Event} */ e) => busyWith(submit(e)) },
    fields, refusal, h("p", { class: "row" }, main, beside), progress);
}

/**
 * Reads the bytes, because only the node can tell their encoding.
 * @param {File} file
 * @returns {Promise<Upload>}
 */
export function readUpload(file) {
  return new Promise((resolve, reject) => {
    if (file.size > UPLOAD_MAX_MB * 1024 * 1024) {
      throw new Error(`the file ${file.name} is above ${UPLOAD_MAX_MB} MB; use the command line`);
    }
    const reader = new FileReader();
    reader.onload = () => {
      resolve({ name: file.name, content: String(reader.result).split(",")[1] ?? "" });
    };
    reader.onerror = () => reject(new Error(`the file ${file.name} cannot be read`));
    reader.readAsDataURL(file);
  });
}

/** Until the switch-over, the dashboard has only this address. */
export const DASHBOARD_PATH = "/dashboard/dashboard.html";

export function openDashboard() {
  history.replaceState(null, "", "/");
  location.reload();
}
