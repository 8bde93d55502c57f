// Puts a removed reservation back, from its entry in Activity.

import { mayChangeIn } from "./ask.js";
import { button } from "./dom.js";
import { mindingFile, sendEdit } from "./in_settings.js";
import { act } from "./tell.js";
import { doneWith } from "./undo.js";

/**
 * @typedef {object} Entry of GET /v1/activity
 * @property {string} kind
 * @property {?string} address
 * @property {?string} hw_address
 * @property {?string} network
 * @property {object} [reservation] that was removed
 */

/** @param {Entry} e */
const isOfReservation = (e) => /^(reserved|reservation-(changed|removed))$/.test(e.kind);

/** @type {(a: Entry, b: Entry) => boolean} */
const isAlike = (a, b) => a.hw_address === b.hw_address && a.network === b.network
  && (Boolean(a.hw_address) || a.address === b.address);

/**
 * Returns whether the client of an entry has lost its reservation since, and so may be unknown.
 * @param {Entry} e
 * @param {Entry[]} entries the newest first
 */
export const isRemoved = (e, entries) => isOfReservation(e)
  && Boolean(entries.find((o) => isOfReservation(o) && o.hw_address === e.hw_address).reservation);

/** @type {(e: Entry, entries: Entry[]) => boolean} it is a removal, and the last word on that */
export const canPutBack = (e, entries) => Boolean(e.reservation)
  && entries.find((other) => isOfReservation(other) && isAlike(other, e)) === e;

/** @param {Entry} removal */
export const putBackButton = (removal) => mayChangeIn(removal.network)
  && button("Put back", () => act(mindingFile(async () => {
    const done = await sendEdit("POST", "reservations", removal.reservation);
    return doneWith("The reservation is back.", done);
  })), "plain");
