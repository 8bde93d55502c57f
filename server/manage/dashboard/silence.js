// Notices a host that is off or cut off. It refuses no connection, so requests to it just hang.

const WAIT_MS = 1500;
const PROBE_MS = 2500;

/**
 * Returns the result of a request. While that takes long, a second one tells a node that is gone
 * from one that is busy. It asks for this file, which even a busy node sends at once.
 * @template T
 * @param {Promise<T>} request
 * @param {(error: Error) => void} onSilence called if neither gets an answer
 * @returns {Promise<T>}
 */
export async function watchForSilence(request, onSilence) {
  let isWaiting = true;
  const probe = () => {
    const patience = new AbortController();
    setTimeout(() => patience.abort(), PROBE_MS);
    fetch(import.meta.url, { cache: "no-store", signal: patience.signal })
      .catch((error) => isWaiting && onSilence(error));
  };
  const timer = setTimeout(probe, WAIT_MS);
  try {
    return await request;
  } finally {
    isWaiting = false;
    clearTimeout(timer);
  }
}
