// The members of the cluster.
import { actionButton } from "../../lib/action.js";
import { dimmed, inRow, notice, paragraph } from "../../lib/blocks.js";
import { badge, card, fill, h, primary, text, whenChanged } from "../../lib/dom.js";
import { steppedAsideBadge } from "../../lib/fitness.js";
import { session } from "../../lib/session.js";
import { actionsColumn, table } from "../../lib/table.js";
import { count, moment, t } from "../../lib/words.js";
import { add, drain, mayGo, remove, requests, takeBack } from "./changes.js";
import { remarker } from "./course.js";
import { linkCard } from "./links.js";
import { partitionCard } from "./partitions.js";

/** @import { Member } from "./changes.js" */
/** @typedef {Member & {isChangeable: boolean, mayGo: boolean}} Row */

/** @param {Member} member */
function stateOf({ state, wish, entered, since, stepsAside }) {
  if (!entered) return badge(t("Not joined"));
  if (stepsAside && state !== "DOWN") return steppedAsideBadge();
  // ISOLATION means that it redirects its clients, either on request or because
  // it is stopping.
  if (state === "UP" || (state === "ISOLATION" && wish !== "active")) return badge(t("Up"), "good");
  /** @type {Record<string, string>} */
  const names = {
    STARTING: t("Starting"),
    SUSPICIOUS: t("Suspicious"),
    DOWN: t("Down"),
    ISOLATION: t("Isolated"),
  };
  return [
    badge(names[state] ?? state, state === "DOWN" ? "bad" : "warn"),
    since > 0 && h("small", {}, t("since {since}", { since: moment(since) })),
  ];
}

/** @param {Member} member */
function wishOf({ wish, drained }) {
  if (wish === "active") return badge(t("Active"));
  if (wish === "leaving") return badge(t("Leaving"), "warn");
  return badge(drained ? t("Drained") : t("Draining"), "warn");
}

/**
 * @param {Row} row
 * @param {() => Member[]} all
 */
function buttonsOf(row, all) {
  if (!row.isChangeable || row.wish === "leaving") return null;
  return inRow(
    row.wish === "draining" && actionButton(t("Reactivate"), requests.add, () => takeBack(row)),
    row.wish === "active" &&
      row.entered &&
      row.mayGo &&
      actionButton(t("Drain"), requests.drain, () => drain(row, all())),
    row.mayGo && actionButton(t("Remove"), requests.remove, () => remove(row, all())),
  );
}

/** @param {Row} row */
const nameOf = (row) => [
  inRow(text(row.address), row.address === session.address && badge(t("Serves this page"))),
  h("div", { class: "row narrow" }, stateOf(row), wishOf(row)),
  h(
    "small",
    { class: "narrow" },
    t("Replicas: {held}, voter: {votes}, leader: {leads}", {
      held: row.held,
      votes: row.votes,
      leads: row.leads,
    }),
  ),
];

/**
 * @param {() => Member[]} all
 * @returns {import("../../lib/table.js").Column<Row>[]}
 */
const columns = (all) => [
  { title: t("Member"), cell: nameOf },
  {
    title: t("State"),
    isMinor: true,
    width: "15%",
    cell: (row) => inRow(stateOf(row)),
  },
  { title: t("Desired state"), isMinor: true, width: "12%", cell: wishOf },
  { title: t("Replicas"), isMinor: true, width: "8%", cell: (row) => count(row.held) },
  { title: t("Voter"), isMinor: true, width: "8%", cell: (row) => count(row.votes) },
  { title: t("Leader"), isMinor: true, width: "8%", cell: (row) => count(row.leads) },
  actionsColumn((row) => buttonsOf(row, all)),
];

function alone() {
  const join = `musterd … --join ${session.address},HOST2,HOST3 --join-token TOKEN`;
  /** @type {(said: string, line: string) => HTMLElement} */
  const step = (said, line) => h("li", {}, paragraph(said), h("code", {}, line));
  return card(
    t("This node is standalone"),
    paragraph(
      t(
        "It can become the first member of a cluster and keep its data. All members need the same secret join token, such as the output of openssl rand -hex 16.",
      ),
    ),
    h(
      "ol",
      { class: "stack" },
      step(
        t("Restart it without standalone, as a cluster of one:"),
        "musterd … --bootstrap-expect 1 --join-token TOKEN",
      ),
      step(t("Start each additional node with an empty data directory:"), join),
      step(
        t(
          "On this node, replace --bootstrap-expect 1 with the same --join, so that it cannot bootstrap another cluster after losing its disk. No restart is needed.",
        ),
        join,
      ),
    ),
  );
}

/**
 * The cards that show the cluster's status. It is exported for tests with more
 * members than a test cluster has.
 * @param {import("../../lib/page.js").Page} page
 * @param {(addresses: string[]) => void} [onSteppedAside]
 */
export function statusCards(page, onSteppedAside) {
  const links = linkCard();
  const partitions = partitionCard(page, (/** @type {import("./links.js").Status=} */ status) => {
    // The partitions' card shows the error.
    links.element.hidden = !status;
    if (status) links.show(status);
    const aside = status?.figures.filter((report) => report.fitness?.stepsAside) ?? [];
    onSteppedAside?.(aside.map((report) => report.address).sort());
  });
  return [links.element, partitions];
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Cluster"));
  if (session.isStandalone) return void fill(page.body, alone());
  /** @type {Member[]} */
  let members = [];
  const list = table({ label: t("Members"), empty: "", columns: columns(() => members) });
  list.element.classList.add("members");
  const remarks = h("div", { class: "stack tight", role: "status" });
  const summary = dimmed();
  const tools = h(
    "div",
    { hidden: true },
    actionButton(t("Add a node"), requests.add, () => add(members), primary),
  );
  const remarksOf = remarker();
  page.head(t("Cluster"), tools);
  /** @type {import("./course.js").Survey | undefined} */
  let survey;
  /** @type {string[]} */
  let steppedAside = [];
  const cards = statusCards(
    page,
    whenChanged((addresses) => {
      steppedAside = addresses;
      draw();
    }),
  );
  // Remarks go below the table, so that its buttons do not move.
  fill(page.body, summary, list.element, remarks, cards);
  page.watch({ path: requests.add.path }, (latest) => {
    survey = latest;
    draw();
  });
  function draw() {
    if (!survey) return;
    const isChangeable = survey.confirmed;
    members = survey.members.map((member) => ({
      ...member,
      stepsAside: steppedAside.includes(member.address),
    }));
    tools.hidden = !isChangeable;
    fill(
      summary,
      t(
        "The data is split into {groups} partitions. The table shows in how many of them each member is a replica, a voter and the leader.",
        { groups: survey.groups },
      ),
    );
    list.show(members.map((one) => ({ ...one, isChangeable, mayGo: mayGo(one, members) })));
    const now = remarksOf({ ...survey, members }).map(([tone, said]) => notice(said, tone));
    // Skip identical updates, which a screen reader would announce again.
    if (now.map((one) => one.textContent).join("") !== remarks.textContent) fill(remarks, now);
  }
}
