// Lists the items of a namespace or its gray branch, with the inherited values.
import { dialogButton, openAction } from "../../lib/action.js";
import { inRow, stack, warningNotice } from "../../lib/blocks.js";
import { badge, button, fill, h, linkButton, primary, text } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { afterReveal, maskCover } from "../../lib/masks.js";
import { href } from "../../lib/page.js";
import { actionsColumn } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { coveredItems } from "./changes.js";
import { Snapshot, detailsAt } from "./details.js";
import {
  addItem,
  deleteItem,
  editAsText,
  editItem,
  revokeAll,
  revokeItem,
} from "./item_actions.js";
import { filterField, itemTable, matches, missingKeyNotice, valueView } from "./parts.js";
import { around, placeOf } from "./place.js";
import { publish } from "./publishing.js";
import { fallbackNotice, hiddenNotice, sourceLink } from "./sources.js";
import { formatOf } from "./text.js";

/** @import { Item } from "./details.js" */
/** @import { Place } from "./place.js" */
/**
 * It has all that its cells show, because a table redraws only changed rows.
 * @typedef {import("./text.js").Line & {item?: Item, inherited?: Snapshot["inherited"][0],
 *   canModify: boolean}} Row
 */

/** @type {(snapshot: Snapshot) => Row[]} */
function rowsOf({ version, inherited, served, canModify }) {
  const below = new Map(inherited.map((line) => [line.key, line]));
  const own = version.items
    .filter(({ key }) => key)
    .map((item) => ({ ...item, item, inherited: below.get(item.key), canModify }));
  const ownKeys = new Set(own.map(({ key }) => key));
  // A branch's release can differ from the main one after a rollback, or omit keys.
  const others = served
    .filter(({ key }) => !ownKeys.has(key))
    .map((line) => {
      const origin = below.get(line.key);
      return { ...line, inherited: origin?.value === line.value ? origin : line, canModify };
    });
  return [...own, ...others];
}

/** @param {Snapshot} snapshot */
const coveredOf = (snapshot) => ({
  ...coveredItems(snapshot.place, rowsOf(snapshot)),
  isEditable: snapshot.canModify,
});

/** @param {Item | undefined} item */
function markOf(item) {
  if (!item) return badge(t("Inherited"));
  const { isModified, isDeleted, isNewlyAdded } = item.extendInfo;
  if (isNewlyAdded) return badge(t("Item added"), "good");
  return isDeleted
    ? badge(t("Item deleted"), "bad")
    : isModified && badge(t("Item changed"), "warn");
}

/** @type {(place: Place, row: Row) => import("../../lib/dom.js").Child} */
function valueCell(place, { value, item, inherited }) {
  const { isDeleted, oldValue } = item?.extendInfo ?? {};
  const isShort = (/** @type {string} */ other) => !(value + other).includes("\n");
  return [
    valueView(value, isDeleted ? "del" : "div"),
    !isDeleted && oldValue && isShort(oldValue) && valueView(oldValue, "del"),
    inherited &&
      h(
        "small",
        {},
        [item ? t("Overrides") : t("Inherited from"), " ", sourceLink(place, inherited.source)],
        item && isShort(inherited.value) && [": ", text(inherited.value)],
      ),
  ];
}

/** @type {(current: () => Snapshot, row: Row) => import("../../lib/dom.js").Child} */
function actionsCell(current, { key, item, inherited, canModify }) {
  if (!item) return canModify && dialogButton(t("Override"), () => addItem(current(), inherited));
  const { place, isGray } = current();
  const { isDeleted, isModified } = item.extendInfo;
  return inRow(
    canModify && [
      !isDeleted && dialogButton(t("Edit"), () => editItem(current(), item)),
      !isDeleted && dialogButton(t("Delete"), () => deleteItem(current(), key)),
    ],
    linkButton(t("History"), href("apollo/history", { ...place, key, gray: isGray || null })),
    canModify && isModified && dialogButton(t("Revoke change"), () => revokeItem(current(), key)),
  );
}

/** @param {Row} row */
const authorCell = ({ item }) => [
  h("div", {}, text(item?.dataChangeLastModifiedBy)),
  h("small", {}, moment(item?.dataChangeLastModifiedTime ?? "")),
];

/** @param {Snapshot} snapshot */
function noticesOf(snapshot) {
  const { main, isGray } = snapshot;
  const { nacosDataId: name, branch } = main;
  return [
    name &&
      warningNotice(
        t("This namespace follows the Nacos config {name}. Change it there.", { name }),
      ),
    missingKeyNotice(main.hasEnabledAccessKey),
    fallbackNotice(snapshot),
    hiddenNotice(main),
    !isGray &&
      branch?.release &&
      !!branch.ruleItems?.length &&
      warningNotice(
        t("Clients that match the gray rules get the gray branch instead of these values."),
      ),
  ];
}

/**
 * The items table, its filter and its buttons.
 * @param {import("../../lib/page.js").Page} page
 */
export function itemsView(page) {
  const place = placeOf(page);
  /** @type {Snapshot} */
  let snapshot;
  const list = itemTable({
    label: t("Items"),
    empty: t("No items found."),
    columns: /** @type {import("../../lib/table.js").Column<Row>[]} */ ([
      {
        title: t("Key"),
        cell: (row) => [inRow(text(row.key), markOf(row.item)), h("small", {}, text(row.comment))],
        sortBy: (row) => row.key,
        width: formatOf(place.name) === "properties" ? "26%" : "130px",
      },
      { title: t("Value"), cell: (row) => valueCell(place, row) },
      { title: t("Changed by"), cell: authorCell, width: "150px", isMinor: true },
      actionsColumn((row) => actionsCell(() => snapshot, row), "min(210px, 30vw)"),
    ]),
  });
  const draw = () =>
    snapshot && list.show(rowsOf(snapshot).filter((row) => matches(row, page.param("filter"))));
  const add = dialogButton(t("Add item"), () => addItem(snapshot));
  const edit = button(t("Edit as text"), () =>
    afterReveal(place.name, coveredOf(snapshot), () => openAction(editAsText(snapshot))),
  );
  const revoke = dialogButton(t("Revoke all changes"), () => revokeAll(snapshot));
  const release = dialogButton(t("Publish"), () => publish(snapshot), primary);
  const tools = h("span", { class: "row", hidden: true }, add, edit, release);
  const [notices, pending] = [h("div", { class: "stack", hidden: true }), h("span")];
  const unpublished = h("p", { class: "notice warn row linked", hidden: true }, pending, revoke);
  const form = filters(page, [filterField()], draw);
  const cover = maskCover(() => [form, list.element]);
  return {
    tools,
    element: stack(notices, unpublished, cover.element),
    /** @param {Snapshot} latest */
    show(latest) {
      snapshot = latest;
      const count = latest.version.extendInfo.itemModifiedCnt;
      tools.hidden = false;
      edit.hidden = revoke.hidden = !latest.canModify;
      add.hidden = !latest.canModify || latest.version.format !== "properties";
      release.hidden = !latest.canRelease;
      unpublished.hidden = count === 0;
      fill(pending, t("Unpublished changes: {count}", { count }));
      notices.hidden = !fill(notices, noticesOf(latest)).firstChild;
      cover.show(coveredOf(latest));
      draw();
    },
  };
}

/** @param {import("../../lib/page.js").Page} page */
export function showItems(page) {
  const place = placeOf(page);
  const items = itemsView(page);
  page.head(text(place.name), items.tools);
  fill(page.body, around(page, place), items.element);
  page.watch(detailsAt(place), (details) => {
    // A search result names a branch in place of its cluster.
    const cluster = details.parentClusterName;
    if (!cluster) return items.show(new Snapshot(place, details));
    location.replace(href("apollo/gray", { ...place, cluster, filter: page.param("filter") }));
  });
}
