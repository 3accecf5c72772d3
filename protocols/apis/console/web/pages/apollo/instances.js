// The clients that have recently read a namespace, by the release that they have.
import { inRow } from "../../lib/blocks.js";
import { badge, fill, h, text } from "../../lib/dom.js";
import { signalSequence } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { Snapshot, detailsAt } from "./details.js";
import { around, pathOf, placeOf } from "./place.js";
import { sourceLink } from "./sources.js";

/** @import { Page } from "../../lib/page.js" */

/**
 * @typedef {{ip: string, appId: string, clusterName: string, dataCenter?: string,
 *   configs: {releaseDeliveryTime: string, release?: {name: string}}[]}} Instance
 */

/** @type {(page: Page, label: string, releaseOf: (row: Instance) => HTMLElement) => LongTable<Instance>} */
const instanceTable = (page, label, releaseOf) =>
  new LongTable(page, {
    label,
    empty: t("No client has read the current release in the last 25 hours."),
    columns: [
      { title: t("Address"), cell: (row) => row.ip },
      { title: t("Release"), cell: releaseOf, width: "30%" },
      { title: t("App ID"), cell: (row) => row.appId, isMinor: true },
      { title: t("Cluster"), cell: (row) => row.clusterName, isMinor: true },
      { title: t("Data center"), cell: (row) => row.dataCenter, isMinor: true },
      {
        title: t("Received at"),
        cell: (row) => moment(row.configs[0].releaseDeliveryTime),
        width: "180px",
        isMinor: true,
      },
    ],
  });

/**
 * @param {Page} page
 * @param {boolean} isGray
 */
export function instancesView(page, isGray) {
  const { app: appId, env, name: namespaceName } = placeOf(page);
  /** @type {import("./details.js").Release | undefined} */
  let release;
  const nextSignal = signalSequence();
  const title = isGray ? t("Instances of the gray branch") : t("Instances of the main version");
  const current = instanceTable(page, title, () =>
    inRow(badge(t("In effect"), "good"), text(release?.name)),
  );
  const outdated = instanceTable(page, t("Outdated"), (row) =>
    inRow(badge(t("Outdated"), "warn"), text(row.configs[0].release?.name)),
  );
  const parts = [h("h2", {}, title), outdated.element, current.element];
  const element = h("section", { class: "stack", hidden: true }, parts);
  /** @param {import("./details.js").Version | undefined} version */
  function show(version) {
    if (version?.release?.id === release?.id) return;
    release = version?.release;
    const signal = nextSignal();
    element.hidden = !release;
    outdated.element.hidden = true;
    if (!version || !release) return current.show([]);
    const releaseId = release.id;
    current.load({
      request: (pageNo, size) => ({
        path: pathOf("envs", env, "instances", "by-release"),
        query: { releaseId, page: pageNo - 1, size },
      }),
      read: ({ total, instances }) => ({ total, rows: instances }),
    });
    const path = pathOf("envs", env, "instances", "by-namespace-and-releases-not-in");
    const query = { appId, clusterName: version.clusterName, namespaceName, releaseIds: releaseId };
    /** @param {Instance[]} rows */
    const draw = (rows) => {
      outdated.element.hidden = rows.length === 0;
      outdated.show(rows);
    };
    page.watch({ path, query }, draw, { signal });
  }
  return { element, show };
}

/** @param {Page} page */
export function showInstances(page) {
  const place = placeOf(page);
  const [main, gray] = [instancesView(page, false), instancesView(page, true)];
  const notice = h("p", { class: "notice row", hidden: true });
  page.head(text(place.name));
  fill(page.body, around(page, place), notice, main.element, gray.element);
  page.watch(detailsAt(place), (details) => {
    const { fallback, shared } = new Snapshot(place, details);
    const source = fallback ?? shared;
    fill(
      notice,
      h("span", {}, t("No releases yet.")),
      source && [t("Its clients are listed under"), sourceLink(place, source, "instances")],
    ).hidden = !!details.release;
    main.show(details);
    gray.show(details.branch);
  });
}
