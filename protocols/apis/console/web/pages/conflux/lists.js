// The pages that list configs and proposals.
import { inlineRow } from "../../lib/blocks.js";
import { button, fill, primary } from "../../lib/dom.js";
import { filters, localSearch, searchField, valuesOf } from "../../lib/form.js";
import { href, tabs } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { openCreation } from "./create.js";
import { pager } from "./loading.js";
import { api, defaultVersion, isDefault, linkTo, marksOf, placeOf } from "./names.js";
import { proposalList, statusNames } from "./proposals.js";

/** @import { Page } from "../../lib/page.js" */
/** @import { Config } from "./names.js" */

/** @param {Page} page */
const sections = (page) =>
  tabs("Conflux", [
    { label: t("Configs"), href: href("conflux"), isCurrent: page.sub !== "proposals" },
    { label: t("Proposals"), href: href("conflux/proposals"), isCurrent: page.sub === "proposals" },
  ]);

/** @param {Config} config */
function releasesOf(config) {
  const canaries = config.releases.filter((rule) => !isDefault(rule));
  const others = [...new Set(canaries.map((rule) => rule.version_id))].join(", ");
  const usual = String(defaultVersion(config) || "–");
  return others ? t("{usual} (canary: {others})", { usual, others }) : usual;
}

/** @returns {import("../../lib/table.js").Column<Config>[]} */
const configColumns = () => [
  { title: t("Name"), cell: linkTo },
  { title: t("Environment"), cell: placeOf },
  { title: t("Released version"), cell: releasesOf, width: "160px", isMinor: true },
  {
    title: t("Protection"),
    cell: (row) => inlineRow(marksOf(row)),
    isMinor: true,
  },
];

/** @param {Page} page */
export function showConfigs(page) {
  const empty = t("No configs match or are visible to you.");
  const list = new LongTable(page, { label: t("Configs"), empty, columns: configColumns() });
  const results = localSearch(list, (config) => [`${placeOf(config)} / ${config.name}`]);
  /** @type {import("../../lib/api.js").Values} */
  let query = {};
  const pages = pager("configs", results.show);
  const load = () => pages.load({ path: `${api}/mgt/configs`, query });
  const attributes = { placeholder: t("Exact name") };
  const fields = [
    searchField("search", t("Search")),
    { name: "tenant", label: t("Tenant"), attributes },
    { name: "app", label: t("App"), attributes },
    { name: "env", label: t("Environment"), attributes },
  ];
  const form = filters(page, fields, (entered) => {
    results.search(entered.search.trim());
    const [tenant, app, env] = [entered.tenant, entered.app, entered.env].map((one) => one.trim());
    const now = { tenant, app, env, limit: 1000 };
    if (JSON.stringify(now) === JSON.stringify(query)) return;
    query = now;
    load();
  });
  const create = button(t("New config"), () => openCreation(valuesOf(form)), primary);
  page.head("Conflux", button(t("Refresh"), load), create);
  fill(page.body, sections(page), form, pages.problem, list.element, pages.more);
}

/** @param {Page} page */
export function showProposals(page) {
  /** @type {import("../../lib/api.js").Values} */
  let query = {};
  const load = () => list.load(query);
  const list = proposalList(true, load);
  /** @type {import("../../lib/form.js").Field[]} */
  const fields = [
    {
      name: "status",
      label: t("Status"),
      options: [...Object.entries(statusNames()), ["any", t("Any status")]],
    },
    { name: "tenant", label: t("Tenant"), attributes: { placeholder: t("Exact name") } },
  ];
  const form = filters(page, fields, ({ status, tenant }) => {
    query = { status: status === "any" ? null : status, tenant: tenant.trim() };
    load();
  });
  page.head("Conflux", button(t("Refresh"), load));
  fill(page.body, sections(page), form, list.element);
}
