// Consul's policies.
import { actionButton, inform, openAction } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { button, facts, h } from "../../lib/dom.js";
import { gate } from "../../lib/rights.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { admit, isBuiltIn, searchable, writing } from "./acl.js";
import { whole } from "./lists.js";

/** @typedef {import("../../lib/action.js").Action} Action */
/** @typedef {{ID: string, Name: string, Description: string, Rules?: string, Datacenters?: string[]}} Policy */

const path = "/v1/acl/policy";
/** @param {Policy} policy */
const pathOf = (policy) => `${path}/${policy.ID}`;

/**
 * @param {Policy} [policy] omitted for a new policy
 * @returns {Action}
 */
const putPolicy = (policy) => ({
  title: policy ? t("Policy {name}", { name: policy.Name }) : t("New policy"),
  confirm: t("Save policy"),
  about: policy && h("p", {}, t("Changes apply immediately to all tokens that have this policy.")),
  fields: [
    { name: "Name", label: t("Name"), value: policy?.Name, required: true },
    { name: "Description", label: t("Description"), value: policy?.Description },
    {
      name: "Rules",
      label: t("Rules"),
      type: "textarea",
      value: policy?.Rules,
      hint: t("HCL or JSON, for example: {example}", {
        example: 'key_prefix "shop/" { policy = "write" }',
      }),
      attributes: { rows: 10, dir: "ltr" },
    },
  ],
  request: (entered) => ({
    method: "PUT",
    path: policy ? pathOf(policy) : path,
    body: JSON.stringify({ ...entered, Datacenters: policy?.Datacenters }),
  }),
  success: t("The policy was saved."),
});

/**
 * @param {Policy} policy
 * @returns {Action}
 */
const deletePolicy = (policy) => ({
  title: t("Delete policy {name}", { name: policy.Name }),
  confirm: t("Delete"),
  isDangerous: true,
  about: h("p", {}, t("Tokens and roles that have this policy lose its permissions immediately.")),
  request: () => ({ method: "DELETE", path: pathOf(policy) }),
  success: t("The policy was deleted."),
});

/** @param {Policy} policy */
const showPolicy = ({ Name, Description, Rules }) =>
  inform(
    t("Policy {name}", { name: Name }),
    facts([[t("Description"), Description || "–"]]),
    h("pre", { dir: "ltr", tabindex: 0, autofocus: true }, Rules),
  );

/**
 * Fetches the policy first, because the list omits the rules.
 * @param {Policy} policy
 * @param {(whole: Policy) => unknown} then
 */
const withRules = (policy, then) => () =>
  call({ path: pathOf(policy) }).then(then, (why) =>
    inform(
      t("Policy {name}", { name: policy.Name }),
      h("p", { class: "notice bad" }, messageOf(why)),
    ),
  );

/** @param {Policy} policy */
function buttonsOf(policy) {
  const edit = withRules(policy, (now) => openAction(putPolicy(now)));
  return h(
    "div",
    { class: "row" },
    button(t("Rules"), withRules(policy, showPolicy)),
    !isBuiltIn(policy.ID) && [
      gate(button(t("Edit"), edit), writing("PUT", pathOf(policy))),
      actionButton(t("Delete"), writing("DELETE", pathOf(policy)), () => deletePolicy(policy)),
    ],
  );
}

/** @param {import("../../lib/page.js").Page} page */
export async function showPolicies(page) {
  if (!(await admit(page, "/v1/acl/policies")) || page.signal.aborted) return;
  page.head(
    t("Accounts"),
    actionButton(t("New policy"), writing("PUT", path), () => putPolicy(), { class: "primary" }),
  );
  /** @type {LongTable<Policy>} */
  const policies = new LongTable(page, {
    label: t("Consul policies"),
    empty: t("No policies found."),
    columns: [
      { title: t("Name"), cell: (row) => whole(row.Name) },
      { title: t("Description"), isMinor: true, cell: (row) => whole(row.Description) },
      { title: t("Actions"), width: "200px", cell: buttonsOf },
    ],
  });
  const take = searchable(page, policies, (row) => [row.Name, row.Description]);
  page.watch({ path: "/v1/acl/policies" }, (/** @type {Policy[]} */ all) =>
    take(all.sort((a, b) => a.Name.localeCompare(b.Name))),
  );
}
