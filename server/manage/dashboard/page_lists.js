// Shows the address lists: their members, the lines for a router, and when each router last asked.

import { ask, may, mayChange } from "./ask.js";
import { button, h, link, to } from "./dom.js";
import { copyButton, linesOf } from "./lines.js";
import { addList, changeRouters, removeList } from "./list_settings.js";
import { problemList } from "./problem.js";
import { askForCharset } from "./router_charset.js";
import { changed, state } from "./state.js";
import { act } from "./tell.js";
import { verbatim } from "./verbatim.js";
import { ago, count, plural, prose, sentence, withFullStop } from "./words.js";

/**
 * @typedef {{address: string, fetched_ms_ago: ?number, is_overdue: boolean}} Fetch
 * @typedef {object} List
 * @property {string} name
 * @property {?string} tag
 * @property {string[]} networks
 * @property {string} dns_name
 * @property {?string[]} routeros null until the router's encoding is chosen
 * @property {Fetch[]} routers
 * @property {boolean} is_too_long
 * @property {?number} n_members
 * @property {?{address: string, name: ?string}[]} members
 */

/**
 * @typedef {import("./problem.js").Problem} Alert
 * @typedef {object} Data
 * @property {List[]} lists
 * @property {number} [at] when the node answered
 * @property {{name: string, title: string}[]} [resolvers]
 * @property {string} [resolver]
 * @property {{text?: string, warnings?: string[], error?: string}} [lines]
 */

const SHOWN = 12; // members of a list, until somebody asks for all
const OF_THE_PORT = ["dns-port-taken", "dns-not-listening"];

let resolver = "routeros";
let charset = "";

/** @param {{alerts: Alert[]}} status */
const alertsOf = (status) =>
  status.alerts.filter((a) => a.place === "lists" || OF_THE_PORT.includes(a.kind));

export const every = 5000;

/** @param {{alerts: Alert[], settings_version: number}} status */
export const watch = (status) => [status.settings_version, alertsOf(status).map((a) => a.title)];

/**
 * @param {{query: {all?: string}}} place
 * @returns {Promise<Data>}
 */
export async function load({ query }) {
  const wanted = { ...!query.all && { limit: `${SHOWN}` }, ...charset && { charset } };
  const { lists } = await ask(`/v1/lists?${new URLSearchParams(wanted)}`);
  if (lists.length === 0) {
    return { lists };
  }
  const [at, chosen] = [Date.now(), resolver];
  const [{ resolvers }, lines] = await Promise.all([ask("/v1/names/zones"),
    ask(`/v1/names/forward?resolver=${chosen}`)
      .catch((error) => ({ error: sentence(error.message) }))]);
  return { lists, at, resolvers, resolver: chosen, lines };
}

/* --- a list --- */

/** @param {List} list */
const ruleOf = ({ tag, networks }) => h("p", { class: "quiet" },
  tag && ["Reservations with the tag ", link(verbatim(tag), to("machines", { tag })), ". "],
  networks.length > 0 && ["All clients of ", verbatim(networks.join(", ")), "."]);

/** @param {List} list */
function membersOf({ members, n_members: n, tag, is_too_long: isTooLong }) {
  if (!members) {
    return h("p", {}, "This node does not know the members yet.");
  }
  if (n === 0) {
    return h("p", {}, "It has no members. ",
      tag && ["Open a ", link("client", "machines"), ", and tick the list in its reservation."]);
  }
  return [
    h("p", { class: isTooLong && "alarm" }, isTooLong
      ? "It has too many addresses, so the routers do not get them."
      : `It has ${plural(n, "address", "addresses")}.`),
    h("ul", { class: "members" }, members.map(({ address, name }) => h("li", {},
      link(address, to("machine", address)), verbatim(name)))),
    n > members.length
      && h("p", {}, link(`Show ${count(n - members.length)} more`, to("lists", { all: 1 }))),
  ];
}

/** @type {(fetch: Fetch, at: number) => HTMLElement} */
const fetchOf = ({ address, fetched_ms_ago: age, is_overdue: isOverdue }, at) =>
  h("p", { class: isOverdue && "alarm" }, `The router ${address} `,
    age === null ? "has not been seen to fetch it." : ["fetched it ", ago(at - age), "."]);

async function chooseCharset() {
  const { charsets } = await ask("/v1/lists?limit=0");
  askForCharset(charsets, "Show the lines", async (chosen) => {
    charset = chosen;
    return {};
  });
}

/** @param {List} list */
function linesFor({ name, routeros }) {
  /** @param {string} words */
  const choose = (words) => button(words, () => act(chooseCharset));
  if (!routeros) {
    return [h("p", {}, "The lines for RouterOS must spell this name as the router does."),
      h("p", { class: "row" }, choose("Choose its encoding"))];
  }
  const text = linesOf(`${routeros.join("\n")}\n`, `Lines for ${name}`);
  return [h("p", {}, "On RouterOS, paste these lines into a terminal:"), text,
    h("p", { class: "row" }, copyButton(text),
      /[^ -~]/.test(name) && choose("Change the encoding"),
      h("small", {}, "These lines have not run on a real router."))];
}

/** @type {(list: List, at: number) => HTMLElement} */
function listCard(list, at) {
  return h("section", { class: "card stack" },
    h("div", { class: "with-acts" }, h("div", {}, h("h2", {}, verbatim(list.name)), ruleOf(list)),
      mayChange("admin") && button("Remove", () => act(() => removeList(list.name)))),
    membersOf(list),
    h("div", {}, list.routers.map((fetch) => fetchOf(fetch, at))),
    h("details", { open: list.routers.some((fetch) => fetch.fetched_ms_ago === null) },
      h("summary", { id: `connect-${list.dns_name}` }, "Connect a router to it"),
      h("div", { class: "stack" },
        linesFor(list),
        h("p", {}, "On OPNsense or pfSense, add an alias of the type Host, and enter ",
          h("code", {}, list.dns_name), " as its host."),
        h("small", {}, "Keep this name from guests: with it, they can look up the members."))));
}

/* --- beside them --- */

/** @param {Data} data */
function forwardingCard({ resolvers, resolver: value, lines }) {
  const choice = h("select", { id: "resolver", value, onchange() {
    resolver = choice.value;
    changed();
  } }, resolvers.map((r) => h("option", { value: r.name }, r.title)));
  const text = linesOf(lines.text);
  return h("section", { class: "card stack" }, h("h2", {}, "Once for each router"),
    h("p", { class: "quiet" }, "These lines make its resolver ask the nodes for the lists. ",
      "Skip those that it has already for the DNS names."),
    h("p", { class: "field" }, h("label", { for: "resolver" }, "Resolver"), choice),
    lines.error ? h("p", { class: "alarm" }, lines.error) : [text,
      lines.warnings.map((words) => h("p", { class: "alarm" }, prose(withFullStop(words)))),
      h("p", { class: "row" }, copyButton(text))]);
}

const addButton = () => mayChange("admin") && (state.status.settings_version === 0
  ? link("Add a network", "settings?add=1", "button main")
  : button("Add a list", () => act(addList), "main"));

/** @param {Data} data */
export function render(data) {
  const title = "Address lists";
  const { lists, at } = data;
  const purpose = h("p", {}, "Your router's firewall fetches a list from the nodes, so that its ",
    "rules follow a client from one address to the next.");
  if (lists.length === 0) {
    return { title, content: [
      h("header", { class: "lead" }, h("h1", {}, "There is no address list"), purpose),
      h("p", {}, may("admin") ? addButton() : "Only an administrator can add one."),
      problemList(alertsOf(state.status).filter((a) => a.place === "lists")),
    ] };
  }
  const routers = lists[0].routers.map((fetch) => fetch.address);
  return { title, content: [
    h("header", { class: "lead with-acts" }, h("div", {}, h("h1", {}, title), purpose),
      h("p", { class: "row" }, addButton(),
        mayChange("admin") && button("Change the routers", () => changeRouters(routers)))),
    problemList(alertsOf(state.status)),
    h("div", { class: "halves" },
      h("div", { class: "stack" }, lists.map((list) => listCard(list, at))), forwardingCard(data)),
  ] };
}
