// The server searches one namespace at a time, and only by patterns that a permission covers.
// So a user's permissions are tried as patterns; whether they hold is the server's word.
import { may } from "../../lib/rights.js";
import { session } from "../../lib/session.js";
import { configPath } from "./names.js";

/** @typedef {import("./names.js").Key} Key with `*` for any characters */

/**
 * @param {string} pattern
 * @param {string} name
 */
export function fits(pattern, name) {
  const [front, ...parts] = pattern.split("*");
  const back = parts.pop();
  if (back === undefined) return name === front;
  let at = front.length;
  for (const part of parts) {
    at = name.indexOf(part, at);
    if (at < 0) return false;
    at += part.length;
  }
  return name.startsWith(front) && name.endsWith(back) && at <= name.length - back.length;
}

/**
 * @param {Key} pattern
 * @param {Key} key
 */
export const covers = (pattern, key) =>
  fits(pattern.groupName, key.groupName) && fits(pattern.dataId, key.dataId);

/**
 * Resources are `namespace:group:config/name`; a star at the end stands for all that follows.
 * @param {string} resource
 * @returns {Key}
 */
function patternOf(resource) {
  const [place, dataId = "*"] = resource.split("/");
  const [space, ...rest] = place.split(":");
  if (rest.length > 1) rest.pop();
  return { namespaceId: space || "public", groupName: rest.join(":") || "*", dataId };
}

/**
 * Patterns that hold all of `wanted` for which the user has the right. They may hold more.
 * @param {Key} wanted
 * @param {"GET" | "POST"} method to read, or to write
 * @returns {Promise<Key[]>}
 */
export async function scopesOf(wanted, method) {
  const allows = (/** @type {Key} */ query) => may({ method, path: configPath, query });
  if (!session.asksWho || session.isAdmin || (await allows(wanted))) return [wanted];
  /** @type {(granted: string, asked: string) => string} empty: they have nothing in common */
  const narrowed = (granted, asked) =>
    fits(granted, asked) ? asked : asked.includes("*") || fits(asked, granted) ? granted : "";
  const tried = session.permissions
    .map((one) => patternOf(one.resource))
    .filter((granted) => fits(granted.namespaceId, wanted.namespaceId))
    .map((granted) => ({
      namespaceId: wanted.namespaceId,
      groupName: narrowed(granted.groupName, wanted.groupName),
      dataId: narrowed(granted.dataId, wanted.dataId),
    }))
    .filter((one) => one.groupName && one.dataId);
  const verdicts = await Promise.all(tried.map(allows));
  /** @type {Key[]} */
  let widest = [];
  for (const one of tried.filter((_, at) => verdicts[at]))
    if (!widest.some((kept) => covers(kept, one)))
      widest = [...widest.filter((kept) => !covers(one, kept)), one];
  return widest;
}

/** @param {string} namespaceId */
export const allOf = (namespaceId) => ({ namespaceId, groupName: "*", dataId: "*" });
