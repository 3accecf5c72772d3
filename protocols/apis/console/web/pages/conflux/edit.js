// Edits a config's content. The schema is checked only on saving, because checks
// during typing would use up the tenant's request quota.
import { inform, openAction } from "../../lib/action.js";
import { call, nullIfMissing } from "../../lib/api.js";
import { changeHref, changeId, changesPath, hazardNotice } from "../../lib/changes.js";
import { anchor, button, h } from "../../lib/dom.js";
import { field } from "../../lib/form.js";
import { afterReveal } from "../../lib/masks.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";
import { veil } from "../configs/changes.js";
import { loadVersion } from "./content.js";
import { problemOf } from "./loading.js";
import {
  bannerOf,
  canaryField,
  clientsOf,
  isDefault,
  labelsIn,
  pathOf,
  targetOf,
  unlessProposed,
} from "./names.js";
import { restrict } from "./permissions.js";

/** @import { Content } from "./content.js" */
/** @import { Config, Labels, Named, Shown } from "./names.js" */

/** @typedef {Content & {config: Config}} Base */

/**
 * @param {Config} config
 * @param {number} id
 * @returns {Promise<Base>}
 */
async function loadBase(config, id) {
  const version = await loadVersion(config, id);
  if (version.content_encoding !== "text")
    throw new Error(t("This content is not UTF-8 text, so it cannot be edited here."));
  return { ...version, config };
}

/**
 * Reads what the rule with these labels releases now; null if it is gone.
 * @param {Named} of
 * @param {Labels} labels
 */
async function loadRelease(of, labels) {
  /** @type {Config | null} */
  const config = await call({ path: pathOf(of) }).catch(nullIfMissing);
  if (!config) return null;
  const rule = config.releases.find(
    (each) => JSON.stringify(each.labels) === JSON.stringify(labels),
  );
  // A missing default release starts from the newest version.
  if (!rule && !isDefault({ labels })) return null;
  return loadBase(config, rule?.version_id ?? config.latest_version_id);
}

/**
 * @param {string} ending
 * @param {Base} base
 * @param {object} fields
 * @returns {import("../../lib/api.js").Call}
 */
const contentRequest = (ending, { config, format, is_encrypted, kek_id }, fields) => ({
  method: "POST",
  path: pathOf(config) + ending,
  // By default the server follows the newest version, which may be plain text.
  body: JSON.stringify({ ...fields, format, encryption: is_encrypted ? { kek_id } : undefined }),
  isBodySecret: is_encrypted || config.is_encrypted,
});

/**
 * What both dialogs share.
 * @param {Base} base
 * @param {import("../../lib/form.js").Field[]} fields
 */
function editing(base, ...fields) {
  const { schema } = base.config;
  return {
    ...bannerOf(base.config),
    base,
    label: t("Content"),
    format: base.format,
    isStrict: true,
    about: [
      h(
        "div",
        { class: "panes" },
        [{ name: "description", label: t("Description") }, ...fields].map(field),
      ),
      schema && schemaField(schema),
    ],
  };
}

/** @param {string} [value] an existing schema, which is only shown */
export const schemaField = (value) =>
  h(
    "details",
    {},
    h("summary", {}, value ? t("The content must match a schema") : t("Add a schema")),
    field({
      name: "schema",
      label: "JSON Schema",
      type: "editor",
      format: "json",
      value,
      attributes: { readonly: !!value },
    }),
  );

/**
 * The `onDone` of an action whose write can become a proposal. Conflux has no dry run, so the
 * author sees the hazards afterward, while the change can still be canceled.
 * @param {Shown} shown
 */
export const reloadAndWarn =
  ({ config, reload }) =>
  async (/** @type {{proposal_id?: string}} */ response) => {
    reload(response);
    const id = response?.proposal_id;
    if (!id) return;
    const path = `${changesPath}/${changeId(id)}`;
    // The change's page reports any error.
    const change = await call({ path }).catch(() => null);
    const hazards = hazardNotice(change?.warnings);
    if (hazards)
      inform(
        config.name,
        hazards,
        anchor(changeHref(id), t("Open the requested change {id}", { id })),
      );
  };

/**
 * @param {Shown} shown
 * @param {Promise<Base | null>} loading
 * @param {(base: Base) => import("../../lib/action.js").Action} make
 */
async function openEditor(shown, loading, make) {
  const { config } = shown;
  const address = location.hash;
  try {
    const base = await loading;
    if (address !== location.hash || document.querySelector("dialog")) return;
    if (!base) throw new Error(t("Someone else has removed this rule or config."));
    const covered = { target: targetOf(config), texts: [base.content], type: base.format };
    const open = () =>
      afterReveal(config.name, covered, () =>
        openAction({ ...make(base), onDone: reloadAndWarn(shown) }),
      );
    if (!base.is_encrypted) return open();
    const question = inform(
      config.name,
      veil(() => {
        question.close();
        open();
      }),
    );
  } catch (error) {
    inform(config.name, problemOf(error));
  }
}

/**
 * @param {Base} first
 * @param {Labels} labels
 */
function publication(first, labels) {
  const { name, approval_settings } = first.config;
  const isCanary = !isDefault({ labels });
  return textAction({
    ...(isCanary ? editing(first) : editing(first, canaryField())),
    title: `${t("Edit")} · ${name} · ${clientsOf(labels)}`,
    confirm: approval_settings.required ? t("Request approval") : t("Publish"),
    hint: isCanary ? t("Publishing gives this rule the highest priority.") : undefined,
    load: () => loadRelease(first.config, labels),
    request: (content, base, entered) =>
      contentRequest("/publish", base, {
        content,
        description: entered.description,
        strategy:
          isCanary || entered.labels.trim()
            ? { type: "canary", canary_labels: isCanary ? labels : labelsIn(entered.labels) }
            : undefined,
        if_revision: base.config.revision,
      }),
    async perform(request, content, base) {
      if (content === base.content) throw new Error(t("The content has not changed."));
      return call(request);
    },
    success: unlessProposed(first.config, t("The new version was published.")),
  });
}

/**
 * Edits what a rule releases, and publishes the result in the same step.
 * @param {Shown} shown
 * @param {Labels} labels
 * @param {Record<string, string>} [attributes]
 */
export function editButton(shown, labels, attributes) {
  const open = () =>
    openEditor(shown, loadRelease(shown.config, labels), (base) => publication(base, labels));
  return restrict(button(t("Edit"), open, attributes), shown.config, ["write", "publish"]);
}

/**
 * Stores an edited copy of a version. That replaces nothing, so it cannot conflict.
 * @param {Shown} shown
 * @param {number} id
 */
export function newVersionButton(shown, id) {
  const make = (/** @type {Base} */ base) =>
    textAction({
      ...editing(base),
      title: t("New version of {name}, based on version {id}", {
        name: base.config.name,
        id: String(id),
      }),
      confirm: t("Save without publishing"),
      request: (content, _, { description }) =>
        contentRequest("/versions", base, { content, description }),
      success: t("The version was saved. No client gets it until it is published."),
    });
  const open = () => openEditor(shown, loadBase(shown.config, id), make);
  return restrict(button(t("New version"), open), shown.config, ["write"]);
}
