// The node writes times in UTC, as in RFC 3339. Pages show them in the reader's zone.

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
 * Replaces the times in what a status with `iso_times` says about clients, and returns it.
 * @param {any} status
 */
export function localize(status) {
  status.verdict.clients = withLocalTimes(status.verdict.clients);
  for (const alert of status.alerts) {
    alert.effect &&= withLocalTimes(alert.effect);
  }
  return status;
}
