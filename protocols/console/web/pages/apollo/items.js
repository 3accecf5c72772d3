// Shows, edits as text and publishes the items of a namespace or its gray
// branch.
import { actionButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { fill, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { asOriginal, forTyping } from "../configs/line_ends.js";
import { changesView, markOf } from "./changes.js";
import { around, operator, pathAt, placeOf, whereOf } from "./place.js";

/** @typedef {import("./place.js").Place} Place */
/** @typedef {import("../../lib/action.js").Action} Action */
/**
 * @typedef {object} Item
 * @property {string} key empty for a comment or a blank line
 * @property {string} value
 * @property {string} [comment]
 * @property {string} [dataChangeLastModifiedBy]
 * @property {{isModified: boolean, isDeleted: boolean, isNewlyAdded: boolean, oldValue?: string,
 *   newValue?: string}} extendInfo
 */
/**
 * @typedef {object} Namespace
 * @property {string} namespaceName
 * @property {string} clusterName for a branch, the branch's name
 * @property {string} format
 * @property {boolean} isPublic
 * @property {Item[]} items
 * @property {{itemModifiedCnt: number, namespaceId: number, parentAppId?: string}} extendInfo
 */

/** @param {Item} item */
const changeTypeOf = ({ extendInfo }) =>
  extendInfo.isDeleted ? "DELETED" : extendInfo.isNewlyAdded ? "ADDED" : "MODIFIED";

/** @param {Namespace} space */
const unreleased = (space) =>
  space.items
    .filter((item) => item.key && item.extendInfo.isModified)
    .map((item) => ({ ...item.extendInfo, key: item.key, changeType: changeTypeOf(item) }));

/** @param {Namespace} space */
const present = (space) => space.items.filter((item) => !item.extendInfo.isDeleted);

/** @param {Namespace} space */
function asText(space) {
  if (space.format !== "properties") return present(space)[0]?.value ?? "";
  /** @param {Item} item */
  const lineOf = ({ key, value, comment }) =>
    key ? `${key} = ${value.replaceAll("\n", "\\n")}` : (comment ?? "");
  return present(space).map(lineOf).join("\n");
}

/**
 * Whether a round trip through Apollo's text form would change the key or
 * value.
 * @param {Item} item
 */
const isAlteredByText = ({ key, value }) =>
  /^[#!\s]|[=\r\n]|\s$/.test(key) || /^[^\S\n]|[^\S\n]$|\\n|\r/.test(value);

/**
 * Sends the request unless the items have changed since `seen`.
 * @param {import("../../lib/api.js").Call} source
 * @param {Namespace} seen
 * @returns {Action["perform"]}
 */
const unlessChanged = (source, seen) => async (request) => {
  if (asText(await call(source)) !== asText(seen))
    throw new Error(
      t("Someone else has changed the items. Close this dialog and review the changes."),
    );
  return call(request);
};

/**
 * @param {string} path
 * @param {Namespace} space
 * @returns {Action}
 */
function editing(path, space) {
  const isFile = space.format !== "properties";
  const altered = isFile ? [] : present(space).filter(isAlteredByText);
  const keys = altered.map((item) => item.key).join(", ");
  const { format, extendInfo } = space;
  const [value, attributes] = [forTyping(asText(space)), { rows: 14, wrap: "off", dir: "ltr" }];
  const hint = isFile
    ? undefined
    : t("Each line is key = value or a # comment. Write a line break as \\n.");
  return {
    title: t("Edit {name} as text", { name: space.namespaceName }),
    confirm: t("Save"),
    isWide: true,
    about: [
      h("p", {}, t("Clients do not see changes until you publish them.")),
      keys &&
        h("p", { class: "notice warn" }, t("Saving as text alters these items: {keys}", { keys })),
    ].filter((part) => part !== ""),
    fields: [{ name: "text", label: t("Content"), type: "textarea", value, hint, attributes }],
    request: (entered) => ({
      method: "PUT",
      path,
      query: { operator: operator() },
      body: JSON.stringify({
        namespaceId: extendInfo.namespaceId,
        format,
        configText: isFile ? asOriginal(asText(space), entered.text) : entered.text,
      }),
    }),
    success: t("Saved, not yet published."),
  };
}

/**
 * @param {string} path
 * @param {Namespace} space
 * @returns {Action}
 */
function publishing(path, space) {
  const title = `${moment(Date.now()).replace(/\D/g, "")}-release`;
  return {
    title: t("Publish {name}", { name: space.namespaceName }),
    confirm: t("Publish"),
    isWide: true,
    about: changesView(unreleased(space)),
    fields: [
      { name: "releaseTitle", label: t("Release title"), value: title, required: true },
      { name: "releaseComment", label: t("Release comment") },
    ],
    request: (entered) => ({
      method: "POST",
      path,
      query: { operator: operator() },
      body: JSON.stringify(entered),
    }),
    success: t("Published."),
  };
}

/** @param {Item} item */
function valueOf({ value, extendInfo }) {
  const isChanged = extendInfo.isModified && !extendInfo.isDeleted && !extendInfo.isNewlyAdded;
  const was = isChanged && !/\n/.test(value + extendInfo.oldValue) && extendInfo.oldValue;
  return h(
    "div",
    { class: "value" },
    h(extendInfo.isDeleted ? "del" : "div", {}, text(value)),
    was && h("del", {}, text(was)),
  );
}

/**
 * The items table and its buttons. Pass the response of `source` to `take`.
 * @param {Place} place
 * @param {import("../../lib/api.js").Call} source
 */
export function itemsView(place, source) {
  /** @type {Namespace} */
  let space;
  /** @param {Item} item */
  const keyOf = (item) =>
    h(
      "div",
      { class: "row" },
      text(item.key),
      item.extendInfo.isModified && markOf(changeTypeOf(item)),
    );
  const list = table({
    label: t("Items"),
    empty: t("This namespace has no items."),
    columns: [
      { title: t("Key"), cell: keyOf, width: "35%" },
      { title: t("Value"), cell: valueOf },
      { title: t("Comment"), cell: (item) => item.comment, width: "15%", isMinor: true },
      {
        title: t("Changed by"),
        cell: (item) => item.dataChangeLastModifiedBy,
        width: "12%",
        isMinor: true,
      },
    ],
  });
  const edit = () => editing(pathAt({ ...place, cluster: space.clusterName }, "items"), space);
  const publish = () => {
    const branch = source.path.endsWith("/branches") ? ["branches", space.clusterName] : [];
    return publishing(pathAt(place, ...branch, "releases"), space);
  };
  /** @param {() => Action} make */
  const guarded = (make) => () => ({
    ...make(),
    ...whereOf(place),
    perform: unlessChanged(source, space),
  });
  const buttons = [
    actionButton(t("Edit as text"), source, guarded(edit)),
    actionButton(t("Publish"), source, guarded(publish), { class: "primary" }),
  ];
  const tools = h("span", { class: "row", hidden: true }, buttons);
  const waiting = h("p", { class: "notice warn", hidden: true });
  return {
    tools,
    element: h("div", { class: "stack" }, waiting, list.element),
    /** @param {Namespace} now */
    take(now) {
      space = now;
      tools.hidden = false;
      const count = unreleased(space).length;
      fill(waiting, t("Unpublished changes: {count}", { count })).hidden = !count;
      list.show(space.items.filter((item) => item.key));
    },
  };
}

/** @param {import("../../lib/page.js").Page} page */
export function showItems(page) {
  const place = placeOf(page);
  const source = { path: pathAt(place), query: { extendInfo: true } };
  const items = itemsView(place, source);
  page.head(text(place.name), items.tools);
  fill(page.body, around(page, place), items.element);
  page.watch(source, items.take);
}
