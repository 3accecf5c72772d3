// The stages of a change, and the latest sample of its clients.
import { inRow, stack, warningNotice } from "../../lib/blocks.js";
import { badge, card, facts, fill, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { isRunning, share } from "./names.js";
import { translateReason } from "./reasons.js";
import { health, servicesView } from "./services.js";

/**
 * @typedef {{clients: string, bakeSeconds: number, selected?: number, of?: number}} Stage
 * @typedef {Stage & {number: number, isCurrent: boolean}} StageRow
 * @typedef {{query: string, max: number, result: string}} Check
 * @typedef {"selected" | "selectedBad" | "control" | "controlBad" | "roster" | "fetched" | "bakedSeconds"} Count
 * @typedef {Record<Count, number> & {waitsFor: string, badClients: string[], departedClients?: string[], serviceCount: number, services: import("./services.js").Service[]}} Evidence
 * @typedef {{stages: Stage[], checks: Check[], services: string[], timedOnly: boolean, evidence: Evidence}} Rollout
 */

/** @param {number} seconds */
const clock = (seconds) =>
  [seconds / 3600, (seconds / 60) % 60, seconds % 60]
    .map((part, at) => String(Math.floor(part)).padStart(at && 2, "0"))
    .join(":");

/** @returns {import("../../lib/table.js").Column<StageRow>[]} */
const stageColumns = () => [
  {
    title: t("Stage"),
    cell: (row) =>
      inRow(text(`${row.number}. ${row.clients}`), row.isCurrent && badge(t("Current"), "warn")),
  },
  { title: t("Bake time"), cell: (row) => clock(row.bakeSeconds) },
  {
    title: t("Clients reached"),
    cell: (row) => (row.of === undefined ? "–" : share(row.selected ?? 0, row.of)),
  },
];

/** @returns {import("../../lib/table.js").Column<Check>[]} */
const checkColumns = () => [
  { title: t("Query"), cell: (row) => h("code", {}, text(row.query)), width: "50%" },
  { title: t("Limit"), cell: (row) => row.max },
  { title: t("Result"), cell: (row) => translateReason(row.result) || "–" },
];

/** @type {(rollout: Rollout, stage: Stage) => import("../../lib/dom.js").Child} */
function sampleOf({ evidence, services }, { bakeSeconds }) {
  const baked = Math.min(evidence.bakedSeconds, bakeSeconds);
  return [
    h("progress", { max: bakeSeconds, value: baked, "aria-label": t("Baked") }),
    facts([
      [t("Baked"), `${clock(baked)} / ${clock(bakeSeconds)}`],
      [t("Fetched the new version"), share(evidence.fetched, evidence.roster)],
      [t("Selected clients"), health(evidence.selected, evidence.selectedBad)],
      [t("Control clients"), health(evidence.control, evidence.controlBad)],
      [t("Unhealthy selected clients"), evidence.badClients.join(", ") || "–"],
    ]),
    // Only approvers and administrators get the names.
    services.length > 0 && facts([[t("Services"), services.join(", ")]]),
  ];
}

export function rolloutView() {
  const stages = table({ label: t("Rollout"), empty: "", columns: stageColumns() });
  const checks = table({ label: t("Query"), empty: "", columns: checkColumns() });
  const sample = stack();
  const readers = servicesView();
  const element = card(t("Rollout"), stages.element, sample, readers.element, checks.element);
  return {
    element,
    /** @param {import("./names.js").Change} change */
    show(change) {
      const { rollout, stage } = change;
      element.hidden = !rollout;
      if (!rollout) return;
      const current = isRunning(change) ? stage : 0;
      const reason = isRunning(change) && translateReason(rollout.evidence.waitsFor);
      const services = rollout.services.join(", ");
      const departed = rollout.evidence.departedClients?.join(", ");
      stages.show(
        rollout.stages.map((one, at) => ({
          ...one,
          number: at + 1,
          isCurrent: at + 1 === current,
        })),
      );
      readers.show(rollout.evidence);
      checks.show(rollout.checks);
      checks.element.hidden = rollout.checks.length === 0;
      // The last sample explains a rollback, but says nothing once the change is complete.
      sample.hidden = !fill(
        sample,
        reason && warningNotice(t("Waiting: {reason}", { reason })),
        // Reviewers must see what weakens the health check.
        rollout.timedOnly && warningNotice(t("It goes on without clients or instances.")),
        stage === 0 && services && warningNotice(t("It checks only {services}.", { services })),
        stage > 0 && change.state !== "COMPLETED" && sampleOf(rollout, rollout.stages[stage - 1]),
        !!departed && facts([[t("Latest clients that left with the change"), departed]]),
      ).firstChild;
    },
  };
}
