// A namespace's location in the page's URL and in the Open API.
import { changeNotices } from "../../lib/config_changes.js";
import { anchor, h, text } from "../../lib/dom.js";
import { breadcrumb, href, tabs } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { productionBadge } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";

/** @typedef {{app: string, env: string, cluster: string, name: string}} Place */

/**
 * @param {import("../../lib/page.js").Page} page
 * @returns {Place}
 */
export const placeOf = (page) => ({
  app: page.param("app"),
  env: page.param("env"),
  cluster: page.param("cluster", "default"),
  name: page.param("name", page.param("namespace", "application")),
});

/** @param {Partial<Place>} place */
export const labelOf = ({ app, env, cluster, name }) =>
  [app, env, cluster, name].filter(Boolean).join(" › ");

/** @param {{env: string, cluster: string}} place */
export const clusterLabel = ({ env, cluster }) => `${env} · ${cluster}`;

/** @param {{env: string, clusters: string[]}[]} envs the response of `envclusters` */
export const clustersIn = (envs) =>
  envs.flatMap(({ env, clusters }) => clusters.map((cluster) => ({ env, cluster })));

/**
 * The members of an action that say where it acts.
 * @param {Partial<Place> & {env: string}} place
 */
export const whereOf = (place, isGray = false) => ({
  where: labelOf(place) + (isGray ? ` › ${t("Gray branch")}` : ""),
  // Apollo's own name for production, and its usual aliases.
  isProduction: /^pro(d|duction)?$/i.test(place.env),
});

/** @type {(place: Place) => import("../../lib/changes.js").Target} */
export const targetOf = ({ app, env, cluster, name }) => ({
  api: "apollo",
  scope: `${env}/${app}`,
  config: `${cluster}/${name}`,
});

/** @param {(string | number)[]} parts */
export const pathOf = (...parts) => `/openapi/v1/${parts.map(encodeURIComponent).join("/")}`;

/**
 * @param {Place} place
 * @param {string[]} below
 */
export const pathAt = ({ app, env, cluster, name }, ...below) =>
  pathOf("envs", env, "apps", app, "clusters", cluster, "namespaces", name, ...below);

/**
 * Apollo's newer routes name the application first.
 * @type {typeof pathAt}
 */
export const appFirstPathAt = ({ app, env, cluster, name }, ...below) =>
  pathOf("apps", app, "envs", env, "clusters", cluster, "namespaces", name, ...below);

/**
 * For the shown commands: requests with Apollo's own tokens must name an
 * operator.
 */
export const operator = () => (session.asksWho ? undefined : "apollo");

/**
 * @param {"POST" | "PUT" | "DELETE"} method
 * @param {string} path
 * @param {unknown} [json]
 * @param {import("../../lib/api.js").Values} [query]
 * @returns {import("../../lib/api.js").Call}
 */
export const write = (method, path, json, query) => ({
  method,
  path,
  query: { ...query, operator: operator() },
  body: JSON.stringify(json),
});

/** @param {import("../../lib/dom.js").Child[]} steps */
export const trail = (...steps) =>
  breadcrumb(
    anchor(href("apollo"), t("Apollo apps")),
    steps.flat(2).flatMap((step) => ["›", step]),
  );

/**
 * The breadcrumb, the tabs and the notices of changes, for a namespace's pages.
 * @param {import("../../lib/page.js").Page} page
 * @param {Place} place
 */
export function around(page, place) {
  const { app, env, cluster } = place;
  const all = [
    ["items", t("Items")],
    ["history", t("Item history")],
    ["releases", t("Releases")],
    ["gray", t("Gray branch")],
    ["instances", t("Instances")],
    ["client", t("Client view")],
    ["compare", t("Compare and synchronize")],
  ].map(([sub, label]) => ({
    label,
    href: href(`apollo/${sub}`, place),
    isCurrent: sub === page.sub,
  }));
  const up = anchor(href("apollo/app", { app, env, cluster }), text(app));
  const mark = whereOf(place).isProduction && [" ", productionBadge()];
  return [
    trail(up, h("span", {}, text(env), mark), text(cluster)),
    tabs(t("Namespace pages"), all),
    changeNotices(page, targetOf(place)),
  ];
}
