// A namespace's location in the page's URL and in the Open API.
import { h, text } from "../../lib/dom.js";
import { href, tabs } from "../../lib/page.js";
import { session } from "../../lib/session.js";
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
  name: page.param("name", "application"),
});

/**
 * The members of an action that say where it acts.
 * @param {Place} place
 */
export const whereOf = ({ app, env, cluster, name }) => ({
  where: [app, env, cluster, name].join(" › "),
  // Apollo's own name for production, and its usual aliases.
  isProduction: /^pro(d|duction)?$/i.test(env),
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
 * For the shown commands: requests with Apollo's own tokens must name an
 * operator.
 */
export const operator = () => (session.asksWho ? null : "apollo");

/** @param {import("../../lib/dom.js").Child[]} steps */
export const trail = (...steps) =>
  h(
    "nav",
    { class: "row dim", "aria-label": t("Breadcrumb") },
    h("a", { href: href("apollo") }, t("Apollo apps")),
    steps.flat(2).flatMap((step) => ["›", step]),
  );

/**
 * The breadcrumb and tabs of a namespace's pages.
 * @param {import("../../lib/page.js").Page} page
 * @param {Place} place
 */
export function around(page, place) {
  const { app, env, cluster } = place;
  const all = [
    ["items", t("Items")],
    ["releases", t("Releases")],
    ["gray", t("Gray branch")],
    ["instances", t("Instances")],
  ].map(([sub, label]) => ({
    label,
    href: href(`apollo/${sub}`, place),
    isCurrent: sub === page.sub,
  }));
  const up = h("a", { href: href("apollo/app", { app, env, cluster }) }, text(app));
  return [trail(up, text(env), text(cluster)), tabs(t("Namespace pages"), all)];
}
