// The dialogs that change the items of a namespace or its gray branch.
import { destructive } from "../../lib/action.js";
import { Refusal, call, messageOf } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { h } from "../../lib/dom.js";
import { duplicateKey } from "../../lib/duplicates.js";
import { field } from "../../lib/form.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";
import { diffOf, reviewedChange } from "./changes.js";
import { commitsAt } from "./history.js";
import { operator, pathAt, whereOf, write } from "./place.js";
import { LineError, formatOf, lineText, parseText } from "./text.js";

/** @import { Snapshot } from "./details.js" */

/** The item type that Apollo's portal calls JSON. */
const jsonType = 3;

/** @param {Snapshot} snapshot */
const saving = ({ place, isGray }) => ({
  ...whereOf(place, isGray),
  confirm: t("Save"),
  about: paragraph(t("Clients do not see changes until you publish them.")),
  success: t("Saved, not yet published."),
});

/**
 * A usual key stays readable in commands and in the audit log.
 * @param {string} key
 */
function itemPath(key) {
  if (/^\w[\w.-]*$/.test(key)) return ["items", key];
  const base64 = btoa(String.fromCharCode(...new TextEncoder().encode(key)));
  return ["encodedItems", base64.replaceAll("+", "-").replaceAll("/", "_")];
}

/** @type {(snapshot: Snapshot, configText: string) => Promise<import("../../lib/syntax.js").Verdict>} */
async function checkFile({ place }, configText) {
  if (formatOf(place.name) === "text") return {};
  try {
    await call(write("POST", pathAt(place, "items", "validation"), { configText }));
    return { valid: true, ...duplicateKey(formatOf(place.name), configText) };
  } catch (error) {
    const fault = error instanceof Refusal && / content: line (\d+): (.*)/s.exec(error.message);
    return fault ? { valid: false, line: +fault[1], cause: fault[2] } : { cause: messageOf(error) };
  }
}

/** @param {Snapshot} snapshot */
export function editAsText(snapshot) {
  const { name } = snapshot.place;
  const format = formatOf(name);
  const isFile = format !== "properties";
  /** @param {Snapshot} state */
  const fileOf = (state) => state.item("content") ?? only(state.inherited, "content").at(0);
  const isInherited = fileOf(snapshot) && !snapshot.item("content");
  const fileHint = isInherited
    ? t(
        "This starts from the inherited file. Your copy replaces all of it, and does not follow its later changes.",
      )
    : undefined;
  /** @param {Snapshot} state */
  const baseOf = (state) => ({
    state,
    content: isFile ? (fileOf(state)?.value ?? "") : state.items.map(lineText).join("\n"),
  });
  return textAction({
    ...saving(snapshot),
    title: t("Edit {name} as text", { name }),
    label: t("Content"),
    format,
    hint: isFile
      ? fileHint
      : t("Each line is key = value or a # comment. \\n is a line break; \\\\n is the text \\n."),
    base: baseOf(snapshot),
    load: async () => baseOf((snapshot = await snapshot.reload())),
    parse: isFile ? undefined : (content) => parseText(content, snapshot.items).map(lineText),
    async check(content) {
      if (isFile) return checkFile(snapshot, content);
      try {
        parseText(content, snapshot.items);
        return { valid: true };
      } catch (error) {
        if (error instanceof LineError) return error.verdict;
        throw error;
      }
    },
    request: (value, { state }) =>
      state.write("PUT", ["items"], {
        items: isFile ? [{ key: "content", value }] : parseText(value, state.items),
      }),
  });
}

/**
 * Adds the comment's field below the editor, so that the value gets the focus.
 * @param {import("../../lib/action.js").Action} action
 */
function withComment(action, value = "") {
  const comment = field({
    name: "comment",
    label: t("Comment"),
    value,
    attributes: { maxlength: 256 },
  });
  return {
    ...action,
    belowFields: h("div", { class: "item-editor" }, action.belowFields, comment),
  };
}

/** @type {(snapshot: Snapshot, type?: number) => {label: string, format: string}} */
function valueEditor(snapshot, type) {
  const format = formatOf(snapshot.place.name);
  const syntax =
    format === "properties"
      ? { format: type === jsonType ? "json" : "text" }
      : { format, check: (/** @type {string} */ content) => checkFile(snapshot, content) };
  return { label: t("Value"), ...syntax };
}

/**
 * It needs no revision, because the server rejects a key that exists.
 * @type {(snapshot: Snapshot, item: object) => import("../../lib/api.js").Call}
 */
const creation = ({ place, version }, item) =>
  write("POST", pathAt({ ...place, cluster: version.clusterName }, "items"), {
    ...item,
    dataChangeCreatedBy: operator(),
  });

/**
 * @param {Snapshot} snapshot
 * @param {import("./text.js").Line} [inherited] the value to override
 */
export const addItem = (snapshot, inherited) =>
  withComment(
    textAction({
      ...saving(snapshot),
      ...valueEditor(snapshot),
      title: inherited ? t("Override {key}", { key: inherited.key }) : t("Add item"),
      fields: inherited ? [] : [{ name: "key", label: t("Key"), required: true }],
      base: { content: inherited?.value ?? "" },
      request: (value, _, { key, comment }) =>
        creation(snapshot, { key: inherited?.key ?? key.trim(), value, comment }),
    }),
  );

/**
 * @param {Snapshot} snapshot
 * @param {import("./details.js").Item} original
 */
export function editItem(snapshot, original) {
  const { key } = original;
  // A text field drops line breaks.
  const firstComment = original.comment?.replace(/[\r\n]+/g, " ");
  let seenComment = original.comment;
  const absent = { state: snapshot, item: original, content: "" };
  const action = textAction({
    ...saving(snapshot),
    ...valueEditor(snapshot, original.type),
    title: t("Edit {key}", { key }),
    base: { ...absent, content: original.value },
    absent,
    async load() {
      const state = await snapshot.reload();
      const item = state.item(key);
      return item ? { state, item, content: item.value } : null;
    },
    request(value, base, entered) {
      const comment = entered.comment === firstComment ? base.item.comment : entered.comment;
      const item = { key, value, comment, type: base.item.type };
      return base === absent
        ? creation(snapshot, item)
        : base.state.write("PUT", itemPath(key), item);
    },
    async perform(request, _, { item: { comment = "" } }, entered) {
      if (entered.comment === firstComment || [seenComment, entered.comment].includes(comment))
        return call(request);
      seenComment = comment;
      throw new Error(
        t("Someone else has changed the comment to “{comment}”. Confirm again to replace it.", {
          comment,
        }),
      );
    },
  });
  return withComment(action, firstComment);
}

/**
 * @template {{key: string}} Entry
 * @param {Entry[]} lines
 * @param {string} key
 */
const only = (lines, key) => lines.filter((line) => line.key === key);

/**
 * The items as they were last published.
 * @param {Snapshot} snapshot
 */
const publishedItems = ({ version }) =>
  version.items
    .filter(({ extendInfo }) => !extendInfo.isNewlyAdded)
    .map(({ key, value, extendInfo }) => ({ key, value: extendInfo.oldValue ?? value }));

/** @type {(snapshot: Snapshot, key: string) => import("../../lib/action.js").Action} */
export const deleteItem = (snapshot, key) =>
  reviewedChange(snapshot, {
    ...saving(snapshot),
    title: t("Delete {key}", { key }),
    ...destructive(),
    diffs: ({ place, items }) => [diffOf(place, only(items, key), [])],
    request: (state) => state.write("DELETE", itemPath(key)),
  });

const revoking = () => ({
  ...destructive(t("Revoke change")),
  about: paragraph(t("This restores what was last published. Clients see no change.")),
  success: t("Restored to the last release."),
});

/**
 * Only the history still has the comment and type of a deleted item.
 * @type {(snapshot: Snapshot, key: string) => Promise<import("./details.js").Item | undefined>}
 */
async function deletedItem({ place, version }, key) {
  const path = commitsAt({ ...place, cluster: version.clusterName });
  const [commit] = await call({ path, query: { key, size: 1 } });
  return commit && only(JSON.parse(commit.changeSets).deleteItems, key)[0];
}

/** @type {(snapshot: Snapshot, key: string) => Promise<import("../../lib/action.js").Action>} */
export async function revokeItem(snapshot, key) {
  const lastSaved = snapshot.item(key) ?? (await deletedItem(snapshot, key));
  return reviewedChange(snapshot, {
    ...revoking(),
    title: t("Revoke the change of {key}", { key }),
    diffs: (state) => [
      diffOf(state.place, only(state.items, key), only(publishedItems(state), key)),
    ],
    request(state) {
      const [published] = only(publishedItems(state), key);
      if (!published) return state.write("DELETE", itemPath(key));
      const { comment, type } = state.item(key) ?? lastSaved ?? {};
      const item = { ...published, comment, type };
      return state.item(key) ? state.write("PUT", itemPath(key), item) : creation(state, item);
    },
  });
}

/** @param {Snapshot} snapshot */
export const revokeAll = (snapshot) =>
  reviewedChange(snapshot, {
    ...revoking(),
    title: t("Revoke all changes"),
    confirm: t("Revoke all changes"),
    diffs: (state) => [diffOf(state.place, state.items, publishedItems(state))],
    request: (state) => state.write("POST", ["items", "revocation"]),
  });
