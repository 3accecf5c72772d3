// The records of /muster/v1/changes, and how the pages name them.
import { badge } from "../../lib/dom.js";
import { href, tabs } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

/**
 * @typedef {object} Fields
 * @property {string} id
 * @property {string} state
 * @property {string} author
 * @property {string[]} editors of the Apollo items; they count as authors
 * @property {string} note
 * @property {string} created
 * @property {string} updated
 * @property {string[]} approvers
 * @property {string} approverRole
 * @property {number} approvals
 * @property {number} approvalsNeeded
 * @property {boolean} isEmergency
 * @property {number} stage counts from 1; 0 before the first
 * @property {number} stages
 * @property {string} [reverts]
 * @property {string} [revertedBy]
 * @typedef {Fields & import("../../lib/changes.js").Target} Summary
 * @typedef {{event: string, actor: string, note: string, time: string}} Step
 * @typedef {{mayIntervene?: boolean, mayPromote?: boolean}} Permissions
 * @typedef {Summary & Permissions & {history: Step[], rollout?: import("./rollout.js").Rollout}} Change
 */

/**
 * The states, and the events of a history in upper case.
 * @returns {Record<string, Parameters<typeof badge>>}
 */
const labels = () => ({
  PENDING: [t("In review"), "warn"],
  APPROVED: [t("Approved")],
  RUNNING: [t("Rolling out"), "warn"],
  PAUSED: [t("Paused"), "warn"],
  COMPLETED: [t("Completed"), "good"],
  REJECTED: [t("Rejected"), "bad"],
  CANCELED: [t("Canceled")],
  ROLLED_BACK: [t("Rolled back"), "bad"],
  STALE: [t("Stale")],
  FAILED: [t("Failed"), "bad"],
  CREATED: [t("Requested")],
  EMERGENCY: [t("Emergency"), "bad"],
  STAGE_STARTED: [t("Stage started")],
  PROMOTED: [t("Promoted")],
  RESUMED: [t("Resumed")],
});

/** @param {string} name of a state or an event */
export const stateBadge = (name) => badge(...(labels()[name.toUpperCase()] ?? [name]));

/** @param {Summary} change */
export const isRunning = ({ state }) => state === "RUNNING" || state === "PAUSED";

/**
 * The page does not know the user's roles, so the server can still refuse.
 * @param {Summary} change
 */
export const isForUser = ({ state, author, editors }) =>
  state === "PENDING" && !!session.user && ![author, ...editors].includes(session.user);

/** @param {{api: string, scope: string}} place */
export const placeOf = ({ api, scope }) => `${api[0].toUpperCase()}${api.slice(1)} · ${scope}`;

/** @type {(count: number, total: number) => string} */
export const share = (count, total) => t("{count} of {total}", { count, total });

/** @param {Summary} change */
export const marksOf = (change) => [
  stateBadge(change.state),
  change.isEmergency && stateBadge("emergency"),
  isRunning(change) &&
    change.stage > 0 &&
    badge(t("Stage {stage} of {stages}", { stage: change.stage, stages: change.stages })),
];

/**
 * Policies and webhooks are only for administrators.
 * @param {string} current
 */
export const areaTabs = (current) =>
  (!session.asksWho || session.isAdmin) &&
  tabs(
    t("Changes"),
    [
      ["", t("Change requests")],
      ["policies", t("Policies")],
      ["webhooks", "Webhooks"],
    ].map(([sub, label]) => ({
      label,
      href: href(sub ? `changes/${sub}` : "changes"),
      isCurrent: sub === current,
    })),
  );

/** @type {(required: boolean) => import("../../lib/form.js").Field[]} */
export const scopeFields = (required) => [
  {
    name: "api",
    label: "API",
    options: ["Nacos", "Apollo", "Conflux"].map((name) => [name.toLowerCase(), name]),
  },
  {
    name: "scope",
    label: t("Scope"),
    hint: t("A namespace ID, Apollo's ENV/APP, or a Conflux tenant."),
    required,
  },
];
