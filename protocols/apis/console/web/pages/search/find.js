// Searches everything that the user can read, with one request for each kind.
import { call, messageOf, nullIfMissing } from "../../lib/api.js";
import { href } from "../../lib/page.js";
import { may } from "../../lib/permissions.js";
import { session } from "../../lib/session.js";
import { spaceLabel, storedSpace } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { configPath } from "../configs/names.js";
import { folderHref, folderOf, isReachable, keyHref, pathOf } from "../kv/names.js";

/**
 * @typedef {object} Hit
 * @property {string} name
 * @property {string} href
 * @property {string} [detail]
 * @property {string} [namespace]
 *
 * @typedef {{title: string, hits: Hit[]}} Section
 * @typedef {{hits: Hit[], isIncomplete?: boolean}} Found
 * @typedef {{namespaceId: string, groupName: string, name: string, match: string}} Match
 */

/** For kinds whose other hits are behind a link to their list. */
const hitsMax = 6;
const listLinksMax = 3;
const listenedMax = 200;
const ipAddress = /^(\d{1,3}(\.\d{1,3}){3}|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i;

/** @type {(place: string, address: string) => Hit} */
const listLink = (place, address) => ({
  name: t("All matches in {place}", { place }),
  href: address,
});

/** @type {(kind: string, match: Match) => Hit} */
function hitOf(kind, { namespaceId: namespace, groupName: group, name, match }) {
  const isInstance = kind === "instance";
  return {
    name: isInstance ? match : name,
    detail: isInstance
      ? `${name} · ${group}`
      : kind === "application"
        ? `${match} · ${group}`
        : group,
    namespace,
    href:
      isInstance || kind === "service"
        ? href("services/service", { namespace, group, name, search: isInstance ? match : "" })
        : href("configs/edit", { namespace, group, dataId: name }),
  };
}

/**
 * @param {string} kind
 * @param {string} text
 * @param {AbortSignal} signal
 * @param {[path: string, filter: string]} [list] the page that shows all matches
 * @returns {Promise<Found>}
 */
async function inNamespaces(kind, text, signal, list) {
  const query = { kind, text, namespaceId: storedSpace() };
  /** @type {{items: Match[], totals: {namespaceId: string, count: number}[], isComplete: boolean}} */
  const found = await call({ path: "/nacos/v3/console/search", query }, signal);
  const hits = found.items.slice(0, list && hitsMax).map((match) => hitOf(kind, match));
  const withMore = found.totals
    .filter(
      ({ namespaceId, count }) =>
        count > hits.filter((hit) => hit.namespace === namespaceId).length,
    )
    .map(({ namespaceId }) => namespaceId);
  if (!list) return { hits, isIncomplete: !found.isComplete || withMore.length > 0 };
  const [path, filter] = list;
  // Only the config list can show all namespaces.
  const places = path === "configs" && withMore.length > listLinksMax ? ["*"] : withMore;
  // The lists match the whole name if the text has wildcards.
  const pattern = text.includes("*") ? `*${text}*` : text;
  for (const namespace of places.slice(0, listLinksMax)) {
    const place = namespace === "*" ? t("all namespaces") : spaceLabel(namespace);
    hits.push(listLink(place, href(path, { namespace, [filter]: pattern })));
  }
  return { hits, isIncomplete: !found.isComplete || places.length > listLinksMax };
}

/** @type {(ip: string, signal: AbortSignal) => Promise<Found>} */
async function listenedBy(ip, signal) {
  const found = await call({ path: `${configPath}/listener/ip`, query: { ip, all: true } }, signal);
  const keys = Object.keys(found.listenersStatus);
  const hits = keys.slice(0, listenedMax).map((key) => {
    const [dataId, group, namespace] = key.split("+").map(decodeURIComponent);
    const address = href("configs/listeners", { namespace, group, dataId });
    return { name: dataId, detail: group, namespace, href: address };
  });
  return { hits, isIncomplete: keys.length > listenedMax };
}

/**
 * Consul can only list by prefix. The separator limits the response to one
 * folder.
 * @type {(typed: string, signal: AbortSignal) => Promise<Found>}
 */
async function keysFrom(typed, signal) {
  const request = { path: pathOf(typed), query: { keys: true, separator: "/" } };
  /** @type {string[]} */
  const names = (await call(request, signal).catch(nullIfMissing)) ?? [];
  const hits = names
    .slice(0, hitsMax)
    .map((name) => ({ name, href: name.endsWith("/") ? folderHref(name) : keyHref(name) }));
  const folder = folderOf(`${typed}-`);
  if (names.length > hitsMax)
    hits.push(listLink(t("Consul KV"), href("kv", { folder, search: typed.slice(folder.length) })));
  return { hits };
}

/**
 * A denied request would be recorded in the audit log.
 * @param {string} path
 */
const canRead = async (path) => !session.asksWho || session.isAdmin || may({ path });

/**
 * @param {string} typed
 * @param {AbortSignal} signal
 * @returns {Promise<{sections: Section[], notes: string[]}>}
 */
export async function find(typed, signal) {
  const [withKeys, withApollo] = await Promise.all([
    session.consul !== null && isReachable(typed) && canRead(pathOf(typed)),
    session.apolloPort > 0 && canRead("/openapi/v1/apps/search/by-text"),
  ]);
  /** @type {Set<string>} */
  const notes = new Set();
  if (withKeys && session.consul?.hasAcl && !session.consul.token)
    notes.add(t("Without a Consul token, ACLs may hide keys."));
  /** @type {(title: string, search: Promise<Found> | false) => Promise<Section | []>} */
  const section = async (title, search) => {
    try {
      const { hits = [], isIncomplete = false } = (await search) || {};
      if (isIncomplete) notes.add(t("There may be more matches. Type more to narrow the search."));
      if (hits.length > 0) return { title, hits };
    } catch (error) {
      notes.add(`${title}: ${messageOf(error)}`);
    }
    return [];
  };
  const apollo =
    withApollo && import("../apollo/search.js").then((code) => code.findInApollo(typed, signal));
  const inApollo = (/** @type {"apps" | "items"} */ kind) =>
    apollo && apollo.then((found) => ({ ...found, hits: found[kind] }));
  const sections = await Promise.all([
    section(t("Configs"), inNamespaces("config", typed, signal, ["configs", "dataId"])),
    section(
      t("Configs by application"),
      inNamespaces("application", typed, signal, ["configs", "app"]),
    ),
    section(t("Services"), inNamespaces("service", typed, signal, ["services", "search"])),
    // Almost every address contains a shorter text.
    section(t("Service instances"), typed.length > 2 && inNamespaces("instance", typed, signal)),
    section(
      t("Configs that this address listens to"),
      ipAddress.test(typed) && listenedBy(typed.toLowerCase(), signal),
    ),
    section(t("Consul keys with this prefix"), withKeys && keysFrom(typed, signal)),
    section(t("Apollo apps"), inApollo("apps")),
    section(t("Apollo items"), inApollo("items")),
  ]);
  if (withKeys && sections.flat().length === 0)
    notes.add(t("Consul keys are matched by a case-sensitive prefix."));
  return { sections: sections.flat(), notes: [...notes] };
}
