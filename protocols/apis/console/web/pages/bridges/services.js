// How many providers and consumers of each service are still on the remote side.
import { dimmed } from "../../lib/blocks.js";
import { badge, card, fill } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { count, duration, t } from "../../lib/words.js";

/**
 * @typedef {object} Progress
 * @property {number} [remoteProviders] these three are absent while they are unknown
 * @property {number} [musterProviders]
 * @property {number} [remoteConsumers]
 * @property {number} lagMs
 */

/** @typedef {Progress & {namespace: string, group: string, service: string}} Service */

/** @param {number} [clients] those that have yet to move */
export const remaining = (clients) =>
  clients === undefined ? badge(t("Unknown")) : badge(count(clients), clients ? "warn" : "good");

/** @param {number} [number] */
export const countOrUnknown = (number) => (number === undefined ? t("Unknown") : count(number));

/** @returns {import("../../lib/table.js").Column<Progress>[]} */
export const clientColumns = () => [
  { title: t("Remote providers"), cell: (row) => remaining(row.remoteProviders) },
  { title: t("Remote consumers"), cell: (row) => remaining(row.remoteConsumers) },
  { title: t("Muster providers"), cell: (row) => countOrUnknown(row.musterProviders) },
];

/** @param {string} name of the bridge */
export function serviceCard(name) {
  const label = t("Services of {name}", { name });
  /** @type {import("../../lib/table.js").Column<Service>[]} */
  const columns = [
    { title: t("Name"), width: "24%", cell: (row) => row.service, sortBy: (row) => row.service },
    { title: t("Namespace"), cell: (row) => row.namespace, isMinor: true },
    { title: t("Group"), width: "16%", cell: (row) => row.group, isMinor: true },
    ...clientColumns(),
    { title: t("Lag"), width: "9%", cell: (row) => duration(row.lagMs), isMinor: true },
  ];
  const list = table({ label, empty: t("No services found."), columns });
  const limit = dimmed();
  const element = card(label, limit, list.element);
  return {
    element,
    /** @param {import("./summary.js").Bridge} bridge */
    show({ system, services, serviceCount: total }) {
      element.hidden = system === "APOLLO";
      list.show(services);
      const counts = { shown: services.length, total };
      fill(limit, t("Showing {shown} of {total} services. Filter to find the others.", counts));
      limit.hidden = counts.shown >= total;
    },
  };
}
