// Conflux's records, and how the pages name them.
import { anchor, badge, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { t } from "../../lib/words.js";

/**
 * @typedef {{namespace: {tenant: string, app: string, env: string}, name: string}} Named
 * @typedef {Record<string, string>} Labels
 * @typedef {{labels: Labels, version_id: number, priority: number}} Rule
 */

/**
 * @typedef {object} Stored
 * @property {number} id
 * @property {string} format
 * @property {number} latest_version_id
 * @property {string | null} schema
 * @property {Rule[]} releases
 * @property {number} revision of the rules
 * @property {{required: boolean}} approval_settings
 * @property {boolean} is_encrypted
 * @property {{version_id: number, at: string} | null} next_default
 * @property {string | null} mirror_note
 * @typedef {Named & Stored} Config
 */

export const api = "/api/v1";

/** @param {Named} of */
export const partsOf = ({ namespace: { tenant, app, env }, name }) => [tenant, app, env, name];
/** @param {Named} of */
export const pathOf = (of) => `${api}/configs/${partsOf(of).map(encodeURIComponent).join("/")}`;
/** @param {Named} of */
export const placeOf = (of) => partsOf(of).slice(0, 3).join(" / ");
/** @type {(of: Named) => import("../../lib/changes.js").Target} */
export const targetOf = (of) => ({
  api: "conflux",
  scope: of.namespace.tenant,
  config: partsOf(of).slice(1).join("/"),
});
/**
 * The `success` of an action whose write can become a proposal.
 * @type {(config: Config, done: string) => (response: {proposal_id?: string}) => string}
 */
export const unlessProposed = (config, done) => (response) => {
  if (!response.proposal_id) return done;
  return config.approval_settings.required
    ? t("The change is waiting for approval.")
    : t("A policy requires a change request, so one was created.");
};
/**
 * The properties of an action for its dialog's banner.
 * @param {Named} of
 */
export const bannerOf = (of) => ({
  where: placeOf(of),
  isProduction: /^pro(d|duction)?$/i.test(of.namespace.env),
});
/** @param {Named} of */
export const linkTo = (of) =>
  anchor(href("conflux", { ...of.namespace, name: of.name }), text(of.name));

/** @param {number} id */
export const versionName = (id) => t("Version {id}", { id: String(id) });
/** @param {Labels} labels */
export const clientsOf = (labels) =>
  Object.entries(labels)
    .map((pair) => pair.join("="))
    .join(", ") || t("Default release");
/** @param {{labels: Labels}} rule */
export const isDefault = (rule) => Object.keys(rule.labels).length === 0;
/** @param {Config} config */
export const defaultVersion = (config) => config.releases.find(isDefault)?.version_id ?? 0;

/**
 * Parses `region=eu, canary=true`.
 * @param {string} entered
 * @returns {Labels}
 */
export function labelsIn(entered) {
  const pairs = entered.split(",").filter((pair) => pair.trim());
  return Object.fromEntries(
    pairs.map((pair) => {
      const match = /^([^=]+)=(.*)$/.exec(pair.trim());
      if (!match)
        throw new Error(t('Write the label "{pair}" as name=value.', { pair: pair.trim() }));
      return [match[1].trim(), match[2].trim()];
    }),
  );
}

/** @typedef {{id: number, creator: string, description: string, created_at: string}} Version */

/**
 * The config as it was last loaded.
 * @typedef {{config: Config, versions: Version[], reload: (response?: any) => unknown}} Shown
 */

/** @param {Pick<Rule, "labels" | "version_id">} rule */
export const ruleLine = (rule) => `${clientsOf(rule.labels)} → ${versionName(rule.version_id)}`;

/** @param {Config} config */
export const marksOf = (config) => [
  config.approval_settings.required && badge(t("Approval required"), "warn"),
  config.is_encrypted && badge(t("Encrypted")),
];

export const labelExample = { placeholder: "region=eu, canary=true" };

export const canaryField = () => ({
  name: "labels",
  label: t("Canary labels"),
  hint: t(
    "Only clients with all of these labels get the version. Without labels, it becomes the default release, and canary rules stay in place.",
  ),
  attributes: labelExample,
});
