// The gray releases of a config, in evaluation order.
import { actionButton, destructive, inform, lateButton, openAction } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { dimmed, inRow, paragraph } from "../../lib/blocks.js";
import { badge, fill, h, linkButton, text } from "../../lib/dom.js";
import { gate } from "../../lib/permissions.js";
import { actionsColumn, table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { changes } from "./changes.js";
import { ruleKinds, ruleOf } from "./gray_rules.js";
import { whoGetsWhat } from "./listeners.js";
import { keyOf, linkTo, targetOf, writing } from "./names.js";
import { publishing, remarksOf } from "./publish.js";
import { checkUnchanged } from "./review.js";
import { around, formalOf, grayOf, graysOf, lateAction } from "./subject.js";

/** @import { Action } from "../../lib/action.js" */
/** @import { Gray } from "./gray_rules.js" */
/** @import { Key } from "./names.js" */

/**
 * @param {Key} key
 * @param {string} name
 */
async function besideFormal(key, name) {
  const [formal, gray] = await Promise.all([call(formalOf(key)), call(grayOf(key, name))]);
  if (!gray) throw new Error(t("This gray release was stopped."));
  return {
    formal,
    gray,
    shown: changes(key, t("Main version → gray release"), formal, gray),
  };
}

/**
 * @param {Key} key
 * @param {string} name
 * @param {string} [first] an introductory sentence
 * @returns {Action}
 */
const stopping = (key, name, first = "") => ({
  title: t("Stop gray release {name}", { name }),
  namespace: key.namespaceId,
  ...destructive(t("Stop")),
  about: paragraph(
    first,
    " ",
    t("Its clients receive the next matching gray release, or the main version."),
  ),
  request: () => ({ method: "DELETE", ...grayOf(key, name) }),
  asChange: () => ({ target: targetOf(key), request: { action: "DELETE", grayLabels: [name] } }),
  success: t("The gray release was stopped."),
});

/**
 * Two requests need two dialogs. In this order, no client falls back to the old
 * content.
 * @param {Key} key
 * @param {string} name
 * @returns {Promise<Action>}
 */
async function promoting(key, name) {
  const { formal, gray, shown } = await besideFormal(key, name);
  const publish = publishing(key, formal, gray, remarksOf(formal ?? gray));
  const checkGray = () => checkUnchanged(grayOf(key, name), gray);
  return {
    ...publish,
    title: t("Promote gray release {name}", { name }),
    confirm: t("Publish"),
    about: [
      paragraph(t("Step 1 of 2: its content becomes the main version. Then you can stop it.")),
      shown,
    ],
    perform: (request) =>
      checkGray().then(() =>
        checkUnchanged(formalOf(key), formal).then(
          () => publish.perform(request),
          publish.onFailure,
        ),
      ),
    onDone: () =>
      openAction({
        ...stopping(
          key,
          name,
          t("Step 2 of 2: the main version now has the gray release's content."),
        ),
        perform: (request) => checkGray().then(() => call(request)),
      }),
  };
}

/**
 * @param {Key} key
 * @param {Gray} gray
 */
function buttonsOf(key, { grayName: name }) {
  const compare = async () => {
    const { shown } = await besideFormal(key, name);
    return () => inform(t("Gray {name}", { name }), shown).classList.add("wide");
  };
  return inRow(
    lateButton(t("Compare"), compare),
    gate(linkButton(t("Edit"), linkTo("gray", key, { name }), "writes"), writing(key)),
    lateAction(t("Promote"), writing(key), () => promoting(key, name), { class: "writes" }),
    actionButton(t("Stop"), writing(key), () => stopping(key, name), { class: "writes" }),
  );
}

/** @param {Gray} gray */
function ruleCell(gray) {
  const { type, expr, priority } = ruleOf(gray);
  return inRow(
    badge(ruleKinds()[type]?.label ?? type),
    h("code", {}, text(expr)),
    type === "tagv2" && h("small", {}, t("priority {priority}", { priority })),
  );
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const key = keyOf(page);
  const grays = table({
    label: t("Gray releases"),
    empty: t("There are no gray releases. All clients receive the main version."),
    /** @type {import("../../lib/table.js").Column<Gray & {place: number}>[]} */
    columns: [
      { title: t("Name"), cell: (gray) => `${gray.place}. ${gray.grayName}`, width: "22%" },
      { title: t("Rule"), cell: ruleCell },
      {
        title: t("Last change"),
        cell: (gray) => moment(gray.modifyTime),
        width: "184px",
        isMinor: true,
      },
      actionsColumn((gray) => buttonsOf(key, gray), "30%"),
    ],
  });
  const create = linkButton(t("New gray release"), linkTo("gray", key), "primary writes");
  page.head(text(key.dataId), gate(create, writing(key)));
  fill(
    page.body,
    around(page, key, "grays"),
    dimmed(
      t(
        "A client receives the first gray release whose rule matches it, or the main version if none does.",
      ),
    ),
    h("div", { class: "grays" }, grays.element),
    h("h2", {}, t("Versions served to clients")),
    whoGetsWhat(page, key),
  );
  page.watch(graysOf(key), (/** @type {Gray[]} */ all) =>
    grays.show(all.map((gray, at) => ({ ...gray, place: at + 1 }))),
  );
}
