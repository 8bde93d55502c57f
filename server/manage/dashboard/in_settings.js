// Changes reservations and blocks wherever they are stored. For those in the settings, the node
// edits the text, which takes an administrator, and outdates a file that they are kept in.

import { access, ask, ifMatch, may, mayChange, mayChangeIn } from "./ask.js";
import { h } from "./dom.js";
import { askAboutHarms } from "./harms.js";
import { ASKS, propose } from "./tell.js";
import { verbatim } from "./verbatim.js";

const PATIENCE_MS = 120000; // for the largest change on a router
let mayOutdateFile = false; // the answers for the present action
let acceptsHarm = false;

/** @param {{origin?: string, network?: ?string}} one a reservation or block */
export const mayEdit = (one) =>
  (one.origin === "file" ? mayChange("admin") : mayChangeIn(one.network));

/**
 * Stands in the place of the buttons that an operator lacks.
 * @param {string} verb
 */
export const onlyAdmin = (verb) => may("operate") && !may("admin")
  && h("small", {},
    `${access.networks ? "Your role cannot" : "Only an administrator can"} ${verb}.`);

/** @type {(method: string, path: string, body?: object, headers?: object) => Promise<any>} */
export const sendEdit = (method, path, body, headers) => {
  const mayHarm = /^(reservations|machines:unreserve|undo)/.test(path)
    || (method === "PUT" && path.startsWith("blocks/"));
  const flags = [mayOutdateFile && "edit-settings=yes", acceptsHarm && mayHarm && "force=yes"]
    .filter(Boolean).join("&");
  const query = flags && `${path.includes("?") ? "&" : "?"}${flags}`;
  return ask(`/v1/${path}${query}`, { method, body, headers, patienceMs: PATIENCE_MS });
};

/**
 * Gives a reservation a tag, or takes it away. One that then says nothing is removed.
 * @param {string} id
 * @param {string} tag
 * @param {boolean} isWanted
 */
export async function setTag(id, tag, isWanted) {
  const path = `reservations/${id}`;
  const { reservation, version } = await ask(`/v1/${path}`);
  /** @type {{ tags?: string[] }} */
  const { tags = [], ...rest } = reservation;
  const now = isWanted ? [...new Set([...tags, tag])] : tags.filter((other) => other !== tag);
  const body = now.length ? { ...rest, tags: now } : rest;
  const isEmpty = Object.keys(body).every((key) => /^(hw-address|hw-type|subnet)$/.test(key));
  return sendEdit(isEmpty ? "DELETE" : "PUT", path, isEmpty ? undefined : body, ifMatch(version));
}

/**
 * @param {(values?: any) => Promise<any>} work
 * @param {any} values
 * @returns {Promise<any>}
 */
async function attempt(work, values) {
  try {
    return await work(values);
  } catch (error) {
    if (error.problem?.harms && !acceptsHarm) {
      return askAboutHarms(error.problem.harms, () => {
        acceptsHarm = true;
        return attempt(work, values);
      });
    }
    if (!error.problem?.settings_file || mayOutdateFile) {
      throw error;
    }
    propose({
      title: "The settings are kept in a file",
      says: [
        ["This change makes ", verbatim(error.problem.settings_file), " outdated."],
        "Make it in that file too, or applying the file will undo it.",
      ],
      verb: "Change them here",
      act() {
        mayOutdateFile = true;
        return attempt(work, values);
      },
    });
    return ASKS;
  }
}

/**
 * Wraps an action that calls sendEdit(), so that it asks before it outdates a file, or does
 * harm.
 * @param {(values?: any) => Promise<any>} work
 * @returns {(values?: any) => Promise<any>}
 */
export const mindingFile = (work) => (values) => {
  mayOutdateFile = acceptsHarm = false;
  return attempt(work, values);
};
