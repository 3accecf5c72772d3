// The server decides what is permitted. The page has no rules of its own.
import { call, onTheWire, read, send } from "./api.js";
import { debounce } from "./dom.js";
import { session, sessionEvents } from "./session.js";

/**
 * A request, and the permission that the Consul token needs for it if ACLs are
 * enabled.
 * @typedef {import("./api.js").Call & {acl?: AclRule}} Need
 * @typedef {{Resource: string, Segment?: string, Access: string}} AclRule
 */

/**
 * Consul's limit for one authorization request. The console's own is higher.
 */
const batchMax = 64;
/** @type {{need: Need, say: (may: boolean) => void}[]} */
const waiting = [];
/** @type {WeakMap<Element, Need>} */
const gates = new WeakMap();

/**
 * @param {Need[]} needs
 * @returns {Promise<boolean[]>}
 */
async function decide(needs) {
  const allowed = await read(await send("POST", "may", { calls: needs.map(onTheWire) }));
  const ruled = needs.filter((need, at) => allowed[at] && need.acl && session.consul?.hasAcl);
  if (ruled.length === 0) return allowed;
  const body = JSON.stringify(ruled.map((need) => need.acl));
  const path = "/v1/internal/acl/authorize";
  const verdicts = await call({ method: "POST", path, body }).catch(() => []);
  return needs.map((need, at) =>
    ruled.includes(need) ? verdicts[ruled.indexOf(need)]?.Allow === true : allowed[at],
  );
}

const flush = debounce(0, async () => {
  while (waiting.length > 0) {
    const batch = waiting.splice(0, batchMax);
    const allowed = await decide(batch.map((one) => one.need)).catch(() => []);
    batch.forEach((one, at) => one.say(allowed[at] === true));
  }
});

/**
 * Whether the request would be authorized. It needs only the fields that
 * identify its resource.
 * @param {Need} need
 * @returns {Promise<boolean>}
 */
export function may(need) {
  return new Promise((say) => {
    waiting.push({ need, say });
    flush();
  });
}

/**
 * Like `may`, but it sends no request while authentication is disabled.
 * @param {Need} need
 */
export const isAllowed = async (need) => !session.asksWho || may(need);

/**
 * Shows an element only while the request would be authorized.
 * @template {HTMLElement} Shown
 * @param {Shown} element
 * @param {Need} need
 */
export function gate(element, need) {
  if (!session.asksWho && !(need.acl && session.consul?.hasAcl)) return element;
  if (!gates.has(element)) element.hidden = true;
  gates.set(element, need);
  element.dataset.gate = "asked";
  may(need).then((allowed) => {
    element.hidden = !allowed;
    element.dataset.gate = "decided";
  });
  return element;
}

/** Checks the permissions for all elements on the page again. */
function regate() {
  for (const element of document.querySelectorAll("[data-gate]")) {
    const need = gates.get(element);
    if (need && element instanceof HTMLElement) gate(element, need);
  }
}
sessionEvents.addEventListener("change", regate);
