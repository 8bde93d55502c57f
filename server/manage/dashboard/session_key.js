// Keeps the key that a session needs beside its cookie. Browsers send a cookie to every port of a
// host, but only pages from this port can read its storage.

const NAME = "leasehold-key";
const OCTETS = 16;

function findKey() {
  const fresh = Array.from(crypto.getRandomValues(new Uint8Array(OCTETS)),
    (octet) => octet.toString(16).padStart(2, "0")).join("");
  try {
    const key = localStorage.getItem(NAME) ?? fresh;
    localStorage.setItem(NAME, key);
    return key;
  } catch {
    return fresh; // a browser may refuse its storage; the session then ends with the page
  }
}

/** @type {Record<string, string>} for each request to the API */
export const keyHeader = { "Leasehold-Key": findKey() };
