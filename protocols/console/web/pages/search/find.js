// Searches the names of configs, services and Consul keys with a limited number
// of requests.
import { Refusal, call, messageOf } from "../../lib/api.js";
import { href } from "../../lib/page.js";
import { may } from "../../lib/rights.js";
import { session } from "../../lib/session.js";
import { loadSpaces, spaceLabel, storedSpace } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { covers, scopesOf } from "../configs/scopes.js";
import { folderHref, folderOf, isReachable, keyHref, pathOf } from "../kv/names.js";

/**
 * @typedef {object} Hit
 * @property {string} name
 * @property {string} href
 * @property {string} [group]
 * @property {string} [namespace]
 *
 * @typedef {{title: string, hits: Hit[]}} Section
 * @typedef {{hits: Hit[], total: number, more: Hit}} Batch the result of one request
 */

/** For configs, and again for services. */
const requestsMax = 10;
const pageSize = 20;
const hitsMax = 6;
const moreMax = 3;

/**
 * @param {string} namespace
 * @param {string} address
 * @returns {Hit}
 */
const moreIn = (namespace, address) => ({
  name: t("All matches in {place}", { place: spaceLabel(namespace) }),
  href: address,
});

/**
 * @param {string} typed
 * @param {import("../configs/names.js").Key} scope
 * @param {AbortSignal} signal
 * @returns {Promise<Batch>}
 */
async function configsIn(typed, scope, signal) {
  const namespace = scope.namespaceId;
  const path = "/nacos/v3/console/cs/config/list";
  const data = await call({ path, query: { ...scope, pageSize } }, signal);
  // A permission's pattern can be wider than the search.
  const wanted = { ...scope, dataId: `*${typed}*` };
  /** @type {import("../configs/names.js").Key[]} */
  const rows = data.pageItems;
  const hits = rows
    .filter((row) => covers(wanted, row))
    .map(({ dataId, groupName: group }) => ({
      name: dataId,
      group,
      namespace,
      href: href("configs/edit", { namespace, group, dataId }),
    }));
  const total = data.totalCount - rows.length + hits.length;
  return { hits, total, more: moreIn(namespace, href("configs", { namespace, dataId: typed })) };
}

/**
 * The server lists only the services that the user can read.
 * @param {string} typed
 * @param {string} namespaceId
 */
const serviceSearch = (typed, namespaceId) => ({
  path: "/nacos/v3/console/ns/service/list",
  query: { namespaceId, serviceNameParam: typed, pageNo: 1, pageSize },
});

/**
 * @param {string} typed
 * @param {string} namespace
 * @param {AbortSignal} signal
 * @returns {Promise<Batch>}
 */
async function servicesIn(typed, namespace, signal) {
  const data = await call(serviceSearch(typed, namespace), signal);
  const hits = data.pageItems.map((/** @type {any} */ { name, groupName: group }) => ({
    name,
    group,
    namespace,
    href: href("services/service", { namespace, group, name }),
  }));
  const more = moreIn(namespace, href("services", { namespace, search: typed }));
  return { hits, total: data.totalCount, more };
}

/**
 * Consul can only list by prefix. The separator limits the response to one
 * folder.
 * @param {string} typed
 * @param {AbortSignal} signal
 * @returns {Promise<Batch>}
 */
async function keysFrom(typed, signal) {
  const request = { path: pathOf(typed), query: { keys: true, separator: "/" } };
  /** @type {string[]} */
  const names = await call(request, signal).catch((why) => {
    if (why instanceof Refusal && why.status === 404) return [];
    throw why;
  });
  const hits = names
    .slice(0, pageSize)
    .map((name) => ({ name, href: name.endsWith("/") ? folderHref(name) : keyHref(name) }));
  const folder = folderOf(`${typed}-`);
  const address = href("kv", { folder, search: typed.slice(folder.length) });
  const more = { name: t("All matches in {place}", { place: t("Consul KV") }), href: address };
  return { hits, total: names.length, more };
}

/**
 * The best hits, followed by links to the lists that have more.
 * @param {string} typed
 * @param {Batch[]} batches
 */
function best(typed, batches) {
  const rank = (/** @type {Hit} */ { name }) =>
    name === typed ? 0 : name.startsWith(typed) ? 1 : 2;
  const unique = new Map(batches.flatMap((one) => one.hits).map((hit) => [hit.href, hit]));
  const shown = [...unique.values()].sort((a, b) => rank(a) - rank(b)).slice(0, hitsMax);
  const cut = batches.filter(
    ({ hits, total }) =>
      total > hits.filter((hit) => shown.some((one) => one.href === hit.href)).length,
  );
  const more = new Map(cut.map((one) => [one.more.href, one.more]));
  return [...shown, ...[...more.values()].slice(0, moreMax)];
}

/**
 * Permissions are checked first, because a denied request would be recorded in
 * the audit log.
 * @param {string} typed
 * @param {AbortSignal} signal
 * @returns {Promise<{sections: Section[], notes: string[]}>}
 */
export async function find(typed, signal) {
  const all = await loadSpaces();
  const spaces = [...new Set([storedSpace() || "public", ...all.map((one) => one.namespace)])];
  const empty = new Set(all.filter((one) => one.configCount === 0).map((one) => one.namespace));
  const allows = async (/** @type {import("../../lib/api.js").Call} */ request) =>
    !session.asksWho || session.isAdmin || may(request);
  const [scopes, withServices, withKeys] = await Promise.all([
    Promise.all(
      spaces
        .filter((id) => !empty.has(id))
        .map((namespaceId) =>
          scopesOf({ namespaceId, groupName: "*", dataId: `*${typed}*` }, "GET"),
        ),
    ).then((found) => found.flat()),
    Promise.all(
      spaces.map(async (id) => ((await allows(serviceSearch(typed, id))) ? id : [])),
    ).then((found) => found.flat()),
    session.consul && isReachable(typed) && allows({ path: pathOf(typed) }),
  ]);
  /** @type {Set<string>} */
  const notes = new Set();
  if (Math.max(scopes.length, withServices.length) > requestsMax)
    notes.add(t("Not all namespaces were searched. Choose a namespace to search it first."));
  if (withKeys && session.consul?.hasAcl && !session.consul.token)
    notes.add(t("Without a Consul token, ACLs may hide keys."));
  /**
   * @param {string} title
   * @param {Promise<Batch>[]} requests
   */
  const section = async (title, requests) => {
    const failed = (/** @type {unknown} */ why) => {
      notes.add(`${title}: ${messageOf(why)}`);
      return [];
    };
    const batches = await Promise.all(requests.map((one) => one.catch(failed)));
    return { title, hits: best(typed, batches.flat()) };
  };
  const sections = await Promise.all([
    section(
      t("Configs"),
      scopes.slice(0, requestsMax).map((scope) => configsIn(typed, scope, signal)),
    ),
    section(
      t("Services"),
      withServices.slice(0, requestsMax).map((id) => servicesIn(typed, id, signal)),
    ),
    section(t("Consul keys with this prefix"), withKeys ? [keysFrom(typed, signal)] : []),
  ]);
  return { sections: sections.filter((one) => one.hits.length > 0), notes: [...notes] };
}
