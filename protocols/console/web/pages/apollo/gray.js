// A namespace's gray branch: its rules, its items and the instances that read
// it.
import { fill, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { instancesView } from "./instances.js";
import { itemsView } from "./items.js";
import { around, pathAt, placeOf } from "./place.js";

/** @typedef {{clientAppId: string, clientIpList: string[], clientLabelList: string[]}} Rule */

/** @type {() => import("../../lib/table.js").Column<Rule>[]} */
const ruleColumns = () => [
  { title: t("App ID"), cell: (rule) => rule.clientAppId },
  { title: t("Client addresses"), cell: (rule) => rule.clientIpList.join(", ") },
  { title: t("Client labels"), cell: (rule) => rule.clientLabelList.join(", ") },
];

/** @param {import("../../lib/page.js").Page} page */
export function showGray(page) {
  const place = placeOf(page);
  const source = { path: pathAt(place, "branches"), query: { extendInfo: true } };
  const items = itemsView(place, source);
  const instances = instancesView(page, place);
  const empty = t("This branch has no rules, so no client receives it.");
  const rules = table({ label: t("Gray rules"), empty, columns: ruleColumns() });
  const absent = t(
    "This namespace has no gray branch. Use the Apollo Open API to create or merge one.",
  );
  const none = h("p", { class: "notice", hidden: true }, absent);
  const parts = h(
    "div",
    { class: "stack", hidden: true },
    [h("h2", {}, t("Branch items")), items.element],
    [h("h2", {}, t("Gray rules")), rules.element],
    [h("h2", {}, t("Instances")), instances.element],
  );
  let [shown, until] = ["", new AbortController()];
  /** @param {import("./items.js").Namespace | ""} branch */
  function take(branch) {
    none.hidden = branch !== "";
    parts.hidden = items.tools.hidden = branch === "";
    if (branch) items.take(branch);
    const name = branch && branch.clusterName;
    if (name === shown) return;
    until.abort();
    [shown, until] = [name, new AbortController()];
    if (!name) return;
    const path = pathAt(place, "branches", name, "rules");
    page.watch({ path }, (now) => rules.show(now.ruleItems ?? []), { signal: until.signal });
    instances.load(name);
  }
  page.head(text(place.name), items.tools);
  fill(page.body, around(page, place), none, parts);
  page.watch(source, take);
}
