// Counts the Consul instances that Nacos does not list. The overview also loads
// this file.
import { Refusal } from "../../lib/api.js";
import { may } from "../../lib/permissions.js";
import { session } from "../../lib/session.js";

/** @typedef {{Name: string, Total: number, Warning: number, Critical: number}} Unshared */

const request = { path: "/v1/internal/ui/services", query: { unshared: true } };

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {(services: Unshared[], refusal?: Refusal) => void} onChange
 */
export async function watchUnshared(page, onChange) {
  if (!session.consul) return;
  /** @param {Refusal} refusal */
  const onRefusal = (refusal) => {
    onChange([], refusal);
    return true;
  };
  // Asking first keeps denials out of the audit log.
  if (!session.asksWho || (await may(request))) page.watch(request, onChange, { onRefusal });
  else onRefusal(new Refusal(403, ""));
}
