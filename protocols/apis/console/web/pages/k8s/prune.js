// Notices about imports that stay until an operator confirms their removal.
import { destructive, requestButton } from "../../lib/action.js";
import { paragraph } from "../../lib/blocks.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { isOfConfigs } from "./tasks.js";

/**
 * @param {string} cluster
 * @param {{message: string, label: string, about: string, success: string}} texts
 */
function pruneNotice(cluster, { message, label, about, success }) {
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "POST", path: "/muster/v1/k8s/prune", query: { cluster } };
  const prune = requestButton(label, request, () => ({
    title: t("Prune cluster {cluster}", { cluster }),
    ...destructive(t("Remove")),
    about: paragraph(about),
    // musterctl would parse such a name as an option.
    musterctl: () => (cluster.startsWith("-") ? undefined : { words: ["k8s", "prune", cluster] }),
    success,
  }));
  return h("div", { class: "notice warn prune" }, paragraph(message), prune);
}

/** @param {import("./tasks.js").Cluster} cluster */
export function heldIn({ name, tasks }) {
  const sum = (/** @type {boolean} */ ofConfigs) =>
    tasks.reduce((all, task) => all + (isOfConfigs(task) === ofConfigs ? task.held : 0), 0);
  return { cluster: name, instances: sum(false), configs: sum(true) };
}

/** @param {ReturnType<typeof heldIn>} held */
export const heldNotice = (held) =>
  pruneNotice(held.cluster, {
    message: t(
      "Cluster {cluster} no longer lists some imports (instances: {instances}, configs: {configs}). Muster keeps them in case the list is wrong.",
      held,
    ),
    label: t("Confirm removals"),
    about: t(
      "Muster will remove the imported instances and configs that this cluster no longer lists. Check first that they were really deleted in Kubernetes.",
    ),
    success: t("The removals were confirmed."),
  });

/** @param {string} cluster */
export const formerNotice = (cluster) =>
  pruneNotice(cluster, {
    message: t(
      "Cluster {cluster} is no longer in the settings. Its imports remain, but are not updated.",
      { cluster },
    ),
    label: t("Remove imports"),
    about: t(
      "Muster will remove all instances and configs that it imported from this cluster. Nothing changes in Kubernetes.",
    ),
    success: t("The imports were removed."),
  });
