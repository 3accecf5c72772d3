// The permissions of roles.
import { actionButton } from "../../lib/action.js";
import { facts, h } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { nameField, pagesOf, whole } from "./lists.js";
import { auth } from "./passwords.js";

/** @typedef {import("../../lib/action.js").Action} Action */
/** @typedef {Record<string, string>} Permission `role`, `resource` and `action` */

const path = `${auth}/permission`;

/** @returns {[string, string][]} */
const accesses = () => [
  ["r", t("Read only")],
  ["w", t("Write only")],
  ["rw", t("Read and write")],
];

/** @param {string} action */
export const accessName = (action) => new Map(accesses()).get(action) ?? action;

/** @returns {[string, string][]} */
const examples = () => [
  ["public:*:*", t("everything in the namespace public")],
  ["*:*:naming/*", t("all services")],
  ["dev:orders:config/app*", t("configs in one group whose names begin with app")],
  ["nacos/metrics", t("metrics and the overview")],
  ["nacos/admin", t("server operations: log levels, switches, connections")],
  ["muster/cluster", t("cluster members")],
  ["consul/kv", t("Consul KV in this console")],
  ["consul/sessions", t("Consul sessions in this console")],
  ["consul/health", t("Consul health checks in this console")],
  ["consul/acl", t("Consul tokens and policies in this console")],
];

const help = () =>
  h(
    "details",
    {},
    h("summary", {}, t("Examples and predefined resources")),
    h(
      "ul",
      {},
      examples().map(([resource, meaning]) => h("li", {}, h("code", {}, resource), " – ", meaning)),
    ),
    h(
      "p",
      {},
      t("Only administrators can manage users, roles, permissions, namespaces and the audit log."),
    ),
  );

/**
 * @param {"add" | "remove"} verb
 * @param {Permission} permission
 */
const commandOf = (verb, { role, resource, action }) => ({
  words: ["permission", verb, "--role", role, "--resource", resource, "--action", action],
});

/** @returns {Action} */
function addPermission() {
  const roles = nameField("role", t("Role"));
  const offers = examples().map(([value, meaning]) => h("option", { value }, meaning));
  return {
    title: t("New permission"),
    confirm: t("Add permission"),
    about: [help(), roles.list, h("datalist", { id: "known-resources" }, offers)],
    fields: [
      {
        ...roles.field,
        hint: t("The role must already be assigned to a user."),
        attributes: { ...roles.field.attributes, autofocus: true },
      },
      {
        name: "resource",
        label: t("Resource"),
        required: true,
        hint: t(
          "Either namespace:group:type/name, where type is config or naming and * is a wildcard, or a predefined resource.",
        ),
        attributes: { list: "known-resources", autocapitalize: "none" },
      },
      { name: "action", label: t("Access"), options: accesses() },
    ],
    request: (entered) => ({ method: "POST", path, form: entered }),
    musterctl: (entered) => commandOf("add", entered),
    success: t("The permission was added."),
  };
}

/**
 * @param {Permission} permission
 * @returns {Action}
 */
const removePermission = (permission) => ({
  title: t("Remove permission"),
  confirm: t("Remove"),
  isDangerous: true,
  about: [
    facts([
      [t("Role"), permission.role],
      [t("Resource"), permission.resource],
      [t("Access"), accessName(permission.action)],
    ]),
    h("p", {}, t("All users with this role lose the permission immediately.")),
  ],
  request: () => ({ method: "DELETE", path, query: permission }),
  musterctl: () => commandOf("remove", permission),
  success: t("The permission was removed."),
});

/** @param {import("../../lib/page.js").Page} page */
export function showPermissions(page) {
  page.head(
    t("Accounts"),
    actionButton(t("New permission"), { method: "POST", path }, addPermission, {
      class: "primary",
    }),
  );
  /** @type {LongTable<Permission>} */
  const permissions = new LongTable(page, {
    label: t("Permissions"),
    empty: t("No permissions found."),
    columns: [
      { title: t("Role"), width: "22%", cell: (row) => whole(row.role) },
      { title: t("Resource"), cell: (row) => whole(row.resource) },
      { title: t("Access"), width: "20%", cell: (row) => whole(accessName(row.action)) },
      {
        title: t("Actions"),
        width: "100px",
        cell: (row) =>
          actionButton(t("Remove"), { method: "DELETE", path }, () => removePermission(row)),
      },
    ],
  });
  const search = filters(page, [{ name: "role", label: t("Role"), type: "search" }], (filter) =>
    permissions.load({ request: pagesOf("permission", filter) }),
  );
  page.body.append(search, permissions.element);
}
