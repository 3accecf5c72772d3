// Warns of grants that are probably mistyped. The server accepts any name,
// because a grant can be made before what it covers exists.
import { Caution } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { session } from "../../lib/session.js";
import { spaceList } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";

/** @type {(name: string, known: string[]) => boolean} */
const isAmong = (name, known) => known.some((other) => other.toLowerCase() === name.toLowerCase());

/** @param {string} name */
const noNamespace = (name) => t("The namespace {name} does not exist.", { name });

/** @param {Record<string, string>} entered */
export async function resourceMistake({ resource }) {
  if (/[\s,;，、]/.test(resource))
    return t("Commas and spaces are part of the name. Add a separate permission for each name.");
  const [, namespace, type] = /^([^:]*):[^/]*:([^/]*)/.exec(resource) ?? [];
  if (type && !/\*|^(config|naming|ai|lock)$/.test(type))
    return t("The type {type} is not config, naming, ai or lock.", { type });
  if (!namespace || namespace.includes("*")) return "";
  /** @type {{namespace: string}[]} */
  const spaces = await call(spaceList);
  return spaces.some((space) => space.namespace === namespace) ? "" : noNamespace(namespace);
}

const apolloRoles = [
  /^(CreateApplication|ManageUsers)$/i,
  /^(ManageApp)?Master\+(?<app>[^+]+)$/i,
  /^(Modify|Release)Namespace\+(?<app>[^+]+)\+(?<name>[^+]+)(\+(?<env>[^+]+))?$/i,
  /^(Modify|Release)NamespacesInCluster\+(?<app>[^+]+)\+(?<env>[^+]+)\+(?<cluster>[^+]+)$/i,
];

/** @type {(path: string, query?: Record<string, string>) => Promise<any[]>} */
const apolloList = (path, query) => call({ path: `/openapi/v1/${path}`, query });

/** @param {Record<string, string>} entered */
export async function roleMistake({ role }) {
  if (!/^\s*apollo\//i.test(role)) return "";
  const match = apolloRoles.map((form) => form.exec(role.slice("apollo/".length))).find(Boolean);
  if (!match) return t("Apollo has no role of this form.");
  const { app, env, cluster, name } = match.groups ?? {};
  if (!app || !session.apolloPort) return "";
  const apps = (await apolloList("apps", { appIds: app })).map(({ appId }) => appId);
  if (!isAmong(app, apps)) return t("The Apollo app {app} does not exist.", { app });
  if (env) {
    const found = (await apolloList(`apps/${app}/envclusters`)).find((row) =>
      isAmong(env, [row.env]),
    );
    if (!found || (cluster && !isAmong(cluster, found.clusters)))
      return t("The app has no environment or cluster {name}.", { name: found ? cluster : env });
  }
  if (!name) return "";
  const lists = await Promise.all([
    apolloList(`apps/${app}/appnamespaces`),
    apolloList("appnamespaces"),
  ]);
  const names = lists.flat().map((definition) => definition.name);
  return isAmong(name, names) ? "" : noNamespace(name);
}

/**
 * Returns an action's `perform`, which needs a second confirmation after a warning.
 * @param {(entered: Record<string, string>) => Promise<string>} findMistake
 * @returns {import("../../lib/action.js").Action["perform"]}
 */
export function warningOf(findMistake) {
  let warned = "";
  return async (request, entered) => {
    const input = JSON.stringify(entered);
    const problem =
      input !== warned &&
      (await findMistake(entered).catch((error) =>
        t("The names could not be checked ({cause}).", { cause: messageOf(error) }),
      ));
    if (!problem) return call(request);
    warned = input;
    throw new Caution(t("{problem} Confirm again to save it anyway.", { problem }));
  };
}
