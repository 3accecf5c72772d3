// Names of keys, and how they stand in addresses.
import { h, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

/** @param {string} key */
export const pathOf = (key) => `/v1/kv/${key.split("/").map(encodeURIComponent).join("/")}`;

/**
 * As much of a key as a path can name. Transactions can store keys with `//`, `..` or control
 * signs, but a request for one is sent on to another key, or refused.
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
 * `[namespace, group, data id]`, or what there is of that; null: it is a plain key.
 * @param {string} key
 */
export function configOf(key) {
  const prefix = session.consul?.configPrefix;
  return prefix && key.startsWith(prefix) ? key.slice(prefix.length).split("/") : null;
}

/** @param {string} key */
export const isEncrypted = (key) => configOf(key)?.[2]?.startsWith("cipher-") === true;

/**
 * What Consul's token has to allow. Rules call configs `nacos/…`, whatever their prefix is.
 * @param {string} key
 * @param {"write" | "write-prefix"} access
 */
export function ruleFor(key, access = "write") {
  const config = configOf(key);
  return { Resource: "key", Segment: config ? `nacos/${config.join("/")}` : key, Access: access };
}

/**
 * The folder that has this key or folder.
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
  h(
    "nav",
    { class: "row dim", "aria-label": t("Breadcrumb") },
    h("a", { href: folderHref("") }, t("Consul KV")),
    [...key.matchAll(/[^/]*\//g)].flatMap(({ 0: name, index }) => [
      "›",
      h("a", { href: folderHref(key.slice(0, index) + name) }, text(name)),
    ]),
  );
