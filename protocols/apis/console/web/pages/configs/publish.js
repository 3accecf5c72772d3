// Publishes a formal version.
import { alreadySaved } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { facts, text } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";
import { configCommand, configPath, isEncrypted, options, targetOf, types } from "./names.js";
import { formalOf } from "./subject.js";

/** @import { Config } from "./names.js" */
/** @typedef {Record<"type" | "desc" | "configTags" | "appName", string>} Remarks */

/** As `casMd5`, this value allows only creating a new config. */
export const nobodysMd5 = "absent";
/** Commands show a variable instead of these fields. */
export const secretFields = ["content", "encryptedDataKey"];

/** @returns {(import("../../lib/form.js").Field & {name: keyof Remarks})[]} */
export const remarkFields = () => [
  { name: "type", label: t("Format"), options: types.map((one) => [one, one]) },
  { name: "appName", label: t("Application") },
  {
    name: "configTags",
    label: t("Tags"),
    attributes: { placeholder: t("up to 5, separated by commas") },
  },
  { name: "desc", label: t("Description"), attributes: { maxlength: 128 } },
];

/**
 * @param {Config | null} config
 * @returns {Remarks}
 */
export const remarksOf = (config) => ({
  type: config?.type || "text",
  desc: config?.desc ?? "",
  configTags: config?.configTags ?? "",
  appName: config?.appName ?? "",
});

/**
 * @param {Remarks} before
 * @param {Remarks} after
 */
export function changedRemarks(before, after) {
  const changed = remarkFields().filter(({ name }) => before[name] !== after[name]);
  const shown = (/** @type {string} */ value) => text(value || t("(empty)"));
  return (
    changed.length > 0 &&
    facts(
      changed.map(({ name, label }) => [label, [shown(before[name]), " → ", shown(after[name])]]),
    )
  );
}

/**
 * Sends a request with a `casMd5`, and explains a mismatch in plain words.
 * @param {import("../../lib/api.js").Call} request
 */
export const callGuarded = (request) =>
  call(request).catch((why) => {
    if (!why.message.includes("Cas publish fail")) throw why;
    throw new Error(
      request.headers?.casMd5 === nobodysMd5
        ? t("A config with this name already exists. Nothing was overwritten.")
        : t("Someone else has changed this config. Nothing was overwritten."),
    );
  });

/**
 * Returns a handler for a failed write. A write without a response may have been
 * applied, and its retry then looks like a conflict with someone else.
 * @param {import("../../lib/api.js").Call} reading
 * @param {(current: any) => boolean} isWanted
 */
export const unlessStored = (reading, isWanted) => async (/** @type {unknown} */ error) => {
  const current = await call(reading).catch(() => null);
  if (current && isWanted(current)) return alreadySaved;
  throw error;
};

/** @type {(version: import("./names.js").Version, remarks: Remarks) => (current: Config) => boolean} */
export const hasVersion = (version, remarks) => (current) =>
  current.content === version.content &&
  (current.encryptedDataKey ?? "") === (version.encryptedDataKey ?? "") &&
  !changedRemarks(remarksOf(current), remarks);

/**
 * Returns a function that throws on its first call if the config is a routing
 * rule with problems. A rule may be published before what it refers to.
 * @param {import("./names.js").Key} key
 * @param {string} content
 */
function ruleCheck({ namespaceId, groupName, dataId }, content) {
  let isDue = groupName === "ISTIO" && session.xdsPort !== 0;
  return async () => {
    if (!isDue) return;
    isDue = false;
    const form = { namespaceId, dataId, content };
    const problems = await call({ method: "POST", path: "/muster/v1/xds/check", form }).then(
      (found) => [...found.errors, ...found.warnings].join(". "),
      (why) => why.message,
    );
    if (problems)
      throw new Error(
        t("This routing rule has problems: {problems}. Confirm again to publish it anyway.", {
          problems,
        }),
      );
  };
}

/**
 * Returns an action's `asChange`.
 * @param {import("./names.js").Key} key
 * @param {Config | null} replaced
 * @param {import("./names.js").Version} version
 * @param {Remarks} remarks
 */
export function asChangeOf(key, replaced, { content, encryptedDataKey }, remarks) {
  const { type } = remarks;
  return () => ({
    target: targetOf(key),
    request: { content, type, encryptedDataKey },
    omits:
      !!changedRemarks({ ...remarksOf(replaced), type }, remarks) &&
      t("It cannot include the description, tags or application."),
  });
}

/**
 * The part of an action that publishes `version` only if it replaces exactly
 * `replaced`.
 * @param {import("./names.js").Key} key
 * @param {Config | null} replaced
 * @param {import("./names.js").Version} version
 * @param {Remarks} remarks
 */
export function publishing(key, replaced, version, remarks) {
  const { content, encryptedDataKey } = version;
  const casMd5 = replaced?.md5 ?? nobodysMd5;
  const isSecret = isEncrypted(key, version, replaced);
  // A publish wipes these unless they are sent again.
  const { use, effect, schema } = replaced ?? {};
  const form = {
    ...key,
    ...remarks,
    use,
    effect,
    schema,
    encryptedDataKey: encryptedDataKey || null,
    content,
  };
  // musterctl keeps what is not given, so it cannot empty a field.
  const empties = remarkFields().some(({ name }) => replaced?.[name] && !remarks[name]);
  const flags = options({
    "--type": remarks.type,
    "--description": remarks.desc,
    "--app": remarks.appName,
    "--tags": remarks.configTags,
    "--if-md5": casMd5,
  });
  const put =
    !isSecret && !empties && types.includes(remarks.type) && configCommand("put", key, ...flags);
  const checkRule = ruleCheck(key, content);
  const onFailure = unlessStored(formalOf(key), hasVersion(version, remarks));
  return {
    namespace: key.namespaceId,
    isWide: true,
    /** @returns {import("../../lib/api.js").Call} */
    request: () => ({
      method: "POST",
      path: configPath,
      form,
      headers: { casMd5 },
      secrets: isSecret ? secretFields : [],
    }),
    musterctl: () => (put ? { ...put, input: content } : undefined),
    /** @param {import("../../lib/api.js").Call} request */
    perform: (request) => checkRule().then(() => callGuarded(request).catch(onFailure)),
    onFailure,
    asChange: asChangeOf(key, replaced, version, remarks),
    success: t("Published."),
  };
}

/**
 * @param {Element} form
 * @param {Record<string, string>} values by the names of its fields
 */
export function setValues(form, values) {
  for (const [name, value] of Object.entries(values)) {
    const control = /** @type {HTMLInputElement | null} */ (form.querySelector(`[name=${name}]`));
    if (
      control instanceof HTMLSelectElement &&
      ![...control.options].some((one) => one.value === value)
    )
      control.add(new Option(value, value));
    if (control && control.value !== value) control.value = value;
  }
}
