// Holds what all pages know: the status of the node, and which page is open.

import { busyWith } from "./busy.js";

export const state = { status: null, isGone: false };
export const frame = {}; // dashboard.js puts its functions here, so that no page imports it

export const isSingle = () => state.status?.members.length === 1 && state.status.former_members.length === 0 && !state.status.lacks_partner;
export const changed = () => busyWith(frame.refresh(true));
export const redraw = () => frame.redraw();
export const go = (hash) => { location.hash = hash; };
export const keep = (hash) => history.replaceState(null, "", `#${hash}`);

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function where() {
  const [, path, query] = location.hash.match(/^#?([^?]*)\??(.*)/);
  const [name, ...rest] = path.split("/").map(decoded);
  return { name, rest, query: Object.fromEntries(new URLSearchParams(query)) };
}
