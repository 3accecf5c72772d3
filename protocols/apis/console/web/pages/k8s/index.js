// The sync with Kubernetes, by cluster and task.
import { dimmed, paragraph, stack, warningNotice } from "../../lib/blocks.js";
import { card, fill, h, text, whenChanged } from "../../lib/dom.js";
import { filters, searchField } from "../../lib/form.js";
import { signalSequence } from "../../lib/page.js";
import { moment, t } from "../../lib/words.js";
import { formerNotice, heldIn, heldNotice } from "./prune.js";
import { detailCard, labelOf, taskTable } from "./tasks.js";

/** @import { Cluster } from "./tasks.js" */

/**
 * @typedef {object} Status
 * @property {boolean} running
 * @property {Cluster[]} clusters
 * @property {string[]} [formerClusters] absent while a partition is unavailable
 */

const path = "/muster/v1/k8s/status";

/** @param {Status} status */
const warningsOf = ({ running, clusters, formerClusters = [] }) => ({
  running,
  held: clusters.map(heldIn).filter((one) => one.instances + one.configs > 0),
  formerClusters,
});

/** @param {ReturnType<typeof warningsOf>} warnings */
const warningNotices = ({ running, held, formerClusters }) => [
  !running &&
    warningNotice(
      t(
        "No member runs the sync at the moment. Either there is no leader, or the settings select nothing to sync.",
      ),
    ),
  ...held.map(heldNotice),
  ...formerClusters.map(formerNotice),
];

/** @param {import("./tasks.js").Task} task */
const errorOf = ({ name, state, lastError }) =>
  lastError && {
    task: labelOf({ name }),
    time: moment(lastError.time),
    message: lastError.message,
    isCurrent: state === "failing",
  };

/** @param {ReturnType<typeof errorOf>} error */
const lastErrorNotice = (error) =>
  error &&
  h(
    "div",
    // The last error is still reported after the task has recovered.
    { class: error.isCurrent ? "notice bad" : "notice past" },
    paragraph(t("{task}: last error at {time}", { task: error.task, time: error.time })),
    h("pre", {}, text(error.message)),
  );

/** @param {Cluster} cluster */
function clusterView({ name, tasks }) {
  const title = t("Cluster {cluster}", { cluster: name });
  const server = dimmed();
  const states = taskTable(title);
  const errors = h("div", { class: "stack tight errors" });
  const details = tasks.map((task) => detailCard(name, task));
  const showServer = whenChanged((/** @type {string} */ line) => fill(server, line));
  const showErrors = whenChanged((/** @type {ReturnType<typeof errorOf>[]} */ all) =>
    fill(errors, all.map(lastErrorNotice)),
  );
  return {
    summary: card(title, server, states.element, errors),
    details: details.map((one) => one.element),
    /** @param {Cluster} now */
    show(now) {
      showServer(t("API server: {server}", { server: now.server }));
      states.show(now.tasks);
      showErrors(now.tasks.map(errorOf));
      now.tasks.forEach((task, at) => details[at].show(task));
    },
  };
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const warnings = h("div", { class: "stack tight", role: "status" });
  const summaries = stack();
  const details = stack();
  const showWarnings = whenChanged((/** @type {ReturnType<typeof warningsOf>} */ now) =>
    fill(warnings, warningNotices(now)),
  );
  /** @type {ReturnType<typeof clusterView>[]} */
  let views = [];
  let layout = "";

  /** @param {Status} status */
  function draw(status) {
    const { clusters, running } = status;
    showWarnings(warningsOf(status));
    // The cards are reused, so that their lists keep the scroll position.
    const now = JSON.stringify(clusters.map((one) => [one.name, one.tasks.map(labelOf)]));
    if (now !== layout) {
      layout = now;
      views = clusters.map(clusterView);
      fill(summaries, ...views.map((one) => one.summary));
      fill(details, ...views.flatMap((one) => one.details));
    }
    clusters.forEach((one, at) => views[at].show(one));
    form.hidden = !running;
  }

  const nextSignal = signalSequence();
  const search = searchField(
    "filter",
    t("Filter objects and problems"),
    t("Part of a name or message"),
  );
  const form = filters(page, [search], (entered) => {
    const signal = nextSignal();
    page.watch({ path, query: { filter: entered.filter.trim() } }, draw, { signal });
  });
  form.hidden = true;
  page.head("Kubernetes");
  page.body.classList.add("k8s");
  fill(page.body, warnings, summaries, form, details);
}
