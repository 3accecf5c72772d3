// A bridge's state, what blocks its removal, its scopes and its problems.
import { dimmed, notice, scrollBox, stack, warningNotice } from "../../lib/blocks.js";
import { badge, card, facts, fill, h, text, whenChanged } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { duration, t } from "../../lib/words.js";
import { clientColumns, countOrUnknown, remaining } from "./services.js";

/**
 * @typedef {object} Scope
 * @property {string} name
 * @property {"REMOTE" | "MUSTER"} writable
 * @property {number} [entries]
 * @property {number} [differences]
 * @property {number} [remoteListeners]
 */

/** @typedef {{subject: string, message: string}} Problem */

/**
 * @typedef {object} Condition
 * @property {"starting" | "running" | "failing" | "suspended" | "removing"} state
 * @property {string} error
 * @property {number} heldRemovals
 * @property {number} conflicts
 * @property {string[]} blockers
 */

/**
 * @typedef {object} Details
 * @property {string} name
 * @property {"NACOS" | "CONSUL" | "APOLLO"} system
 * @property {string} version
 * @property {string[]} urls
 * @property {Scope[]} scopes
 * @property {import("./services.js").Service[]} services the first of `serviceCount`
 * @property {number} serviceCount
 * @property {Problem[]} problems the first of `problemCount`
 * @property {number} problemCount
 * @property {Problem[]} skipped entries that are never copied; the first of `skippedCount`
 * @property {number} skippedCount
 * @property {Problem[]} differences of the last verification; the first of `differenceCount`
 * @property {number} differenceCount
 */

/** @typedef {Condition & Details & import("./services.js").Progress} Bridge */

/** @param {Condition} bridge */
const stateBadge = ({ state }) =>
  ({
    starting: badge(t("Starting")),
    running: badge(t("Running"), "good"),
    failing: badge(t("Failing"), "bad"),
    suspended: badge(t("Suspended"), "warn"),
    removing: badge(t("Removing")),
  })[state] ?? state;

/** @param {Bridge} bridge */
function factsOf(bridge) {
  /** @type {Parameters<typeof facts>[0]} */
  const all = [
    [t("State"), stateBadge(bridge)],
    [t("Lag"), duration(bridge.lagMs)],
  ];
  if (bridge.system !== "APOLLO")
    for (const { title, cell } of clientColumns()) all.push([title, cell(bridge)]);
  return facts(all);
}

/** @type {(words: string, command: string) => HTMLElement} */
const advice = (words, command) =>
  warningNotice([words, " ", h("code", {}, `musterctl ${command}`)]);

/** @type {(name: string, now: Condition) => import("../../lib/dom.js").Child} */
const noticesOf = (name, { state, error, heldRemovals, conflicts, blockers }) => [
  error && notice(text(error), "bad"),
  state === "suspended" && advice(t("If the original cluster is gone, run:"), "resume bridges"),
  heldRemovals > 0 &&
    advice(
      t("Held changes: {count}. If they are intended, run:", { count: heldRemovals }),
      `bridge confirm ${name}`,
    ),
  conflicts > 0 &&
    advice(
      t("Conflicts: {count}. To list them, run:", { count: conflicts }),
      `bridge conflicts ${name}`,
    ),
  blockers.length > 0
    ? h(
        "div",
        { class: "notice" },
        h("strong", {}, t("The bridge cannot be removed yet:")),
        h("ul", {}, ...blockers.map((one) => h("li", {}, text(one)))),
      )
    : state === "running" && notice(t("Nothing blocks the bridge's removal.")),
];

function scopeTable() {
  /** @type {import("../../lib/table.js").Column<Scope>[]} */
  const columns = [
    { title: t("Scope"), cell: (row) => row.name || t("All keys") },
    {
      title: t("Writable side"),
      cell: (row) => (row.writable === "MUSTER" ? "Muster" : t("Remote")),
    },
    { title: t("Entries"), cell: (row) => countOrUnknown(row.entries), isMinor: true },
    { title: t("Differences"), cell: (row) => countOrUnknown(row.differences) },
    { title: t("Remote listeners"), cell: (row) => remaining(row.remoteListeners) },
  ];
  return table({ label: t("Scope"), empty: "", columns });
}

/** @param {string} label */
function findingList(label) {
  /** @type {import("../../lib/table.js").Column<Problem>[]} */
  const columns = [
    { title: label, width: "40%", cell: (row) => row.subject },
    { title: t("Details"), cell: (row) => row.message },
  ];
  const list = table({ label, empty: "", columns });
  const limit = dimmed();
  const element = stack(scrollBox("scrolling", label, list.element), limit);
  return {
    element,
    /** @type {(rows: Problem[], total: number) => void} */
    show(rows, total) {
      element.hidden = total === 0;
      list.show(rows);
      fill(limit, t("Showing {shown} of {total}.", { shown: rows.length, total }));
      limit.hidden = rows.length >= total;
    },
  };
}

/** @param {string} name of the bridge */
export function summaryCard(name) {
  const [remote, totals] = [dimmed(), h("div")];
  const notices = h("div", { class: "stack tight", role: "status" });
  const scopes = scopeTable();
  const scopeBox = scrollBox("scrolling", t("Scope"), scopes.element);
  const lists = [t("Problems"), t("Differences"), t("Not copied")].map(findingList);
  const [problems, differences, skipped] = lists;
  const showRemote = whenChanged((/** @type {string} */ line) => fill(remote, text(line)));
  const showNotices = whenChanged((/** @type {Condition} */ now) =>
    fill(notices, noticesOf(name, now)),
  );
  return {
    element: card(
      text(name),
      remote,
      totals,
      notices,
      scopeBox,
      ...lists.map((list) => list.element),
    ),
    /** @param {Bridge} bridge */
    show(bridge) {
      const { system, version, urls, state, error, heldRemovals, conflicts, blockers } = bridge;
      const server = `${system[0]}${system.slice(1).toLowerCase()} ${version} · ${urls.join(", ")}`;
      showRemote(t("Remote side: {server}", { server }));
      fill(totals, factsOf(bridge));
      showNotices({ state, error, heldRemovals, conflicts, blockers });
      scopes.show(bridge.scopes);
      scopeBox.hidden = bridge.scopes.length === 0;
      problems.show(bridge.problems, bridge.problemCount);
      differences.show(bridge.differences, bridge.differenceCount);
      skipped.show(bridge.skipped, bridge.skippedCount);
    },
  };
}
