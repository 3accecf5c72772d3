// Key names and their form in URLs.
import { anchor, text } from "../../lib/dom.js";
import { breadcrumb, href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

/** @param {string} key */
export const pathOf = (key) => `/v1/kv/${key.split("/").map(encodeURIComponent).join("/")}`;

/**
 * Returns the longest prefix of a key that a path can express. Transactions can
 * store keys with `//`, `..` or control characters, but a request for one is
 * redirected to another key or rejected.
 * @param {string} key
 * @returns {string}
 */
export function reachOf(key) {
  const at = key.search(/(?<=^|\/)(\/|\.\.?(\/|$))|[\0-\x1f\x7f\ufffd]/);
  return at < 0 ? key : reachOf(key.slice(0, at));
}

/** @param {string} key */
export const isReachable = (key) => reachOf(key) === key;

/**
 * Returns `[namespace, group, data id]` or a prefix of that, or null for a
 * plain key.
 * @param {string} key
 */
export function configOf(key) {
  const prefix = session.consul?.configPrefix;
  return prefix && key.startsWith(prefix) ? key.slice(prefix.length).split("/") : null;
}

/**
 * @param {string} key
 * @returns {import("../../lib/changes.js").Target | undefined} nothing for a plain key
 */
export function targetOf(key) {
  const [scope, group, name, more] = configOf(key) ?? [];
  return name && more === undefined
    ? { api: "nacos", scope, config: `${group}/${name}` }
    : undefined;
}

/** @param {string} key */
export const isEncrypted = (key) => configOf(key)?.[2]?.startsWith("cipher-") === true;

/**
 * The permission that the Consul token needs. Rules name configs `nacos/…`,
 * whatever their prefix is.
 * @param {string} key
 * @param {"write" | "write-prefix"} access
 */
export function ruleFor(key, access = "write") {
  const config = configOf(key);
  return { Resource: "key", Segment: config ? `nacos/${config.join("/")}` : key, Access: access };
}

/**
 * The parent folder of a key or folder.
 * @param {string} key
 */
export const folderOf = (key) => key.slice(0, key.slice(0, -1).lastIndexOf("/") + 1);

/** @param {string} folder */
export const folderHref = (folder) => href("kv", { folder });

/** @param {string} key */
export const keyHref = (key) => href("kv/key", { key });

/**
 * Links to all folders down to that of `key`.
 * @param {string} key
 */
export const trail = (key) =>
  breadcrumb(
    anchor(folderHref(""), t("Consul KV")),
    [...key.matchAll(/[^/]*\//g)].flatMap(({ 0: name, index }) => [
      "›",
      anchor(folderHref(key.slice(0, index) + name), text(name)),
    ]),
  );
