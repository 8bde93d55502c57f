// Keeps the page and the person in step. The page is `aria-busy` until it shows what was asked for,
// and is not drawn anew in the middle of a click.

import { at } from "./dom.js";

const PRESS_MAX_MS = 1000; // a press may end without a click, or outside the window

let pending = 0;
/** @type {?Promise<void>} */
let press = null;

/**
 * Marks the page as busy until the work has ended.
 * @template T
 * @param {Promise<T> | T} work
 * @returns {Promise<T>}
 */
export async function busyWith(work) {
  pending++;
  at("content").setAttribute("aria-busy", "true");
  try {
    return await work;
  } finally {
    pending--;
    at("content").setAttribute("aria-busy", String(pending > 0));
  }
}

/** Waits while a control is pressed. If it were replaced now, the browser would drop the click. */
export const afterClick = () => press;

/**
 * Like setTimeout(), but the page is busy until the work is done.
 * @param {() => unknown} work
 * @returns {() => void} cancels the work, unless it has begun
 */
export function later(work, ms = 0) {
  let isWanted = true;
  const pause = new Promise((resolve) => setTimeout(resolve, ms));
  busyWith(pause.then(afterClick).then(() => isWanted && work()));
  return () => {
    isWanted = false;
  };
}

addEventListener("pointerdown", ({ target }) => {
  if (target instanceof Element && target.closest("a, button, summary, [role=option]")) {
    press = new Promise((resolve) => {
      addEventListener("click", () => setTimeout(resolve), { capture: true, once: true });
      setTimeout(resolve, PRESS_MAX_MS);
    });
  }
});
