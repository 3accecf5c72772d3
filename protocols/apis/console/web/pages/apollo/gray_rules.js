// The rules that select the clients of a gray branch.
import { destructive, dialogButton } from "../../lib/action.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { h } from "../../lib/dom.js";
import { actionsColumn, table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { reviewedChange } from "./changes.js";

/** @import { Entered } from "../../lib/action.js" */
/** @import { Rule, Snapshot } from "./details.js" */

/** @param {Rule} rule */
export const ruleText = ({ clientAppId, clientIpList, clientLabelList }) =>
  [
    clientAppId,
    ...clientIpList.map((ip) => `ip=${ip}`),
    ...clientLabelList.map((label) => `label=${label}`),
  ].join(" ");

/** @param {Rule} rule */
function checkRule({ clientIpList, clientLabelList }) {
  if (clientIpList.length + clientLabelList.length === 0)
    throw new Error(t("Enter at least one address or label."));
  const address = clientIpList.find((ip) => ip !== "*" && /[\s*/]/.test(ip));
  if (address)
    throw new Error(t("{address} matches no client. Use single addresses or *.", { address }));
}

/**
 * Replaces one rule, and keeps the others as they are when it is confirmed.
 * @param {Snapshot} branch
 * @param {Rule | undefined} replaced
 * @param {(entered: Entered) => Rule[]} replacementOf
 * @param {Omit<import("../../lib/action.js").Action, "request" | "success">} action
 */
function changeRules(branch, replaced, replacementOf, action) {
  /** @type {(state: Snapshot, entered: Entered) => Rule[]} */
  function rulesAfter({ version: { ruleItems = [] } }, entered) {
    const index = ruleItems.findIndex((rule) => JSON.stringify(rule) === JSON.stringify(replaced));
    return ruleItems.toSpliced(index < 0 ? ruleItems.length : index, 1, ...replacementOf(entered));
  }
  const textOf = (/** @type {Rule[]} */ rules = []) => rules.map(ruleText).join("\n");
  return reviewedChange(branch, {
    ...action,
    about: paragraph(t("Rules take effect at once if the branch has been published.")),
    diffs: (state, entered) => [
      { before: textOf(state.version.ruleItems), after: textOf(rulesAfter(state, entered)) },
    ],
    request(state, entered) {
      replacementOf(entered).forEach(checkRule);
      return state.writeBranch("PUT", ["rules"], { ruleItems: rulesAfter(state, entered) });
    },
    success: t("Gray rules set"),
  });
}

/**
 * @param {Snapshot} branch
 * @param {Rule} [rule]
 */
function editRule(branch, rule) {
  const { clientAppId = branch.main.appId, clientIpList = [], clientLabelList = [] } = rule ?? {};
  /** @type {(typed: string, stored: string[]) => string[]} */
  const listOf = (typed, stored) =>
    typed === stored.join(", ")
      ? stored
      : typed.split(/[,，]/).flatMap((word) => word.trim() || []);
  /** @param {Entered} entered */
  const replacementOf = ({ app, ips, labels }) => [
    {
      clientAppId: app.trim(),
      clientIpList: listOf(ips, clientIpList),
      clientLabelList: listOf(labels, clientLabelList),
    },
  ];
  const hint = t("Separate entries with commas. A client must match one; * matches all.");
  // Only its own application reads any other kind of namespace.
  const { isPublic, appId, extendInfo } = branch.main;
  const attributes = { readonly: !isPublic || extendInfo.parentAppId !== appId };
  return changeRules(branch, rule, replacementOf, {
    title: rule ? t("Edit rule") : t("Add rule"),
    confirm: t("Save"),
    fields: [
      { name: "ips", label: t("Client addresses"), value: clientIpList.join(", ") },
      { name: "labels", label: t("Client labels"), value: clientLabelList.join(", "), hint },
      { name: "app", label: t("App ID"), value: clientAppId, required: true, attributes },
    ],
  });
}

export function rulesView() {
  /** @type {Snapshot} */
  let branch;
  const deletion = { title: t("Delete rule"), ...destructive() };
  /** @param {{rule: Rule, canEdit: boolean}} row */
  const actions = ({ rule, canEdit }) =>
    canEdit &&
    inRow(
      dialogButton(t("Edit"), () => editRule(branch, rule)),
      dialogButton(t("Delete"), () => changeRules(branch, rule, () => [], deletion)),
    );
  const list = table({
    label: t("Gray rules"),
    empty: t("This branch has no rules, so no client receives it."),
    columns: [
      { title: t("App ID"), cell: ({ rule }) => rule.clientAppId },
      { title: t("Client addresses"), cell: ({ rule }) => rule.clientIpList.join(", ") },
      { title: t("Client labels"), cell: ({ rule }) => rule.clientLabelList.join(", ") },
      actionsColumn(actions, "31%"),
    ],
  });
  const add = dialogButton(t("Add rule"), () => editRule(branch));
  return {
    elements: [inRow(h("h2", {}, t("Gray rules")), add), list.element],
    /** @param {Snapshot} latest */
    show(latest) {
      branch = latest;
      const canEdit = branch.canModify || branch.canRelease;
      add.hidden = !canEdit;
      list.show((branch.version.ruleItems ?? []).map((rule) => ({ rule, canEdit })));
    },
  };
}
