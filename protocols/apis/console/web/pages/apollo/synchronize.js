// Copies items to the same namespace in other environments and clusters.
import { paragraph } from "../../lib/blocks.js";
import { t } from "../../lib/words.js";
import { diffOf, reviewed } from "./changes.js";
import { clusterLabel, labelOf, pathAt, whereOf, write } from "./place.js";

/** @import { Snapshot } from "./details.js" */
/** @import { Line } from "./text.js" */

/** @type {(target: Snapshot, copied: Line[]) => import("./changes.js").Diff[]} */
function diffsIn({ place, items }, copied) {
  const keys = new Set(copied.map(({ key }) => key));
  const replaced = items.filter(({ key }) => keys.has(key));
  /** @param {Line[]} lines */
  const commentsOf = (lines) =>
    lines.flatMap(({ key, comment }) => (comment ? { key, value: comment } : []));
  const title = t("Comments in {place}", { place: clusterLabel(place) });
  const comments = {
    ...diffOf({ ...place, name: "" }, commentsOf(replaced), commentsOf(copied), title),
    place: undefined,
  };
  const values = diffOf(place, replaced, copied, clusterLabel(place));
  return comments.before === comments.after ? [values] : [values, comments];
}

/**
 * @param {Snapshot} source
 * @param {Snapshot[]} targets
 * @param {Set<string>} keys
 */
export function synchronize(source, targets, keys) {
  const place = clusterLabel(source.place);
  const syncItems = source.items
    .filter(({ key }) => keys.has(key))
    .map(({ key, value, comment, type }) => ({ key, value, comment, type }));
  if (syncItems.length === 0) throw new Error(t("Select items that exist in {place}.", { place }));
  return reviewed(targets, () => Promise.all(targets.map((target) => target.reload())), {
    title: t("Synchronize from {place}", { place }),
    where: targets.map((target) => labelOf(target.place)).join(", "),
    isProduction: targets.some((target) => whereOf(target.place).isProduction),
    confirm: t("Synchronize"),
    about: paragraph(t("This copies saved values and comments. It deletes and publishes nothing.")),
    diffs: (states) => states.flatMap((target) => diffsIn(target, syncItems)),
    // The path names a target, so that permission to read the source is enough.
    request: (states) =>
      write("POST", pathAt(states[0].place, "items", "synchronize"), {
        syncItems,
        syncToNamespaces: states.map(({ place: { env, cluster, name }, version }) => ({
          env,
          clusterName: cluster,
          namespaceName: name,
          expectedRevision: version.revision,
        })),
      }),
    success: t("Saved, not yet published."),
  });
}
