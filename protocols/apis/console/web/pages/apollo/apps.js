// The list of applications, and one application's environments, clusters and
// namespaces.
import { dialogButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inlineRow, stack, warningNotice } from "../../lib/blocks.js";
import { anchor, badge, fill, linkButton, primary, text } from "../../lib/dom.js";
import { filters, localSearch, searchField } from "../../lib/form.js";
import { href, signalSequence, tabs } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { LongTable, table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { associateNamespace, createApp, createCluster, createNamespace } from "./creating.js";
import { clusterLabel, clustersIn, pathOf, placeOf, trail } from "./place.js";

/** @import { Page } from "../../lib/page.js" */
/** @typedef {{appId: string, name: string, orgName?: string, ownerName?: string}} App */

/**
 * Shows an element only while the user has one of Apollo's permissions.
 * @param {Page} page
 * @param {string} path the route that reports the permission
 * @param {HTMLElement} element
 */
function ifPermitted(page, path, element) {
  element.hidden = session.asksWho;
  if (session.asksWho)
    page.watch({ path, query: { userId: session.user } }, (verdict) => {
      element.hidden = !(verdict.hasPermission || verdict.hasCreateApplicationPermission);
    });
  return element;
}

/** @param {Page} page */
export function showApps(page) {
  /** @param {App} one */
  const link = (one) => anchor(href("apollo/app", { app: one.appId }), text(one.appId));
  /** @type {LongTable<App>} */
  const list = new LongTable(page, {
    label: t("Apollo apps"),
    empty: t("No applications found."),
    columns: [
      { title: t("App ID"), cell: link, sortBy: (one) => one.appId },
      { title: t("Name"), cell: (one) => one.name, sortBy: (one) => one.name },
      { title: t("Department"), cell: (one) => one.orgName, isMinor: true },
      { title: t("Owner"), cell: (one) => one.ownerName, isMinor: true },
    ],
  });
  const results = localSearch(list, (app) => [app.appId, app.name]);
  const fields = [searchField("search", t("App ID or name contains"))];
  const form = filters(page, fields, ({ search }) => results.search(search.trim()));
  const create = dialogButton(t("Create app"), createApp, primary);
  const permission = pathOf("system", "roles", "create-application");
  page.head(t("Apollo apps"), ifPermitted(page, permission, create));
  fill(page.body, form, list.element);
  page.watch({ path: pathOf("apps") }, results.show);
}

/**
 * @param {Page} page
 * @param {{app: string, env: string, cluster: string}} where
 * @param {AbortSignal} signal
 */
function namespacesOf(page, where, signal) {
  /** @typedef {import("./details.js").Version} Row */
  /** @param {Row} row */
  const link = ({ namespaceName: name }) =>
    anchor(href("apollo/items", { ...where, name }), text(name));
  /** @param {Row} row */
  const kindOf = ({ isPublic, extendInfo }) => {
    if (!isPublic) return t("Private");
    const isOwn = extendInfo.parentAppId?.toLowerCase() === where.app.toLowerCase();
    return isOwn ? t("Public") : t("Associated");
  };
  /** @param {Row} row */
  const stateOf = ({ extendInfo: { itemModifiedCnt: count } }) =>
    count > 0 && badge(t("Unreleased: {count}", { count }), "warn");
  const list = table({
    label: t("Namespaces"),
    empty: t("This cluster has no namespaces that you have permission to read."),
    columns: [
      { title: t("Namespace"), cell: link },
      { title: t("Format"), cell: (row) => row.format, width: "120px", isMinor: true },
      { title: t("Type"), cell: kindOf, width: "100px" },
      { title: t("Changes"), cell: stateOf, width: "130px" },
    ],
  });
  const { app, env, cluster } = where;
  const path = pathOf("envs", env, "apps", app, "clusters", cluster, "namespaces");
  page.watch({ path, query: { extendInfo: true } }, list.show, { signal });
  return list.element;
}

/** @param {Page} page */
export function showApp(page) {
  const app = page.param("app");
  const about = stack();
  const tools = inlineRow();
  const nextSignal = signalSequence();
  /** @param {{env: string, clusters: string[]}[]} envs */
  function take(envs) {
    const signal = nextSignal();
    const all = clustersIn(envs).map((cluster) => ({ app, ...cluster }));
    const inEnv = all.filter((one) => one.env === page.param("env"));
    const shown = inEnv.find((one) => one.cluster === page.param("cluster")) ?? inEnv[0] ?? all[0];
    if (!shown)
      return fill(about, warningNotice(t("This application does not exist in any environment.")));
    const envNames = envs.map(({ env }) => env);
    fill(
      tools,
      linkButton(t("Access keys"), href("apollo/keys", { app, env: shown.env })),
      dialogButton(t("Create cluster"), () => createCluster(shown)),
      dialogButton(t("Associate public namespace"), () => associateNamespace(shown)),
      dialogButton(t("Create namespace"), () => createNamespace(shown, envNames), primary),
    );
    const links = all.map((one) => ({
      label: clusterLabel(one),
      href: href("apollo/app", one),
      isCurrent: one === shown,
    }));
    fill(about, tabs(t("Environments and clusters"), links), namespacesOf(page, shown, signal));
  }
  // The role that has this permission has those of all the tools.
  page.head(text(app), ifPermitted(page, pathOf("apps", app, "permissions", "AssignRole"), tools));
  fill(page.body, trail(), about);
  page.watch({ path: pathOf("apps", app, "envclusters") }, take);
}

/**
 * Leads from a Nacos copy to its source. The copy's namespace ends in the name
 * of the environment, unless that is the first one.
 * @param {Page} page
 */
export async function showSource(page) {
  const place = placeOf(page);
  /** @type {string[]} */
  const envs = (await call({ path: pathOf("apps", place.app, "envclusters") })).map(
    (/** @type {{env: string}} */ one) => one.env,
  );
  const [named] = envs
    .filter((env) => page.param("copy").endsWith(`-${env.toLowerCase()}`))
    .sort((a, b) => b.length - a.length);
  if (!page.signal.aborted)
    location.replace(href("apollo/items", { ...place, env: named ?? envs[0] }));
}
