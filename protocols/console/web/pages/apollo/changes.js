// Shows the differences between two sets of values.
import { badge, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { diff, linesOf } from "../configs/diff.js";

/**
 * A change as the Open API's release comparison returns it.
 * @typedef {{key: string, changeType: string, oldValue?: string, newValue?: string}} Change
 */

/** @param {string} changeType */
export function markOf(changeType) {
  if (changeType === "ADDED") return badge(t("Item added"), "good");
  return changeType === "DELETED"
    ? badge(t("Item deleted"), "bad")
    : badge(t("Item changed"), "warn");
}

/**
 * Shows the removed and added lines, with line numbers for multi-line values.
 * @param {Change} change
 */
function linesChanged({ oldValue = "", newValue = "" }) {
  const [a, b] = [linesOf(oldValue), linesOf(newValue)];
  const isNumbered = Math.max(a.length, b.length) > 1;
  const lines = diff(a, b).steps.map(({ sign, before, after }) => {
    const [line, at] = sign === "-" ? [a[before], before] : [b[after], after];
    const front = h("span", {}, isNumbered ? `${at + 1} ${sign}` : sign);
    return sign !== " " && h(sign === "-" ? "del" : "ins", {}, front, text(line));
  });
  return h("div", { class: "lines" }, lines);
}

/** @param {Change[]} all */
export function changesView(all) {
  /** @param {Change} one */
  const keyOf = (one) => h("div", { class: "row" }, text(one.key), markOf(one.changeType));
  const list = table({
    label: t("Changes"),
    empty: t("No values differ."),
    columns: [
      { title: t("Key"), cell: keyOf, width: "35%" },
      { title: t("Value"), cell: linesChanged },
    ],
  });
  list.show(all);
  return list.element;
}
