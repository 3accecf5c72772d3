// Deletes and clones configs.
import { call } from "../../lib/api.js";
import { facts, h, text } from "../../lib/dom.js";
import { isProduction, loadSpaces, spaceLabel, spaceOptions, spaceTag } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { configCommand, configPath, keyIn } from "./names.js";
import { allOf, scopesOf } from "./scopes.js";
import { formalOf } from "./subject.js";

/** @typedef {import("./names.js").Key & {id: string}} Named */
/** @typedef {import("../../lib/action.js").Action} Action */

const namesShown = 200;

/**
 * @param {string} title
 * @param {string[]} [all]
 */
export function nameList(title, all = []) {
  const more = all.length - namesShown;
  const list = h(
    "ul",
    { class: "names", tabindex: 0, "aria-label": title },
    all.slice(0, namesShown).map((name) => h("li", {}, text(name))),
    more > 0 && h("li", { class: "dim" }, t("and {count} more", { count: more })),
  );
  return all.length > 0 && h("section", {}, h("h3", {}, title), list);
}

/** @param {Named[]} all */
export const selectedList = (all) =>
  nameList(
    t("Selected: {count}", { count: all.length }),
    all.map((one) => `${one.groupName}/${one.dataId}`),
  );

const deletion = () => ({
  confirm: t("Delete"),
  isDangerous: true,
  about: h(
    "p",
    {},
    t(
      "Listeners are notified of the deletion, and gray releases continue. You can undo this under “Deleted configs”.",
    ),
  ),
  success: t("Deleted."),
});

/**
 * @param {import("./names.js").Key} config
 * @returns {Promise<Action>}
 */
export async function deleting(config) {
  const key = keyIn(config);
  if ((await call(formalOf(key)))?.readOnlyReason)
    throw new Error(t("This config is a read-only copy. Open it to find its source."));
  return {
    ...deletion(),
    title: t("Delete {name}", { name: key.dataId }),
    namespace: key.namespaceId,
    request: () => ({ method: "DELETE", path: configPath, query: key }),
    musterctl: () => configCommand("remove", key),
  };
}

/**
 * @param {Named[]} all
 * @returns {Action}
 */
export function deletingAll(all) {
  const spaces = [...new Set(all.map((one) => one.namespaceId))];
  const ids = all.map((one) => one.id).join();
  const common = deletion();
  return {
    ...common,
    title: t("Delete the selected configs"),
    ...(spaces.length === 1
      ? { namespace: spaces[0] }
      : { where: spaces.map(spaceLabel).join(", "), isProduction: spaces.some(isProduction) }),
    about: [selectedList(all), common.about],
    request: () => ({ method: "DELETE", path: `${configPath}/batchDelete`, query: { ids } }),
  };
}

/** The namespaces in which the user has any write permission. */
export async function cloneTargets() {
  const all = (await loadSpaces()).map((one) => one.namespace);
  const rights = await Promise.all(all.map((id) => scopesOf(allOf(id), "POST")));
  return all.filter((_, at) => rights[at].length > 0);
}

/** @returns {import("../../lib/form.js").Field} */
export const policyField = () => ({
  name: "policy",
  label: t("If a config already exists"),
  options: [
    ["ABORT", t("Stop")],
    ["SKIP", t("Skip")],
    ["OVERWRITE", t("Overwrite")],
  ],
});

/**
 * @param {Named[]} all from one namespace; a single config can be renamed
 * @param {string} [suggested] the target namespace
 * @returns {Promise<Action>}
 */
export async function cloning(all, suggested) {
  const [first] = all;
  const targets = await cloneTargets();
  const others = targets.filter((id) => id !== first.namespaceId);
  const isOne = all.length === 1;
  /** @type {import("../../lib/form.js").Field[]} */
  const names = [
    { name: "group", label: t("Group"), value: first.groupName, required: true },
    { name: "dataId", label: t("Data ID"), value: first.dataId, required: true },
  ];
  return {
    title: isOne ? t("Clone {name}", { name: first.dataId }) : t("Clone the selected configs"),
    confirm: t("Clone"),
    about: [
      facts([[t("Source namespace"), spaceTag(first.namespaceId)]]),
      !isOne && selectedList(all),
    ],
    fields: [
      {
        name: "target",
        label: t("Target namespace"),
        // Production is never the target by default.
        value: suggested ?? others.find((id) => !isProduction(id)) ?? "",
        options: spaceOptions().filter(([id]) => targets.includes(id)),
        required: true,
      },
      ...(isOne ? names : []),
      policyField(),
    ],
    request: ({ target, group, dataId, policy }) => ({
      method: "POST",
      path: `${configPath}/clone`,
      // With names in the query, write permission for the cloned configs is
      // enough.
      query: {
        targetNamespaceId: target,
        groupName: group ?? first.groupName,
        dataId: dataId ?? first.dataId,
        policy,
      },
      body: JSON.stringify(all.map((one) => ({ cfgId: one.id, group, dataId }))),
    }),
    async perform(request) {
      const { succCount, failData: [taken] = [] } = await call(request);
      if (taken && !isOne)
        throw new Error(
          t("Cloning stopped at {name}, which already exists. Configs cloned before it: {count}", {
            name: `${taken.group}/${taken.dataId}`,
            count: succCount,
          }),
        );
      if (succCount === 0)
        throw new Error(t("A config with this name already exists. Nothing was overwritten."));
    },
    success: t("Cloned."),
  };
}
