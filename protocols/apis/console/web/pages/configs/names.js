// How configs are named in requests, URLs and commands.
import { href } from "../../lib/page.js";

/**
 * @typedef {{namespaceId: string, groupName: string, dataId: string}} Key
 *
 * @typedef {object} Version of a config: the formal one, a gray, or one of its history
 * @property {string} content
 * @property {string | null} [encryptedDataKey]
 *
 * @typedef {Version & Key & {id: string, md5: string, modifyTime: number, readOnlyReason?: string} & Record<Remark, string | null>} Config
 * @typedef {"type" | "desc" | "configTags" | "appName" | "use" | "effect" | "schema" | "createUser"} Remark
 */

export const configPath = "/nacos/v3/console/cs/config";
export const types = ["text", "json", "yaml", "properties", "xml", "html", "toml"];

/**
 * @param {import("../../lib/page.js").Page} page
 * @returns {Key}
 */
export const keyOf = (page) => ({
  namespaceId: page.param("namespace", "public"),
  groupName: page.param("group", "DEFAULT_GROUP"),
  dataId: page.param("dataId"),
});

/** @type {(config: Key) => Key} leaves out all other members */
export const keyIn = ({ namespaceId, groupName, dataId }) => ({ namespaceId, groupName, dataId });

/** @param {Key} key */
export const fullName = (key) => `${key.groupName}/${key.dataId}`;

/** @type {(key: Key) => import("../../lib/changes.js").Target} */
export const targetOf = (key) => ({ api: "nacos", scope: key.namespaceId, config: fullName(key) });

/**
 * The typed text matches anywhere in a name, unless it has its own wildcards.
 */
export const anywhere = (typed = "") => (typed.includes("*") ? typed : typed ? `*${typed}*` : "*");

/**
 * @param {string} sub
 * @param {Key} key
 * @param {import("../../lib/api.js").Values} [more]
 */
export const linkTo = (sub, { namespaceId, groupName, dataId }, more) =>
  href(`configs/${sub}`, { namespace: namespaceId, group: groupName, dataId, ...more });

/**
 * Represents all changes to a config, because they need the same permission.
 * @param {Key} key
 * @returns {import("../../lib/api.js").Call}
 */
export const writing = (key) => ({ method: "POST", path: configPath, query: key });

/**
 * @param {Key} key
 * @param {(Version | null | undefined)[]} versions
 */
export const isEncrypted = (key, ...versions) =>
  key.dataId.startsWith("cipher-") || versions.some((one) => one?.encryptedDataKey);

/**
 * Returns the musterctl options that have a value.
 * @param {Record<string, string | null | undefined>} all
 */
export const options = (all) =>
  Object.entries(all).flatMap(([flag, value]) => (value ? [flag, value] : []));

/**
 * Returns undefined if musterctl would parse the name as an option.
 * @param {string} verb
 * @param {Key} key
 * @param {string[]} more
 * @returns {import("../../lib/commands.js").Command | undefined}
 */
export const configCommand = (verb, { namespaceId, groupName, dataId }, ...more) =>
  dataId.startsWith("-")
    ? undefined
    : { words: ["config", verb, dataId, "-g", groupName, "-n", namespaceId, ...more] };
