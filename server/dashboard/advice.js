// The node advises commands, because its words also go to terminals and into notifications. Where
// the dashboard can do the same, a page names its button instead, and leads there.

import { link } from "./dom.js";
import { isSingle } from "./state.js";

/** The name of the page that lists the nodes. */
export const nodesTitle = () => (isSingle() ? "Node" : "Cluster");

/**
 * A command as a pattern, the label of its button, and the page that has it. Without a label, the
 * page itself does the job. The first row that matches counts.
 * @type {[string, string, string][]}
 */
const COMMANDS = [
  ["recover", "Recover this node", "cluster"],
  ["node rejoin( \\d+)?", "Rejoin node$1", "cluster"],
  ["node invite --replace( \\d+)?", "Replace node$1", "cluster"],
  ["node invite --witness", "Add a witness", "cluster"],
  ["node invite", "Add a server", "cluster"],
  ["node remove( \\d+)?", "Remove node$1", "cluster"],
  ["node off( \\d+)", "Declare node$1 off", "cluster"],
  ["node resume \\d+", "Resume", "cluster"],
  ["upgrade finish", "Finish the upgrade", "cluster"],
  ["notify test", "Send a test", "cluster"],
  ["notify add", "Add a receiver", "receivers"],
  ["sign-in set", "Set it up", "provider"],
  ["names sync", "Send them again", "names"],
  ["prefix set \\S+ PREFIX", "Set its value", "networks"],
  ["(?:status|node list)", "", "cluster"],
  ["settings (?:edit(?: or apply)?|apply FILE)", "", "settings"],
  ["events(?: --audit| --type [\\w-]+)?", "", "activity"],
  ["(?:lease list(?: -6|` \\(`-6`\\))?|lease release(?: ADDRESS)?)", "", "machines"],
  ["block list", "", "machines?show=blocked"],
];

/** @type {Record<string, string>} */
const TITLES = {
  activity: "Activity",
  machines: "Clients",
  names: "DNS",
  networks: "Networks",
  provider: "Single sign-on",
  receivers: "Receivers",
  settings: "Settings",
};

/**
 * What the word before a command becomes: before a button, and before a page.
 * @type {Record<string, [string, string]>}
 */
const VERBS = {
  "run": ["press", "open"],
  "Run": ["Press", "Open"],
  "with": ["with", "on"],
  ":": [": press", ": open"],
};

/** Before a command that the text gives as the alternative to its button. */
const OFFERS_BOTH = /(?<="|in the dashboard|on the page Cluster),? or (?:run |with )?$/;

const PATTERNS = COMMANDS.map(([command]) => new RegExp(
  `\`?leasehold ${command}(?![\\w-])\`?(?: in the container)?`));

/**
 * Finds the first command in a text that the dashboard has a way for.
 * @param {string} text
 * @returns {{ found: RegExpExecArray, row: number } | undefined}
 */
const firstIn = (text) => PATTERNS.map((pattern, row) => ({ found: pattern.exec(text), row }))
  .filter(({ found }) => found).sort((a, b) => a.found.index - b.found.index)[0];

/**
 * Returns the parts of a text, with the way to its button in place of each such command.
 * @param {string} text
 * @returns {(string | HTMLElement)[]}
 */
export function withButtons(text) {
  const { found, row } = firstIn(text) ?? {};
  if (!found) {
    return [text];
  }
  const [, label, page] = COMMANDS[row];
  const after = text.slice(found.index + found[0].length);
  const head = text.slice(0, found.index);
  if (OFFERS_BOTH.test(head)) {
    return withButtons(head.replace(OFFERS_BOTH, "") + (after || "."));
  }
  // After a colon, a command may also be the subject of a clause.
  const verbs = /^ \w/.test(after) ? /(\b[Rr]un|\bwith)(?= $)/ : /(\b[Rr]un|\bwith|:)(?= $)/;
  const before = head.replace(/\brun (there|on [\w ]+): $/, "$1, run ")
    .replace(verbs, (verb) => VERBS[verb][label ? 0 : 1]);
  const way = label ? `\u201c${label.replace("$1", found[1] ?? "")}\u201d under ` : "the page ";
  return [before + way, link(TITLES[page.split("?")[0]] ?? nodesTitle(), page),
    ...withButtons(after || ".")];
}

/**
 * Returns a step without such a command at its end, for where its button stands beside it.
 * @param {string} step
 */
export function withoutCommand(step) {
  const { found } = firstIn(step) ?? {};
  const isLast = found && found.index + found[0].length === step.length;
  return isLast ? step.replace(`: ${found[0]}`, ".") : step;
}
