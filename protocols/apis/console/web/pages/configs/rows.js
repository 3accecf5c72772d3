// The columns of the list of configs, and the actions on one row or on several.
import { dialogButton, lateButton } from "../../lib/action.js";
import { anchor, badge, button, fill, h, text, withTooltip } from "../../lib/dom.js";
import { spaceTag } from "../../lib/spaces.js";
import { Selection, actionsColumn } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { cloning, deleting, deletingAll } from "./manage.js";
import { linkTo } from "./names.js";

/** @typedef {import("./names.js").Config & {mayWrite: boolean, mayClone: boolean}} Row */

/** @param {Row} row */
const actionsOf = (row) =>
  h(
    "div",
    { class: "row row-actions" },
    anchor(linkTo("history", row), t("History")),
    row.mayClone && dialogButton(t("Clone"), () => cloning([row])),
    row.mayWrite && dialogButton(t("Delete"), () => deleting(row)),
  );

/**
 * The columns that all lists of configs start with.
 * @param {(key: any) => string} addressOf
 * @returns {import("../../lib/table.js").Column<import("./names.js").Key>[]}
 */
export const nameColumns = (addressOf) => [
  {
    title: t("Data ID"),
    cell: (row) => h("a", { href: addressOf(row), title: row.dataId }, text(row.dataId)),
    sortBy: (row) => row.dataId,
  },
  {
    title: t("Group"),
    cell: (row) => withTooltip(row.groupName),
    sortBy: (row) => row.groupName,
    width: "var(--group, 18%)",
  },
];

/** @returns {import("../../lib/table.js").Column<Row>[]} */
export const columns = () => [
  ...nameColumns((row) => linkTo("edit", row)),
  {
    title: t("Namespace"),
    cell: (row) => spaceTag(row.namespaceId),
    sortBy: (row) => row.namespaceId,
    width: "18%",
  },
  {
    title: t("Application"),
    cell: (row) => withTooltip(row.appName),
    sortBy: (row) => row.appName ?? "",
    width: "13%",
    isMinor: true,
  },
  {
    title: t("Format"),
    cell: (row) => badge(row.type || "text"),
    sortBy: (row) => row.type || "text",
    width: "104px",
    isMinor: true,
  },
  {
    title: t("Last change"),
    cell: (row) => moment(row.modifyTime),
    sortBy: (row) => row.modifyTime,
    width: "116px",
    isMinor: true,
  },
  { ...actionsColumn(actionsOf, "172px"), isMinor: true },
];

/**
 * The selection, and the buttons that act on it.
 * @param {HTMLElement} otherwise shown while nothing is selected
 */
export function selectionTools(otherwise) {
  const size = h("strong", { role: "status" });
  const clear = () => selection.set([]);
  const exporting = lateButton(t("Export selected"), async () => {
    const { openExportOf } = await import("./transfer.js");
    return () => openExportOf(selection.rows);
  });
  const clone = dialogButton(t("Clone selected"), () => cloning(selection.rows));
  const remove = dialogButton(t("Delete selected"), async () => ({
    ...deletingAll(selection.rows),
    onDone: clear,
  }));
  const buttons = [
    exporting,
    clone,
    remove,
    button(t("Clear selection"), clear, { class: "minor" }),
  ];
  const element = h("div", { class: "row", hidden: true }, size, buttons);
  /** @type {Selection<Row>} */
  const selection = new Selection({
    keyOf: (row) => row.id,
    nameOf: (row) => row.dataId,
    onChange(rows) {
      element.hidden = rows.length === 0;
      otherwise.hidden = rows.length > 0;
      const words = t("Selected: {count}", { count: rows.length });
      if (size.textContent !== words) fill(size, words);
      // Configs from different namespaces can have the same name.
      exporting.hidden = rows.some((row) => row.namespaceId !== rows[0].namespaceId);
      clone.hidden = exporting.hidden || !rows[0]?.mayClone;
      remove.hidden = rows.some((row) => !row.mayWrite);
    },
  });
  return { selection, element };
}
