// The clusters of a service, and how their persistent instances are probed.
import { actionButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { paragraph, stack } from "../../lib/blocks.js";
import { card, fill, h } from "../../lib/dom.js";
import { field } from "../../lib/form.js";
import { actionsColumn, table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { overwriteGuard, scopeOf } from "./actions.js";
import { api, serviceRequest } from "./parts.js";

/** @import { Key } from "./parts.js" */
/**
 * @typedef {object} Cluster
 * @property {string} clusterName
 * @property {Record<string, string | number>} healthChecker
 * @property {number} checkPort
 * @property {boolean} useInstancePort4Check
 * @property {import("./parts.js").Metadata} metadata
 */

const target = /** @type {const} */ ({ method: "PUT", path: `${api}/service/cluster` });

/**
 * Lets users choose a checker before the first instance is registered.
 * @type {Cluster}
 */
const defaultCluster = {
  clusterName: "DEFAULT",
  healthChecker: { type: "TCP" },
  checkPort: 80,
  useInstancePort4Check: true,
  metadata: {},
};

/** @returns {Record<string, import("../../lib/form.js").Field[]>} by type */
const checkerFields = () => ({
  TCP: [],
  HTTP: [
    { name: "path", label: t("Path"), value: "/" },
    { name: "headers", label: t("Headers"), attributes: { placeholder: "name:value|name:value" } },
    {
      name: "expectedResponseCode",
      label: t("Expected status"),
      type: "number",
      value: "200",
      required: true,
      attributes: { min: 200, max: 599 },
    },
  ],
  MYSQL: [
    { name: "user", label: t("User"), required: true },
    {
      name: "pwd",
      label: t("Password"),
      type: "password",
      attributes: { autocomplete: "new-password" },
    },
    { name: "cmd", label: t("SQL statement") },
  ],
  NONE: [],
});

/** @param {string | number} type */
const typeName = (type) => (type === "NONE" ? t("No probes") : String(type));

/** @param {Cluster} cluster */
const portOf = (cluster) => (cluster.useInstancePort4Check ? "" : String(cluster.checkPort));

/** @param {Cluster} cluster */
const settingsOf = (cluster) => JSON.stringify([cluster.healthChecker, portOf(cluster)]);

/**
 * @param {Key} key
 * @param {Cluster} cluster
 * @param {import("../../lib/action.js").Entered} entered
 */
function checkerRequest(key, { clusterName, checkPort, metadata }, { port, ...checker }) {
  const expectedResponseCode = Number(checker.expectedResponseCode) || undefined;
  const form = {
    ...key,
    clusterName,
    checkPort: port || checkPort,
    useInstancePort4Check: !port,
    healthChecker: JSON.stringify({ ...checker, expectedResponseCode }),
    metadata: JSON.stringify(metadata),
  };
  return { ...target, form, secrets: checker.pwd || checker.headers ? ["healthChecker"] : [] };
}

/**
 * @param {Key} key
 * @param {Cluster} cluster
 * @returns {import("../../lib/action.js").Action}
 */
function editChecker(key, cluster) {
  const { clusterName: name, healthChecker: stored } = cluster;
  const groups = new Map(
    Object.entries(checkerFields()).map(([type, fields]) => [
      type,
      stack(
        fields.map((input) =>
          field({ ...input, value: stored[input.name]?.toString() ?? input.value }),
        ),
      ),
    ]),
  );
  const details = h("div");
  const guard = overwriteGuard(t("Health checker"), settingsOf(cluster));
  return {
    title: t("Health checker of {name}", { name }),
    ...scopeOf(key),
    confirm: t("Save"),
    about: paragraph(t("It probes only the persistent instances of this cluster.")),
    fields: [
      {
        name: "type",
        label: t("Check type"),
        value: String(stored.type),
        options: [...groups.keys()].map((type) => [type, typeName(type)]),
      },
      {
        name: "port",
        label: t("Port"),
        type: "number",
        value: portOf(cluster),
        attributes: { min: 0, max: 65535, placeholder: t("The instance's port") },
      },
    ],
    belowFields: details,
    onInput: ({ type }) =>
      details.firstChild === groups.get(type) || fill(details, groups.get(type)),
    request: (entered) => checkerRequest(key, cluster, entered),
    async perform(_, entered) {
      /** @type {{clusters: Cluster[]}} */
      const { clusters } = await call(serviceRequest(key));
      const current = clusters.find(({ clusterName }) => clusterName === name) ?? cluster;
      guard(settingsOf(current));
      return call(checkerRequest(key, current, entered));
    },
    success: t("The health checker was changed."),
  };
}

/** @param {Key} key */
export function clusterCard(key) {
  /** @type {import("../../lib/table.js").Column<Cluster>[]} */
  const columns = [
    { title: t("Cluster"), cell: (cluster) => cluster.clusterName },
    {
      title: t("Check type"),
      cell: ({ healthChecker: { type, path = "" } }) => `${typeName(type)} ${path}`,
    },
    {
      title: t("Port"),
      cell: (cluster) => portOf(cluster) || t("The instance's port"),
      isMinor: true,
    },
    actionsColumn(
      (cluster) =>
        actionButton(t("Edit checker"), { ...target, form: key }, () => editChecker(key, cluster)),
      "140px",
    ),
  ];
  const label = t("Health checkers for persistent instances");
  const list = table({ label, empty: "", columns });
  return {
    element: card(label, list.element),
    show: (/** @type {Cluster[]} */ clusters) =>
      list.show(clusters.length > 0 ? clusters : [defaultCluster]),
  };
}
