// The cluster at a glance.
import { badge, card, facts, fill, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { bytes, count, t } from "../../lib/words.js";
import { chart, spanMs } from "./chart.js";
import { exposureCard } from "./exposure.js";
import { problemsOf } from "./status.js";

/** @typedef {import("./status.js").Status} Status */
/** @typedef {import("./status.js").Figure} Figure */
/** @typedef {{at: number, figures: import("./status.js").Figures[]}} Sample */

/**
 * Outlives the page, so that the charts are filled when the user returns.
 * @type {Sample[]}
 */
let samples = [];

/**
 * The rate per second, summed over the nodes that ran during both samples, by
 * their own clocks.
 * @param {Sample} before
 * @param {Sample} after
 * @param {Figure} counter
 */
function rate(before, after, counter) {
  let sum = 0;
  for (const now of after.figures) {
    const then = before.figures.find((own) => own.address === now.address);
    if (then && now.uptimeSeconds > then.uptimeSeconds && now[counter] >= then[counter])
      sum += (now[counter] - then[counter]) / (now.uptimeSeconds - then.uptimeSeconds);
  }
  return sum;
}

function failingShare() {
  const [before, after] = [samples.at(-10) ?? samples[0], samples[samples.length - 1]];
  return rate(before, after, "httpErrors") / Math.max(1, rate(before, after, "httpRequests"));
}

function charts() {
  const perSecond = (/** @type {number} */ value) => t("{count}/s", { count: value });
  /** @param {Figure} counter */
  const rates = (counter) => () =>
    samples.slice(1).map((one, at) => ({ at: one.at, value: rate(samples[at], one, counter) }));
  /** @param {Figure} gauge */
  const sums = (gauge) => () =>
    samples.map(({ at, figures }) => ({
      at,
      value: figures.reduce((sum, own) => sum + own[gauge], 0),
    }));
  return [
    { ...chart(t("HTTP requests"), perSecond), points: rates("httpRequests") },
    { ...chart(t("gRPC requests"), perSecond), points: rates("grpcRequests") },
    { ...chart(t("DNS responses"), perSecond), points: rates("dnsAnswers") },
    { ...chart(t("Pushes to SDKs"), perSecond), points: rates("pushes") },
    { ...chart(t("Log entries written"), perSecond), points: rates("logEntries") },
    { ...chart(t("Connected SDKs"), count), points: sums("clients") },
    {
      ...chart(t("CPU (100% = one core)"), (busy) => `${count(100 * busy)} %`),
      points: rates("cpuSeconds"),
    },
    { ...chart(t("Memory in use"), bytes), points: sums("memoryBytes") },
  ];
}

/** @param {string} state */
function stateBadge(state) {
  if (state === "UP") return badge(t("up"), "good");
  if (state === "DOWN") return badge(t("down"), "bad");
  if (state === "SUSPICIOUS") return badge(t("suspicious"), "warn");
  return badge(state === "ISOLATION" ? t("draining") : t("starting"), "warn");
}

/** @param {Status} status */
const nodeRows = ({ members, figures, partitions }) =>
  members.map((member) => {
    const own = figures.find((each) => each.address === member.address);
    return {
      ...member,
      leads: own ? `${own.leads.length} / ${partitions}` : "–",
      clients: own ? count(own.clients) : "–",
      memory: own ? bytes(own.memoryBytes) : "–",
      room: own ? bytes(own.freeBytes) : "–",
    };
  });

function nodeTable() {
  /** @type {import("../../lib/table.js").Column<ReturnType<typeof nodeRows>[number]>[]} */
  const columns = [
    {
      title: t("Node"),
      width: "clamp(170px, 25vw, 320px)",
      cell: (row) =>
        h(
          "span",
          { class: "row" },
          text(row.address),
          row.isLeader && badge(t("leader"), "good"),
          row.isSelf && badge(t("this node")),
        ),
    },
    { title: t("State"), cell: (row) => stateBadge(row.state) },
    { title: t("Partitions led"), cell: (row) => row.leads },
    { title: t("Connected SDKs"), cell: (row) => row.clients, isMinor: true },
    { title: t("Memory in use"), cell: (row) => row.memory, isMinor: true },
    { title: t("Free disk"), cell: (row) => row.room, isMinor: true },
    { title: t("Version"), cell: (row) => row.version, isMinor: true },
  ];
  return table({ label: t("Nodes"), empty: "", columns });
}

/** @param {Status} status */
function holdings(status) {
  /** @param {number | undefined} value */
  const shown = (value) => h("strong", {}, value === undefined ? "–" : count(value));
  return facts([
    [t("Configs"), shown(status.configs)],
    [t("Services"), shown(status.services)],
    [t("Instances"), shown(status.instances)],
    [t("Unhealthy instances"), shown(status.instancesUnhealthy)],
  ]);
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Overview"));
  const problems = h("div", { class: "stack tight", role: "status" });
  const held = h("div", { class: "holdings" });
  const nodes = nodeTable();
  const curves = charts();
  fill(
    page.body,
    problems,
    card(t("Cluster data"), held),
    nodes.element,
    h(
      "div",
      { class: "charts" },
      curves.map((one) => one.element),
    ),
    exposureCard(page),
  );
  page.watch({ path: "/muster/v1/cluster/status" }, (/** @type {Status} */ status) => {
    const at = Date.now();
    samples = [...samples.filter((one) => at - one.at < spanMs), { at, figures: status.figures }];
    const found = problemsOf(status, failingShare());
    const lines = found.length > 0 ? found : [{ tone: "good", text: t("No problems detected.") }];
    // Skip identical updates, which a screen reader would announce every
    // second.
    if (problems.textContent !== lines.map((one) => one.text).join(""))
      fill(
        problems,
        lines.map((one) => h("p", { class: `notice ${one.tone}` }, one.text)),
      );
    fill(held, holdings(status));
    nodes.show(nodeRows(status));
    for (const one of curves) one.show(one.points());
  });
}
