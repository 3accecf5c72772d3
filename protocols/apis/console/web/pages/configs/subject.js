// Code shared by the pages of one config.
import { dialogButton } from "../../lib/action.js";
import { fill, h, text } from "../../lib/dom.js";
import { href, tabs } from "../../lib/page.js";
import { gate, may } from "../../lib/rights.js";
import { session, sessionEvents } from "../../lib/session.js";
import { spaceTag } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { configPath, linkTo } from "./names.js";
import { sourceNotice } from "./source.js";

/** @typedef {import("./names.js").Key} Key */
/** @typedef {import("../../lib/page.js").Page} Page */

/**
 * The breadcrumb, the tabs, and the notice of a read-only copy. The style sheet
 * hides all elements of the class `writes` while that notice is shown.
 * @param {Page} page
 * @param {Key} key
 * @param {string} current
 */
export function around(page, key, current) {
  const { namespaceId: namespace, groupName } = key;
  const trail = h(
    "nav",
    { class: "trail", "aria-label": t("Namespace and group") },
    h("a", { href: href("configs", { namespace }) }, spaceTag(namespace)),
    h("span", { class: "dim", "aria-hidden": "true" }, "/"),
    h("a", { href: href("configs", { namespace, in: groupName }) }, text(groupName)),
  );
  const parts = [
    ["edit", t("Details")],
    ["history", t("History")],
    ["grays", t("Gray releases")],
    ["listeners", t("Listeners")],
  ].map(([sub, label]) => ({ label, href: linkTo(sub, key), isCurrent: sub === current }));
  const source = h("div", { class: "config-source", hidden: true });
  let shown = "";
  const take = (/** @type {import("./names.js").Config | null} */ config) => {
    const reason = config?.readOnlyReason ?? "";
    if (reason !== shown) fill(source, reason && sourceNotice(key, reason)).hidden = !reason;
    shown = reason;
  };
  page.watch(formalOf(key), take, { onRefusal: () => true });
  return [trail, tabs(t("Config pages"), parts), source];
}

/**
 * @param {string} title
 * @param {string[]} [all]
 */
export function nameList(title, all = [], namesShown = 200) {
  const more = all.length - namesShown;
  const list = h(
    "ul",
    { class: "names", tabindex: 0, "aria-label": title },
    all.slice(0, namesShown).map((name) => h("li", {}, text(name))),
    more > 0 && h("li", { class: "dim" }, t("and {count} more", { count: more })),
  );
  return all.length > 0 && h("section", {}, h("h3", {}, title), list);
}

export const backToList = () =>
  h("a", { class: "button", href: href("configs") }, t("Back to the list"));

/** @returns {import("../../lib/form.js").Field[]} */
export const nameFilters = () => [
  { name: "dataId", label: t("Data ID"), type: "search" },
  { name: "group", label: t("Group"), type: "search" },
];

/**
 * The response is null while there is no formal version.
 * @param {Key} key
 */
export const formalOf = (key) => ({ path: configPath, query: key });

/** @param {Key} key */
export const graysOf = (key) => ({ path: `${configPath}/gray/list`, query: key });

/**
 * @param {Key} key
 * @param {string} grayName
 */
export const grayOf = (key, grayName) => ({
  path: `${configPath}/gray`,
  query: { ...key, grayName },
});

/** @param {import("../../lib/rights.js").Need} need */
export const isAllowed = async (need) => !session.asksWho || may(need);

/**
 * Runs `work` now, and whenever the user's permissions may have changed.
 * @param {Page} page
 * @param {() => unknown} work
 */
export function withRights(page, work) {
  sessionEvents.addEventListener("change", work, { signal: page.signal });
  work();
}

/**
 * Like `actionButton`, for an action that is built asynchronously.
 * @param {string} label
 * @param {import("../../lib/rights.js").Need} need
 * @param {() => Promise<import("../../lib/action.js").Action>} make
 * @param {Record<string, import("../../lib/dom.js").Attribute>} [attributes]
 */
export function lateAction(label, need, make, attributes) {
  return gate(dialogButton(label, make, attributes), need);
}
