// The services of a namespace.
import { badge, fill, h, text } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { LongTable } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { createButton } from "./actions.js";
import { api, doorBadges, healthBadge, hrefOf, inRow } from "./parts.js";

/** @typedef {import("../../lib/page.js").Page} Page */
/** @typedef {import("./parts.js").Summary & {namespaceId: string}} Row */

/** @returns {import("../../lib/table.js").Column<Row>[]} */
const columns = () => [
  {
    title: t("Name"),
    cell: ({ namespaceId, groupName, name }) =>
      h(
        "a",
        { href: hrefOf("service", { namespaceId, groupName, serviceName: name }) },
        text(name),
      ),
  },
  { title: t("Group"), cell: (row) => row.groupName, isMinor: true },
  { title: t("Clusters"), cell: (row) => count(row.clusterCount), width: "90px", isMinor: true },
  {
    title: t("Healthy"),
    cell: (row) =>
      inRow(
        healthBadge(row),
        row.triggerFlag === "true" && h("span", { class: "minor" }, badge(t("Protected"), "warn")),
      ),
    width: "clamp(100px, 15vw, 200px)",
  },
  { title: t("Source"), cell: (row) => doorBadges(row.doors), width: "clamp(132px, 15vw, 196px)" },
];

/**
 * Keeps the namespace choices up to date. The selected one stays, even if it
 * was never created.
 * @param {Page} page
 * @param {HTMLSelectElement} choice
 */
function offerNamespaces(page, choice) {
  /** @param {{namespace: string, namespaceShowName: string}[]} all */
  const offer = (all) => {
    const chosen = choice.value;
    const names = new Map(all.map((one) => [one.namespace || "public", one.namespaceShowName]));
    if (!names.has(chosen)) names.set(chosen, chosen);
    const options = [...names].map(([value, name]) =>
      h("option", { value }, name === value ? name : `${name} (${value})`),
    );
    fill(choice, options).value = chosen;
  };
  page.watch({ path: "/nacos/v3/console/core/namespace/list" }, offer);
}

/** @param {Page} page */
export function showList(page) {
  const empty = t("No services found.");
  const list = new LongTable(page, { label: t("Services"), empty, columns: columns() });
  const first = page.param("namespace", "public");
  /** @type {import("../../lib/form.js").Field[]} */
  const fields = [
    { name: "namespace", label: t("Namespace"), options: [[first, first]], value: first },
    { name: "search", label: t("Name"), type: "search" },
    { name: "group", label: t("Group"), type: "search" },
    { name: "unhealthy", label: t("Only with unhealthy instances"), type: "checkbox" },
  ];
  const form = filters(page, fields, ({ namespace: namespaceId, search, group, unhealthy }) => {
    const begun = { namespaceId, groupName: group.trim(), serviceName: search.trim() };
    page.head(t("Services"), createButton(begun));
    const wanted = { serviceNameParam: search, groupNameParam: group, unhealthyOnly: unhealthy };
    list.load({
      request: (pageNo, pageSize) => ({
        path: `${api}/service/list`,
        query: { namespaceId, ...wanted, overview: true, pageNo, pageSize },
      }),
      read: (data) => ({
        total: data.totalCount,
        rows: data.pageItems.map((/** @type {Row} */ row) => ({ ...row, namespaceId })),
      }),
    });
  });
  offerNamespaces(page, /** @type {HTMLSelectElement} */ (form.querySelector("select")));
  fill(page.body, form, list.element);
}
