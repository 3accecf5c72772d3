// The services of a namespace.
import { inlineRow } from "../../lib/blocks.js";
import { anchor, badge, fill, h, text } from "../../lib/dom.js";
import { searchField } from "../../lib/form.js";
import { LongTable, actionsColumn, pagedRequest } from "../../lib/table.js";
import { fitsAnyCase } from "../../lib/wildcards.js";
import { count, t } from "../../lib/words.js";
import { createButton, deleteServiceButton } from "./actions.js";
import { unsharedSection } from "./catalog.js";
import { api, doorBadges, healthBadges, hrefOf, keyInNacos, spaceFilters, views } from "./parts.js";

/** @import { Page } from "../../lib/page.js" */
/** @typedef {import("./parts.js").Summary & {namespaceId: string}} Row */

/** @param {Row} row */
const keyOf = ({ namespaceId, groupName, name }) => ({ namespaceId, groupName, serviceName: name });

/** @returns {import("../../lib/table.js").Column<Row>[]} */
const columns = () => [
  {
    title: t("Name"),
    cell: (row) => anchor(hrefOf("service", keyOf(row)), text(row.name)),
    sortBy: (row) => row.name,
  },
  {
    title: t("Group"),
    cell: (row) => row.groupName,
    sortBy: (row) => row.groupName,
    width: "12vw",
    isMinor: true,
  },
  { title: t("Clusters"), cell: (row) => count(row.clusterCount), width: "88px", isMinor: true },
  {
    title: t("Healthy"),
    cell: (row) =>
      inlineRow(
        healthBadges(row),
        row.triggerFlag === "true" && h("span", { class: "minor" }, badge(t("Protected"), "warn")),
      ),
    // Services without instances come last.
    sortBy: (row) =>
      row.ipCount > 0 ? (row.availableCount - row.warningCount / 2) / row.ipCount : 2,
    width: "clamp(100px, 14vw, 200px)",
  },
  { title: t("Source"), cell: (row) => doorBadges(row.doors), width: "clamp(132px, 12vw, 196px)" },
  {
    ...actionsColumn(
      (row) =>
        inlineRow(
          anchor(hrefOf("subscribers", keyOf(row)), t("Subscribers")),
          // The server deletes only services without instances.
          row.ipCount === 0 && deleteServiceButton(keyOf(row), true),
        ),
      "184px",
    ),
    isMinor: true,
  },
];

/**
 * Matches as the server does: anywhere and in any case, with `*` for any text.
 * @type {(name: string, pattern: string) => boolean}
 */
const matches = (name, pattern) => fitsAnyCase(`*${pattern.trim()}*`, name);

/** @param {Page} page */
export function showList(page) {
  const empty = t(
    "No services found. Services appear here when applications register them. Check the namespace and the filters.",
  );
  const list = new LongTable(page, { label: t("Services"), empty, columns: columns() });
  /** @type {import("../../lib/form.js").Field[]} */
  const fields = [
    searchField("search", t("Name")),
    searchField("group", t("Group")),
    {
      name: "health",
      label: t("Health"),
      options: [
        ["", t("All services")],
        ["unhealthy", t("With unhealthy instances")],
      ],
    },
  ];
  const unshared = unsharedSection(page);
  const form = spaceFilters(page, fields, ({ namespace: namespaceId, search, group, health }) => {
    const begun = { namespaceId, groupName: group.trim(), serviceName: search.trim() };
    page.head(t("Services"), createButton(begun));
    const wanted = {
      serviceNameParam: search,
      groupNameParam: group,
      ignoreCase: true,
      unhealthyOnly: health === "unhealthy",
      withWarnings: true,
    };
    unshared.select(
      namespaceId,
      ({ Name, Warning, Critical }) =>
        matches(Name, search) &&
        matches(keyInNacos(Name).groupName, group) &&
        (!health || Warning + Critical > 0),
    );
    list.load({
      request: pagedRequest(`${api}/service/list`, { namespaceId, ...wanted, overview: true }),
      read: (data) => ({
        total: data.totalCount,
        rows: data.pageItems.map((/** @type {Row} */ row) => ({ ...row, namespaceId })),
      }),
    });
  });
  fill(page.body, views(page), form, unshared.element, list.element);
}
