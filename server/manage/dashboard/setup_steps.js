// Shows the steps of the set-up one at a time. All stay in the page, so they keep what was typed.

import { button, draw, h } from "./dom.js";

const STEP_KEY = "setup-step";

/** @type {{ title: string, section: HTMLElement }[]} */
let steps = [];
const list = h("ol");

/** @param {number} index */
function show(index) {
  sessionStorage.setItem(STEP_KEY, String(index));
  steps.forEach(({ section }, i) => section.toggleAttribute("hidden", i !== index));
  draw(list, steps.map(({ title }, i) => h("li", {}, h("button",
    { type: "button", "aria-current": i === index && "step", onclick: () => turnTo(title) },
    title))));
}

/** @param {string} title of a step */
export function turnTo(title) {
  const index = steps.findIndex((step) => step.title === title);
  show(index);
  steps[index].section.querySelector("h2").focus({ preventScroll: true });
  scrollTo(0, 0);
}

/**
 * Returns a form in which something was typed, and not saved yet.
 * @param {HTMLElement} place
 */
export const unsavedIn = (place) => [...place.querySelectorAll("form")].find((form) =>
  [...form.querySelectorAll("input")].some((input) => input.type !== "checkbox" && input.value));

export const forgetStep = () => sessionStorage.removeItem(STEP_KEY);

/**
 * Begins with the step that this tab has shown last.
 * @param {Record<string, unknown>} contents by their titles
 */
export function stepsOf(contents) {
  steps = Object.entries(contents).map(([title, content], i, all) => {
    const [next] = all[i + 1] ?? [];
    const goOn = () => {
      const form = unsavedIn(section); // turns the page itself, once it is saved
      return form ? form.requestSubmit() : turnTo(next);
    };
    const section = h("section", { class: "card task" }, h("h2", { tabindex: -1 }, title), content,
      next && h("p", { class: "row end onward" }, button("Next", goOn, "main")));
    return { title, section };
  });
  show(Math.min(Number(sessionStorage.getItem(STEP_KEY)) || 0, steps.length - 1));
  return [h("nav", { class: "way-points", "aria-label": "Steps" }, list),
    steps.map((step) => step.section)];
}
