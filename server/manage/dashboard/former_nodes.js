// Shows the nodes that are no members, but still need a decision: those from before a recovery,
// and removed ones for which addresses stay held.

import { h, icon } from "./dom.js";
import { jobButtonsOfNode } from "./jobs.js";
import { nodeTitle } from "./nodes.js";
import { awaitedNodes } from "./off.js";
import { state } from "./state.js";

/** @returns {{ node: number, words: string, address?: string }[]} */
function list() {
  /** @type {{ node: number, address: string }[]} */
  const formers = state.status.former_members;
  const removed = awaitedNodes()
    .filter((n) => n.removed && !formers.some((m) => m.node === n.node));
  return [
    ...formers.map((m) => ({ ...m, words: "No member since the recovery" })),
    ...removed.map(({ node }) => ({ node, words: "Removed. Unused addresses stay held for it." })),
  ];
}

/** What the cards and their buttons depend on; the page is drawn anew when this changes. */
export const formerFacts = () => [list(), awaitedNodes().map((n) => n.node)];

export const formerNodes = () => list().map(({ node, words, address }) =>
  h("li", { class: "card node off" },
    h("h2", {}, icon("box"), nodeTitle(node)),
    h("p", {}, h("b", {}, words)),
    address && h("p", { class: "quiet" }, address),
    h("p", { class: "row" }, jobButtonsOfNode(node))));
