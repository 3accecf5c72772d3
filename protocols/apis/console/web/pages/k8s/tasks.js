// The tasks of the sync: their states, and the objects and problems of each.
import { dimmed, scrollBox } from "../../lib/blocks.js";
import { badge, card, fill, h } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { count, duration, t } from "../../lib/words.js";

/** @typedef {{object: string, message: string}} Problem */
/** @typedef {{from: string, to: string, count: number}} Item */

/**
 * The filter applies to the problems and items, and to their counts.
 * @typedef {object} Task
 * @property {string} name
 * @property {"loading" | "synced" | "failing" | "holding"} state
 * @property {number} synced instances or configs
 * @property {number} held those that are kept although Kubernetes does not list them
 * @property {number} lagMs
 * @property {{message: string, time: number}} [lastError]
 * @property {Problem[]} problems the first of `problemCount`
 * @property {number} problemCount
 * @property {Item[]} items the first of `itemCount`
 * @property {number} itemCount
 */

/** @typedef {{name: string, server: string, tasks: Task[]}} Cluster */

/** @param {{name: string}} task */
export const labelOf = ({ name }) =>
  ({
    "import-services": t("Import services"),
    "export-services": t("Export services"),
    "import-configs": t("Import configs"),
    "export-configs": t("Export configs"),
  })[name] ?? name;

/** @param {{name: string}} task */
export const isOfConfigs = ({ name }) => name.endsWith("-configs");

/** @param {Task} task */
function stateBadge({ state }) {
  if (state === "synced") return badge(t("Synced"), "good");
  if (state === "failing") return badge(t("Failing"), "bad");
  return state === "holding" ? badge(t("Holding"), "warn") : badge(t("Loading…"));
}

/** @param {Task} task */
const syncedOf = (task) =>
  isOfConfigs(task)
    ? t("Configs: {count}", { count: task.synced })
    : t("Instances: {count}", { count: task.synced });

/** @param {string} label */
export function taskTable(label) {
  /** @type {import("../../lib/table.js").Column<Task>[]} */
  const columns = [
    { title: t("Task"), cell: labelOf },
    { title: t("State"), width: "clamp(84px, 20vw, 260px)", cell: stateBadge },
    { title: t("Synced"), cell: syncedOf },
    { title: t("Lag"), width: "18%", cell: (row) => duration(row.lagMs) },
  ];
  return table({ label, empty: "", columns });
}

/**
 * @param {string} cluster
 * @param {Task} task
 */
export function detailCard(cluster, task) {
  const title = t("{task} in cluster {cluster}", { task: labelOf(task), cluster });
  const [kubernetes, muster] = [t("In Kubernetes"), t("In Muster")];
  const [from, to] = task.name.startsWith("import-") ? [kubernetes, muster] : [muster, kubernetes];
  /** @type {import("../../lib/table.js").Column<Item>[]} */
  const itemColumns = [
    { title: from, cell: (row) => row.from },
    { title: to, cell: (row) => row.to },
    {
      title: isOfConfigs(task) ? t("Configs") : t("Instances"),
      width: "clamp(80px, 14vw, 180px)",
      cell: (row) => count(row.count),
    },
  ];
  /** @type {import("../../lib/table.js").Column<Problem>[]} */
  const problemColumns = [
    { title: t("Object"), width: "30%", cell: (row) => row.object },
    { title: t("Problem"), cell: (row) => row.message },
  ];
  const [itemLabel, problemLabel] = [t("Synced objects"), t("Problems")];
  const items = table({ label: itemLabel, empty: t("No objects found."), columns: itemColumns });
  const problems = table({ label: problemLabel, empty: "", columns: problemColumns });
  const [itemLimit, problemLimit] = [dimmed(), dimmed()];
  // A long list scrolls, so that it does not push the other tasks out of sight.
  const problemPart = h(
    "div",
    { class: "stack tight problems" },
    scrollBox("scrolling", problemLabel, problems.element),
    problemLimit,
  );
  return {
    element: card(title, problemPart, scrollBox("scrolling", itemLabel, items.element), itemLimit),
    /** @param {Task} now */
    show(now) {
      problems.show(now.problems);
      problemPart.hidden = now.problemCount === 0;
      const ofProblems = { shown: now.problems.length, total: now.problemCount };
      fill(problemLimit, t("Showing {shown} of {total} problems.", ofProblems));
      problemLimit.hidden = ofProblems.shown >= ofProblems.total;
      items.show(now.items);
      const ofItems = { shown: now.items.length, total: now.itemCount };
      fill(itemLimit, t("Showing {shown} of {total} objects. Filter to find the others.", ofItems));
      itemLimit.hidden = ofItems.shown >= ofItems.total;
    },
  };
}
