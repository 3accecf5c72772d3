// Code shared by the pages of one config.
import { dialogButton } from "../../lib/action.js";
import { changeNotices } from "../../lib/config_changes.js";
import { anchor, fill, h, linkButton, text } from "../../lib/dom.js";
import { searchField } from "../../lib/form.js";
import { href, tabs } from "../../lib/page.js";
import { gate } from "../../lib/permissions.js";
import { sessionEvents } from "../../lib/session.js";
import { spaceTag } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { configPath, linkTo, targetOf } from "./names.js";
import { sourceNotice } from "./source.js";

/** @import { Page } from "../../lib/page.js" */
/** @import { Key } from "./names.js" */

/**
 * The breadcrumb, the tabs, and the notices of a read-only copy and of changes. The
 * style sheet hides all elements of the class `writes` while the first is shown.
 * @param {Page} page
 * @param {Key} key
 * @param {string} current
 */
export function around(page, key, current) {
  const { namespaceId: namespace, groupName } = key;
  const trail = h(
    "nav",
    { class: "trail", "aria-label": t("Namespace and group") },
    anchor(href("configs", { namespace }), spaceTag(namespace)),
    h("span", { class: "dim", "aria-hidden": "true" }, "/"),
    anchor(href("configs", { namespace, in: groupName }), text(groupName)),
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
  return [trail, tabs(t("Config pages"), parts), source, changeNotices(page, targetOf(key))];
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

export const backToList = () => linkButton(t("Back to the list"), href("configs"));

export const nameFilters = () => [
  searchField("dataId", t("Data ID")),
  searchField("group", t("Group")),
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
 * @param {import("../../lib/permissions.js").Need} need
 * @param {() => Promise<import("../../lib/action.js").Action>} make
 * @param {Record<string, import("../../lib/dom.js").Attribute>} [attributes]
 */
export function lateAction(label, need, make, attributes) {
  return gate(dialogButton(label, make, attributes), need);
}
