// The list of a config's versions.
import { inRow, paragraph, stack } from "../../lib/blocks.js";
import { badge, button, h, text } from "../../lib/dom.js";
import { actionsColumn, table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { openVersion } from "./content.js";
import { newVersionButton } from "./edit.js";
import { pager } from "./loading.js";
import { isDefault } from "./names.js";
import { releaseButton } from "./rules.js";

/** @import { Rule, Shown, Version } from "./names.js" */

/** @param {Shown} shown */
export function versionTable(shown) {
  /** @typedef {Version & {rules: Rule[], previous: number}} Row */
  /** @type {import("../../lib/table.js").Column<Row>[]} */
  const columns = [
    {
      title: t("Version"),
      cell: ({ id, rules }) =>
        inRow(
          id,
          rules.some(isDefault) && badge(t("Default"), "good"),
          !rules.every(isDefault) && badge(t("Canary"), "warn"),
        ),
    },
    { title: t("Description"), cell: (row) => row.description },
    {
      title: t("Created by"),
      cell: (row) => [paragraph(text(row.creator || "–")), h("small", {}, moment(row.created_at))],
      isMinor: true,
    },
    actionsColumn(
      ({ id, previous }) =>
        inRow(
          button(t("Content"), () => openVersion(shown, id, 0)),
          previous > 0 && button(t("Diff"), () => openVersion(shown, id, previous)),
          newVersionButton(shown, id),
          releaseButton(shown, id),
        ),
      "clamp(104px, 28vw, 360px)",
    ),
  ];
  const list = table({ label: t("Versions"), empty: "", columns });
  const pages = pager("versions", (/** @type {Version[]} */ all) => {
    shown.versions = all;
    const rowOf = (/** @type {Version} */ one, /** @type {number} */ at) => ({
      ...one,
      rules: shown.config.releases.filter((rule) => rule.version_id === one.id),
      previous: all[at + 1]?.id ?? 0,
    });
    list.show(all.map(rowOf));
  });
  return {
    ...pages,
    element: stack(pages.problem, list.element, pages.more),
  };
}
