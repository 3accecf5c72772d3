// The user's own account, other accounts, and Consul's ACLs.
import { actionButton } from "../../lib/action.js";
import { paragraph } from "../../lib/blocks.js";
import { fill, h } from "../../lib/dom.js";
import { href, tabs } from "../../lib/page.js";
import { may } from "../../lib/permissions.js";
import { loadSession, session } from "../../lib/session.js";
import { t } from "../../lib/words.js";
import { showConsulRoles, showPolicies, showTokens } from "./acl.js";
import { showOwn } from "./own.js";
import { auth, passwordAction } from "./passwords.js";
import { showPermissions, showRoles, showUsers } from "./users.js";

/**
 * @typedef {object} Part
 * @property {string} sub
 * @property {string} label
 * @property {string} [path] the resource that needs read permission
 * @property {(page: import("../../lib/page.js").Page) => unknown} show adds to the page's body
 */

/** @returns {Part[]} */
function parts() {
  const own = [{ sub: "own", label: t("My account"), show: showOwn }];
  const consuls = [
    { sub: "tokens", label: t("Consul tokens"), path: "/v1/acl/tokens", show: showTokens },
    { sub: "consul-roles", label: t("Consul roles"), path: "/v1/acl/roles", show: showConsulRoles },
    { sub: "policies", label: t("Consul policies"), path: "/v1/acl/policies", show: showPolicies },
  ];
  return [
    ...(session.user ? own : []),
    { sub: "users", label: t("Users"), path: `${auth}/user/list`, show: showUsers },
    { sub: "roles", label: t("Roles"), path: `${auth}/role/list`, show: showRoles },
    {
      sub: "permissions",
      label: t("Permissions"),
      path: `${auth}/permission/list`,
      show: showPermissions,
    },
    ...(session.consul ? consuls : []),
  ];
}

const firstAdmin = () =>
  passwordAction({
    title: t("Create administrator"),
    confirm: t("Create administrator"),
    about: paragraph(
      t("There are no accounts yet. Choose a password for the administrator, nacos."),
    ),
    request: () => ({ method: "POST", path: `${auth}/user/admin` }),
    words: () => ["user", "add", "--first-admin", "--ask-password"],
    success: t("The administrator was created."),
    onDone: () => loadSession(),
  });

function switchedOff() {
  const need = /** @type {const} */ ({ method: "POST", path: `${auth}/user/admin` });
  return h(
    "div",
    { class: "notice warn stack tight" },
    paragraph(t("Authentication is disabled, so anyone can do anything here. To enable it:")),
    h(
      "ol",
      { class: "stack tight" },
      !session.hasAdmin && h("li", {}, actionButton(t("Create administrator"), need, firstAdmin)),
      h("li", {}, t("Create a user, a role and permissions for each client. You can do this now.")),
      h("li", {}, t("Set core.auth.enabled=true on all nodes, and restart them one at a time.")),
    ),
  );
}

/** @param {import("../../lib/page.js").Page} page */
export async function show(page) {
  const all = parts();
  const current = page.sub ? all.find((one) => one.sub === page.sub) : all[0];
  if (!current) return page.head(t("Page not found"));
  if (session.asksWho && current.path && !(await may({ path: current.path })))
    return page.head(t("You do not have permission to do this."));
  if (page.signal.aborted) return;
  page.head(current.path?.startsWith("/v1/") ? t("Consul ACL") : t("Accounts"));
  const links = all.map(({ sub, label, path }) => ({
    label,
    href: href(`accounts/${sub}`),
    isCurrent: sub === current.sub,
    need: path ? { path } : undefined,
  }));
  const isOff = !session.asksWho && current.path?.startsWith(auth);
  fill(page.body, tabs(t("Accounts"), links), isOff && switchedOff());
  await current.show(page);
}
