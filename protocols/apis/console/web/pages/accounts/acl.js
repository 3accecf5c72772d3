// Consul's ACL tokens, roles and policies.
import { actionButton, destructive, inform, openAction } from "../../lib/action.js";
import { call, nullIfMissing } from "../../lib/api.js";
import {
  dimmed,
  errorNotice,
  inRow,
  inlineRow,
  notice,
  paragraph,
  stack,
} from "../../lib/blocks.js";
import { consulTokenBar } from "../../lib/consul.js";
import { anchor, button, facts, h, primary, withTooltip } from "../../lib/dom.js";
import { checkboxField, field, filters, localSearch, searchField } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { gate, may } from "../../lib/permissions.js";
import { session } from "../../lib/session.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { textAction } from "../../lib/text_action.js";
import { moment, t } from "../../lib/words.js";
import { secretBox, shellAdvice } from "./secret.js";

/**
 * @param {"GET" | "PUT" | "DELETE"} method
 * @param {string} path
 * @returns {import("../../lib/permissions.js").Need}
 */
const writing = (method, path) => ({
  method,
  path,
  acl: { Resource: "acl", Access: "write" },
});

/**
 * Only built-in objects can have an ID with this prefix.
 * @param {string} id
 */
const isBuiltIn = (id) => id.startsWith("00000000-0000-0000-0000-0000000000");

/**
 * Asks for the Consul token. Returns false, and shows a notice, if it cannot
 * read ACLs.
 * @param {import("../../lib/page.js").Page} page
 * @param {string} path
 */
async function admit(page, path) {
  if (!session.consul?.hasAcl) {
    const off = t(
      "Consul ACLs are disabled. To use tokens, roles and policies, set consul.acl.enabled=true on all nodes.",
    );
    page.body.append(notice(off));
    return false;
  }
  page.body.append(consulTokenBar() ?? "");
  if (await may({ path, acl: { Resource: "acl", Access: "read" } })) return true;
  page.body.append(dimmed(t("This page requires a Consul token with permission to read ACLs.")));
  return false;
}

/**
 * @typedef {{ID: string, Name: string}} Link
 * @typedef {{tokens: any[], roles: any[], policies: any[]}} Acl as Consul lists them
 */

/**
 * Reports all three lists together, because each page shows how they refer to
 * each other.
 * @param {import("../../lib/page.js").Page} page
 * @param {(acl: Acl) => void} onAcl
 */
function watchAcl(page, onAcl) {
  /** @type {Partial<Acl>} */
  const acl = {};
  for (const kind of /** @type {const} */ (["tokens", "roles", "policies"])) {
    /** @param {Link[]} all */
    const take = (all) => {
      acl[kind] = kind === "tokens" ? all : all.sort((a, b) => a.Name.localeCompare(b.Name));
      if (acl.tokens && acl.roles && acl.policies) onAcl(/** @type {Acl} */ (acl));
    };
    // All three need the same permission, so one error message is enough.
    page.watch({ path: `/v1/acl/${kind}` }, take, { onRefusal: () => kind !== "tokens" });
  }
}

/**
 * Returns a function that gives the IDs of the roles and policies of a token or
 * role, including the policies that a token has through its roles.
 * @param {Acl} acl
 * @returns {(holder: any) => string[]}
 */
function resolver({ roles }) {
  /** @param {Link[] | null} [links] */
  const ids = (links) => (links ?? []).map((one) => one.ID);
  const ofRole = new Map(roles.map((role) => [role.ID, ids(role.Policies)]));
  return ({ Policies, Roles }) => [
    ...new Set([...ids(Policies), ...ids(Roles).flatMap((id) => [id, ...(ofRole.get(id) ?? [])])]),
  ];
}

/**
 * Adds to each policy or role how many tokens and roles use it.
 * @param {Acl} acl
 * @param {any[]} all
 */
function withUsage(acl, all) {
  const rows = new Map(all.map((one) => [one.ID, { ...one, usage: { tokens: 0, roles: 0 } }]));
  const uses = resolver(acl);
  for (const kind of /** @type {const} */ (["tokens", "roles"]))
    for (const id of acl[kind].flatMap(uses)) if (rows.has(id)) rows.get(id).usage[kind]++;
  return [...rows.values()];
}

/** @typedef {Link & {Description: string, usage: {tokens: number, roles: number}}} Used */

/** @param {Used} used */
const usageOf = ({ ID: uses, usage: { tokens, roles } }) =>
  inlineRow(
    tokens > 0 &&
      anchor(href("accounts/tokens", { uses }), t("Tokens: {count}", { count: tokens })),
    tokens > 0 && roles > 0 && "·",
    roles > 0 &&
      anchor(href("accounts/consul-roles", { uses }), t("Roles: {count}", { count: roles })),
    tokens + roles === 0 && h("span", { class: "dim" }, t("Unused")),
  );

/**
 * Adds a table with a search field to the page. The URL parameter `uses`
 * selects the rows that have the policy or role with that ID.
 * @template Row
 * @param {import("../../lib/page.js").Page} page
 * @param {import("../../lib/table.js").LongTable<Row>} table
 * @param {(row: Row) => string[]} textsOf
 * @returns {(rows: Row[], acl: Acl) => void} takes all rows
 */
function searchable(page, table, textsOf) {
  const results = localSearch(table, textsOf);
  const search = filters(page, [searchField("search", t("Search"))], (entered) =>
    results.search(entered.search),
  );
  const id = page.param("uses");
  const scope = h("span");
  const clear = anchor(href(`accounts/${page.sub}`), t("Show all"));
  page.body.append(
    search,
    h("p", { class: "notice row", hidden: !id }, scope, clear),
    table.element,
  );
  return (rows, acl) => {
    const uses = resolver(acl);
    const name = [...acl.policies, ...acl.roles].find((one) => one.ID === id)?.Name ?? id;
    scope.textContent = t("Showing only those that use {name}.", { name });
    results.show(id ? rows.filter((row) => uses(row).includes(id)) : rows);
  };
}

/**
 * Lists the grants of a token or role.
 * @param {any} holder
 */
function grantsOf(holder) {
  /** @type {(list: string, name: string, kind?: string) => string[]} */
  const names = (list, name, kind = "") =>
    (holder[list] ?? []).map((/** @type {any} */ one) => kind + one[name]);
  return [
    ...names("Policies", "Name"),
    ...names("Roles", "Name", "role:"),
    ...names("ServiceIdentities", "ServiceName", "service:"),
    ...names("NodeIdentities", "NodeName", "node:"),
    ...names("TemplatedPolicies", "TemplateName"),
  ].join(", ");
}

/**
 * Checkboxes for the policies or roles of a token or role.
 * @param {string} title
 * @param {Link[]} all
 * @param {Link[] | null} [current]
 */
function linkPicker(title, all, current) {
  const boxes = all.map(({ ID, Name }) => {
    const value = String(current?.some((one) => one.ID === ID));
    return field(checkboxField(ID, Name, value));
  });
  const list = h("div", { role: "group", "aria-label": title }, boxes);
  list.style.cssText = "max-height: 170px; overflow: auto";
  return {
    element: all.length > 0 && h("div", {}, h("h3", {}, title), list),
    /** @param {Record<string, string>} entered */
    chosen: (entered) =>
      all.filter(({ ID }) => entered[ID] === "true").map(({ Name }) => ({ Name })),
  };
}

/**
 * An update replaces everything, so it must repeat what the dialog does not show.
 * @param {any} holder
 */
const keptOf = ({ ServiceIdentities, NodeIdentities, TemplatedPolicies, Local } = {}) => ({
  ServiceIdentities,
  NodeIdentities,
  TemplatedPolicies,
  Local,
});

// -- Tokens -------------------------------------------------------------------

/** @import { Action } from "../../lib/action.js" */
/**
 * @typedef {{id: string, description: string, grants: string, made: string, expires: string,
 *   Policies?: Link[], Roles?: Link[], kept: object}} Token
 */

/** @param {string} id */
const tokenPath = (id) => `/v1/acl/token/${id}`;

/**
 * Converts a token, omitting its secret.
 * @param {any} sent
 * @returns {Token}
 */
const tokenOf = (sent) => ({
  id: sent.AccessorID,
  description: sent.Description ?? "",
  grants: grantsOf(sent),
  made: moment(sent.CreateTime),
  expires: moment(sent.ExpirationTime) || t("Never"),
  Policies: sent.Policies,
  Roles: sent.Roles,
  kept: keptOf(sent),
});

/** @param {Token} token */
const factsOf = (token) =>
  facts([
    [t("Description"), token.description || "–"],
    [t("Accessor ID"), token.id],
    [t("Policies and roles"), token.grants || "–"],
    [t("Issued"), token.made || "–"],
    [t("Expires"), token.expires],
  ]);

/** @param {Token} token */
function showToken(token) {
  const path = tokenPath(token.id);
  const secret = secretBox(async () => (await call({ path })).SecretID);
  // Consul reveals secrets only to tokens with write permission.
  const rest = stack(secret, shellAdvice("CONSUL_HTTP_TOKEN"));
  inform(t("Consul token"), factsOf(token), gate(rest, writing("GET", path)));
}

/** @returns {import("../../lib/form.js").Field} */
const lifetime = () => ({
  name: "lasts",
  label: t("Expires"),
  options: [
    ["", t("Never")],
    ["1h", t("In an hour")],
    ["8h", t("In 8 hours")],
    ["24h", t("In 24 hours")],
  ],
});

/**
 * @param {Acl} acl
 * @param {Token} [token] omitted for a new token
 * @returns {Action}
 */
function putToken(acl, token) {
  const policies = linkPicker(t("Policies"), acl.policies, token?.Policies);
  const roles = linkPicker(t("Roles"), acl.roles, token?.Roles);
  const attributes = { autofocus: true };
  return {
    title: token ? t("Edit {name}", { name: token.description || token.id }) : t("New token"),
    confirm: token ? t("Save") : t("Issue a token"),
    about: [
      field({
        name: "description",
        label: t("Description"),
        value: token?.description,
        attributes,
      }),
      !token && field(lifetime()),
      policies.element,
      roles.element,
    ],
    request: (entered) => ({
      method: "PUT",
      path: token ? tokenPath(token.id) : "/v1/acl/token",
      body: JSON.stringify({
        ...token?.kept,
        Description: entered.description,
        Policies: policies.chosen(entered),
        Roles: roles.chosen(entered),
        ExpirationTTL: entered.lasts || undefined,
      }),
    }),
    success: token ? t("The token was saved.") : t("The token was issued."),
    onDone: (made) => token || showToken(tokenOf(made)),
  };
}

/**
 * @param {Token} token
 * @returns {Action}
 */
const deleteToken = (token) => ({
  title: t("Delete token"),
  ...destructive(),
  about: [factsOf(token), paragraph(t("Requests with this token will be rejected."))],
  request: () => ({ method: "DELETE", path: tokenPath(token.id) }),
  success: t("The token was deleted."),
});

/**
 * @param {Token} token
 * @param {string} own the ID of the caller's token, which cannot delete itself
 * @param {() => Acl} acl
 */
const tokenButtons = (token, own, acl) =>
  inRow(
    button(t("Details"), () => showToken(token)),
    actionButton(t("Edit"), writing("PUT", tokenPath(token.id)), () => putToken(acl(), token)),
    !isBuiltIn(token.id) &&
      token.id !== own &&
      actionButton(t("Delete"), writing("DELETE", tokenPath(token.id)), () => deleteToken(token)),
  );

/** @param {import("../../lib/page.js").Page} page */
export async function showTokens(page) {
  if (!(await admit(page, "/v1/acl/tokens"))) return;
  const own = session.consul?.token ? (await call({ path: tokenPath("self") })).AccessorID : "";
  if (page.signal.aborted) return;
  /** @type {Acl} */
  let acl;
  /** @type {LongTable<Token>} */
  const tokens = new LongTable(page, {
    label: t("Consul tokens"),
    empty: t("No tokens found."),
    columns: [
      {
        title: t("Description"),
        cell: (row) => withTooltip(row.description || row.id),
        sortBy: (row) => row.description,
      },
      { title: t("Policies and roles"), isMinor: true, cell: (row) => withTooltip(row.grants) },
      {
        title: t("Expires"),
        isMinor: true,
        width: "180px",
        cell: (row) => row.expires,
        sortBy: (row) => row.expires,
      },
      actionsColumn((row) => tokenButtons(row, own, () => acl), "220px"),
    ],
  });
  const take = searchable(page, tokens, (row) => [row.description, row.id, row.grants]);
  const need = writing("PUT", "/v1/acl/token");
  const add = actionButton(t("New token"), need, () => putToken(acl), primary);
  watchAcl(page, (now) => {
    acl = now;
    take(acl.tokens.map(tokenOf), acl);
    if (!add.isConnected) page.head(t("Consul ACL"), add);
  });
}

// -- Roles --------------------------------------------------------------------

/** @typedef {Used & {Policies?: Link[]}} Role */

/** @param {Role} role */
const rolePath = (role) => `/v1/acl/role/${role.ID}`;

/**
 * @param {Acl} acl
 * @param {Role} [role] omitted for a new role
 * @returns {Action}
 */
function putRole(acl, role) {
  const policies = linkPicker(t("Policies"), acl.policies, role?.Policies);
  const attributes = { autofocus: true };
  return {
    title: role ? t("Edit {name}", { name: role.Name }) : t("New role"),
    confirm: t("Save"),
    about: [
      field({ name: "Name", label: t("Name"), value: role?.Name, required: true, attributes }),
      field({ name: "Description", label: t("Description"), value: role?.Description }),
      policies.element,
    ],
    request: (entered) => ({
      method: "PUT",
      path: role ? rolePath(role) : "/v1/acl/role",
      body: JSON.stringify({
        ...keptOf(role),
        Name: entered.Name,
        Description: entered.Description,
        Policies: policies.chosen(entered),
      }),
    }),
    success: t("The role was saved."),
  };
}

/**
 * @param {Role} role
 * @returns {Action}
 */
const deleteRole = (role) => ({
  title: t("Delete {name}", { name: role.Name }),
  ...destructive(),
  about: [
    paragraph(t("Tokens that have this role lose its permissions immediately.")),
    usageOf(role),
  ],
  request: () => ({ method: "DELETE", path: rolePath(role) }),
  success: t("The role was deleted."),
});

/** @param {import("../../lib/page.js").Page} page */
export async function showConsulRoles(page) {
  if (!(await admit(page, "/v1/acl/roles")) || page.signal.aborted) return;
  /** @type {Acl} */
  let acl;
  /** @param {Role} role */
  const buttonsOf = (role) =>
    inRow(
      actionButton(t("Edit"), writing("PUT", rolePath(role)), () => putRole(acl, role)),
      actionButton(t("Delete"), writing("DELETE", rolePath(role)), () => deleteRole(role)),
    );
  /** @type {LongTable<Role>} */
  const roles = new LongTable(page, {
    label: t("Consul roles"),
    empty: t("No roles found. A role gives the same policies to several tokens."),
    columns: [
      { title: t("Name"), cell: (row) => withTooltip(row.Name), sortBy: (row) => row.Name },
      { title: t("Policies"), isMinor: true, cell: (row) => withTooltip(grantsOf(row)) },
      { title: t("Used by"), width: "120px", cell: usageOf, sortBy: (row) => row.usage.tokens },
      actionsColumn(buttonsOf, "145px"),
    ],
  });
  const take = searchable(page, roles, (row) => [row.Name, row.Description, grantsOf(row)]);
  const add = actionButton(
    t("New role"),
    writing("PUT", "/v1/acl/role"),
    () => putRole(acl),
    primary,
  );
  watchAcl(page, (now) => {
    acl = now;
    take(withUsage(acl, acl.roles), acl);
    if (!add.isConnected) page.head(t("Consul ACL"), add);
  });
}

// -- Policies -----------------------------------------------------------------

/** @typedef {Used & {Rules?: string, Datacenters?: string[]}} Policy */

/** @param {Policy} policy */
const policyPath = (policy) => `/v1/acl/policy/${policy.ID}`;

/** @param {Policy} [policy] */
const versionOf = (policy) => ({ ...policy, content: policy?.Rules ?? "" });

/**
 * @param {Policy} [policy] omitted for a new policy
 * @returns {Action}
 */
const putPolicy = (policy) =>
  textAction({
    title: policy ? t("Policy {name}", { name: policy.Name }) : t("New policy"),
    confirm: t("Save policy"),
    about: policy && paragraph(t("Changes apply immediately to all tokens that have this policy.")),
    fields: [
      { name: "Name", label: t("Name"), value: policy?.Name, required: true },
      { name: "Description", label: t("Description"), value: policy?.Description },
    ],
    label: t("Rules"),
    hint: t("HCL or JSON, for example: {example}", {
      example: 'key_prefix "shop/" { policy = "write" }',
    }),
    base: versionOf(policy),
    load: policy && (() => call({ path: policyPath(policy) }).then(versionOf, nullIfMissing)),
    request: (Rules, base, { Name, Description }) => ({
      method: "PUT",
      path: policy ? policyPath(policy) : "/v1/acl/policy",
      body: JSON.stringify({
        // A field that was not edited keeps what others have saved since.
        Name: Name === policy?.Name ? base.Name : Name,
        Description: Description === policy?.Description ? base.Description : Description,
        Rules,
        Datacenters: base.Datacenters,
      }),
    }),
    success: t("The policy was saved."),
  });

/**
 * @param {Policy} policy
 * @returns {Action}
 */
const deletePolicy = (policy) => ({
  title: t("Delete policy {name}", { name: policy.Name }),
  ...destructive(),
  about: [
    paragraph(t("Tokens and roles that have this policy lose its permissions immediately.")),
    usageOf(policy),
  ],
  request: () => ({ method: "DELETE", path: policyPath(policy) }),
  success: t("The policy was deleted."),
});

/** @param {Policy} policy */
const showPolicy = ({ Name, Description, Rules }) =>
  inform(
    t("Policy {name}", { name: Name }),
    facts([[t("Description"), Description || "–"]]),
    h("pre", { dir: "ltr", tabindex: 0, autofocus: true }, Rules),
  );

/**
 * Fetches the policy first, because the list omits the rules.
 * @param {Policy} policy
 * @param {(whole: Policy) => unknown} then
 */
const withRules = (policy, then) => () =>
  call({ path: policyPath(policy) }).then(then, (why) =>
    inform(t("Policy {name}", { name: policy.Name }), errorNotice(why)),
  );

/** @param {Policy} policy */
function policyButtons(policy) {
  const edit = withRules(policy, (now) => openAction(putPolicy(now)));
  return inRow(
    button(t("Rules"), withRules(policy, showPolicy)),
    !isBuiltIn(policy.ID) && [
      gate(button(t("Edit"), edit), writing("PUT", policyPath(policy))),
      actionButton(t("Delete"), writing("DELETE", policyPath(policy)), () => deletePolicy(policy)),
    ],
  );
}

/** @param {import("../../lib/page.js").Page} page */
export async function showPolicies(page) {
  if (!(await admit(page, "/v1/acl/policies")) || page.signal.aborted) return;
  page.head(
    t("Consul ACL"),
    actionButton(t("New policy"), writing("PUT", "/v1/acl/policy"), () => putPolicy(), primary),
  );
  /** @type {LongTable<Policy>} */
  const policies = new LongTable(page, {
    label: t("Consul policies"),
    empty: t("No policies found."),
    columns: [
      { title: t("Name"), cell: (row) => withTooltip(row.Name), sortBy: (row) => row.Name },
      { title: t("Description"), isMinor: true, cell: (row) => withTooltip(row.Description) },
      {
        title: t("Used by"),
        isMinor: true,
        width: "200px",
        cell: usageOf,
        sortBy: (row) => row.usage.tokens,
      },
      actionsColumn(policyButtons, "200px"),
    ],
  });
  const take = searchable(page, policies, (row) => [row.Name, row.Description]);
  watchAcl(page, (acl) => take(withUsage(acl, acl.policies), acl));
}
