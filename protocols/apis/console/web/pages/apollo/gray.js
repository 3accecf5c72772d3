// A namespace's gray branch: its rules, its items and the instances that read
// it.
import { dialogButton } from "../../lib/action.js";
import { paragraph } from "../../lib/blocks.js";
import { fill, h, text } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { Snapshot, detailsAt } from "./details.js";
import { rulesView } from "./gray_rules.js";
import { instancesView } from "./instances.js";
import { itemsView } from "./items.js";
import { around, pathAt, placeOf, whereOf, write } from "./place.js";
import { abandonBranch, mergeBranch } from "./publishing.js";

/** @param {import("./place.js").Place} place */
const createBranch = (place) => ({
  ...whereOf(place),
  title: t("Create gray branch"),
  confirm: t("Create"),
  about: paragraph(t("Clients see no change until you add a rule and publish the branch.")),
  request: () => write("POST", pathAt(place, "branches")),
  success: t("Created."),
});

/** @param {import("../../lib/page.js").Page} page */
export function showGray(page) {
  const place = placeOf(page);
  /** @type {Snapshot} */
  let branch;
  const [items, rules, instances] = [itemsView(page), rulesView(), instancesView(page, true)];
  const create = dialogButton(t("Create gray branch"), () => createBranch(place), {
    class: "primary",
    hidden: true,
  });
  const merge = dialogButton(t("Merge and publish"), () => mergeBranch(branch));
  const abandon = dialogButton(t("Abandon branch"), () => abandonBranch(branch));
  items.tools.append(merge, abandon);
  const none = h("p", { class: "notice", hidden: true }, t("This namespace has no gray branch."));
  const parts = h(
    "div",
    { class: "stack", hidden: true },
    rules.elements,
    [h("h2", {}, t("Branch items")), items.element],
    instances.element,
  );
  page.head(text(place.name), create, items.tools);
  fill(page.body, around(page, place), none, parts);
  page.watch(detailsAt(place), (details) => {
    branch = new Snapshot(place, details, details.branch);
    const { isGray, canModify, canRelease, version } = branch;
    none.hidden = isGray;
    create.hidden = isGray || !canModify;
    parts.hidden = items.tools.hidden = !isGray;
    merge.hidden = !canRelease;
    abandon.hidden = !canRelease && !(canModify && !version.release);
    instances.show(details.branch);
    if (!isGray) return;
    items.show(branch);
    rules.show(branch);
  });
}
