// The list of users.
import { actionButton } from "../../lib/action.js";
import { badge, h } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { adminRole, pagesOf, whole } from "./lists.js";
import { auth, isArgument, isFromElsewhere, newPassword, passwordAction } from "./passwords.js";

/** @typedef {{username: string, isAdmin: boolean, hasToStay: boolean}} User */

const path = `${auth}/user`;

const addUser = () =>
  passwordAction({
    title: t("New user"),
    confirm: t("Add user"),
    about: h("p", {}, t("A new user has no access until you assign a role that has permissions.")),
    fields: [
      {
        name: "username",
        label: t("User"),
        required: true,
        attributes: { autocapitalize: "none" },
      },
    ],
    request: ({ username }) => ({ method: "POST", path, form: { username: username.trim() } }),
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
  confirm: t("Delete"),
  isDangerous: true,
  about: h(
    "p",
    {},
    t("The user's roles and tokens are revoked immediately. The roles keep their permissions."),
  ),
  request: () => ({ method: "DELETE", path, query: { username } }),
  musterctl: () => (isArgument(username) ? { words: ["user", "remove", username] } : undefined),
  success: t("The user was deleted."),
});

/** @param {User} user */
const buttonsOf = ({ username, hasToStay }) =>
  h(
    "div",
    { class: "row" },
    !isFromElsewhere(username) &&
      actionButton(t("New password"), { method: "PUT", path }, () => newPassword(username)),
    !hasToStay && actionButton(t("Delete"), { method: "DELETE", path }, () => deleteUser(username)),
  );

/** @param {import("../../lib/page.js").Page} page */
export function showUsers(page) {
  page.head(
    t("Accounts"),
    actionButton(t("New user"), { method: "POST", path }, addUser, { class: "primary" }),
  );
  /** @type {LongTable<User>} */
  const users = new LongTable(page, {
    label: t("Users"),
    empty: t("No users found."),
    columns: [
      { title: t("User"), cell: (row) => whole(row.username) },
      {
        title: t("Roles"),
        isMinor: true,
        cell: ({ username, isAdmin }) =>
          isAdmin
            ? badge(t("Administrator"), "good")
            : h("a", { href: href("accounts/roles", { username }) }, t("Show roles")),
      },
      { title: t("Actions"), width: "215px", cell: buttonsOf },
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
  const search = filters(page, [{ name: "username", label: t("User"), type: "search" }], (now) => {
    filter = { username: now.username };
    load();
  });
  page.body.append(search, users.element);
}
