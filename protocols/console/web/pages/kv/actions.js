// The actions on keys. Every write names the version that it expects (`cas`).
import { actionButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { h } from "../../lib/dom.js";
import { field, valuesOf } from "../../lib/form.js";
import { t } from "../../lib/words.js";
import { configOf, folderHref, folderOf, isReachable, keyHref, pathOf, ruleFor } from "./names.js";
import { bytesOf, textOf, valueEditor } from "./values.js";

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
 * @returns {import("../../lib/rights.js").Need}
 */
const needFor = (method, key) => ({ method, path: pathOf(key), acl: ruleFor(key) });

/**
 * Consul responds with `false` if the version does not match.
 * @param {ReturnType<typeof valueEditor>} editor
 * @param {string} meaning
 */
const save =
  (editor, meaning) => async (/** @type {import("../../lib/api.js").Call} */ request) => {
    await editor.approve();
    if ((await call(request)) !== true) throw new Error(meaning);
  };

/**
 * A key that is a config belongs to a Nacos namespace.
 * @param {string} key
 */
const spaceOf = (key) => configOf(key)?.[0];

/** @param {string} begun the key's prefix */
export function createButton(begun) {
  /** @returns {import("../../lib/action.js").Action} */
  const action = () => {
    const name = field({
      name: "key",
      label: t("Name"),
      value: begun,
      required: true,
      attributes: { autofocus: true },
    });
    const editor = valueEditor("", () => valuesOf(name).key);
    name.addEventListener("input", editor.review);
    return {
      title: t("New key"),
      confirm: t("Create"),
      namespace: spaceOf(begun),
      isWide: true,
      about: [name, editor.element],
      request({ key }) {
        if (!key || !isReachable(key))
          throw new Error(t("A segment of a key name cannot be empty, a dot or two dots."));
        const namespace = spaceOf(begun);
        if (namespace && spaceOf(key) !== namespace)
          throw new Error(t("The key must be in the namespace {namespace}.", { namespace }));
        return { method: "PUT", path: pathOf(key), query: { cas: 0 }, body: editor.content() };
      },
      perform: save(editor, t("This key already exists.")),
      success: t("The key was created."),
      onDone: (_, { key }) => location.assign(keyHref(key)),
    };
  };
  return actionButton(t("New key"), needFor("PUT", begun), action, { class: "primary" });
}

/**
 * @param {string} key
 * @param {() => Entry} current
 */
export const editButton = (key, current) =>
  actionButton(t("Edit"), needFor("PUT", key), () => {
    const entry = current();
    const editor = valueEditor(textOf(bytesOf(entry.Value)) ?? "", () => key);
    return {
      title: t("Edit {name}", { name: key }),
      confirm: t("Save"),
      isWide: true,
      namespace: spaceOf(key),
      about: [
        entry.Session && h("p", {}, t("A session holds the lock on this key and will keep it.")),
        editor.element,
      ],
      request: () => ({
        method: "PUT",
        path: pathOf(key),
        // A write without flags clears them.
        query: { cas: entry.ModifyIndex, flags: entry.Flags || null },
        body: editor.content(),
      }),
      perform: save(
        editor,
        t("Someone else has changed this key. Copy your edits, then open the key again."),
      ),
      success: t("The key was saved."),
    };
  });

/**
 * @param {string} key
 * @param {() => Entry} current
 */
export const deleteButton = (key, current) =>
  actionButton(t("Delete key"), needFor("DELETE", key), () => {
    const { ModifyIndex: cas, Session } = current();
    return {
      title: t("Delete {name}", { name: key }),
      confirm: t("Delete"),
      namespace: spaceOf(key),
      isDangerous: true,
      about: Session && h("p", {}, t("A session holds the lock on this key and will lose it.")),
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
  return actionButton(t("Delete folder"), need, () => ({
    title: t("Delete {name}", { name: folder }),
    confirm: t("Delete"),
    isDangerous: true,
    about: h(
      "p",
      {},
      t(
        "All keys in this folder and its subfolders are deleted, including those hidden by the search.",
      ),
    ),
    request: () => request,
    success: t("The folder was deleted."),
    onDone: () => location.assign(folderHref(folderOf(folder))),
  }));
}
