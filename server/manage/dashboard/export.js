// Offers the files of the page Clients. import.js reads the CSV of reservations back without loss.

import { ask } from "./ask.js";
import { download, save } from "./csv.js";
import { at, button, h } from "./dom.js";
import { askForCharset } from "./router_charset.js";
import { forSpreadsheet } from "./spreadsheet.js";
import { act, explain } from "./tell.js";

/** @returns {Promise<{told: string}>} */
async function saveAll() {
  const pages = [];
  const query = new URLSearchParams({ spreadsheet: "yes" });
  do {
    const { csv, next } = await ask(`/v1/reservations:export?${query}`);
    pages.push(csv);
    query.set("after", next ?? "");
  } while (query.get("after"));
  return download("reservations.csv", forSpreadsheet(pages));
}

/**
 * @param {string} [charset] of the router
 * @returns {Promise<{told: string}>}
 */
async function saveScript(charset) {
  const query = new URLSearchParams({ rsc: "yes", ...charset && { charset } });
  /** @type {{ rsc: string, notes: string }} */
  const { rsc, notes } = await ask(`/v1/reservations:export?${query}`);
  const { told } = download("static.rsc", [rsc, notes.replace(/^(?=.)/gm, "# ")], "text/x-rsc");
  return { told: notes ? `${told} Its last lines say what RouterOS cannot take over.` : told };
}

async function saveScriptOrAsk() {
  try {
    return await saveScript();
  } catch (error) {
    if (!error.problem?.charsets) throw error;
    return askForCharset(error.problem.charsets, "Download", saveScript);
  }
}

/**
 * @param {string} label
 * @param {string} purpose
 * @param {() => Promise<unknown>} work
 */
function choice(label, purpose, work) {
  const start = () => {
    /** @type {HTMLDialogElement} */ (at("ask")).close();
    act(work);
  };
  return h("div", {}, button(label, start), h("p", { class: "quiet" }, purpose));
}

/**
 * @param {{search: string, network?: string, tag?: string}} filter of the list
 */
export function askToExport(filter) {
  const { search, network, tag } = filter;
  const leases = { ...search && { search }, ...network && { network }, ...tag && { tag } };
  const which = search || network || tag ? " that this selection finds" : "";
  explain("Export a file",
    choice("This list", "A row for each of its clients.", () => save("machines", filter)),
    choice("All reservations", "With all their fields, to edit and import again.", saveAll),
    choice("Leases", `A row for each lease${which}, with its times.`,
      () => save("leases", leases)),
    choice("Script for RouterOS", "The reservations as static leases, for the way back.",
      saveScriptOrAsk));
}
