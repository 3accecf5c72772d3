// Elements that several Apollo pages use.
import { stack, warningNotice } from "../../lib/blocks.js";
import { fill, h, linkButton, text } from "../../lib/dom.js";
import { searchField } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { table } from "../../lib/table.js";
import { t } from "../../lib/words.js";

export const pageSize = 10;
const rowsMax = 500;

/** @param {boolean} hasEnabledKey */
export const missingKeyNotice = (hasEnabledKey) =>
  session.apolloRequiresKey &&
  !hasEnabledKey &&
  warningNotice(
    t(
      "This application's clients get 401: strict mode requires an access key, and none is enabled in this environment.",
    ),
  );

/** @type {(value: string, tag?: "div" | "del") => HTMLElement} */
export const valueView = (value, tag = "div") => h(tag, { class: "item-value" }, text(value));

export const filterField = () => searchField("filter", t("Filter items"));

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
    element: stack(notice, list.element),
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
    linkButton(label, href(`apollo/${page.sub}`, { ...params, page: to }));
  return [
    number > 0 && link(number - 1, t("Newer")),
    count === pageSize && link(number + 1, t("Older")),
  ];
}
