// The clients that have recently read a namespace.
import { fill, text } from "../../lib/dom.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { around, pathOf, placeOf } from "./place.js";

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./place.js").Place} place
 */
export function instancesView(page, { app, env, name }) {
  /** @type {LongTable<{ip: string, appId: string, clusterName: string, dataCenter?: string}>} */
  const list = new LongTable(page, {
    label: t("Instances"),
    empty: t("No client has read this namespace in the last 25 hours."),
    columns: [
      { title: t("Address"), cell: (one) => one.ip },
      { title: t("App ID"), cell: (one) => one.appId },
      { title: t("Cluster"), cell: (one) => one.clusterName, isMinor: true },
      { title: t("Data center"), cell: (one) => one.dataCenter, isMinor: true },
    ],
  });
  const path = pathOf("envs", env, "instances", "by-namespace");
  /** @param {string} clusterName a cluster or branch name */
  const load = (clusterName) =>
    list.load({
      request: (pageNo, size) => ({
        path,
        query: { appId: app, clusterName, namespaceName: name, page: pageNo - 1, size },
      }),
      read: ({ total, instances }) => ({ total, rows: instances }),
    });
  return { element: list.element, load };
}

/** @param {import("../../lib/page.js").Page} page */
export function showInstances(page) {
  const place = placeOf(page);
  const instances = instancesView(page, place);
  page.head(text(place.name));
  fill(page.body, around(page, place), instances.element);
  instances.load(place.cluster);
}
