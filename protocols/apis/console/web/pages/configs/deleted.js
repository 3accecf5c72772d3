// The deleted configs of a namespace, as far as its history reaches.
import { dialogButton } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { inRow, warningNotice } from "../../lib/blocks.js";
import { button, fill, h } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { gate } from "../../lib/permissions.js";
import { chosenSpace, loadSpaces, spaceField } from "../../lib/spaces.js";
import { LongTable, Selection, actionsColumn } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { historyPath, rollingBack } from "./history.js";
import { anywhere, keyIn, linkTo, writing } from "./names.js";
import { restoringAll } from "./restore.js";
import { nameColumns } from "./rows.js";
import { backToList, lateAction, nameFilters } from "./subject.js";

/** @typedef {import("./names.js").Key & import("./history.js").Row} Row */

/** As many as "Delete selected" can delete. */
const rowsMax = 2000;
/** The history does not record which deletions were one request. */
const togetherMs = 5000;

/** @param {Row} row */
const authorOf = (row) => row.srcUser ?? row.srcIp;

/** @returns {import("../../lib/table.js").Column<Row>[]} */
const columns = () => [
  ...nameColumns((row) => linkTo("history", row)),
  {
    title: t("Time"),
    cell: (row) => moment(row.modifyTime),
    sortBy: (row) => row.modifyTime,
    width: "184px",
    isMinor: true,
  },
  { title: t("Deleted by"), cell: authorOf, width: "14%", isMinor: true },
];

/**
 * @param {() => Row[]} listed
 * @param {() => unknown} reload
 */
function selectionTools(listed, reload) {
  const hint = h("span", { class: "dim" }, t("Select configs to restore them together."));
  const bar = inRow(hint);
  const size = h("strong", { role: "status" });
  const restore = dialogButton(t("Restore selected"), () => restoringAll(selection.rows, reload));
  const extend = button(t("Add those deleted at the same time"), () => {
    const { rows } = selection;
    const belongs = (/** @type {Row} */ row) =>
      rows.some(
        (chosen) =>
          authorOf(chosen) === authorOf(row) &&
          Math.abs(chosen.modifyTime - row.modifyTime) <= togetherMs,
      );
    selection.set(listed().filter(belongs));
  });
  /** @type {Selection<Row>} */
  const selection = new Selection({
    keyOf: (row) => row.id,
    nameOf: (row) => row.dataId,
    onChange(rows) {
      if (rows.length === 0) return fill(bar, hint);
      fill(size, t("Selected: {count}", { count: rows.length }));
      gate(restore, writing(keyIn(rows[0])));
      return bar.contains(size) || fill(bar, size, extend, restore);
    },
  });
  return { selection, element: h("div", { class: "list-bar" }, bar) };
}

/** @param {import("../../lib/page.js").Page} page */
export async function show(page) {
  page.head(t("Deleted configs"), backToList());
  const namespace = chosenSpace(page);
  await loadSpaces();
  const note = h("div", { role: "status" });
  const restore = (/** @type {Row} */ row) =>
    lateAction(t("Restore"), writing(keyIn(row)), async () => ({
      ...(await rollingBack(keyIn(row), row)),
      onDone: () => load(query),
    }));
  /** @type {Row[]} */
  let rows = [];
  const { selection, element: tools } = selectionTools(
    () => rows,
    () => load(query),
  );
  const list = new LongTable(page, {
    label: t("Deleted configs"),
    empty: t("No deleted configs found. A config is listed here until its history expires."),
    columns: [...columns(), actionsColumn(restore, "104px")],
    selection,
  });
  /** @type {import("../../lib/api.js").Values} */
  let query = {};
  /**
   * The list is not watched, because the server scans the history for it.
   * @param {import("../../lib/api.js").Values} wanted
   */
  async function load(wanted) {
    query = wanted;
    const found = await call({ path: `${historyPath}/deleted`, query }, page.signal).catch(
      (why) => ({ items: [], problem: messageOf(why) }),
    );
    if (wanted !== query) return;
    rows = found.items;
    list.element.hidden = !!found.problem;
    list.show(rows);
    const cut = t("The list is incomplete. Search by data ID or by the exact name of a group.");
    fill(note, !found.isComplete && warningNotice(found.problem ?? cut));
  }
  const form = filters(page, [spaceField(namespace), ...nameFilters()], (typed) =>
    load({
      namespaceId: typed.namespace,
      groupName: typed.group.trim(),
      dataId: anywhere(typed.dataId.trim()),
      ignoreCase: true,
      limit: rowsMax,
    }),
  );
  form.group.placeholder = t("exact name, or with *");
  fill(page.body, h("div", { class: "stack lists" }, form, note, tools, list.element));
}
