// The cluster at a glance.
import { inlineRow } from "../../lib/blocks.js";
import { changeHref } from "../../lib/changes.js";
import { anchor, badge, fill, h, text, whenChanged } from "../../lib/dom.js";
import { fitnessBadge, steppedAsideBadge } from "../../lib/fitness.js";
import { href } from "../../lib/page.js";
import { gate, may } from "../../lib/permissions.js";
import { spaceLabel } from "../../lib/spaces.js";
import { table } from "../../lib/table.js";
import { bytes, count, t } from "../../lib/words.js";
import { areas } from "../../shell/frame.js";
import { icon } from "../../shell/icons.js";
import { watchUnshared } from "../services/unshared.js";
import { chart, spanMs } from "./chart.js";
import { waitingReviews } from "./reviews.js";
import { problemsOf, withUnshared } from "./status.js";
import { unhealthyHref, unhealthyLocator } from "./unhealthy.js";

/** @import { Figure, Status } from "./status.js" */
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
      fitness: own?.fitness,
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
      width: "clamp(170px, 22vw, 320px)",
      cell: (row) =>
        inlineRow(
          text(row.address),
          row.isLeader && badge(t("leader"), "good"),
          row.isSelf && badge(t("this node")),
        ),
    },
    {
      title: t("State"),
      cell: ({ state, fitness }) =>
        inlineRow(
          fitness?.stepsAside ? steppedAsideBadge() : stateBadge(state),
          fitness && fitnessBadge(fitness),
        ),
    },
    { title: t("Partitions led"), cell: (row) => row.leads },
    { title: t("Connected SDKs"), cell: (row) => row.clients, isMinor: true },
    { title: t("Memory in use"), cell: (row) => row.memory, isMinor: true },
    { title: t("Free disk"), cell: (row) => row.room, isMinor: true },
    { title: t("Version"), cell: (row) => row.version, isMinor: true },
  ];
  return table({ label: t("Nodes"), empty: "", columns });
}

/**
 * A link that only users who can open the area see.
 * @param {string} name
 * @param {string} label
 */
function areaLink(name, label) {
  const need = areas().find((area) => area.name === name)?.need;
  const link = anchor(href(name), label);
  return need ? gate(link, need) : link;
}

/** The counts, each with a link to what it counts. */
function tiles() {
  /**
   * @param {string} label
   * @param {string} picture
   * @param {string} address
   */
  const tile = (label, picture, address) => {
    const value = h("strong", {}, "–");
    const link = h(
      "a",
      { class: "card", href: address },
      icon(picture),
      h("span", {}, label),
      value,
    );
    return { link, element: value };
  };
  const all = {
    configs: tile(t("Configs"), "configs", href("configs", { namespace: "*" })),
    services: tile(t("Services"), "services", href("services")),
    instances: tile(t("Instances"), "nodes", href("services")),
    instancesUnhealthy: tile(t("Unhealthy instances"), "exposure", unhealthyHref()),
  };
  const links = Object.values(all).map((one) => one.link);
  return {
    element: h("div", { class: "charts holdings" }, links),
    /**
     * @param {Status} status
     * @param {string[]} unhealthyIn
     */
    show(status, unhealthyIn) {
      for (const [name, { element }] of Object.entries(all)) {
        const value = status[/** @type {keyof typeof all} */ (name)];
        fill(element, value === undefined ? "–" : count(value));
      }
      all.instancesUnhealthy.link.href = unhealthyHref(unhealthyIn[0]);
      all.instancesUnhealthy.element.classList.toggle("alarm", !!status.instancesUnhealthy);
    },
  };
}

/**
 * @param {import("./status.js").Problem} problem
 * @param {string[]} unhealthyIn
 */
function problemLine({ tone, text: message, cause, runbook, changeId }, unhealthyIn) {
  /** @param {string} [id] */
  const services = (id) =>
    anchor(
      unhealthyHref(id),
      id ? t("Show in {namespace}", { namespace: spaceLabel(id) }) : t("Show the services"),
    );
  return h(
    "p",
    { class: `notice row linked ${tone}` },
    h(
      "span",
      {},
      message,
      runbook && [h("br"), t("Runbook in the manual: {runbook}", { runbook })],
    ),
    changeId && anchor(changeHref(changeId), t("Show the change")),
    cause === "cluster" && areaLink(cause, t("Show the cluster")),
    cause === "audit" && areaLink(cause, t("Show the audit log")),
    cause === "services" && (unhealthyIn.length > 0 ? unhealthyIn.map(services) : services()),
  );
}

/**
 * Stays hidden from users who are not allowed to read the report.
 * @param {import("../../lib/page.js").Page} page
 */
function exposureLine(page) {
  const line = h("p", { hidden: true });
  const call = { path: "/muster/v1/cluster/exposure" };
  /** @param {import("../exposure/index.js").Report} report */
  const show = ({ mode, warnings }) => {
    const values = { mode, count: warnings.length };
    line.className = `notice row linked ${warnings.length > 0 ? "warn" : ""}`;
    fill(
      line,
      h("span", {}, t("Security mode: {mode}. Exposure warnings: {count}.", values)),
      anchor(href("exposure"), t("Show the exposure report")),
    ).hidden = false;
  };
  may(call).then((allowed) => allowed && !page.signal.aborted && page.watch(call, show));
  return line;
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Overview"));
  const problems = h("div", { class: "stack tight", role: "status" });
  const [held, nodes, curves] = [tiles(), nodeTable(), charts()];
  const pictures = curves.map((one) => one.element);
  fill(
    page.body,
    problems,
    waitingReviews(page),
    held.element,
    nodes.element,
    h("div", { class: "charts" }, pictures),
    exposureLine(page),
  );
  /** @type {Status} */
  let status;
  /** @type {string[]} */
  let located = [];
  /** @type {import("../services/unshared.js").Unshared[]} */
  let unshared = [];
  let catalogError = "";
  const showProblems = whenChanged(
    (/** @type {[import("./status.js").Problem[], string[]]} */ [found, unhealthyIn]) =>
      fill(problems, ...found.map((problem) => problemLine(problem, unhealthyIn))),
  );
  const draw = () => {
    const isFailing = unshared.some(({ Warning, Critical }) => Warning + Critical > 0);
    const unhealthyIn = isFailing ? [...new Set([...located, "public"])] : located;
    const whole = withUnshared(status, unshared);
    held.show(whole, unhealthyIn);
    const found = problemsOf(whole, failingShare());
    if (catalogError) found.push({ tone: "warn", text: `Consul: ${catalogError}` });
    if (found.length === 0) found.push({ tone: "good", text: t("No problems detected.") });
    showProblems([found, unhealthyIn]);
  };
  const locate = unhealthyLocator(page.signal, (found) => {
    located = found;
    draw();
  });
  watchUnshared(page, (services, refusal) => {
    unshared = services;
    catalogError = refusal?.message ?? "";
    if (status) draw();
  });
  page.watch({ path: "/muster/v1/cluster/status" }, (/** @type {Status} */ now) => {
    const at = Date.now();
    status = now;
    samples = [...samples.filter((one) => at - one.at < spanMs), { at, figures: status.figures }];
    draw();
    locate((status.instancesUnhealthy ?? 0) + (status.instancesWarning ?? 0));
    nodes.show(nodeRows(status));
    for (const one of curves) one.show(one.points());
  });
}
