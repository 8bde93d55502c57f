// Signs in through the identity provider: the button, the way there, and the way back.

import { access, ask } from "./ask.js";
import { button, draw, h, to } from "./dom.js";
import { keep, where } from "./state.js";
import { tell } from "./tell.js";

const RETURN_PATH = "/v1/sign-in/return";
const PAGE_KEY = "page-before-sign-in";

/**
 * The response of GET /v1/sign-in.
 * @typedef {object} Offer
 * @property {string | null} provider its host; null if the node has none
 * @property {string | null} url of this node, as the provider knows it
 */

/** @typedef {(error: Error) => void} Refuse shows why the sign-in has failed */

/** @type {Offer} */
let offer = { provider: null, url: null };
let isAsking = false;

/**
 * Goes to the provider. The node's cookie is bound to the host name, so a browser that came by
 * another one first moves to the address to which the provider will send it back.
 * @param {string} page the dashboard's page to open afterwards
 * @param {(url: string) => void} leave
 */
async function depart(page, leave) {
  if (new URL(offer.url).origin !== location.origin) {
    leave(`${offer.url}/#${to("sign-in", { page })}`);
    return;
  }
  const { url } = await ask("/v1/sign-in:start", { method: "POST" });
  sessionStorage.setItem(PAGE_KEY, page);
  leave(url);
}

/** Takes the provider's response out of the address, so that no bookmark or history keeps it. */
function takeResponse() {
  const response = Object.fromEntries(new URLSearchParams(location.search));
  history.replaceState(null, "", `/#${sessionStorage.getItem(PAGE_KEY) || "home"}`);
  sessionStorage.removeItem(PAGE_KEY);
  return response;
}

/**
 * Runs before the first page is drawn. It finishes a sign-in if the browser comes from the
 * provider, and begins one if it has followed a link of viaProvider().
 * @param {(body: object, path: string) => Promise<boolean>} signIn
 * @param {Refuse} refuse
 */
export async function meetProvider(signIn, refuse) {
  if (location.pathname === RETURN_PATH) {
    tell("Signing in.");
    await signIn(takeResponse(), "/v1/sign-in:finish");
  }
  offer = await ask("/v1/sign-in").catch(() => offer);
  const { name, query } = where();
  if (name !== "sign-in") {
    return;
  }
  const page = query.page || "home";
  keep(page);
  if (offer.provider && !(await ask("/v1/access").catch(() => false))) {
    await depart(page, (url) => location.replace(url)).catch(refuse);
  }
}

/**
 * The fragment of a link to another node. A session is valid on one node only, so for a person
 * who came from the provider, the link leads through it again.
 * @param {string} page
 */
export function viaProvider(page) {
  return access.from_provider ? to("sign-in", { page }) : page;
}

/**
 * The button of the sign-in page, if the node has a provider.
 * @param {Refuse} refuse
 */
export function providerDoor(refuse) {
  if (!offer.provider) {
    return null;
  }
  const words = `Sign in with ${offer.provider}`;
  const door = button(words, async () => {
    if (isAsking) {
      return;
    }
    isAsking = true;
    draw(door, `Waiting for ${offer.provider}`);
    await depart(location.hash.slice(1), (url) => location.assign(url)).catch(refuse);
    draw(door, words);
    isAsking = false;
  }, "main provider");
  return [door, h("p", { class: "or" }, "or")];
}
