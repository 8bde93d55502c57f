// Blocks and unblocks. The node knows which identifiers a client has, and which of them it shares.

import { ask } from "./ask.js";
import { button, h } from "./dom.js";
import { mayEdit, mindingFile, onlyAdmin, sendEdit } from "./in_settings.js";
import { namesakesOf } from "./namesakes.js";
import { act, field, propose } from "./tell.js";
import { doneWith } from "./undo.js";
import { naming } from "./verbatim.js";

/**
 * @typedef {{kind: string, value: string, comment?: string, origin?: string}} Block
 * @typedef {{kind: string, value: string, blocked: boolean, shared_with: ?string}} Identifier
 */

/** @type {Record<string, string>} */
export const KINDS = { "hw-address": "MAC", "hw-prefix": "MACs that begin with",
  "client-id": "Client id, in hex", "address": "Address" };
/** @type {Record<string, string>} */
const NOUNS = { "hw-address": "MAC", "client-id": "Client id", "duid": "DUID" };

/** @param {Block} b */
const pathOf = ({ kind, value }) => `blocks/${kind}/${encodeURIComponent(value)}`;
const reasonField = () => field("Why?", { name: "comment", maxlength: 255 });

/**
 * @param {string} name
 * @param {{unchanged?: boolean, undo?: object[]}} done
 */
const blocked = (name, done, more = "") =>
  doneWith(done.unchanged ? naming`${name} was blocked already.`
    : [naming`${name} is blocked.`, more], done);

/** @param {Block} b */
export const putBlock = async (b) =>
  blocked(b.value, await sendEdit("PUT", pathOf(b), b.comment ? { comment: b.comment } : {}));

export const askToAddBlock = () => propose({
  title: "Block a client or an address",
  verb: "Block",
  says: ["A blocked client gets no address in any network. Nobody gets a blocked address."],
  fields: [
    field("What", { name: "kind" }, h("select", {},
      Object.entries(KINDS).map(([value, words]) => h("option", { value }, words)))),
    field("Which", { name: "value", required: true }),
    reasonField()],
  act: mindingFile(putBlock),
});

/** @param {Identifier[]} identifiers */
const identifierList = (identifiers) => h("dl", { class: "facts" }, identifiers.map((one) =>
  [h("dt", {}, NOUNS[one.kind]), h("dd", {}, h("code", {}, one.value),
    one.shared_with && h("div", { class: "quiet" }, `Shared with ${one.shared_with}`))]));

/**
 * Shows the identifiers of a client, and then blocks them.
 * @param {string} id
 * @param {string} name
 */
async function askToBlock(id, name) {
  const path = `machines/${encodeURIComponent(id)}`;
  /** @type {import("./namesakes.js").Client & {identifiers: Identifier[], online: boolean}} */
  const client = await ask(`/v1/${path}`);
  const { identifiers, online } = client;
  const shared = identifiers.filter((one) => one.shared_with);
  propose({
    title: naming`Block ${name}`,
    verb: "Block",
    says: ["It will get no address in any network, by any of these:",
      identifierList(identifiers.filter((one) => !one.shared_with)),
      ...shared.length > 0 ? ["Left out, so that another host keeps its address:",
        identifierList(shared)] : [],
      await namesakesOf(client)],
    fields: [reasonField()],
    act: async (/** @type {{comment: string}} */ { comment }) =>
      blocked(name, await sendEdit("POST", `${path}:block`, comment ? { comment } : {}),
        online ? " It can no longer renew its address." : ""),
  });
}

/** @type {(id: string, name: string, words?: string, look?: string) => HTMLElement} */
export const blockButton = (id, name, words = "Block", look = "") =>
  button(words, () => act(() => askToBlock(id, name)), look);

/**
 * Lifts the blocks of the client `id`, or else the first of `blocks`.
 * @param {string} name
 * @param {Block[]} blocks
 * @param {string} [id]
 */
export function unblock(name, blocks, id) {
  const wide = blocks.find((b) => b.kind === "hw-prefix");
  const lift = () => (id
    ? sendEdit("POST", `machines/${encodeURIComponent(id)}:unblock`, { prefixes: Boolean(wide) })
    : sendEdit("DELETE", pathOf(blocks[0])));
  const work = mindingFile(async () => doneWith(naming`${name} is unblocked.`, await lift()));
  if (wide) {
    propose({ title: naming`Unblock ${name}`, verb: "Unblock", act: work,
      says: [`This unblocks every client whose MAC begins with ${wide.value}.`] });
  } else {
    act(work);
  }
}

/** @type {(name: string, blocks: Block[], id?: string) => any} */
export const unblockAct = (name, blocks, id) => (blocks.every(mayEdit)
  ? button("Unblock", () => unblock(name, blocks, id))
  : onlyAdmin("unblock it"));
