// The rules that decide which client gets which version.
import { destructive } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, notice, paragraph, warningNotice } from "../../lib/blocks.js";
import { card, fill, h, text } from "../../lib/dom.js";
import { field, onSubmit, valuesOf } from "../../lib/form.js";
import { actionsColumn, table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { compare } from "./content.js";
import { editButton, reloadAndWarn } from "./edit.js";
import { later, problemOf } from "./loading.js";
import {
  canaryField,
  clientsOf,
  defaultVersion,
  isDefault,
  labelExample,
  labelsIn,
  pathOf,
  ruleLine,
  unlessProposed,
} from "./names.js";
import { publishButton } from "./permissions.js";

/** @import { Rule, Shown } from "./names.js" */

/**
 * The parts that all changes to the rules share. The revision makes the server
 * refuse a change if someone else has changed the rules since they were shown.
 * @param {Shown} shown
 * @param {"POST" | "PUT"} method
 * @param {string} ending
 * @param {(entered: Record<string, string>) => object} bodyOf
 */
function ruleChange(shown, method, ending, bodyOf) {
  const { config, reload } = shown;
  const { required } = config.approval_settings;
  return {
    ...(required && { confirm: t("Request approval") }),
    request: (/** @type {Record<string, string>} */ entered) => ({
      method,
      path: pathOf(config) + ending,
      body: JSON.stringify({
        ...bodyOf(entered),
        comment: entered.comment,
        if_revision: config.revision,
      }),
    }),
    perform: (/** @type {import("../../lib/api.js").Call} */ request) =>
      call(request).catch((why) => {
        if (why.status === 409) reload();
        throw why;
      }),
    success: unlessProposed(config, t("The rules were changed.")),
    onDone: reloadAndWarn(shown),
  };
}

/**
 * @param {Shown} shown
 * @param {number} id
 */
export const releaseButton = (shown, id) =>
  publishButton(t("Publish"), shown.config, () => ({
    title: t("Publish version {id} of {name}", { id: String(id), name: shown.config.name }),
    confirm: t("Publish"),
    isWide: true,
    about: later(compare(shown.config, defaultVersion(shown.config), id)),
    fields: [canaryField(), { name: "comment", label: t("Comment") }],
    ...ruleChange(shown, "POST", "/publish", ({ labels }) => ({
      version_id: id,
      strategy: labels.trim() ? { type: "canary", canary_labels: labelsIn(labels) } : undefined,
    })),
  }));

/**
 * @param {Shown} shown
 * @param {Rule} rule
 */
const removeButton = (shown, rule) =>
  publishButton(t("Remove rule"), shown.config, () => {
    const { name, releases } = shown.config;
    // A row survives a reload, so its rule is equal to the config's but not the same object.
    const others = releases.filter((one) => JSON.stringify(one) !== JSON.stringify(rule));
    return {
      title: `${t("Remove rule")} · ${name}`,
      ...destructive(t("Remove rule")),
      about: [
        paragraph(text(ruleLine(rule))),
        warningNotice(
          t("Its clients will get the next rule that matches, or no config if there is none."),
        ),
      ],
      fields: [{ name: "comment", label: t("Comment") }],
      ...ruleChange(shown, "PUT", "/releases", () => ({ releases: others })),
    };
  });

/** @param {Shown} shown */
export function ruleTable(shown) {
  /** @type {import("../../lib/table.js").Column<Rule>[]} */
  const columns = [
    { title: t("Canary labels"), cell: (row) => clientsOf(row.labels) },
    { title: t("Version"), cell: (row) => row.version_id, width: "22%" },
    { title: t("Priority"), cell: (row) => row.priority, isMinor: true },
    actionsColumn(
      (row) => inRow(editButton(shown, row.labels), removeButton(shown, row)),
      "clamp(132px, 20vw, 200px)",
    ),
  ];
  const empty = t("There are no rules, so no client gets this config.");
  return table({ label: t("Release rules"), empty, columns });
}

/**
 * Asks the server which rule a client with the entered labels matches.
 * @param {Shown} shown
 */
export function resolver(shown) {
  const result = h("div", { role: "status" });
  const labels = field({
    name: "labels",
    label: t("Labels of a client"),
    attributes: labelExample,
  });
  let asked = 0;
  async function resolve() {
    const pairs = Object.entries(labelsIn(valuesOf(form).labels));
    const query = Object.fromEntries(pairs.map(([name, value]) => [`label.${name}`, value]));
    const { rule } = await call({ path: `${pathOf(shown.config)}/resolve`, query });
    const values = { id: String(rule.version_id), labels: clientsOf(rule.labels) };
    const said = isDefault(rule)
      ? t("This client gets version {id}, the default release.", values)
      : t("This client gets version {id}, by the rule for {labels}.", values);
    return notice(said, "good");
  }
  async function ask() {
    const own = ++asked;
    const said = await resolve().catch(problemOf);
    if (own === asked) fill(result, said);
  }
  const form = h("form", { class: "filters" }, labels, h("button", {}, t("Find the version")));
  onSubmit(form, ask);
  return { element: card(t("Who gets what"), form, result), update: () => asked > 0 && ask() };
}
