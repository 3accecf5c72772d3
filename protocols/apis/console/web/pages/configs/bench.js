// The editing area: the editor, the server's syntax check, and the covers for
// encrypted and masked content.
import { inform } from "../../lib/action.js";
import { warningNotice } from "../../lib/blocks.js";
import { button, fill, h, toast } from "../../lib/dom.js";
import { Editor } from "../../lib/editor.js";
import { afterReveal, maskCover } from "../../lib/masks.js";
import { mergeInto } from "../../lib/merge.js";
import { checkSyntax, noticeOf, syntaxStatus } from "../../lib/syntax.js";
import { t } from "../../lib/words.js";
import { changes, veil } from "./changes.js";
import { isEncrypted, targetOf } from "./names.js";

/** @import { Config } from "./names.js" */
/** @typedef {{key: import("./names.js").Key, type: string, isEncrypted: boolean}} Subject */

export class Bench {
  #editor = new Editor(t("Content"));
  #place = h("div");
  // An error message may quote the content, so encrypted content is not checked.
  #status = syntaxStatus(this.#editor, async (content) =>
    this.#subject && !this.#subject.isEncrypted
      ? checkSyntax(this.#subject.type, content, this.#subject.key)
      : {},
  );
  #cover = maskCover(() => {
    this.#status.checkSoon();
    return h("div", { class: "stack tight" }, this.#place, this.#status.element);
  });
  element = h("div", { class: "bench" }, this.#cover.element);
  /** The content without the user's edits, which need no mask. */
  #stored = "";
  #isEditable = true;
  /** @type {Subject | null} */
  #subject = null;
  #isRevealed = false;

  constructor() {
    // Never hide content while the user is typing it.
    this.#editor.addEventListener("input", () => (this.#isRevealed = true));
  }

  get content() {
    return this.#editor.value;
  }

  set content(content) {
    this.#editor.value = this.#stored = content;
    this.#status.checkSoon();
  }

  /** @param {boolean} isAllowed */
  allowTyping(isAllowed) {
    this.#isEditable = isAllowed;
    this.#editor.configure({ isReadOnly: !isAllowed });
  }

  /** @param {Subject} subject */
  about(subject) {
    if (JSON.stringify(subject) !== JSON.stringify(this.#subject)) this.#status.checkSoon();
    this.#subject = subject;
    this.#editor.configure({ format: subject.isEncrypted ? "text" : subject.type });
    const reveal = () => {
      this.#isRevealed = true;
      fill(this.#place, this.#editor);
      this.#editor.focus();
    };
    const isHidden = subject.isEncrypted && !this.#isRevealed && this.content !== "";
    if (!this.#place.firstChild || isHidden === this.#place.contains(this.#editor))
      fill(this.#place, isHidden ? veil(reveal) : this.#editor);
    this.#cover.show({
      target: subject.isEncrypted ? undefined : targetOf(subject.key),
      texts: [this.#stored],
      type: subject.type,
      isEditable: this.#isEditable,
    });
  }

  /**
   * The notice that someone else has replaced the draft's base version.
   * @param {import("./names.js").Key} key
   * @param {Config | null} base
   * @param {Config | null} current
   * @param {() => void} onRebased the draft is now based on `current`
   */
  conflictNotice(key, base, current, onRebased) {
    const compare = () => {
      const title = t("Version you started from → current version");
      inform(t("Their change"), changes(key, title, base, current)).classList.add("wide");
    };
    const merge = async () => {
      if (!(await mergeInto(this.#editor, base?.content ?? "", current?.content ?? ""))) return;
      toast(t("Their change was merged into your draft."));
      this.#status.checkSoon();
      this.#editor.focus();
      onRebased();
    };
    const covered = { target: targetOf(key), texts: [current?.content ?? ""], type: current?.type };
    const words = current
      ? t("Someone else published different content while you were editing.")
      : t("Someone else deleted this config while you were editing.");
    return h(
      "div",
      { class: "notice warn row" },
      h("span", {}, words),
      button(t("Their change"), compare),
      // Merged ciphertext could not be decrypted.
      current && !isEncrypted(key, base, current)
        ? button(t("Merge into my draft"), () => afterReveal(t("Their change"), covered, merge))
        : button(t("Continue with my draft"), onRebased),
    );
  }

  /**
   * The result for the publish dialog. A syntax error can be overridden,
   * because templates have them.
   */
  async judgement() {
    if (!this.content.trim()) throw new Error(t("The content must not be empty."));
    const verdict = await this.#status.checkNow();
    const asTyped = t("The server does not encrypt this content. It is stored exactly as entered.");
    const syntaxNotice = this.#subject?.isEncrypted ? warningNotice(asTyped) : noticeOf(verdict);
    const isDangerous = verdict.valid === false || !!verdict.line;
    return { syntaxNotice, isDangerous, confirm: isDangerous ? t("Publish anyway") : t("Publish") };
  }
}
