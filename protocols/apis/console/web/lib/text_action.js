// The dialog that edits a text: the editor, its syntax check, the diff, and the
// merge with what others have saved in the meantime.
import { Caution, notApplied, sameContent } from "./action.js";
import { call, messageOf } from "./api.js";
import { needsChange } from "./changes.js";
import { differences } from "./diff_view.js";
import { debounce, fill, h } from "./dom.js";
import { Editor } from "./editor.js";
import { checkboxField, field, valuesOf } from "./form.js";
import { mergeInto } from "./merge.js";
import { checkSyntax, syntaxStatus } from "./syntax.js";
import { t } from "./words.js";

/** @import { Action, Entered } from "./action.js" */
/** @import { Call } from "./api.js" */

/**
 * @template Base
 * @typedef {object} TextEdit
 * @property {string} label
 * @property {string | ((content: string, entered: Entered) => string)} [format]
 * @property {string} [hint]
 * @property {boolean} [isStrict] text with a syntax error cannot be saved
 * @property {Base} base the version that is edited
 * @property {string} [content] the editor's first text, if it is not that of `base`
 * @property {() => Promise<Base | null>} [load] reads the current version; null if it was deleted
 * @property {(content: string) => unknown} [parse] for comparing texts that the server reformats
 * @property {Base} [absent] the base for creating it again after a deletion
 * @property {(content: string) => Promise<import("./syntax.js").Verdict>} [check]
 * @property {(content: string, base: Base, entered: Entered) => Call} request
 *   should be conditional on `base`
 * @property {(content: string, base: Base, entered: Entered) => import("./commands.js").Command | undefined} [musterctl]
 * @property {(request: Call, content: string, base: Base, entered: Entered) => Promise<any>} [perform]
 */

/** @param {unknown} data */
const sortedJson = (data) =>
  JSON.stringify(data, (_, value) =>
    value && typeof value === "object" && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

/** @template {{content: string}} Base */
class TextDraft {
  #edit;
  #format = "text";
  #status;
  /** @type {string | undefined} the text of a failed save, which may have been applied */
  #sent;
  #diff = h("div");
  #anyway = field(checkboxField("anyway", t("Save despite the error")));
  #compareSoon = debounce(200, () => this.#compare());

  /** @param {TextEdit<Base>} edit */
  constructor(edit) {
    this.#edit = edit;
    this.base = edit.base;
    this.editor = new Editor(edit.label, edit.content ?? edit.base.content);
    this.editor.autofocus = this.#anyway.hidden = true;
    this.editor.addEventListener("input", this.#compareSoon);
    this.#status = syntaxStatus(this.editor, async (content) => {
      const verdict = await (edit.check?.(content) ?? checkSyntax(this.#format, content));
      this.#anyway.hidden = verdict.valid !== false || edit.isStrict === true;
      return verdict;
    });
    const pane = (/** @type {string} */ title, /** @type {Element} */ content) =>
      h("div", { class: "field" }, h("span", { class: "dim" }, title), content);
    this.element = h(
      "div",
      { class: "stack tight" },
      h(
        "div",
        { class: "panes" },
        pane(edit.label, this.editor),
        pane(t("Your changes"), this.#diff),
      ),
      edit.hint && h("small", {}, edit.hint),
      this.#status.element,
      this.#anyway,
    );
    this.#status.checkSoon();
    this.#compare();
  }

  /** @param {Entered} entered */
  followFormat(entered) {
    const { format: given = "text" } = this.#edit;
    const format = typeof given === "string" ? given : given(this.editor.value, entered);
    if (format === this.#format) return;
    this.#format = format;
    this.editor.configure({ format });
    this.#status.checkSoon();
  }

  #compare() {
    fill(this.#diff, differences(this.base.content, this.editor.value, this.#format));
  }

  /** @type {(stored: string, typed: string) => boolean} */
  #isSame(stored, typed) {
    const { parse = String } = this.#edit;
    try {
      return sortedJson(parse(stored)) === sortedJson(parse(typed));
    } catch {
      return false;
    }
  }

  /**
   * Moves the draft onto the current version. Returns what the user must know
   * before saving, or throws a `Caution` if that version is the draft.
   */
  async #rebase() {
    const { load, absent } = this.#edit;
    const current = load ? await load() : this.base;
    if (current ? current.content === this.base.content : this.base === absent) {
      this.base = current ?? this.base;
      return "";
    }
    const sent = this.#sent;
    this.#sent = undefined;
    const isSaved = current && this.#isSame(current.content, this.editor.value);
    if (isSaved || (current && sent !== undefined && this.#isSame(current.content, sent))) {
      // This takes the server's formatting, and lets the dialog close without a question.
      if (isSaved) await mergeInto(this.editor, this.editor.value, current.content);
      this.base = current;
      this.editor.dispatchEvent(new Event("input", { bubbles: true }));
      if (isSaved) throw sameContent();
      return "";
    }
    if (current && !(await mergeInto(this.editor, this.base.content, current.content)))
      return t("Someone else has changed the same lines. Confirm again to resolve the conflicts.");
    this.base = current ?? absent ?? this.base;
    this.#compare();
    this.editor.dispatchEvent(new Event("input", { bubbles: true }));
    if (current)
      return t("Someone else's changes were merged into your text. Review it and confirm again.");
    return absent
      ? t("Someone else has deleted this. Confirm again to create it with your text.")
      : t("Someone else has deleted this. Copy your text before you close the dialog.");
  }

  /** @param {Entered} entered */
  async save(entered) {
    const notice = await this.#rebase();
    if (notice) throw new Error(notice);
    if ((await this.#status.checkNow()).valid === false && valuesOf(this.#anyway).anyway !== "true")
      throw new Error(t("The text was not saved, because it has a syntax error."));
    const content = this.editor.value;
    const request = this.#edit.request(content, this.base, entered);
    try {
      const data = await (this.#edit.perform?.(request, content, this.base, entered) ??
        call(request));
      if (data === false) throw notApplied();
      return data;
    } catch (error) {
      if (needsChange(error)) throw error;
      this.#sent = content;
      const outcome = await this.#rebase().catch((cause) => {
        if (cause instanceof Caution) throw cause;
        return "";
      });
      throw new Error(`${messageOf(error)} ${outcome}`.trim());
    }
  }
}

/**
 * @template {{content: string}} Base
 * @param {TextEdit<Base> & Omit<Action, "request" | "musterctl" | "perform">} edit
 * @returns {Action & {editor: Editor}}
 */
export function textAction(edit) {
  const draft = new TextDraft(edit);
  const { editor } = draft;
  return {
    ...edit,
    editor,
    isWide: true,
    belowFields: draft.element,
    onInput: (entered) => draft.followFormat(entered),
    request: (entered) => edit.request(editor.value, draft.base, entered),
    musterctl: (entered) => edit.musterctl?.(editor.value, draft.base, entered),
    perform(_, entered) {
      // What is typed during the save would be lost when the dialog closes.
      editor.configure({ isReadOnly: true });
      return draft.save(entered).finally(() => editor.configure({ isReadOnly: false }));
    },
  };
}
