// The deleted configs of a namespace, as far as its history reaches.
import { call, messageOf } from "../../lib/api.js";
import { fill, h } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { chosenSpace, loadSpaces, spaceOptions } from "../../lib/spaces.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { historyPath, rollingBack } from "./history.js";
import { anywhere, keyIn, linkTo, writing } from "./names.js";
import { nameColumns } from "./rows.js";
import { backToList, lateAction, nameFilters } from "./subject.js";

/** @typedef {import("./names.js").Key & import("./history.js").Row} Row */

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
  const list = table({
    label: t("Deleted configs"),
    empty: t("No deleted configs found. A config is listed here until its history expires."),
    /** @type {import("../../lib/table.js").Column<Row>[]} */
    columns: [
      ...nameColumns((row) => linkTo("history", row)),
      {
        title: t("Time"),
        cell: (row) => moment(row.modifyTime),
        sortBy: (row) => row.modifyTime,
        width: "184px",
        isMinor: true,
      },
      { title: t("Deleted by"), cell: (row) => row.srcUser ?? row.srcIp, isMinor: true },
      { title: t("Actions"), cell: restore, width: "104px" },
    ],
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
    list.show(found.items);
    const cut = t("The list is incomplete. Search by data ID or by the exact name of a group.");
    fill(note, !found.isComplete && h("p", { class: "notice warn" }, found.problem ?? cut));
  }
  const space = { name: "namespace", label: t("Namespace"), options: spaceOptions(namespace) };
  const form = filters(page, [{ ...space, value: namespace }, ...nameFilters()], (typed) =>
    load({
      namespaceId: typed.namespace,
      groupName: typed.group.trim(),
      dataId: anywhere(typed.dataId.trim()),
    }),
  );
  form.group.placeholder = t("exact name, or with *");
  fill(page.body, h("div", { class: "stack lists" }, form, note, list.element));
}
