// Shows the settings: forms, and on request the text of network.yaml. Both change one draft.

import { ask, may, mayChange } from "./ask.js";
import { busyWith, later } from "./busy.js";
import { changesIn, diffOf, withLf } from "./diff.js";
import { at, button, draw, h, link, to, typedIn } from "./dom.js";
import { asFile, draft, isDraft, meet, tryOut, write } from "./draft.js";
import { editorOf } from "./editor.js";
import { adder, fieldsOf, form, idOf, itemsOf, listOf, remover } from "./form.js";
import { addNetwork, grown } from "./prepare.js";
import { servingAlone, servingWithoutQuorum } from "./quorum.js";
import { askOffer, offerToMove } from "./renumber.js";
import { effectOf, review, subnetsOf, warningsOf } from "./review.js";
import { changed, go, keep, redraw, state, where } from "./state.js";
import { act, explain, tell, whyNot } from "./tell.js";
import { naming } from "./verbatim.js";
import { ago, listed, plural, prose, sentence } from "./words.js";
import { isMap, parse, pathAt, Unsure } from "./yaml.js";

const PAUSE_MS = 350, TABS_MAX = 12, PROBLEMS_MAX = 8;
const OF_SUBNET = Object.fromEntries(["lease-time", "renew-time", "rebind-time", "headroom"].map((key) => [key, "that of the subnet"]));
let schema, cancelCheck;

export const watch = (status) => status.settings_version;
export const showsOnlyData = true; // a status that catches up with the page must not replace the editor

export async function load() {
  const none = (error) => (error.status === 404 ? { version: 0, source: "" } : Promise.reject(error));
  const [live, { versions }, known] = await Promise.all([ask("/v1/settings").catch(none), ask("/v1/settings/versions"), schema ?? ask("/v1/settings/schema")]);
  schema = known;
  return { live, versions };
}

// Tells a failure. It does not load the page anew, as act() would, when all goes well.
const attempt = (work) => async () => {
  try {
    await busyWith(work());
  } catch (error) {
    act(() => Promise.reject(error));
  }
};
const byWhom = (v) => [ago(v.applied_at), v.author && naming` (${v.author})`];

function versionsOf(versions, live) {
  const source = async (v) => (await ask(`/v1/settings/versions/${v.version}`)).source;
  const compare = async (v) => explain(`From version ${v.version} to version ${live.version}`,
    h("div", { class: "review stack" }, diffOf(withLf(await source(v)), withLf(live.source))));
  return versions.length > 1 && h("section", {}, h("h2", { class: "label" }, "Earlier versions"), h("ul", { class: "plain-list first" }, versions.map((v) => h("li", { class: "pair" },
    h("span", {}, h("b", {}, v.version), naming` ${v.comment ?? ""} `, h("small", {}, byWhom(v))),
    v.in_force ? h("small", {}, "current") : h("span", { class: "row adds" }, button("Compare", attempt(() => compare(v)), "plain"),
      mayChange("admin") && button("Go back to it", attempt(async () => review(await source(v), { title: `Back to version ${v.version}` })), "plain"))))));
}

// Shows what others have applied since the draft was begun.
function othersOf(live) {
  const { collisions, seen, base } = draft, settle = (winner) => () => (meet(live, winner), redraw());
  return (collisions.length > 0 || seen !== null) && h("section", { class: "card stack", role: "status" },
    h("p", {}, h("b", {}, "The settings changed while you wrote. "), `Version ${live.version}, `, byWhom(live), ". ",
      collisions.length ? `You both changed line ${listed(collisions.slice(0, 9))} of your draft.` : "Your draft has these changes now, and yours."),
    diffOf(seen ?? base, withLf(live.source)),
    h("p", { class: "row" }, collisions.length ? [button("Keep my lines", settle("mine")), button("Take their lines", settle("theirs"))]
      : button("Close", () => { draft.seen = null; write(draft.text); redraw(); })));
}

// Finds the path of a key below a mapping of the schema, in the first item of each list.
function pathOf({ properties = {} }, key) {
  if (properties[key] && (properties[key]["x-often"] || !properties[key]["x-type"])) return [key];
  const [name, inner] = Object.entries(properties).map(([k, part]) => [k, pathOf(part.items ?? part.anyOf?.[1] ?? part, key)]).find(([, found]) => found) ?? [];
  return inner && [name, ...(properties[name].items ? [0] : []), ...inner];
}

export function render({ live, versions }, { rest: [name], query }) {
  form.isLocked = !may("admin");
  meet(live);
  const fields = h("section", { class: "card form" }), tabs = h("nav", { class: "tabs", "aria-label": "Parts of the settings" });
  const bar = h("div", { class: "draft-state" }), words = h("p", { role: "status" }), found = h("div", { class: "found" });
  let path = [], verdict = null, address = location.hash;
  const editor = editorOf(schema, () => path, (text) => {
    write(text);
    editor.shade();
    check(showForm);
  });
  const values = () => (isMap(parse(draft.text).value) ? parse(draft.text).value : {});
  const adding = attempt(() => addNetwork(schema, query));

  // A timer may ask for it when the person has gone on: the address is that of the next page then.
  function keepOwn(hash) {
    if (location.hash !== address) return;
    keep(hash);
    address = location.hash;
  }

  function showTabs() {
    const names = listOf(values().networks).map((n) => `${n?.name ?? ""}`), own = path[0] === "networks" ? names[path[1]] : null;
    const tab = (text, hash, isOpen) => h("a", { href: `#${hash}`, "aria-current": isOpen && "true" }, text);
    if (own && name) keepOwn(to("settings", name = own));
    draw(tabs, names.length <= TABS_MAX ? names.map((n, i) => tab(n, to("settings", n), own !== null && i === path[1]))
      : [own && tab(own, to("settings", own), true), h("input", { id: "network", value: typedIn("network"), list: "names", "aria-label": "Find a network", placeholder: `Find one of ${plural(names.length, "network")}`,
        onchange: ({ target }) => names.includes(target.value) && go(to("settings", target.value)),
        oninput: ({ target }) => draw(at("names"), names.filter((n) => n.includes(target.value)).slice(0, 50).map((n) => h("option", {}, n))) }), h("datalist", { id: "names" })],
    tab("All networks", "settings?part=all", !path.length), tab("Classes", "settings?part=classes", path[0] === "classes"),
    !form.isLocked && button("Add a network", adding, "plain"));
  }

  function showForm() {
    try {
      const top = values(), networks = listOf(top.networks), part = schema.properties[query.part === "classes" ? "classes" : "networks"].items;
      const i = networks.findIndex((n) => n?.name === name);
      path = query.part === "classes" ? ["classes"] : query.part || !networks.length ? [] : ["networks", i < 0 ? Math.min(path[1] ?? 0, networks.length - 1) : i];
      showTabs();
      draw(fields, !path.length ? [h("p", { class: "quiet" }, "These count in every network that says nothing else."), fieldsOf(schema, [], {})]
        : path[0] === "classes" ? [h("p", { class: "quiet" }, "A class is a group of clients with its own options, times or pools."),
          itemsOf(part, path, OF_SUBNET), h("p", {}, adder(part, path))] : fieldsOf(part, path, top, remover(part, path)),
      path[0] !== "classes" && h("p", { class: "quiet" }, "Reservations are on the page ", link("Clients", to("machines", { show: path.length > 0 && "static", network: networks[path[1]]?.name })), "."));
    } catch (error) {
      editor.open(true);
      draw(fields, h("p", { class: "quiet" }, error instanceof Unsure ? error.message : "The form cannot read these settings.", " Go on in the text; the node checks all of it."));
    }
  }

  // Says each mistake with its place, and at the field that has it.
  function problemsOf(list, isMistake) {
    return list.slice(0, PROBLEMS_MAX).map(({ line, column, text }) => {
      const said = sentence(text), offset = draft.text.split("\n", line - 1).reduce((n, l) => n + l.length + 1, column - 1);
      try {
        pathAt(draft.text, offset).map((_, i, all) => at(idOf(all.slice(0, i + 1)))).findLast((e) => isMistake && e?.say)?.say(said);
      } catch { /* the form shows no fields then */ }
      return h("p", {}, line > 0 && button(`Line ${line}, column ${column}`, () => editor.goTo(line, column), "plain"), " ", prose(said));
    }).concat(list.length > PROBLEMS_MAX && h("p", { class: "quiet" }, `These are the first ${PROBLEMS_MAX}.`));
  }

  const look = attempt((text = draft.text) => review(asFile(text), { done: () => text === draft.text && write(draft.base) }));
  function submit(event) { // Enter in a field, or Ctrl-Enter anywhere
    if (event.key !== "Enter" || !(event.ctrlKey || event.target.matches(".field input"))) return;
    event.preventDefault();
    (at("move") ?? at("look"))?.click();
  }
  function discard() {
    const { text, base } = draft;
    write(base);
    redraw();
    tell("The draft is discarded.", async () => {
      draft.base = base;
      write(text);
      redraw();
    });
  }

  function moveAlong(text, isComplete) {
    form.change(text);
    showForm();
    if (isComplete && mayChange("admin") && !draft.collisions.length) look();
  }

  function showBar() {
    if (!isDraft()) {
      return draw(bar, h("p", { class: "quiet" }, live.version ? [`Version ${live.version}, `, byWhom(live), live.comment ? [": ", h("q", {}, live.comment)] : "."]
        : "There are no settings yet: no client gets an address."));
    }
    const n = changesIn(draft.base, draft.text).reduce((sum, c) => sum + Math.max(c.to - c.from, c.lines.length), 0);
    const offer = verdict?.text === draft.text && verdict.offer;
    const { forecast, error } = offer?.moved > 0 && verdict.error ? {} : verdict ?? {}, problems = error?.problem?.problems; // the move may fix them
    if (verdict) for (const input of fields.querySelectorAll("[aria-invalid=true]:not(.unwritten)")) input.say();
    draw(words, h("b", {}, `Draft: ${plural(n, "line")} changed. `), forecast ? `${effectOf(forecast)}.`
      : problems ? `It has ${plural(error.problem.count, "error")}.` : error && whyNot(error),
    !draft.isKept && " This browser cannot keep the draft: leave the page open.");
    draw(found, offer && offerToMove(offer, moveAlong), warningsOf(forecast ?? error?.problem), forecast && problemsOf(forecast.notes), problems && problemsOf(problems, true));
    draw(bar, h("div", { class: `draft-bar ${error ? "bad" : ""}` }, words, button("Discard", discard),
      !verdict?.error?.problem?.problems && !draft.collisions.length && mayChange("admin") && h("button", { id: "look", class: "button main", title: "Enter in a field, or Ctrl-Enter", onclick: look }, "Review and apply"), found));
  }

  // Asks the node about the draft when the typing pauses.
  function check(first, ms = PAUSE_MS) {
    const { text } = draft;
    cancelCheck?.();
    if (!verdict?.forecast || !isDraft()) {
      verdict = null; // mistakes that may be mended are in nobody's way
      showBar();
    }
    cancelCheck = later(async () => {
      first?.();
      const [olds, news] = [draft.base, text].map((all) => subnetsOf(all).map((s) => s.subnet).join());
      const offer = olds !== news && !form.isLocked && await askOffer(text).catch(() => null); // the dry run tells a failure
      const said = isDraft() && await tryOut(text).then((forecast) => ({ forecast }), (error) => ({ error }));
      if (text !== draft.text || !bar.isConnected) return;
      verdict = said && { ...said, offer, text };
      showBar();
    }, ms);
  }

  form.change = (text, written = path) => {
    write(text);
    editor.show();
    editor.reveal(written);
    showTabs();
    check();
  };
  form.redraw = (added) => {
    if (added?.length === 2 && added[0] === "networks") return go(to("settings", values().networks[added[1]].name));
    showForm();
    editor.show();
    if (added) focusOn(added);
    else if (document.activeElement === document.body) fields.querySelector("input, summary, button")?.focus();
  };
  function focusOn(wanted) {
    const first = () => [...fields.querySelectorAll("[id]")].find((e) => `${e.id}/`.startsWith(`${idOf(wanted)}/`));
    if (!first()) {
      form.wanted = idOf(wanted);
      showForm();
      form.wanted = null;
    }
    first()?.focus();
    editor.reveal(wanted);
  }

  showForm();
  editor.show();
  check(null, 0);
  later(attempt(() => { // when the page is there
    editor.reveal(path);
    if (query.grow || query.add || query.field) keepOwn(name ? to("settings", name) : "settings");
    if (query.serve || query.alone || query.prefix) keepOwn("settings?part=all");
    if (query.field) focusOn([...path, ...pathOf(schema.properties.networks.items, query.field) ?? []]);
    if (query.prefix) focusOn(["prefixes", listOf(values().prefixes).findIndex((p) => p?.name === query.prefix), "name"]);
    if (form.isLocked) return;
    if (query.add) adding();
    if (!query.grow && !query.serve && !query.alone) return;
    form.change(query.grow ? grown(name, query.grow) : (query.serve ? servingWithoutQuorum : servingAlone)(draft.text, state.status));
    showForm();
    at("look")?.focus();
  }));
  return { title: "Settings", content: [
    h("header", { class: "lead with-acts" }, h("div", {}, h("h1", {}, "Settings"),
      h("p", {}, form.isLocked ? "Only an administrator can change them." : "Nothing takes effect before you apply it.")), editor.opener),
    tabs, bar, othersOf(live), h("div", { class: "both", onkeydown: submit }, fields, editor.element), versionsOf(versions, live)] };
}

// Takes over what another tab wrote, when the person is back and the settings in force are known.
let isStale = false;
addEventListener("storage", () => { isStale = true; });
addEventListener("focus", () => {
  if (isStale && where().name === "settings") changed().then(redraw);
  isStale = false;
});
