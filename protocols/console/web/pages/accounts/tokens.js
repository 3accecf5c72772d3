// Consul's tokens.
import { actionButton, inform } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { button, facts, h } from "../../lib/dom.js";
import { gate } from "../../lib/rights.js";
import { session } from "../../lib/session.js";
import { LongTable } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { admit, isBuiltIn, searchable, writing } from "./acl.js";
import { whole } from "./lists.js";
import { secretBox, shellAdvice } from "./secret.js";

/** @typedef {import("../../lib/action.js").Action} Action */
/** @typedef {{ID: string, Name: string}} Link */
/** @typedef {{id: string, description: string, grants: string, made: string, expires: string}} Token */

/** @param {string} id */
const pathOf = (id) => `/v1/acl/token/${id}`;

/**
 * Converts a token, omitting its secret.
 * @param {any} sent
 * @returns {Token}
 */
function tokenOf(sent) {
  /** @type {(list: string, name: string, kind?: string) => string[]} */
  const names = (list, name, kind = "") =>
    (sent[list] ?? []).map((/** @type {any} */ one) => kind + one[name]);
  const grants = [
    ...names("Policies", "Name"),
    ...names("Roles", "Name", "role:"),
    ...names("ServiceIdentities", "ServiceName", "service:"),
    ...names("NodeIdentities", "NodeName", "node:"),
    ...names("TemplatedPolicies", "TemplateName"),
  ];
  return {
    id: sent.AccessorID,
    description: sent.Description ?? "",
    grants: grants.join(", "),
    made: moment(sent.CreateTime),
    expires: moment(sent.ExpirationTime) || t("Never"),
  };
}

/** @param {Token} token */
const factsOf = (token) =>
  facts([
    [t("Description"), token.description || "–"],
    [t("Accessor ID"), token.id],
    [t("Policies"), token.grants || "–"],
    [t("Issued"), token.made || "–"],
    [t("Expires"), token.expires],
  ]);

/** @param {Token} token */
function showToken(token) {
  const path = pathOf(token.id);
  const secret = secretBox(async () => (await call({ path })).SecretID);
  // Consul reveals secrets only to tokens with write permission.
  const rest = h("div", { class: "stack" }, secret, shellAdvice("CONSUL_HTTP_TOKEN"));
  inform(t("Consul token"), factsOf(token), gate(rest, writing("GET", path)));
}

/**
 * @param {Link[]} policies
 * @returns {Action}
 */
const createToken = (policies) => ({
  title: t("New token"),
  confirm: t("Issue a token"),
  fields: [
    { name: "description", label: t("Description") },
    {
      name: "lasts",
      label: t("Expires"),
      options: [
        ["", t("Never")],
        ["1h", t("In an hour")],
        ["8h", t("In 8 hours")],
        ["24h", t("In 24 hours")],
      ],
    },
    ...policies.map(
      ({ ID, Name }) =>
        /** @type {const} */ ({
          name: ID,
          type: "checkbox",
          label: t("Policy {name}", { name: Name }),
        }),
    ),
  ],
  request: (entered) => ({
    method: "PUT",
    path: "/v1/acl/token",
    body: JSON.stringify({
      Description: entered.description,
      Policies: policies.filter(({ ID }) => entered[ID] === "true").map(({ Name }) => ({ Name })),
      ExpirationTTL: entered.lasts || undefined,
    }),
  }),
  success: t("The token was issued."),
  onDone: (made) => showToken(tokenOf(made)),
});

/**
 * @param {Token} token
 * @returns {Action}
 */
const deleteToken = (token) => ({
  title: t("Delete token"),
  confirm: t("Delete"),
  isDangerous: true,
  about: [factsOf(token), h("p", {}, t("Requests with this token will be rejected."))],
  request: () => ({ method: "DELETE", path: pathOf(token.id) }),
  success: t("The token was deleted."),
});

/**
 * @param {Token} token
 * @param {string} own the ID of the caller's token, which cannot delete itself
 */
const buttonsOf = (token, own) =>
  h(
    "div",
    { class: "row" },
    button(t("Details"), () => showToken(token)),
    !isBuiltIn(token.id) &&
      token.id !== own &&
      actionButton(t("Delete"), writing("DELETE", pathOf(token.id)), () => deleteToken(token)),
  );

/** @param {import("../../lib/page.js").Page} page */
export async function showTokens(page) {
  if (!(await admit(page, "/v1/acl/tokens"))) return;
  const own = session.consul?.token ? (await call({ path: pathOf("self") })).AccessorID : "";
  if (page.signal.aborted) return;
  /** @type {LongTable<Token>} */
  const tokens = new LongTable(page, {
    label: t("Consul tokens"),
    empty: t("No tokens found."),
    columns: [
      { title: t("Description"), cell: (row) => whole(row.description || row.id) },
      { title: t("Policies"), isMinor: true, cell: (row) => whole(row.grants) },
      { title: t("Expires"), isMinor: true, width: "180px", cell: (row) => row.expires },
      { title: t("Actions"), width: "165px", cell: (row) => buttonsOf(row, own) },
    ],
  });
  const take = searchable(page, tokens, (row) => [row.description, row.id, row.grants]);
  page.watch({ path: "/v1/acl/tokens" }, (all) => take(all.map(tokenOf)));
  /** @type {Link[]} */
  let policies = [];
  const add = actionButton(
    t("New token"),
    writing("PUT", "/v1/acl/token"),
    () => createToken(policies),
    { class: "primary" },
  );
  page.watch({ path: "/v1/acl/policies" }, (/** @type {Link[]} */ all) => {
    policies = all.sort((a, b) => a.Name.localeCompare(b.Name));
    if (!add.isConnected) page.head(t("Accounts"), add);
  });
}
