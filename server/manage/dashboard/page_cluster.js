// Shows the nodes: how each one is, which answer where, and what to do when one is in trouble.

import { button, h, icon, link, nodeLink, to } from "./dom.js";
import { nodesTitle } from "./advice.js";
import { ask, may, mayChange } from "./ask.js";
import { addNodeEntry } from "./add_node.js";
import { formerFacts, formerNodes } from "./former_nodes.js";
import { jobButton, jobButtonsOfNode } from "./jobs.js";
import { locateButton } from "./locate_node.js";
import { nodeName, nodeTitle } from "./nodes.js";
import { whoAnswers } from "./picture.js";
import { alertFacts, causesOf, clientsBeside, outlookBeside, problemList } from "./problem.js";
import { viaProvider } from "./provider.js";
import { quorumFacts, withoutQuorum } from "./quorum.js";
import { reportButton } from "./report.js";
import { state } from "./state.js";
import { act, propose } from "./tell.js";
import { judgementOf, lookOf, rankChip, verdictFacts } from "./verdict.js";
import { roundTrip, servers, witnessSection } from "./witness.js";
import { ago, sentence } from "./words.js";

const post = (node, verb, body = {}) => ask(`/v1/nodes/${node}:${verb}`, { method: "POST", body });
const change = (node, verb, words, undo, body) => post(node, verb, body).then(() => ({ told: `${nodeTitle(node)} ${words}.`, undo }));

function pause(node) {
  const drain = (force) => change(node, "drain", "is paused", () => post(node, "resume"), { force });
  act(() => drain(false).catch((error) => {
    if (error.status !== 409) throw error;
    propose({ title: `Pause ${nodeName(node)}?`, says: [sentence(error.message)], verb: "Pause anyway", isGrave: true, act: () => drain(true) });
  }));
}

const inRow = (controls) => controls.some(Boolean) && h("p", { class: "row" }, controls);

function card(m) {
  const { status } = state, { node } = m, { leader } = status, judged = judgementOf(status, node), isUp = m.self || m.fresh;
  const hasLeader = status.members.length > 2; // in a pair, it makes no difference which one leads
  return h("li", { class: `card node ${lookOf(status, node)}` },
    h("div", { class: "pair" }, h("h2", {}, icon("box"), nodeTitle(node), " ", !m.witness && rankChip(m)), hasLeader && node === leader && h("span", { class: "chip" }, "Leader")),
    h("p", {}, h("b", {}, judged.text), !isUp && m.age_ms >= 0 && [", last seen ", ago(Date.now() - m.age_ms)], judged.behind && ", catching up"),
    h("p", { class: "quiet" }, m.address, m.self ? ", this node" : isUp && m.https && [", ", nodeLink("its dashboard", m.https, viaProvider("cluster"))]),
    roundTrip(m) && h("p", { class: "quiet" }, roundTrip(m)),
    may("admin") && inRow([
      judged.may_resume ? button("Resume", () => act(() => change(node, "resume", "answers again", () => post(node, "drain"))), "main")
        : judged.may_pause && button("Pause", () => pause(node)),
      hasLeader && judged.may_lead && button("Make leader", () => act(() => change(node, "transfer", "is the leader", leader && (() => post(leader, "transfer"))))),
      ...jobButtonsOfNode(node), locateButton(node)]));
}

const troubles = (status) => causesOf(status.alerts).filter((a) => a.node || !a.network || a.place === "cluster");

export const watch = (status) => [verdictFacts(status), status.leader, status.members.map((m) => [m.address, m.https, m.refused, roundTrip(m)]),
  alertFacts(status.alerts), status.rogue_servers.map((r) => [r.server, r.accepted_by]), status.feature_level, status.feature_level_possible,
  quorumFacts(status), formerFacts()];

export function render() {
  const { status } = state, { members, verdict, feature_level: level, feature_level_possible: possible } = status;
  const part = (words, ...content) => h("section", {}, h("h2", { class: "label" }, words), content);
  return { title: nodesTitle(), content: [
    h("header", { class: "lead" }, h("h1", {}, verdict.answering), h("p", {}, clientsBeside(troubles(status)), outlookBeside(troubles(status)))),
    problemList(troubles(status)),
    h("ul", { class: "cards nodes" }, servers(members).map(card), formerNodes()),
    witnessSection(members, card),
    h("div", { class: "halves even" }, part("Who answers", whoAnswers(status)), h("div", { class: "parts" },
      members.filter((m) => m.role === "voter").length > 1 && verdict.may_change && status.settings_version > 0 && part("If a server is left alone", withoutQuorum(status)),
      mayChange("admin") && status.invites && part("Add a node", addNodeEntry(members)),
      status.rogue_servers.length > 0 && part("Rogue DHCP servers", status.rogue_servers.map((r) => h("p", {},
        link(r.server, to("stranger", r.network, r.server)), ` in ${r.network}${r.accepted_by ? ", accepted" : ""}`))),
      part("Version", h("p", { class: "row" }, `${nodeTitle(status.node)} runs Leasehold ${status.version}.`,
        possible > level && [" Its new functions are off until you finish the upgrade.", jobButton("finish-upgrade")])),
      part("Report a problem", h("p", { class: "row" }, reportButton(), h("small", {}, "The file has this node's status and activity, with the names of clients."))))),
  ] };
}
