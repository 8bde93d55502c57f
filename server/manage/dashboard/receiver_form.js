// The form that adds a receiver of notifications for all nodes, or changes one.

import { ask } from "./ask.js";
import { busyWith } from "./busy.js";
import { draw, h } from "./dom.js";
import { CA, filled, inputField, moreFields, withChanges } from "./shared_form.js";
import { field, propose, valuesOf, whyNot } from "./tell.js";

/** @typedef {import("./shared_form.js").Input} Input */

/**
 * A row of GET /v1/receivers.
 * @typedef {object} Stored
 * @property {string} name
 * @property {string} kind
 * @property {string} author
 * @property {import("./shared_form.js").Keys} keys without the secrets
 */

const VERB = "Test and save";
const BACKUP = "backup-answering";
const NEW_CLIENT = "new-client";

/**
 * The events of `also` that the form offers.
 * @type {Record<string, string>}
 */
export const EVENTS = {
  [BACKUP]: "when the backup server answers",
  [NEW_CLIENT]: "each new client",
};

/** @type {Input} */
const TOKEN = { name: "token", label: "Token", type: "password", isSecret: true };
/** @type {Input[]} */
const LOGIN = [
  { name: "user", label: "User" },
  { name: "password", label: "Password", type: "password", isSecret: true },
];

/** @type {(name: string, label: string, hint: string) => Input} */
const secretUrl = (name, label, hint) => ({ name, label, hint, isRequired: true, isSecret: true });

/** @type {Record<string, { title: string, main: Input[], more: Input[] }>} */
export const KINDS = {
  ntfy: {
    title: "ntfy",
    main: [secretUrl("ntfy", "Topic URL", "https://HOST/TOPIC. At ntfy.sh, pick a random topic.")],
    more: [TOKEN, ...LOGIN],
  },
  mail: {
    title: "Mail",
    main: [
      { name: "mail", label: "To", example: "ops@example.net", isRequired: true },
      { name: "server", label: "Mail server", example: "smtp://HOST:587" },
      ...LOGIN,
    ],
    more: [
      { name: "from", label: "From" },
      { name: "tls", label: "Require STARTTLS", example: "yes or no" },
    ],
  },
  telegram: {
    title: "Telegram",
    main: [
      { ...TOKEN, isRequired: true, hint: "@BotFather gives it to you with a new bot." },
      { name: "telegram", label: "Chat", example: "-1001234567", isRequired: true,
        hint: "Write to the bot. api.telegram.org/botTOKEN/getUpdates then shows this number." },
    ],
    more: [],
  },
  slack: {
    title: "Slack, Mattermost or Discord",
    main: [secretUrl("slack", "Webhook URL", "Create an incoming webhook for the channel.")],
    more: [],
  },
  webhook: {
    title: "Webhook or Home Assistant",
    main: [secretUrl("webhook", "Webhook URL", "Leasehold posts each message there, as JSON.")],
    more: [TOKEN, ...LOGIN],
  },
  heartbeat: {
    title: "Heartbeat",
    main: [secretUrl("heartbeat", "Ping URL", "Each working node requests it once a minute.")],
    more: [],
  },
};

/** @type {(kind: string, stored: ?Stored) => any[]} */
function fieldsOfKind(kind, stored) {
  const keys = stored?.keys ?? null;
  /** @type {(list: Input[]) => HTMLElement[]} */
  const inputs = (list) => list.map((input) => inputField(input, keys));
  /** @type {(label: string, name: string, checked: boolean) => HTMLElement} */
  const box = (label, name, checked) => field(label, { name, type: "checkbox", checked });
  /** @type {(event: string, isUsual: boolean) => HTMLElement} */
  const also = (event, isUsual) =>
    box(`Also ${EVENTS[event]}`, event, keys ? keys.also?.includes(event) : isUsual);
  const isTold = kind !== "heartbeat";
  const choices = isTold && [
    !stored && inputs([{ name: "name", label: "Name in lists", example: kind }]),
    box("Only critical alerts", "isCritical", keys?.only === "critical"),
    also(NEW_CLIENT, false),
  ];
  return [inputs(KINDS[kind].main), isTold && also(BACKUP, true),
    moreFields([inputs([...KINDS[kind].more, CA]), choices])];
}

/** @param {?Stored} stored */
function fieldsOf(stored) {
  const rest = h("div", { class: "form shared" }, fieldsOfKind(stored?.kind ?? "ntfy", stored));
  const options = Object.entries(KINDS).map(([value, { title }]) => h("option", { value }, title));
  /** @type {(event: { target: HTMLSelectElement }) => void} */
  const onchange = ({ target }) => draw(rest, fieldsOfKind(target.value, null));
  return [!stored && field("Send by", { name: "kind" }, h("select", { onchange }, options)), rest];
}

/** @type {(wanted: string) => Promise<string>} */
async function freeName(wanted) {
  /** @type {{ receivers: Stored[] }} */
  const { receivers } = await ask("/v1/receivers");
  const taken = new Set(receivers.map((r) => r.name));
  if (wanted === "heartbeat" && taken.has(wanted)) {
    throw new Error("there is a heartbeat already; change that one");
  }
  let name = wanted;
  for (let number = 2; taken.has(name); number++) {
    name = `${wanted}-${number}`;
  }
  return name;
}

/**
 * Tests the receiver, and returns what save() needs. Keys that the form has no field for stay as
 * they are.
 * @param {Record<string, any>} values of the form
 * @param {?Stored} stored
 */
async function test({ kind, name, anyway, isCritical, ...values }, stored) {
  const typed = Object.fromEntries(Object.entries(values).filter(([key]) => !EVENTS[key]));
  const kept = [...stored?.keys.also ?? []].filter((event) => !EVENTS[event]);
  const body = filled({
    ...withChanges(stored?.keys, typed),
    only: isCritical ? "critical" : "",
    also: [...kept, ...Object.keys(EVENTS).filter((event) => values[event])],
  });
  const chosen = stored?.name ?? await freeName(name?.toLowerCase().replaceAll(" ", "-") || kind);
  const path = `/v1/receivers/${encodeURIComponent(chosen)}`;
  const [result] = (await ask(`${path}:test`, { method: "POST", body })).receivers;
  if (!result.ok && !anyway) {
    throw new Error(`the test failed, and nothing was saved: ${result.error}`);
  }
  return { name: chosen, path, body };
}

/**
 * Returns the receiver's name.
 * @param {Awaited<ReturnType<typeof test>>} tested
 */
async function save({ name, path, body }) {
  await ask(path, { method: "PUT", body });
  return name;
}

/**
 * Opens the form in a dialog.
 * @param {?Stored} stored null: a new receiver
 */
export function editReceiver(stored) {
  propose({
    title: stored ? `Change the receiver ${stored.name}` : "Add a receiver",
    says: [stored && "To change where messages go, or one secret, enter all its secrets again."],
    fields: fieldsOf(stored),
    verb: VERB,
    /** @param {Record<string, any>} values */
    check: (values) => test(values, stored),
    /** @type {(values: object, tested: Parameters<typeof save>[0]) => Promise<object>} */
    act: async (_, tested) => ({ told: `Alerts now go to ${await save(tested)}.` }),
  });
}

/**
 * The form of a new receiver, as part of a page.
 * @param {{ onSaved: (name: string) => unknown }} handlers
 */
export function receiverForm({ onSaved }) {
  const refusal = h("div", { class: "refusal", role: "alert" });
  let isBusy = false;
  /** @type {(event: Event) => Promise<void>} */
  const submit = async (event) => {
    event.preventDefault();
    if (isBusy) {
      return;
    }
    isBusy = true;
    draw(refusal);
    await test(valuesOf(event.target), null).then(save).then(onSaved)
      .catch((error) => draw(refusal, h("p", {}, whyNot(error))));
    isBusy = false;
  };
  return h("form", { class: "form", onsubmit: (/** @type {Event} */ e) => busyWith(submit(e)) },
    fieldsOf(null), refusal, h("button", { class: "button main" }, VERB));
}
