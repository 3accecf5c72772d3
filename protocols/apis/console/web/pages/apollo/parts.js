// Elements that several Apollo pages use.
import { fill, h, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { table } from "../../lib/table.js";
import { t } from "../../lib/words.js";

/** @typedef {import("../../lib/action.js").Action} Action */

export const pageSize = 10;
const rowsMax = 500;

/** @param {import("../../lib/dom.js").Child[]} children */
export const inRow = (...children) => h("div", { class: "row" }, ...children);

/** @param {string} message */
export const warning = (message) => h("p", { class: "notice warn" }, message);

/** @param {boolean} hasEnabledKey */
export const missingKeyNotice = (hasEnabledKey) =>
  session.apolloRequiresKey &&
  !hasEnabledKey &&
  warning(
    t(
      "This application's clients get 401: strict mode requires an access key, and none is enabled in this environment.",
    ),
  );

/** @type {(value: string, tag?: "div" | "del") => HTMLElement} */
export const valueView = (value, tag = "div") => h(tag, { class: "item-value" }, text(value));

/** @returns {import("../../lib/form.js").Field} */
export const filterField = () => ({ name: "filter", label: t("Filter items"), type: "search" });

/** @type {(line: import("./text.js").Line, filter: string) => boolean} */
export const matches = ({ key, value, comment = "" }, filter) =>
  `${key}\n${value}\n${comment}`.toLowerCase().includes(filter.trim().toLowerCase());

/**
 * A table that stays responsive in a namespace with thousands of items.
 * @template Row
 * @param {import("../../lib/table.js").Layout<Row>} layout
 */
export function itemTable(layout) {
  const list = table(layout);
  const notice = h("p", { class: "notice", hidden: true });
  return {
    element: h("div", { class: "stack" }, notice, list.element),
    /** @param {Row[]} rows */
    show(rows) {
      const counts = { count: rowsMax, total: rows.length };
      fill(notice, t("Showing {count} of {total} items. Use the filter to find others.", counts));
      notice.hidden = rows.length <= rowsMax;
      list.show(rows.slice(0, rowsMax));
    },
  };
}

/** @param {import("../../lib/page.js").Page} page */
export const pageNumberOf = (page) => Math.max(0, Number.parseInt(page.param("page")) || 0);

/**
 * The links to the neighboring pages of a history.
 * @param {import("../../lib/page.js").Page} page
 * @param {number} count the entries on this page
 */
export function pageLinks(page, count) {
  const number = pageNumberOf(page);
  const params = Object.fromEntries(page.params);
  /** @type {(to: number, label: string) => HTMLElement} */
  const link = (to, label) =>
    h("a", { class: "button", href: href(`apollo/${page.sub}`, { ...params, page: to }) }, label);
  return [
    number > 0 && link(number - 1, t("Newer")),
    count === pageSize && link(number + 1, t("Older")),
  ];
}
