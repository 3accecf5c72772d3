// Finds applications and items for the header's search box.
import { call } from "../../lib/api.js";
import { href } from "../../lib/page.js";
import { labelOf, pathOf } from "./place.js";

/** @typedef {{name: string, detail: string, href: string}} Hit */

/**
 * Returns up to 50 of each. `isIncomplete` means that there may be more.
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<{apps: Hit[], items: Hit[], isIncomplete: boolean}>}
 */
export async function findInApollo(text, signal) {
  const path = pathOf("apps", "search", "by-text");
  /** @type {{apps: Record<string, string>[], items: Record<string, string>[], hasMoreData: boolean}} */
  const found = await call({ path, query: { query: text } }, signal);
  return {
    apps: found.apps.map(({ appId: app, name }) => ({
      name: app,
      detail: name,
      href: href("apollo/app", { app }),
    })),
    items: found.items.map(({ appId, env, clusterName, namespaceName, key }) => {
      const place = { app: appId, env, cluster: clusterName, name: namespaceName };
      return {
        name: key,
        detail: labelOf(place),
        href: href("apollo/items", { ...place, filter: key }),
      };
    }),
    isIncomplete: found.hasMoreData,
  };
}
