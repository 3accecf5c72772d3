// The server searches one namespace at a time, and only with patterns that a
// permission covers. So the user's permissions are tried as patterns, and the
// server decides whether they are allowed.
import { may } from "../../lib/permissions.js";
import { session } from "../../lib/session.js";
import { fits, fitsAnyCase } from "../../lib/wildcards.js";
import { configPath } from "./names.js";

/** @typedef {import("./names.js").Key} Key with `*` for any characters */

/**
 * @param {Key} pattern
 * @param {Key} key
 */
export const covers = (pattern, key) =>
  fits(pattern.groupName, key.groupName) && fits(pattern.dataId, key.dataId);

/**
 * Like the server's `ignoreCase`, under which a group without `*` stays exact.
 * @type {typeof covers}
 */
export const finds = ({ groupName, dataId }, key) =>
  (groupName.includes("*") ? fitsAnyCase : fits)(groupName, key.groupName) &&
  fitsAnyCase(dataId, key.dataId);

/**
 * Resources have the form `namespace:group:config/name`. A trailing star
 * matches everything after it.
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
 * Returns patterns that cover everything in `wanted` that the user has
 * permission for. They may cover more.
 * @param {Key} wanted
 * @param {"GET" | "POST"} method to read, or to write
 * @returns {Promise<Key[]>}
 */
export async function scopesOf(wanted, method) {
  const allows = (/** @type {Key} */ query) => may({ method, path: configPath, query });
  if (!session.asksWho || session.isAdmin || (await allows(wanted))) return [wanted];
  /**
   * @type {(granted: string, asked: string) => string} returns "" if they do
   *   not overlap
   */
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
