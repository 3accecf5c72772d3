// The dialogs that create applications, clusters and namespaces.
import { call } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";
import { operator, pathOf, whereOf, write } from "./place.js";

/** @import { Action } from "../../lib/action.js" */
/** @typedef {{app: string, env: string, cluster: string}} Cluster */

const creating = () => ({ confirm: t("Create"), success: t("Created.") });

/** @type {(name: string, label: string) => import("../../lib/form.js").Field} */
const nameField = (name, label) => ({
  name,
  label,
  required: true,
  hint: t("Use letters, digits and - _ ."),
});

/** @type {(sub: string, params: Record<string, string>) => void} */
const goTo = (sub, params) => location.assign(href(`apollo/${sub}`, params));

/** @returns {Promise<Action>} */
export async function createApp() {
  /** @type {{orgId: string, orgName: string}[]} */
  const departments = await call({ path: pathOf("organizations") });
  const names = new Map(departments.map(({ orgId, orgName }) => [orgId, orgName]));
  return {
    ...creating(),
    title: t("Create app"),
    about: paragraph(t("It gets a default cluster with an empty namespace in every environment.")),
    fields: [
      nameField("appId", t("App ID")),
      { name: "name", label: t("Name"), required: true },
      { name: "orgId", label: t("Department"), options: names.size > 0 ? [...names] : undefined },
      { name: "ownerName", label: t("Owner"), value: operator() ?? session.user, required: true },
    ],
    request: (entered) =>
      write("POST", pathOf("apps"), {
        app: { ...entered, orgName: names.get(entered.orgId) ?? entered.orgId },
      }),
    onDone: (_, { appId }) => goTo("app", { app: appId.trim() }),
  };
}

/** @type {(shown: Cluster) => Action} */
export const createCluster = ({ app, env }) => ({
  ...creating(),
  ...whereOf({ app, env }),
  title: t("Create cluster"),
  about: paragraph(t("Its clients get the default cluster's values until you publish in it.")),
  fields: [nameField("name", t("Name")), { name: "comment", label: t("Comment") }],
  request: (entered) =>
    write("POST", pathOf("envs", env, "apps", app, "clusters"), { ...entered, appId: app }),
  onDone: ({ name }) => goTo("app", { app, env, cluster: name }),
});

/** @type {(shown: Cluster, envs: string[]) => Action} */
export const createNamespace = (shown, envs) => ({
  ...creating(),
  where: `${shown.app} › ${envs.join(", ")}`,
  isProduction: envs.some((env) => whereOf({ ...shown, env }).isProduction),
  title: t("Create namespace"),
  fields: [
    nameField("name", t("Name")),
    {
      name: "format",
      label: t("Format"),
      options: ["properties", "yaml", "yml", "json", "xml", "txt"].map((name) => [name, name]),
    },
    {
      name: "kind",
      label: t("Type"),
      options: [
        ["private", t("Private")],
        ["public", t("Public")],
        ["prefixed", t("Public, with the department as a prefix")],
      ],
      hint: session.apolloRequiresKey
        ? t("All applications can read a public namespace, each with its own access key.")
        : t("All applications can read a public namespace, even without an access key."),
    },
    { name: "comment", label: t("Comment") },
  ],
  request: ({ kind, ...entered }) =>
    write("POST", pathOf("apps", shown.app, "appnamespaces"), {
      ...entered,
      appId: shown.app,
      isPublic: kind !== "private",
      appendNamespacePrefix: kind === "prefixed",
    }),
  onDone: ({ name }) => goTo("items", { ...shown, name }),
});

/** @type {(shown: Cluster) => Promise<Action>} */
export async function associateNamespace(shown) {
  const { app, env, cluster } = shown;
  /** @type {{name: string, appId: string}[]} */
  const definitions = await call({ path: pathOf("appnamespaces") });
  /** @type {[string, string][]} */
  const options = definitions
    .filter(({ appId }) => appId.toLowerCase() !== app.toLowerCase())
    .map(({ name, appId }) => [name, `${name} (${appId})`]);
  if (options.length === 0) throw new Error(t("No other application has a public namespace."));
  return {
    ...creating(),
    ...whereOf(shown),
    title: t("Associate public namespace"),
    about: paragraph(t("Clients inherit its values, and you can override them in this cluster.")),
    fields: [{ name: "name", label: t("Namespace"), options }],
    request: ({ name }) =>
      write("POST", pathOf("namespaces"), [
        { appId: app, env, clusterName: cluster, appNamespaceName: name },
      ]),
    onDone: (_, { name }) => goTo("items", { ...shown, name }),
  };
}
