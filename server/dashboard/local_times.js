// The node writes times in its own zone, which in a container is UTC. Pages show the reader's.

const INSTANT = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g;

/**
 * Returns "14:05", with the date unless that is today.
 * @param {number | string} at
 */
function local(at) {
  const date = new Date(at);
  const isToday = date.toDateString() === new Date().toDateString();
  const time = date.toLocaleTimeString("en-GB", { hour: "2-digit", minute: "2-digit" });
  const isThisYear = date.getFullYear() === new Date().getFullYear();
  const day = date.toLocaleDateString("en-GB",
    { day: "numeric", month: "long", year: isThisYear ? undefined : "numeric" });
  return isToday ? time : `${day}, ${time}`;
}

/**
 * Replaces the times that a sentence has in the API's notation.
 * @param {string} text
 */
export const withLocalTimes = (text) => text.replace(INSTANT, local);

/**
 * Replaces the times in the sentences of a status, and returns it.
 * @param {any} status
 */
export function localize(status) {
  /** @type {Map<string, number>} */
  const times = new Map(status.verdict.times.map((/** @type {any} */ t) => [t.text, t.at_ms]));
  const replace = (/** @type {string} */ text) => text?.replace(
    /(?:\d{4}-\d\d-\d\d )?\d\d:\d\d [\w+-]+/g, (at) => (times.has(at) ? local(times.get(at)) : at));
  status.verdict.clients = replace(status.verdict.clients);
  for (const alert of status.alerts) {
    Object.assign(alert, { effect: replace(alert.effect), details: alert.details?.map(replace) });
  }
  return status;
}
