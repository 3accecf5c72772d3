// Deletes and clones configs.
import { actionButton, openAction } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { button, h } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { t } from "../../lib/words.js";
import { configCommand, configPath, namespaceList } from "./names.js";
import { allOf, scopesOf } from "./scopes.js";
import { withRights } from "./subject.js";

/** @typedef {import("./names.js").Key} Key */
/** @typedef {import("./names.js").Namespace} Namespace */

/** @param {Key} key */
export function deleteButton(key) {
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "DELETE", path: configPath, query: key };
  return actionButton(t("Delete"), request, () => ({
    title: t("Delete {name}", { name: key.dataId }),
    confirm: t("Delete"),
    isDangerous: true,
    about: h(
      "p",
      {},
      t(
        "Listeners are notified of the deletion. Gray releases continue, and you can restore the config from its history.",
      ),
    ),
    request: () => request,
    musterctl: () => configCommand("remove", key),
    success: t("Deleted."),
    onDone: () => location.assign(href("configs", { namespace: key.namespaceId })),
  }));
}

/**
 * @param {Key} key
 * @param {string} cfgId
 * @param {Namespace[]} targets
 * @returns {import("../../lib/action.js").Action}
 */
const cloning = (key, cfgId, targets) => ({
  title: t("Clone {name}", { name: key.dataId }),
  confirm: t("Clone"),
  fields: [
    {
      name: "target",
      label: t("Target namespace"),
      value: targets.find((one) => one.namespace !== key.namespaceId)?.namespace,
      options: targets.map(({ namespace: id, namespaceShowName: name }) => [
        id,
        id === name ? id : `${id} (${name})`,
      ]),
    },
    { name: "group", label: t("Group"), value: key.groupName, required: true },
    { name: "dataId", label: t("Data ID"), value: key.dataId, required: true },
    {
      name: "overwrites",
      label: t("Overwrite an existing config with this name"),
      type: "checkbox",
    },
  ],
  request: ({ target, group, dataId, overwrites }) => ({
    method: "POST",
    path: `${configPath}/clone`,
    // With the names in the query, write permission for that one config is
    // enough.
    query: {
      targetNamespaceId: target,
      groupName: group,
      dataId,
      policy: overwrites === "true" ? "OVERWRITE" : "ABORT",
    },
    body: JSON.stringify([{ cfgId, group, dataId }]),
  }),
  async perform(request) {
    if ((await call(request)).succCount !== 1)
      throw new Error(t("A config with this name already exists. Nothing was overwritten."));
  },
  success: t("Cloned."),
});

/**
 * Shown to users who have write permission anywhere.
 * @param {import("../../lib/page.js").Page} page
 * @param {Key} key
 * @param {() => string} id
 */
export function cloneButton(page, key, id) {
  /** @type {Namespace[]} */
  let spaces = [];
  let targets = spaces;
  const open = button(t("Clone"), () => openAction(cloning(key, id(), targets)), { hidden: true });
  const decide = async () => {
    const all = spaces;
    const rights = await Promise.all(all.map((one) => scopesOf(allOf(one.namespace), "POST")));
    if (all !== spaces) return;
    targets = all.filter((_, at) => rights[at].length > 0);
    open.hidden = targets.length === 0;
  };
  withRights(page, decide);
  page.watch(namespaceList, (all) => {
    spaces = all;
    decide();
  });
  return open;
}
