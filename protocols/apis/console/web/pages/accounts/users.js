// Users, their roles, and the permissions of roles.
import { actionButton, destructive } from "../../lib/action.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { anchor, badge, facts, primary, withTooltip } from "../../lib/dom.js";
import { checkboxField, field, filters, searchField } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { adminRole, nameField, pagesOf } from "./lists.js";
import { resourceMistake, roleMistake, warningOf } from "./mistakes.js";
import { auth, isArgument, isFromElsewhere, newPassword, passwordAction } from "./passwords.js";
import { resourcePicker } from "./resources.js";

// -- Users --------------------------------------------------------------------

/** @typedef {{username: string, isAdmin: boolean, hasToStay: boolean}} User */

const userPath = `${auth}/user`;
const administratorsPath = "/muster/v1/administrators";

const addUser = () =>
  passwordAction({
    title: t("New user"),
    confirm: t("Add user"),
    about: paragraph(t("A new user has no access until you assign a role that has permissions.")),
    fields: [
      {
        name: "username",
        label: t("User"),
        required: true,
        attributes: { autocapitalize: "none" },
      },
    ],
    request: ({ username }) => ({
      method: "POST",
      path: userPath,
      form: { username: username.trim() },
    }),
    words: ({ username }) =>
      isArgument(username.trim()) && ["user", "add", username.trim(), "--ask-password"],
    success: t("The user was added."),
  });

/**
 * @param {string} username
 * @returns {import("../../lib/action.js").Action}
 */
const deleteUser = (username) => ({
  title: t("Delete user {user}", { user: username }),
  ...destructive(),
  about: paragraph(
    t("The user's roles and tokens are revoked immediately. The roles keep their permissions."),
  ),
  request: () => ({ method: "DELETE", path: userPath, query: { username } }),
  musterctl: () => (isArgument(username) ? { words: ["user", "remove", username] } : undefined),
  success: t("The user was deleted."),
});

/** @returns {Action} */
function addAdministrator() {
  const users = nameField("user", t("User"));
  return {
    title: t("Add administrator"),
    confirm: t("Add administrator"),
    about: [
      paragraph(t("The user gets all permissions, and can add and remove administrators.")),
      users.list,
    ],
    fields: [users.field],
    request: ({ username }) => ({ method: "POST", path: administratorsPath, query: { username } }),
    musterctl: ({ username }) =>
      isArgument(username) ? { words: ["administrator", "add", username] } : undefined,
    success: ({ changed }) =>
      changed ? t("The user is now an administrator.") : t("The user is already an administrator."),
  };
}

/**
 * It is offered for the last administrator too, because the server's refusal
 * explains what to do.
 * @param {string} username
 * @returns {Action}
 */
function demote(username) {
  const isOwn = username === session.user;
  return {
    title: t("Demote administrator {user}", { user: username }),
    ...destructive(t("Demote")),
    about: [
      paragraph(t("The user keeps only the permissions of their other roles.")),
      isOwn && paragraph(t("This is your own account. Only another administrator can undo this.")),
    ],
    request: () => ({ method: "DELETE", path: administratorsPath, query: { username } }),
    musterctl: () =>
      isArgument(username) ? { words: ["administrator", "remove", username] } : undefined,
    success: t("The user is no longer an administrator."),
    // Only administrators can read the list of users.
    onDone: () => isOwn && location.assign(href("accounts/own")),
  };
}

/** @param {User} user */
const buttonsOf = ({ username, isAdmin, hasToStay }) =>
  inRow(
    !isFromElsewhere(username) &&
      actionButton(t("New password"), { method: "PUT", path: userPath }, () =>
        newPassword(username),
      ),
    isAdmin &&
      actionButton(t("Demote"), { method: "DELETE", path: administratorsPath }, () =>
        demote(username),
      ),
    !hasToStay &&
      actionButton(t("Delete"), { method: "DELETE", path: userPath }, () => deleteUser(username)),
  );

/** @param {import("../../lib/page.js").Page} page */
export function showUsers(page) {
  page.head(
    t("Accounts"),
    actionButton(
      t("Add administrator"),
      { method: "POST", path: administratorsPath },
      addAdministrator,
    ),
    actionButton(t("New user"), { method: "POST", path: userPath }, addUser, primary),
  );
  /** @type {LongTable<User>} */
  const users = new LongTable(page, {
    label: t("Users"),
    empty: t("No users found."),
    columns: [
      { title: t("User"), cell: (row) => withTooltip(row.username) },
      {
        title: t("Roles"),
        isMinor: true,
        cell: ({ username, isAdmin }) =>
          isAdmin
            ? badge(t("Administrator"), "good")
            : anchor(href("accounts/roles", { username }), t("Show roles")),
      },
      actionsColumn(buttonsOf, "215px"),
    ],
  });
  /** @type {Set<string> | null} */
  let admins = null;
  let filter = { username: "" };
  /** @param {{username: string}} row */
  const userOf = ({ username }) => {
    const isAdmin = admins?.has(username) === true;
    return {
      username,
      isAdmin,
      hasToStay: isAdmin && (!isFromElsewhere(username) || admins?.size === 1),
    };
  };
  const load = () =>
    admins &&
    users.load({
      request: pagesOf("user", filter),
      read: (data) => ({ total: data.totalCount, rows: data.pageItems.map(userOf) }),
    });
  const query = { role: adminRole, pageNo: 1, pageSize: 1000 };
  page.watch({ path: `${auth}/role/list`, query }, (data) => {
    admins = new Set(data.pageItems.map((/** @type {User} */ row) => row.username));
    load();
  });
  const search = filters(page, [searchField("username", t("User"))], (now) => {
    filter = { username: now.username };
    load();
  });
  page.body.append(search, users.element);
}

// -- Roles --------------------------------------------------------------------

/** @import { Action } from "../../lib/action.js" */
/** @typedef {{role: string, username: string}} Binding */

const rolePath = `${auth}/role`;

/** @returns {Action} */
function giveRole() {
  const [roles, users] = [nameField("role", t("Role")), nameField("user", t("User"))];
  return {
    title: t("Assign a role"),
    confirm: t("Assign role"),
    about: [
      paragraph(t("Enter a new name to create a role. A new role has no permissions.")),
      roles.list,
      users.list,
    ],
    fields: [roles.field, users.field],
    request: ({ role, username }) => ({ method: "POST", path: rolePath, form: { role, username } }),
    musterctl: ({ role, username }) =>
      isArgument(role) ? { words: ["role", "add", role, "--user", username] } : undefined,
    perform: warningOf(roleMistake),
    success: t("The role was assigned."),
  };
}

/**
 * @param {Binding} binding
 * @returns {Action}
 */
const takeRole = ({ role, username }) => ({
  title: t("Revoke role"),
  ...destructive(t("Revoke role")),
  about: [
    facts([
      [t("Role"), role],
      [t("User"), username],
    ]),
    paragraph(t("The user loses the permissions of this role immediately.")),
    field(checkboxField("all", t("Revoke it from all users and delete its permissions"))),
  ],
  request: ({ all }) => ({
    method: "DELETE",
    path: rolePath,
    query: { role, username: all === "true" ? null : username },
  }),
  musterctl: ({ all }) =>
    isArgument(role)
      ? { words: ["role", "remove", role, ...(all === "true" ? ["--all"] : ["--user", username])] }
      : undefined,
  success: t("The role was revoked."),
});

/** @param {import("../../lib/page.js").Page} page */
export function showRoles(page) {
  page.head(
    t("Accounts"),
    actionButton(t("Assign a role"), { method: "POST", path: rolePath }, giveRole, primary),
  );
  /** @type {LongTable<Binding>} */
  const bindings = new LongTable(page, {
    label: t("Roles"),
    empty: t("No roles found."),
    columns: [
      {
        title: t("Role"),
        cell: ({ role }) =>
          role === adminRole
            ? role
            : anchor(href("accounts/permissions", { role }), withTooltip(role)),
      },
      { title: t("User"), cell: (row) => withTooltip(row.username) },
      actionsColumn(
        (row) =>
          row.role !== adminRole &&
          actionButton(t("Revoke"), { method: "DELETE", path: rolePath }, () => takeRole(row)),
        "90px",
      ),
    ],
  });
  const search = filters(
    page,
    [searchField("role", t("Role")), searchField("username", t("User"))],
    (filter) => bindings.load({ request: pagesOf("role", filter) }),
  );
  page.body.append(search, bindings.element);
}

// -- Permissions --------------------------------------------------------------

/** @typedef {Record<string, string>} Permission `role`, `resource` and `action` */

const permissionPath = `${auth}/permission`;

/** @returns {[string, string][]} */
const accesses = () => [
  ["r", t("Read only")],
  ["w", t("Write only")],
  ["rw", t("Read and write")],
];

/** @param {string} action */
export const accessName = (action) => new Map(accesses()).get(action) ?? action;

/**
 * @param {"add" | "remove"} verb
 * @param {Permission} permission
 */
const commandOf = (verb, { role, resource, action }) => ({
  words: ["permission", verb, "--role", role, "--resource", resource, "--action", action],
});

/**
 * @param {string} searchedRole
 * @returns {Action}
 */
function addPermission(searchedRole) {
  const roles = nameField("role", t("Role"));
  const reserved = t(
    "Only administrators can manage users, roles, permissions, namespaces and the audit log.",
  );
  return {
    title: t("New permission"),
    confirm: t("Add permission"),
    about: roles.list,
    fields: [
      {
        ...roles.field,
        value: searchedRole,
        hint: t("The role must already be assigned to a user."),
        attributes: { ...roles.field.attributes, autofocus: true },
      },
    ],
    belowFields: [
      resourcePicker(),
      field({ name: "action", label: t("Access"), options: accesses(), hint: reserved }),
    ],
    request({ role, resource, action }) {
      // The server would store this permission, but ignore it.
      if (resource.startsWith("console/")) throw new Error(reserved);
      return { method: "POST", path: permissionPath, form: { role, resource, action } };
    },
    musterctl: (entered) => commandOf("add", entered),
    perform: warningOf(resourceMistake),
    success: t("The permission was added."),
  };
}

/**
 * @param {Permission} permission
 * @returns {Action}
 */
const removePermission = (permission) => ({
  title: t("Remove permission"),
  ...destructive(t("Remove")),
  about: [
    facts([
      [t("Role"), permission.role],
      [t("Resource"), permission.resource],
      [t("Access"), accessName(permission.action)],
    ]),
    paragraph(t("All users with this role lose the permission immediately.")),
  ],
  request: () => ({ method: "DELETE", path: permissionPath, query: permission }),
  musterctl: () => commandOf("remove", permission),
  success: t("The permission was removed."),
});

/** @param {import("../../lib/page.js").Page} page */
export function showPermissions(page) {
  page.head(
    t("Accounts"),
    actionButton(
      t("New permission"),
      { method: "POST", path: permissionPath },
      () => addPermission(page.param("role")),
      primary,
    ),
  );
  /** @type {LongTable<Permission>} */
  const permissions = new LongTable(page, {
    label: t("Permissions"),
    empty: t("No permissions found."),
    columns: [
      { title: t("Role"), width: "22%", cell: (row) => withTooltip(row.role) },
      { title: t("Resource"), cell: (row) => withTooltip(row.resource) },
      { title: t("Access"), width: "20%", cell: (row) => withTooltip(accessName(row.action)) },
      actionsColumn(
        (row) =>
          actionButton(t("Remove"), { method: "DELETE", path: permissionPath }, () =>
            removePermission(row),
          ),
        "100px",
      ),
    ],
  });
  const search = filters(page, [searchField("role", t("Role"))], (filter) =>
    permissions.load({ request: pagesOf("permission", filter) }),
  );
  page.body.append(search, permissions.element);
}
