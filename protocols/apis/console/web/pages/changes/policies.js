// The config policies, which administrators edit as JSON.
import {
  actionButton,
  destructive,
  dialogButton,
  notApplied,
  requestButton,
} from "../../lib/action.js";
import { call, nullIfMissing } from "../../lib/api.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { badge, fill, primary, text } from "../../lib/dom.js";
import { actionsColumn, table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { areaTabs, placeOf, scopeFields } from "./names.js";

/**
 * @typedef {{api: string, scope: string}} Scope
 * @typedef {{scope: {api: string, name: string, env: string}, author: string, isPending: boolean}} Stamp
 * @typedef {Stamp & {query: Scope, rules?: Record<string, any>}} Row
 */

const path = "/muster/v1/policies/policy";
const example = { approval: { role: "reviewers", count: 1 }, masks: ["*password*"] };

/** @type {(stamp: Stamp) => Scope} */
const queryOf = ({ scope: { api, name, env } }) => ({
  api: api.toLowerCase(),
  scope: env ? `${env}/${name}` : name,
});

/**
 * @param {Scope | null} query null for a new policy
 * @param {Record<string, unknown>} policy
 * @returns {import("../../lib/action.js").Action}
 */
const editing = (query, { stamp, ...rules }) => ({
  title: query ? placeOf(query) : t("New policy"),
  confirm: t("Save"),
  isWide: true,
  fields: [
    ...(query ? [] : scopeFields(true)),
    {
      name: "rules",
      label: t("Rules"),
      type: "editor",
      format: "json",
      value: JSON.stringify(rules, null, 2),
    },
  ],
  request: ({ rules: json, api, scope }) => ({
    method: "PUT",
    path,
    query: query ?? { api, scope },
    body: json,
  }),
  // The route replaces the whole policy, so it must not overwrite an unseen one.
  async perform(request) {
    const stored = await call({ path, query: request.query }).catch(nullIfMissing);
    if (stored && !query) throw new Error(t("This scope already has a policy."));
    if (stored?.stamp.revision !== Object(stamp).revision) throw notApplied();
    return call(request);
  },
  success: t("Saved."),
});

/** @param {Record<string, any>} [rules] */
function summaryOf(rules = {}) {
  const { approval, rollout, schemas = [], formats = [], masks = [] } = rules;
  return inRow(
    approval?.count > 0 && badge(t("Approvals from {role}: {count}", approval)),
    rollout?.stages?.length > 0 && badge(t("Stages: {count}", { count: rollout.stages.length })),
    schemas.length + formats.length > 0 && badge(t("Validation")),
    masks.length > 0 && badge(t("Masks")),
  );
}

/** @param {Row} row */
const buttonsOf = ({ query }) =>
  inRow(
    dialogButton(t("Edit"), async () => editing(query, await call({ path, query }))),
    requestButton(t("Delete"), { method: "DELETE", path, query }, () => ({
      ...destructive(),
      title: placeOf(query),
      about: paragraph(t("Its configs can then be changed without validation or approval.")),
      success: t("Deleted."),
    })),
  );

/** @returns {import("../../lib/table.js").Column<Row>[]} */
const columns = () => [
  {
    title: t("Scope"),
    cell: (row) =>
      inRow(text(placeOf(row.query)), row.isPending && badge(t("Being applied"), "warn")),
  },
  { title: t("Rules"), cell: (row) => summaryOf(row.rules), isMinor: true },
  { title: t("Changed by"), cell: (row) => row.author || "–", width: "18%", isMinor: true },
  actionsColumn(buttonsOf, "170px"),
];

/** @param {import("../../lib/page.js").Page} page */
export function showPolicies(page) {
  const summarizedMax = 50;
  const list = table({ label: t("Policies"), empty: t("No policies found."), columns: columns() });
  const need = { path: "/muster/v1/policies" };
  page.head(
    t("Policies"),
    actionButton(t("New policy"), need, () => editing(null, example), primary),
  );
  fill(page.body, areaTabs("policies"), list.element);
  /** @type {Row[]} */
  let latest;
  page.watch(need, async (/** @type {{policies: (Stamp & {isRemoved: boolean})[]}} */ found) => {
    const rows = (latest = found.policies
      .filter((stamp) => !stamp.isRemoved)
      .map((stamp) => ({ ...stamp, query: queryOf(stamp) })));
    const read = async (/** @type {Row} */ row) =>
      (row.rules = await call({ path, query: row.query }).catch(() => undefined));
    await Promise.all(rows.slice(0, summarizedMax).map(read));
    if (rows === latest) list.show(rows);
  });
}
