// Saves what a report of a problem needs. A tab cannot open these routes by itself, because only
// the dashboard's scripts send the key of the session.

import { ask } from "./ask.js";
import { download } from "./csv.js";
import { button } from "./dom.js";
import { act } from "./tell.js";

async function save() {
  const status = await ask("/v1/status");
  // The status is needed most when the database does not answer.
  const activity = await ask("/v1/activity?limit=1000").catch(({ message }) => ({ message }));
  const text = JSON.stringify({ status, activity }, null, 1);
  return download(`leasehold-node-${status.node}.json`, [text], "application/json");
}

export const reportButton = () => button("Save the status", () => act(save));
