// The actions on keys. Every write names the version that it expects (`cas`).
import { actionButton, destructive, openAction, requestButton } from "../../lib/action.js";
import { call, nullIfMissing } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { button, h, primary } from "../../lib/dom.js";
import { field } from "../../lib/form.js";
import { afterReveal } from "../../lib/masks.js";
import { gate } from "../../lib/permissions.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";
import {
  configOf,
  folderHref,
  folderOf,
  isReachable,
  keyHref,
  pathOf,
  ruleFor,
  targetOf,
} from "./names.js";
import { bytesOf, guessType, textOf } from "./values.js";

/**
 * @typedef {object} Entry
 * @property {string} Key
 * @property {string | null} Value in base64
 * @property {number | string} Flags large values as a string
 * @property {string} [Session] the lock holder
 * @property {number} ModifyIndex
 */

/**
 * @param {"PUT" | "DELETE"} method
 * @param {string} key
 * @returns {import("../../lib/permissions.js").Need}
 */
const needFor = (method, key) => ({ method, path: pathOf(key), acl: ruleFor(key) });

/** @returns {import("../../lib/form.js").Field} */
const formatField = () => ({
  name: "format",
  label: t("Syntax"),
  options: [
    ["", t("Detect automatically")],
    ["text", t("Plain text")],
    ["json", "JSON"],
    ["yaml", "YAML"],
  ],
});

/** @param {Pick<Entry, "Value" | "Flags" | "ModifyIndex">} entry */
function versionOf({ Value, Flags, ModifyIndex }) {
  const content = textOf(bytesOf(Value));
  if (content === null) throw new Error(t("This value is binary. Download it to view it."));
  // A write without flags clears them.
  return { content, query: { cas: ModifyIndex, flags: Flags || null } };
}

const absent = versionOf({ Value: null, Flags: 0, ModifyIndex: 0 });

/**
 * A key that is a config belongs to a Nacos namespace.
 * @param {string} key
 */
const spaceOf = (key) => configOf(key)?.[0];

/** @param {string} begun the key's prefix */
export function createButton(begun) {
  const action = () =>
    textAction({
      title: t("New key"),
      confirm: t("Create"),
      namespace: spaceOf(begun),
      fields: [{ name: "key", label: t("Name"), value: begun, required: true }, formatField()],
      label: t("Value"),
      format: (content, { key, format }) => format || guessType(key, content),
      base: absent,
      request(body, { query }, { key }) {
        if (!key || !isReachable(key))
          throw new Error(t("A segment of a key name cannot be empty, a dot or two dots."));
        const namespace = spaceOf(begun);
        if (namespace && spaceOf(key) !== namespace)
          throw new Error(t("The key must be in the namespace {namespace}.", { namespace }));
        // The dialog would not say which namespace it changes.
        if (!namespace && spaceOf(key))
          throw new Error(t("This key is a config. Create it in the folder of its namespace."));
        return { method: "PUT", path: pathOf(key), query, body };
      },
      async perform(request) {
        if ((await call(request)) !== true) throw new Error(t("This key already exists."));
      },
      success: t("The key was created."),
      onDone: (_, { key }) => location.assign(keyHref(key)),
    });
  return actionButton(t("New key"), needFor("PUT", begun), action, primary);
}

/**
 * @param {string} key
 * @param {Entry} entry
 */
function editing(key, entry) {
  const target = targetOf(key);
  /** @type {ReturnType<typeof textAction>} */
  const action = textAction({
    title: t("Edit {name}", { name: key }),
    confirm: t("Save"),
    namespace: spaceOf(key),
    about: [
      entry.Session && paragraph(t("A session holds the lock on this key and will keep it.")),
      h("div", { class: "filters" }, field(formatField())),
    ],
    label: t("Value"),
    format: (content, { format }) => format || guessType(key, content),
    base: versionOf(entry),
    absent,
    load: () => call({ path: pathOf(key) }).then(([found]) => versionOf(found), nullIfMissing),
    request: (body, { query }) => ({ method: "PUT", path: pathOf(key), query, body }),
    asChange: () => !!target && { target, request: { content: action.editor.value } },
    success: t("The key was saved."),
  });
  return action;
}

/**
 * @param {string} key
 * @param {() => Entry} current
 */
export function editButton(key, current) {
  const open = () => {
    const entry = current();
    const covered = { target: targetOf(key), texts: [versionOf(entry).content] };
    return afterReveal(key, covered, () => openAction(editing(key, entry)));
  };
  return gate(button(t("Edit"), open), needFor("PUT", key));
}

/**
 * @param {string} key
 * @param {() => Entry} current
 */
export const deleteButton = (key, current) =>
  actionButton(t("Delete key"), needFor("DELETE", key), () => {
    const { ModifyIndex: cas, Session } = current();
    return {
      title: t("Delete {name}", { name: key }),
      ...destructive(),
      namespace: spaceOf(key),
      about: Session && paragraph(t("A session holds the lock on this key and will lose it.")),
      request: () => ({ method: "DELETE", path: pathOf(key), query: { cas } }),
      success: t("The key was deleted."),
      onDone: () => location.assign(folderHref(folderOf(key))),
    };
  });

/** @param {string} folder must not be the root */
export function deleteFolderButton(folder) {
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "DELETE", path: pathOf(folder), query: { recurse: true } };
  const need = { ...request, acl: ruleFor(folder, "write-prefix") };
  return requestButton(t("Delete folder"), need, () => ({
    title: t("Delete {name}", { name: folder }),
    namespace: spaceOf(folder),
    ...destructive(),
    about: paragraph(
      t(
        "All keys in this folder and its subfolders are deleted, including those hidden by the search.",
      ),
    ),
    success: t("The folder was deleted."),
    onDone: () => location.assign(folderHref(folderOf(folder))),
  }));
}
