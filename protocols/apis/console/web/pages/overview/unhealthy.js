// The cluster counts unhealthy instances as a whole, but the list of services
// shows one namespace. This finds the namespaces to link to.
import { call } from "../../lib/api.js";
import { href } from "../../lib/page.js";
import { may } from "../../lib/permissions.js";
import { loadSpaces } from "../../lib/spaces.js";

const spacesMax = 30;
const everyMs = 15000;

/** @param {string} [namespace] by default the chosen one */
export const unhealthyHref = (namespace) => href("services", { namespace, health: "unhealthy" });

/** @param {AbortSignal} signal */
async function findSpaces(signal) {
  const spaces = (await loadSpaces()).slice(0, spacesMax);
  const found = spaces.map(async ({ namespace: namespaceId }) => {
    const query = { namespaceId, unhealthyOnly: true, withWarnings: true, pageNo: 1, pageSize: 1 };
    const request = { path: "/nacos/v3/console/ns/service/list", query };
    const data = (await may(request)) && (await call(request, signal).catch(() => null));
    return data?.totalCount > 0 ? namespaceId : [];
  });
  return (await Promise.all(found)).flat();
}

/**
 * Returns a function to call with each new count. It searches again when the
 * count has changed or the last result is old, but only once at a time.
 * @param {AbortSignal} signal
 * @param {(namespaces: string[]) => void} onFound
 */
export function unhealthyLocator(signal, onFound) {
  let last = { count: 0, at: 0 };
  let isBusy = false;
  return async (count = 0) => {
    if (isBusy || (count === last.count && Date.now() - last.at < everyMs)) return;
    last = { count, at: Date.now() };
    isBusy = true;
    onFound(count > 0 ? await findSpaces(signal) : []);
    isBusy = false;
  };
}
