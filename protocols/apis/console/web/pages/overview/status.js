// The response of `/muster/v1/cluster/status`, and the problems that it shows.
import { bytes, t } from "../../lib/words.js";

/**
 * @typedef {object} Member
 * @property {string} address
 * @property {string} state
 * @property {string} version
 * @property {boolean} isSelf
 * @property {boolean} isLeader of partition 0
 */

/**
 * Counters start when a node's process starts.
 * @typedef {Record<Figure, number> & {address: string, leads: number[], leaderless: number[],
 *   warnings?: {code: string, message: string, runbook?: string}[],
 *   fitness?: import("../../lib/fitness.js").Fitness}} Figures
 * @typedef {"uptimeSeconds" | "cpuSeconds" | "memoryBytes" | "memoryLimitBytes" | "freeBytes"
 *   | "clients" | "httpRequests" | "httpErrors" | "grpcRequests" | "dnsAnswers" | "pushes"
 *   | "logEntries" | "serving" | "storageStopped" | "rebuilding" | "tablesUndecided"
 *   | "auditLost" | "mirrorLagSeconds"} Figure
 */

/**
 * A count is missing if it timed out.
 * @typedef {object} Status
 * @property {number} partitions
 * @property {Member[]} members
 * @property {Figures[]} figures of the members that responded
 * @property {number} [configs]
 * @property {number} [services]
 * @property {number} [servicesDown]
 * @property {number} [instances]
 * @property {number} [instancesUnhealthy]
 * @property {number} [instancesWarning]
 */

/**
 * @typedef {"cluster" | "audit" | "services"} Cause the area that shows more
 * @typedef {{tone: "bad" | "warn" | "good", text: string, cause?: Cause, runbook?: string, changeId?: string}} Problem
 */

/** @type {(text: string) => Problem} */
const bad = (text) => ({ tone: "bad", text, cause: "cluster" });
/** @type {(text: string, cause?: Cause) => Problem} */
const warn = (text, cause = "cluster") => ({ tone: "warn", text, cause });

/**
 * The thresholds are those of deploy/monitoring/alerts.yml.
 * @param {Member} member
 * @param {Figures | undefined} own
 */
function problemsOfNode({ address: node, state }, own) {
  if (state === "DOWN") return [bad(t("{node} is down.", { node }))];
  if (!own) return [warn(t("{node} is not reporting metrics.", { node }))];
  return [
    own.storageStopped > 0 &&
      bad(t("{node} cannot write to storage. See its log for the cause.", { node })),
    // An unfit node explains itself in a warning.
    !own.serving &&
      !own.storageStopped &&
      !own.fitness?.cause &&
      warn(t("{node} is starting or stopping.", { node })),
    own.tablesUndecided > 0 &&
      bad(t("{node} found replicas with different data, and no majority agrees.", { node })),
    own.rebuilding > 0 && warn(t("{node} is rebuilding partitions from other members.", { node })),
    own.freeBytes < 2 ** 30 &&
      warn(t("{node} has only {room} of free disk space.", { node, room: bytes(own.freeBytes) })),
    own.memoryLimitBytes > 0 &&
      own.memoryBytes > 0.9 * own.memoryLimitBytes &&
      warn(t("{node} is using over 90% of its memory.", { node })),
    own.auditLost > 0 && warn(t("{node} has lost audit log records.", { node }), "audit"),
    own.mirrorLagSeconds > 60 &&
      warn(t("The SQL mirror is over a minute behind {node}.", { node })),
  ];
}

/**
 * Adds the instances that only Consul lists. The count of services stays,
 * because theirs can also have instances in Nacos.
 * @param {Status} status
 * @param {import("../services/unshared.js").Unshared[]} unshared
 * @returns {Status}
 */
export function withUnshared(status, unshared) {
  /** @type {(known: number | undefined, state: "Total" | "Warning" | "Critical") => number | undefined} */
  const add = (known, state) =>
    known === undefined ? known : unshared.reduce((sum, service) => sum + service[state], known);
  return {
    ...status,
    instances: add(status.instances, "Total"),
    instancesUnhealthy: add(status.instancesUnhealthy, "Critical"),
    instancesWarning: add(status.instancesWarning, "Warning"),
  };
}

/**
 * Returns the problems, worst first.
 * @param {Status} status
 * @param {number} failingShare of recent HTTP requests
 * @returns {Problem[]}
 */
export function problemsOf(
  { members, figures, servicesDown = 0, instancesUnhealthy = 0, instancesWarning = 0 },
  failingShare,
) {
  const lacking = new Set(figures.flatMap((own) => own.leaderless));
  for (const own of figures) for (const partition of own.leads) lacking.delete(partition);
  const list = [...lacking].sort((a, b) => a - b).join(", ");
  const versions = new Set(members.map((member) => member.version).filter(Boolean));
  // The nodes word these themselves. A node of an older version sends none.
  const reported = new Map(
    figures.flatMap((own) => own.warnings ?? []).map((warning) => [warning.message, warning]),
  );
  /** @type {(warning: {code: string, message: string, runbook?: string}) => Problem} */
  const quoted = ({ code, message, runbook }) => ({
    tone: "warn",
    text: t("Warning: {message}", { message }),
    runbook,
    // The warning has no field for the ID, but ends with a command that names it.
    changeId: code === "rollout_paused" ? /([\w-]+)`$/.exec(message)?.[1] : undefined,
    cause: /^(member_unfit|member_silent|link_broken)$/.test(code) ? "cluster" : undefined,
  });
  const all = [
    lacking.size > 0 && bad(t("Writes fail: these partitions have no leader: {list}", { list })),
    ...members.flatMap((member) =>
      problemsOfNode(
        member,
        figures.find((own) => own.address === member.address),
      ),
    ),
    ...[...reported.values()].map(quoted),
    failingShare > 0.05 && warn(t("Over 5% of HTTP requests are failing.")),
    servicesDown > 0 &&
      warn(t("Services without a healthy instance: {count}", { count: servicesDown }), "services"),
    instancesUnhealthy > 0 &&
      warn(t("Unhealthy instances: {count}", { count: instancesUnhealthy }), "services"),
    instancesWarning > 0 &&
      warn(t("Instances with a warning: {count}", { count: instancesWarning }), "services"),
    versions.size > 1 && warn(t("The nodes run different versions.")),
  ].filter((one) => one !== false);
  return all.sort((a, b) => Number(b.tone === "bad") - Number(a.tone === "bad"));
}
