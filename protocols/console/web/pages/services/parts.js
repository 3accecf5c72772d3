// Code shared by the service pages: names, URLs and state labels.
import { badge, h, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { t } from "../../lib/words.js";

/** @typedef {{namespaceId: string, groupName: string, serviceName: string}} Key */
/** @typedef {Record<string, string>} Metadata */
/** @typedef {"nacos" | "consul" | "k8s"} Door */

/**
 * @typedef {object} Summary
 * @property {string} name
 * @property {string} groupName
 * @property {number} clusterCount
 * @property {number} ipCount
 * @property {number} healthyInstanceCount
 * @property {"true" | "false"} triggerFlag whether the protect threshold is reached
 * @property {Door[]} doors
 */

/**
 * @typedef {object} Definition
 * @property {boolean} ephemeral
 * @property {number} protectThreshold
 * @property {{type: string}} selector
 * @property {Metadata} metadata
 */

/**
 * @typedef {object} Instance
 * @property {string} ip
 * @property {number} port
 * @property {string} clusterName
 * @property {boolean} healthy
 * @property {boolean} enabled
 * @property {number} weight
 * @property {Door} door
 * @property {"persistent" | "beats" | "connection" | "catalog" | "synced"} kind
 * @property {string} clientId for Consul instances, `node/service id`; for
 *   imported ones, `k8s/cluster/namespace/object`
 * @property {string} [consulService]
 * @property {boolean} [inMaintenance] only the instance's source can end it
 * @property {Metadata} metadata
 * @property {Metadata} registeredMetadata without the operators' overrides
 */

export const api = "/nacos/v3/console/ns";
export const defaultGroup = "DEFAULT_GROUP";

/**
 * @param {import("../../lib/page.js").Page} page
 * @returns {Key}
 */
export const keyOf = (page) => ({
  namespaceId: page.param("namespace", "public"),
  groupName: page.param("group", defaultGroup),
  serviceName: page.param("name"),
});

/**
 * @param {"service" | "subscribers" | "instance"} sub
 * @param {Key} key
 * @param {Record<string, string>} [more]
 */
export const hrefOf = (sub, key, more) =>
  href(`services/${sub}`, {
    namespace: key.namespaceId,
    group: key.groupName,
    name: key.serviceName,
    ...more,
  });

/** @param {Key} key */
export const listHref = (key) => href("services", { namespace: key.namespaceId });

/**
 * The breadcrumb.
 * @param {Key} key
 * @param {boolean} withService
 */
export const trail = (key, withService) =>
  h(
    "nav",
    { class: "row dim", "aria-label": t("Breadcrumb") },
    h("a", { href: listHref(key) }, t("Services")),
    [key.namespaceId, key.groupName].flatMap((name) => ["›", text(name)]),
    withService && ["›", h("a", { href: hrefOf("service", key) }, text(key.serviceName))],
  );

/** @param {{ip: string, port: number}} one */
export const addressOf = (one) => `${one.ip}:${one.port}`;

/**
 * The fields that identify an instance in requests.
 * @param {Key} key
 * @param {Instance} one
 */
export const placeOf = (key, { clusterName, ip, port }) => ({ ...key, clusterName, ip, port });

/** @param {import("../../lib/dom.js").Child[]} all */
export const inRow = (...all) => h("span", { class: "row" }, ...all);

/** The names are short, because three of them can share a table cell. */
const sourceNames = { nacos: "Nacos", consul: "Consul", k8s: "K8s" };

/** @param {Door[]} doors */
export const doorBadges = (doors) =>
  doors.length ? inRow(doors.map((door) => badge(sourceNames[door]))) : "–";

/** @param {Summary} service */
export function healthBadge({ ipCount: all, healthyInstanceCount: healthy }) {
  if (all === 0) return badge(t("No instances"));
  const tone = healthy === all ? "good" : healthy > 0 ? "warn" : "bad";
  return badge(t("{healthy} of {all}", { healthy, all }), tone);
}

/** @param {Instance} one */
export const stateBadges = (one) =>
  inRow(
    one.healthy ? badge(t("Healthy"), "good") : badge(t("Unhealthy"), "bad"),
    !one.enabled && badge(one.inMaintenance ? t("Maintenance") : t("Offline"), "warn"),
  );

/** @param {Instance} one */
export const kindOf = (one) =>
  ({
    persistent: t("Persistent"),
    beats: t("Heartbeats"),
    connection: t("SDK connection"),
    catalog: t("Catalog"),
    synced: t("Imported"),
  })[one.kind];
