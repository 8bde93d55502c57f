// Shows whether DNS names work. The node looks one up at the zone's servers, and at the resolvers
// that the clients use.

import { ask } from "./ask.js";
import { button, draw, h } from "./dom.js";
import { nodeTitle } from "./nodes.js";
import { ago, prose, sentence } from "./words.js";

/**
 * A member of `results` in GET /v1/names/check.
 * @typedef {object} Result
 * @property {string} kind "node", "server" (it gets DDNS updates), "account" or "resolver"
 * @property {?number} node
 * @property {string} server its address
 * @property {boolean} ok
 * @property {string} answer the response code, or why there is none
 * @property {?string} found the address in the answer
 * @property {?string} next why the account does not work there, and what to do
 */

/** @typedef {{name?: ?string, results?: Result[], error?: string, at: number}} Outcome */

const GOOD_FOR_MS = 60000;
const BAD_FOR_MS = 5000; // somebody is probably fixing it, and waits for the result
const PATIENCE_MS = 60000;
const OF_ACCOUNT = ["BADACCOUNT", "BADPASSWORD", "NOKEY"];
const SETTLE_MS = 1500; // nodes open their DNS port within a second of new settings

/** @type {Record<string, string>} */
const FAILURES = {
  NOERROR: "has no address for it",
  NXDOMAIN: "does not know the name",
  REFUSED: "refuses to answer",
  SERVFAIL: "cannot look it up",
  TIMEOUT: "does not answer",
  UNREACHABLE: "does not answer",
};

const place = h("div", { class: "stack" });
const current = {
  zones: /** @type {string[]} */ ([]),
  zone: "",
  version: 0,
  outcome: /** @type {?Outcome} */ (null),
  turn: 0, // of the latest test; the results of earlier ones are dropped
  isBusy: false,
};

/** @param {Outcome} outcome */
const works = ({ name, results }) => name && results.length > 0 && results.every((r) => r.ok);

/**
 * @param {Outcome} outcome
 * @returns {(string | false)[]} a headline, and what to do about it
 */
function verdictOf(outcome) {
  const { name, results, error } = outcome;
  if (error) {
    return ["The test failed.", error];
  }
  const accounts = results.filter((r) => r.kind === "account");
  const n = accounts.filter((r) => r.ok).length;
  if (n < accounts.length) {
    return [`${n > 0 ? "Not every" : "No"} domain controller takes updates.`,
      accounts.some((r) => OF_ACCOUNT.includes(r.answer))
        && "An administrator corrects it with \u201cChange the account\u201d."];
  }
  if (!name) {
    return [`${n > 0 ? "The account works. " : ""}DNS has no name to test yet.`];
  }
  const own = results.filter((r) => r.kind !== "resolver");
  const resolvers = results.filter((r) => r.kind === "resolver");
  const isDdns = own.some((r) => r.kind === "server");
  if (own.some((r) => !r.ok)) {
    const right = own.filter((r) => r.ok).length;
    return [isDdns ? "A DNS server lacks the name." : `${right} of ${own.length} nodes answer.`];
  }
  if (own.length === 0 && !works(outcome)) {
    return ["No node is tested.", "No node is known to listen for DNS queries."];
  }
  const good = isDdns ? "The DNS server has the name" : "The nodes answer";
  if (resolvers.length === 0) {
    return [`${good}.`, "The settings give clients no DNS server, so no resolver is tested."];
  }
  if (resolvers.every((r) => r.ok)) {
    return ["It works."];
  }
  const cure = isDdns ? "Let it forward the zone to that server." : "Give it the lines below.";
  return [`${good}, but a resolver of the clients does not find the name.`, cure];
}

/** @param {Result} r */
function row(r) {
  const who = {
    node: nodeTitle(r.node), server: "DNS server", account: "Controller", resolver: "Resolver",
  }[r.kind];
  const says = r.found ? `answers ${r.found}` : FAILURES[r.answer] ?? `answers ${r.answer}`;
  const [good, bad] = r.kind === "account"
    ? ["takes updates", r.next && prose(sentence(r.next))]
    : ["knows it", says];
  return h("li", { class: "pair" },
    h("span", {}, h("i", { class: r.ok ? "lamp" : "lamp silent" }), ` ${who} `,
      h("small", {}, r.server)),
    h("small", { class: r.ok ? "" : "alarm", title: r.answer }, r.ok ? good : bad));
}

function show() {
  const { zones, zone, outcome, isBusy } = current;
  const [headline, cure] = outcome ? verdictOf(outcome) : ["Testing\u2026"];
  const choice = h("select", { "aria-label": "Zone to test", value: zone, onchange: () => {
    Object.assign(current, { zone: choice.value, outcome: null });
    test();
  } }, zones.map((name) => h("option", {}, name)));
  draw(place, zones.length > 1 && choice,
    h("div", {}, h("p", {}, h("b", {}, headline), " ", cure),
      outcome?.name && h("p", { class: "quiet" }, "Looked up ", h("code", {}, outcome.name), "."),
      outcome?.results?.length > 0 && h("ul", { class: "plain-list" }, outcome.results.map(row))),
    h("p", { class: "row" }, button("Test again", () => isBusy || test()),
      outcome && h("small", {}, isBusy ? "Testing\u2026" : ["Tested ", ago(outcome.at)])));
}

export async function test(delay = 0) {
  const turn = ++current.turn;
  current.isBusy = true;
  show();
  await new Promise((resolve) => setTimeout(resolve, delay));
  const query = new URLSearchParams({ zone: current.zone });
  const said = await ask(`/v1/names/check?${query}`, { patienceMs: PATIENCE_MS })
    .catch((error) => ({ error: error.status ? sentence(error.message) : "No answer came." }));
  if (turn === current.turn) {
    Object.assign(current, { isBusy: false, outcome: { ...said, at: Date.now() } });
    show();
  }
}

/**
 * Starts a test if the last one is old, or was made with other settings. It does not wait: a silent
 * server takes five seconds. It repeats no wrong password, which would lock the account.
 * @param {string[]} zones
 * @param {number} version of the settings
 */
export function keepTesting(zones, version) {
  const { outcome, isBusy } = current;
  const isOther = version !== current.version || !zones.includes(current.zone);
  const delay = current.version > 0 && isOther ? SETTLE_MS : 0;
  const isOld = outcome && !outcome.results?.some((r) => r.answer === "BADPASSWORD")
    && Date.now() - outcome.at > (works(outcome) ? GOOD_FOR_MS : BAD_FOR_MS);
  Object.assign(current, { zones, version });
  if (!zones.includes(current.zone)) {
    Object.assign(current, { zone: zones[0], outcome: null });
  }
  if (zones.length > 0 && (isOther || (isOld && !isBusy))) {
    test(delay);
  }
}

export const checkCard = () => h("section", { class: "card stack" },
  h("h2", {}, "Does it work?"), place);
