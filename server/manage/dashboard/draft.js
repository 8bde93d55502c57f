// Keeps the draft in the browser until it is applied or discarded, whatever others apply meanwhile.

import { ask, ifMatch, may } from "./ask.js";
import { merge, withEndsOf, withLf } from "./diff.js";
import { state } from "./state.js";

const APPLY_PATIENCE_MS = 15 * 60 * 1000; // a busy node serves its clients first

// Holds `text`, made of `base`. `seen` is an earlier base, until the changes of others are read.
export const draft = { text: "", base: "", seen: null, collisions: [], live: null, isKept: true };

const storageKey = () => `leasehold-draft ${state.status.cluster}`;
export const isDraft = () => draft.text !== draft.base;

export function write(text) {
  draft.text = text;
  if (!isDraft()) Object.assign(draft, { text: withLf(draft.live.source), base: withLf(draft.live.source), seen: null, collisions: [] });
  if (!may("admin")) return;
  try {
    if (isDraft()) localStorage.setItem(storageKey(), JSON.stringify({ text, base: draft.base, seen: draft.seen }));
    else localStorage.removeItem(storageKey());
    draft.isKept = true;
  } catch {
    draft.isKept = !isDraft();
  }
}

// Lays the draft over the settings in force. It waits for a `winner` if both changed a line.
export function meet(live, winner) {
  const source = withLf(live.source);
  try {
    if (draft.isKept) Object.assign(draft, { text: "", base: "", seen: null }, may("admin") && JSON.parse(localStorage.getItem(storageKey())));
  } catch { /* a browser may refuse its storage */ }
  Object.assign(draft, { live, collisions: [] });
  if (!isDraft()) return Object.assign(draft, { text: source, base: source });
  if (draft.base === source) return draft;
  const { text, collisions } = merge(draft.base, draft.text, source, winner);
  if (collisions.length && !winner) return Object.assign(draft, { collisions });
  Object.assign(draft, { seen: winner ? null : draft.seen ?? draft.base, base: source });
  return write(text);
}

export const put = (body, query, version) => ask(`/v1/settings?${new URLSearchParams(query)}`,
  { method: "PUT", body, patienceMs: APPLY_PATIENCE_MS, headers: { "Content-Type": "application/yaml", ...(version >= 0 ? ifMatch(version) : { "If-Match": "*" }) } });
export const asFile = (text) => withEndsOf(draft.live.source, text);
export const tryOut = (text) => put(text, { "dry-run": "yes" });

addEventListener("beforeunload", (event) => draft.isKept || event.preventDefault());
