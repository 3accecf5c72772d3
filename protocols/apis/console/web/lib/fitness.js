// The fitness that a member reports in `/muster/v1/cluster/status`.
import { badge } from "./dom.js";
import { t } from "./words.js";

/** @typedef {{cause: string, stepsAside: boolean}} Fitness the cause is empty if the node is fit */

/** @param {Fitness} [fitness] missing if the member did not respond, or runs an older version */
export function fitnessBadge(fitness) {
  if (!fitness) return badge(t("Unknown"));
  if (!fitness.cause) return badge(t("Fit"), "good");
  /** @type {Record<string, string>} */
  const names = {
    storage_stopped: t("Storage stopped"),
    slow_disk: t("Slow disk"),
    apply_lag: t("Falling behind"),
    pauses: t("Process pauses"),
    isolated: t("No majority"),
    unstable_network: t("Unstable network"),
    packet_loss: t("Packet loss"),
  };
  return badge(names[fitness.cause] ?? fitness.cause, "bad");
}

/** The member list calls such a member STARTING, which would hide the problem. */
export const steppedAsideBadge = () => badge(t("Stepped aside"), "warn");
