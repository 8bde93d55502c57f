// Shows the DNS names: all of them, whether they work, and what a resolver needs to find them.

import { ask, may, mayChange } from "./ask.js";
import { busyWith, later } from "./busy.js";
import { checkCard, keepTesting } from "./dns_check.js";
import { useDomain } from "./dns_domain.js";
import { addRecord, changeRecord, removeRecord, turnOn } from "./dns_settings.js";
import { button, draw, h, link, to } from "./dom.js";
import { copyButton, linesOf } from "./lines.js";
import { problemList } from "./problem.js";
import { changed, keep, state, where } from "./state.js";
import { act, whyNot } from "./tell.js";
import { count, listed, prose, sentence, withFullStop } from "./words.js";

/**
 * A row of the view `names`.
 * @typedef {object} Name
 * @property {string} name
 * @property {string} zone
 * @property {?string} address
 * @property {?string} target of an alias
 * @property {?string} machine the MAC address or identifier of its client
 * @property {string} source "lease", "reservation" or "record"
 * @property {number} in_dns
 */

/**
 * @typedef {{zone: string, servers: string[], account: ?string, networks: string[]}} Zone
 * @typedef {{name: string, title: string}} Resolver
 * @typedef {{text?: string, warnings?: string[], error?: string}} Lines
 * @typedef {{names: Name[], next: ?number, more?: number}} List
 * @typedef {{search?: string, show?: string, offset?: string}} Query
 * @typedef {import("./problem.js").Problem} Alert
 * @typedef {object} Data
 * @property {Zone[]} zones
 * @property {Resolver[]} resolvers
 * @property {List} [list]
 * @property {?Lines} [lines]
 * @property {string} [resolver]
 * @property {Query} [query]
 */

const PAGE = 100;
const ZONES_NAMED = 3;
const TYPING_MS = 150;

let resolver = "dnsmasq";
/** @type {?(() => void)} */
let cancelSearch = null;
/** @type {?List} */
let shown = null;

/** @param {{alerts: Alert[]}} status */
const alertsOf = (status) => status.alerts.filter((a) => a.place === "names");

/** @param {Zone[]} zones */
const answeredOf = (zones) => zones.filter((z) => z.servers.length === 0).map((z) => z.zone);

export const every = 10000;

/** @param {{alerts: Alert[], settings_version: number}} status */
export const watch = (status) => [status.settings_version, alertsOf(status).map((a) => a.title)];

/** @param {Name} n */
const keyOf = (n) => `${n.name} ${n.zone} ${n.address}`;

/**
 * Keeps the rows in their places when the page asks by itself: the new names of clients wait behind
 * a button.
 * @param {List} found
 * @returns {List}
 */
function settle(found) {
  const known = new Set(shown.names.map(keyOf));
  const names = found.names.filter((n) => n.source === "record" || known.has(keyOf(n)));
  return names.length > 0 ? { ...found, names, more: found.names.length - names.length } : found;
}

/**
 * @param {{query: Query}} place
 * @param {boolean} isAsked the person has done something
 * @returns {Promise<Data>}
 */
export async function load({ query }, isAsked) {
  /** @type {Data} */
  const { zones, resolvers } = await ask("/v1/names/zones");
  keepTesting(zones.map((z) => z.zone), state.status.settings_version);
  if (zones.length === 0) {
    return { zones, resolvers };
  }
  const keys = new URLSearchParams({
    search: query.search ?? "",
    records: query.show === "records" ? "yes" : "no",
    offset: query.offset ?? "0",
    limit: String(PAGE),
  });
  const chosen = resolver;
  const [found, lines] = await Promise.all([ask(`/v1/names?${keys}`),
    answeredOf(zones).length === 0 ? null : ask(`/v1/names/forward?resolver=${chosen}`)
      .catch((error) => ({ error: sentence(error.message) }))]);
  shown = isAsked || !shown ? found : settle(found);
  return { zones, resolvers, list: shown, lines, resolver: chosen, query };
}

/** @param {Zone[]} zones */
const domainButton = (zones) => button(
  zones.some((z) => z.account) ? "Change the account" : "Use Active Directory",
  () => act(() => useDomain(zones)));

/* --- while they are off --- */

const zoneField = h("input", {
  id: "zone", required: true, autocomplete: "off", spellcheck: "false", autocapitalize: "none",
  placeholder: "office.internal", "aria-describedby": "zone-hint",
});

function offOf() {
  const refusal = h("div", { class: "refusal", role: "alert" });
  /** @param {Event} event */
  const onsubmit = (event) => {
    event.preventDefault();
    draw(refusal);
    busyWith(turnOn(zoneField.value.trim())).catch((error) => {
      /** @type {{text: string}[]} */
      const problems = error.problem?.problems ?? [];
      draw(refusal, problems.length > 0
        ? problems.map((p) => h("p", {}, prose(sentence(p.text))))
        : h("p", {}, whyNot(error)));
    });
  };
  if (!mayChange("admin")) {
    return !may("admin") && h("p", {}, "Only an administrator can turn them on.");
  }
  if (state.status.settings_version === 0) {
    return h("p", {}, link("Add a network", "settings?add=1", "button main"));
  }
  return h("section", { class: "card turn-on" }, h("form", { class: "stack", onsubmit },
    h("div", { class: "field" }, h("label", { for: "zone" }, "Zone"), zoneField,
      h("small", { id: "zone-hint" }, prose("The domain of the names. Take `home.arpa`, a name "
        + "under `.internal`, or a subdomain of your own domain, but not `.local`."))),
    refusal,
    h("p", { class: "row" }, h("button", { class: "button main" }, "Turn DNS names on"),
      domainButton([]))));
}

/* --- the list --- */

/** @param {Query} more */
function choose(more) {
  keep(to("names", { ...where().query, offset: "", ...more }));
  changed();
}

const narrow = h("input", {
  type: "search", id: "narrow", class: "narrow", maxlength: 400, autocomplete: "off",
  "aria-label": "Show only names with", placeholder: "Name, address, MAC, network",
  oninput() {
    cancelSearch?.();
    const search = narrow.value.trim();
    cancelSearch = later(() => where().name === "names" && choose({ search }), TYPING_MS);
  },
});

/**
 * Joins the rows of each name: the view has one for each address.
 * @param {Name[]} names
 * @returns {Name[][]}
 */
function byName(names) {
  const groups = new Map();
  for (const n of names) {
    const key = `${n.name} ${n.zone} ${n.source === "record"}`;
    groups.set(key, [...groups.get(key) ?? [], n]);
  }
  return [...groups.values()];
}

/** @param {Name[]} rows of one name */
function row(rows) {
  const [first] = rows;
  const isRecord = first.source === "record";
  const name = h("span", { translate: "no" },
    h("b", {}, first.name), h("span", { class: "quiet" }, `.${first.zone}`));
  const acts = isRecord && mayChange("admin") && h("span", { class: "row" },
    button("Change", () => act(() => changeRecord(first))),
    button("Remove", () => removeRecord(first)));
  return h("tr", {},
    h("td", { class: "name" },
      isRecord ? name : link(name, to("machine", first.machine ?? first.address)),
      first.source !== "lease" && h("span", { class: "chip" }, isRecord ? "record" : "reserved"),
      rows.some((n) => !n.in_dns) && h("span", { class: "chip bad" }, "not in DNS")),
    h("td", {}, rows.map((n) => h("div", {},
      n.target ? [h("span", { class: "quiet" }, "alias for "), n.target] : n.address))),
    h("td", { class: "acts" }, acts));
}

/** @param {Data} data */
function listOf({ list: { names, next, more }, query: { search = "", show = "", offset = "0" } }) {
  if (document.activeElement !== narrow) {
    narrow.value = search;
  }
  const tabs = [["", "All"], ["records", "Records"]].map(([key, words]) => h("a",
    { href: `#${to("names", { show: key, search })}`, "aria-current": key === show && "true" },
    words));
  const none = show === "records"
    ? "There is no record yet. A record names a host that does not use DHCP, or is an alias."
    : "There is no name yet. A client gets one when it sends its host name.";
  const earlier = String(Math.max(0, Number(offset) - PAGE));
  return h("section", { class: "stack names-list" },
    h("div", { class: "row", role: "search" }, narrow,
      h("nav", { class: "tabs", "aria-label": "Show" }, tabs),
      more > 0 && button(`${count(more)} new`, changed)),
    names.length === 0
      ? h("p", { class: "empty" }, search ? "No name matches." : none)
      : h("table", { class: "card machines-table", "aria-label": "DNS names" },
        h("thead", {}, h("tr", {}, h("th", {}, "Name"), h("th", {}, "Points to"), h("td", {}))),
        h("tbody", {}, byName(names).map(row))),
    (next || Number(offset) > 0) && h("p", { class: "row" },
      Number(offset) > 0 && button("Previous", () => choose({ offset: earlier })),
      next && button("Next", () => choose({ offset: String(next) }))));
}

/* --- beside it --- */

/** @param {Data} data */
function linesCard({ resolvers, lines, resolver: value }) {
  const choice = h("select", { id: "resolver", value, onchange() {
    resolver = choice.value;
    changed();
  } }, resolvers.map((r) => h("option", { value: r.name }, r.title)));
  const text = linesOf(lines.text);
  return h("section", { class: "card stack" }, h("h2", {}, "For your resolver"),
    h("p", { class: "quiet" }, "Clients keep their resolver, and it asks the nodes for these ",
      "names. Copy the lines again when you add a node or a subnet."),
    h("p", { class: "field" }, h("label", { for: "resolver" }, "Resolver"), choice),
    lines.error ? h("p", { class: "alarm" }, lines.error) : [text,
      lines.warnings.map((words) => h("p", { class: "alarm" }, prose(withFullStop(words)))),
      h("p", { class: "row" }, copyButton(text))]);
}

/** @param {Zone[]} zones */
function wordsOf(zones) {
  /** @param {string[]} names */
  const some = (names) => listed(names.length > ZONES_NAMED + 1
    ? [...names.slice(0, ZONES_NAMED), `${count(names.length - ZONES_NAMED)} more`]
    : names);
  const answered = answeredOf(zones);
  const updated = zones.filter((z) => z.servers.length > 0);
  const servers = [...new Set(updated.flatMap((z) => z.servers))];
  return [answered.length > 0 && `The nodes answer for ${some(answered)}. `, updated.length > 0
    && `The nodes send the names in ${some(updated.map((z) => z.zone))} to ${some(servers)}.`];
}

const sync = () => act(async () => {
  await ask("/v1/names/sync", { method: "POST" });
  return { told: "All names are compared with the DNS server, which gets those that it lacks." };
});

/** @param {Data} data */
export function render(data) {
  const title = "DNS names";
  const { zones } = data;
  if (zones.length === 0) {
    return { title, content: [h("header", { class: "lead" }, h("h1", {}, "DNS names are off"),
      h("p", {}, "Turn them on, and each client can be reached by its host name, such as ",
        h("code", {}, "laptop.office.internal"), ".")), offOf()] };
  }
  const answered = answeredOf(zones);
  const settings = to("settings", { part: "all", field: "names" });
  return { title, content: [
    h("header", { class: "lead with-acts" },
      h("div", {}, h("h1", {}, title), h("p", {}, wordsOf(zones))),
      h("p", { class: "row" },
        mayChange("admin") && answered.length > 0
          && button("Add a record", () => addRecord(answered), "main"),
        mayChange("operate") && answered.length < zones.length && button("Send them again", sync),
        mayChange("admin") && domainButton(zones),
        may("admin") && link("Open the settings", settings, "button"))),
    problemList(alertsOf(state.status)),
    h("div", { class: "halves" },
      h("div", { class: "stack names-side" }, checkCard(), data.lines && linesCard(data)),
      listOf(data)),
  ] };
}
