// Runs the set-up page: asks the node how far it is, and shows the screen for that.

import { at, button, draw } from "./dom.js";
import { ask, learnRole, may, Refused } from "./ask.js";
import { changed, frame, state } from "./state.js";
import { resumeJob } from "./jobs.js";
import * as enter from "./page_enter.js";
import { leadToSetup, noteSessionEnd } from "./session_end.js";
import { askForCode, offerWays } from "./setup_begin.js";
import { showProgress, showTasks } from "./setup_finish.js";
import { DASHBOARD_PATH, openDashboard, screen } from "./setup_parts.js";

const PERIOD_MS = 2000;

let shown = "";

/**
 * Draws a screen only once, so that it keeps what was typed.
 * @param {string} name
 * @param {() => unknown} show
 */
function turnTo(name, show) {
  const isNew = shown !== name;
  shown = name;
  return isNew && show();
}

async function follow() {
  state.status = await ask("/v1/status");
  showProgress();
  resumeJob();
}

async function goOn() {
  const { stage, admitted, stopped } = await ask("/v1/setup");
  if (stage === "waiting") {
    return admitted ? turnTo("ways", offerWays) : turnTo("code", () => askForCode(stopped));
  }
  if (stage === "done") {
    return shown !== "tasks" && openDashboard(); // the last task has a screen of its own
  }
  if (shown !== "tasks") {
    await enter.arrive();
  }
  await learnRole();
  if (!may("admin")) {
    return location.assign(DASHBOARD_PATH);
  }
  await follow();
  return turnTo("tasks", showTasks);
}

function showAbsence() {
  screen("This node does not answer", "See that it runs, and try again. You lose nothing.",
    button("Try again", () => location.reload(), "main"));
}

function showSignIn() {
  noteSessionEnd();
  leadToSetup();
  document.querySelector("dialog").close();
  draw(at("content"), enter.render().content);
}

/** @param {unknown} error */
function showTrouble(error) {
  if (error instanceof Refused) {
    turnTo("sign-in", showSignIn);
  } else if (shown !== "tasks") {
    turnTo("absent", showAbsence);
  }
}

Object.assign(frame, { refresh: () => goOn().catch(showTrouble), redraw: showProgress });
setInterval(() => shown === "tasks" && follow().catch(showTrouble), PERIOD_MS);
addEventListener("hashchange", () => (shown === "code" ? askForCode() : changed()));
changed();
