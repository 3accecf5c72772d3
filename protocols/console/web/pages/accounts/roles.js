// The role assignments.
import { actionButton } from "../../lib/action.js";
import { facts, h } from "../../lib/dom.js";
import { field, filters } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { adminRole, nameField, pagesOf, whole } from "./lists.js";
import { auth, isArgument } from "./passwords.js";

/** @typedef {import("../../lib/action.js").Action} Action */
/** @typedef {{role: string, username: string}} Binding */

const path = `${auth}/role`;

/** @returns {Action} */
function giveRole() {
  const [roles, users] = [nameField("role", t("Role")), nameField("user", t("User"))];
  return {
    title: t("Assign a role"),
    confirm: t("Assign role"),
    about: [
      h("p", {}, t("Enter a new name to create a role. A new role has no permissions.")),
      roles.list,
      users.list,
    ],
    fields: [roles.field, users.field],
    request: ({ role, username }) => ({ method: "POST", path, form: { role, username } }),
    musterctl: ({ role, username }) =>
      isArgument(role) ? { words: ["role", "add", role, "--user", username] } : undefined,
    success: t("The role was assigned."),
  };
}

/**
 * @param {Binding} binding
 * @returns {Action}
 */
const takeRole = ({ role, username }) => ({
  title: t("Revoke role"),
  confirm: t("Revoke role"),
  isDangerous: true,
  about: [
    facts([
      [t("Role"), role],
      [t("User"), username],
    ]),
    h("p", {}, t("The user loses the permissions of this role immediately.")),
    field({
      name: "all",
      type: "checkbox",
      label: t("Revoke it from all users and delete its permissions"),
    }),
  ],
  request: ({ all }) => ({
    method: "DELETE",
    path,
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
    actionButton(t("Assign a role"), { method: "POST", path }, giveRole, { class: "primary" }),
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
            : h("a", { href: href("accounts/permissions", { role }) }, whole(role)),
      },
      { title: t("User"), cell: (row) => whole(row.username) },
      {
        title: t("Actions"),
        width: "90px",
        cell: (row) =>
          row.role !== adminRole &&
          actionButton(t("Revoke"), { method: "DELETE", path }, () => takeRole(row)),
      },
    ],
  });
  const search = filters(
    page,
    [
      { name: "role", label: t("Role"), type: "search" },
      { name: "username", label: t("User"), type: "search" },
    ],
    (filter) => bindings.load({ request: pagesOf("role", filter) }),
  );
  page.body.append(search, bindings.element);
}
