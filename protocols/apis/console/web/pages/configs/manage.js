// Deletes and clones configs.
import { destructive, placeOf } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { facts, fill, h } from "../../lib/dom.js";
import { field } from "../../lib/form.js";
import {
  isProduction,
  isUncreated,
  loadSpaces,
  spaceLabel,
  spaceOptions,
  spaceTag,
} from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { configCommand, configPath, fullName, keyIn, targetOf } from "./names.js";
import { Preview } from "./preview.js";
import { allOf, scopesOf } from "./scopes.js";
import { formalOf, nameList } from "./subject.js";

/** @typedef {import("./names.js").Key & {id: string}} Named */
/** @import { Action } from "../../lib/action.js" */

/** @param {Named[]} all */
export const selectedList = (all) =>
  nameList(t("Selected: {count}", { count: all.length }), all.map(fullName));

const deletion = () => ({
  ...destructive(),
  about: paragraph(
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
    asChange: () => ({ target: targetOf(key), request: { action: "DELETE" } }),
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

/** @type {(all: Named[], entered: Record<string, string>) => import("../../lib/api.js").Call} */
const cloneRequest = (all, { target, group, dataId, policy }) => ({
  method: "POST",
  path: `${configPath}/clone`,
  // With names in the query, write permission for the cloned configs is enough.
  query: {
    targetNamespaceId: target,
    groupName: group ?? all[0].groupName,
    dataId: dataId ?? all[0].dataId,
    policy,
  },
  body: JSON.stringify(all.map(({ id }) => ({ cfgId: id, group, dataId }))),
});

/**
 * @param {Named[]} all from one namespace; a single config can be renamed
 * @param {string} [suggested] the target namespace
 * @returns {Promise<Action>}
 */
export async function cloning(all, suggested) {
  const [first] = all;
  const targets = await cloneTargets();
  const others = targets.filter((id) => id !== first.namespaceId && !isUncreated(id));
  const isOne = all.length === 1;
  /** @type {import("../../lib/form.js").Field[]} */
  const names = [
    { name: "group", label: t("Group"), value: first.groupName, required: true },
    { name: "dataId", label: t("Data ID"), value: first.dataId, required: true },
  ];
  const targetField = {
    name: "target",
    label: t("Target namespace"),
    // Production is never the target by default.
    value: suggested ?? others.find((id) => !isProduction(id)) ?? "",
    options: spaceOptions().filter(([id]) => targets.includes(id)),
    required: true,
  };
  const place = h("div");
  const preview = new Preview(call, t("IDs of source configs that were deleted"));
  return {
    title: isOne ? t("Clone {name}", { name: first.dataId }) : t("Clone the selected configs"),
    confirm: t("Clone"),
    isWide: true,
    about: [
      place,
      facts([[t("Source namespace"), spaceTag(first.namespaceId)]]),
      h(
        "div",
        { class: "remarks" },
        [targetField, ...(isOne ? names : []), policyField()].map(field),
      ),
      preview.element,
    ],
    onInput(entered) {
      fill(place, placeOf({ namespace: entered.target }));
      const transfer = { request: cloneRequest(all, entered), namespaceId: entered.target };
      preview.follow(Object.values(entered).every(Boolean) ? transfer : undefined);
    },
    request: (entered) => cloneRequest(all, entered),
    async perform(request) {
      const { succCount } = await preview.write(request);
      if (succCount === 0)
        throw new Error(t("A config with this name already exists. Nothing was overwritten."));
    },
    success: t("Cloned."),
  };
}
