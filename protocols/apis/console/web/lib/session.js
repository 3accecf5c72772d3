// The logged-in user and this node's features.
import { read, send } from "./api.js";

/**
 * @typedef {object} Session
 * @property {boolean} asksWho authentication is enabled
 * @property {boolean} hasAdmin
 * @property {{name: string, url: string}[]} [providers] for single sign-on; older nodes omit it
 * @property {string} user empty if no one is logged in
 * @property {boolean} isAdmin
 * @property {{resource: string, action: string}[]} permissions of the user's roles
 * @property {string} address of this node's main port
 * @property {string} contextPath of Nacos' APIs
 * @property {boolean} isTls
 * @property {boolean} isStandalone
 * @property {boolean} hasAudit
 * @property {boolean} hasKubernetes the sync with Kubernetes is enabled
 * @property {boolean} hasBridges bridges to other systems are enabled
 * @property {boolean} hasFederation links to other datacenters are enabled
 * @property {number} apolloPort 0 if the Apollo API is disabled
 * @property {boolean} apolloRequiresKey strict mode rejects unsigned Apollo clients
 * @property {Record<string, number>} ports of the modules that are offered here
 * @property {number} xdsPort 0 if xDS is disabled
 * @property {{port: number, hasAcl: boolean, configPrefix: string, token: string} | null} consul
 *   null if the Consul API is not offered here. `token` is a fingerprint of the
 *   entered token, or empty
 */

export const session = /** @type {Session} */ ({});

export const mustLogIn = () => session.asksWho && !session.user;

/** Fires `change` when `session` has changed. */
export const sessionEvents = new EventTarget();
let last = "";
let wasLoggedIn = false;
let isLoggingOut = false;

/** Whether the user's login ended other than by logging out on this page. */
export const hasExpired = () => wasLoggedIn && mustLogIn();
export const hasLoggedOut = () => isLoggingOut && mustLogIn();

/** @param {Session} now */
export function takeSession(now) {
  const told = JSON.stringify(now);
  if (told === last) return;
  last = told;
  Object.assign(session, now);
  wasLoggedIn = !!now.user || (wasLoggedIn && !isLoggingOut);
  sessionEvents.dispatchEvent(new Event("change"));
}

/** @param {AbortSignal} [signal] */
export const loadSession = async (signal) =>
  takeSession(await read(await send("GET", "session", undefined, signal)));

/**
 * @param {"POST" | "DELETE"} method
 * @param {"session" | "consul-token"} cookie
 * @param {object} [json]
 */
export async function changeCookie(method, cookie, json = {}) {
  await read(await send(method, cookie, json));
  await loadSession();
}

export function logOut() {
  isLoggingOut = true;
  return changeCookie("DELETE", "session").finally(() => (isLoggingOut = false));
}
