// Code shared by the service pages: names, URLs and state labels.
import { inlineRow } from "../../lib/blocks.js";
import { anchor, badge, fill, h, optionElements, text } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { breadcrumb, href, tabs } from "../../lib/page.js";
import { chosenSpace, spaceField, spaceOptions, spaceTag, watchSpaces } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";

/** @typedef {{namespaceId: string, groupName: string, serviceName: string}} Key */
/** @typedef {Record<string, string>} Metadata */
/** @typedef {"nacos" | "consul" | "k8s" | "bridge"} Door */

/**
 * @typedef {object} Summary
 * @property {string} name
 * @property {string} groupName
 * @property {number} clusterCount
 * @property {number} ipCount
 * @property {number} healthyInstanceCount
 * @property {number} availableCount healthy and not offline
 * @property {number} warningCount available, but a Consul check warns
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
 * @property {boolean} warning
 * @property {boolean} enabled
 * @property {number} weight
 * @property {Door} door
 * @property {"persistent" | "beats" | "connection" | "catalog" | "synced"} kind
 * @property {string} clientId for Consul instances, `node/service id`; for
 *   those of Kubernetes, `k8s/cluster/namespace/object`
 * @property {string} [consulService]
 * @property {boolean} [inMaintenance] only the instance's source can end it
 * @property {number} keepSeconds how long an operator's changes outlive it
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

/**
 * Consul calls the service `web` of the group `ORDER` `ORDER--web`.
 * @param {string} name
 * @returns {Key}
 */
export function keyInNacos(name) {
  const [, groupName = defaultGroup, serviceName = name] = /^(.+?)--(.+)$/.exec(name) ?? [];
  return { namespaceId: "public", groupName, serviceName };
}

/** @param {Key} key */
export const serviceRequest = (key) => ({
  path: `${api}/service`,
  query: { ...key, overview: true },
});

/** @type {(key: Key, clusterName: string, address: string) => import("../../lib/api.js").Call} */
export const instanceRequest = (key, clusterName, address) => ({
  path: `${api}/instance/list`,
  query: { ...key, clusterName, address, overview: true },
});

/** @param {Key} key */
export const listHref = (key) => href("services", { namespace: key.namespaceId });

/**
 * The breadcrumb.
 * @param {Key} key
 * @param {boolean} withService
 */
export const trail = (key, withService) =>
  breadcrumb(
    anchor(listHref(key), t("Services")),
    ["›", spaceTag(key.namespaceId), "›", text(key.groupName)],
    withService && ["›", anchor(hrefOf("service", key), text(key.serviceName))],
  );

/** @param {{ip: string, port: number}} one */
export const addressOf = (one) => `${one.ip}:${one.port}`;

/**
 * The fields that identify an instance in requests.
 * @param {Key} key
 * @param {Instance} one
 */
export const placeOf = (key, { clusterName, ip, port }) => ({ ...key, clusterName, ip, port });

/** The names are short, because three of them can share a table cell. */
const sourceNames = { nacos: "Nacos", consul: "Consul", k8s: "K8s", bridge: "Bridge" };

/** @param {Door[]} doors */
export const doorBadges = (doors) =>
  doors.length ? inlineRow(doors.map((door) => badge(sourceNames[door]))) : "–";

/** @typedef {Pick<Summary, "ipCount" | "availableCount" | "warningCount">} Counts */

/** @param {Counts} service */
export const toneOf = ({ ipCount, availableCount, warningCount }) =>
  availableCount === 0 ? "bad" : availableCount < ipCount || warningCount > 0 ? "warn" : "good";

/**
 * An instance that is offline does not count as healthy, because clients do
 * not receive it.
 * @param {Counts} service
 */
export function healthText({ ipCount: all, availableCount, warningCount: warning }) {
  if (all === 0) return t("No instances");
  const counts = { healthy: availableCount - warning, all, warning };
  return warning > 0
    ? t("{healthy} of {all}, {warning} warning", counts)
    : t("{healthy} of {all}", counts);
}

/** @param {Counts & {healthyInstanceCount?: number}} service */
export function healthBadges(service) {
  const count = (service.healthyInstanceCount ?? 0) - service.availableCount;
  return [
    badge(healthText(service), service.ipCount > 0 ? toneOf(service) : "plain"),
    count > 0 && h("small", { class: "minor" }, t("{count} offline", { count })),
  ];
}

/**
 * The tabs of a namespace's services.
 * @param {import("../../lib/page.js").Page} page
 */
export const views = (page) =>
  tabs(t("Service views"), [
    { label: t("Service list"), href: href("services"), isCurrent: page.sub !== "graph" },
    { label: t("Dependency graph"), href: href("services/graph"), isCurrent: page.sub === "graph" },
  ]);

/**
 * Builds the filters of a page, beginning with the namespace. The chosen one is
 * offered even if it was never created.
 * @param {import("../../lib/page.js").Page} page
 * @param {import("../../lib/form.js").Field[]} fields
 * @param {(values: Record<string, string>) => void} onChange
 */
export function spaceFilters(page, fields, onChange) {
  const form = filters(page, [spaceField(chosenSpace(page)), ...fields], onChange);
  const choice = /** @type {HTMLSelectElement} */ (form.querySelector("select"));
  watchSpaces(page, () => {
    const chosen = choice.value;
    fill(choice, optionElements(spaceOptions(chosen))).value = chosen;
  });
  return form;
}

/** @param {number} seconds */
export function spanText(seconds) {
  if (seconds > 86400 && seconds % 86400 === 0)
    return t("{count} days", { count: seconds / 86400 });
  if (seconds > 3600 && seconds % 3600 === 0) return t("{count} hours", { count: seconds / 3600 });
  return t("{count} seconds", { count: seconds });
}

/** @param {Instance} one */
export const stateBadges = (one) =>
  h(
    "span",
    { class: "row states" },
    one.warning
      ? badge(t("Warning"), "warn")
      : one.healthy
        ? badge(t("Healthy"), "good")
        : badge(t("Unhealthy"), "bad"),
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
