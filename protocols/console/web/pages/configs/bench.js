// The editing area: the editor, the server's syntax check, and the cover for
// encrypted content.
import { call, messageOf } from "../../lib/api.js";
import { button, debounce, fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { veil } from "./changes.js";
import { Editor } from "./editor.js";
import { configPath } from "./names.js";

/** @typedef {{key: import("./names.js").Key, type: string, isEncrypted: boolean}} Subject */
/** @typedef {{valid?: boolean, line?: number, cause?: string, problem?: string}} Verdict */

const checkedTypes = ["json", "yaml", "xml", "toml", "properties"];

/** @param {Verdict} verdict */
function noticeOf({ valid, line, cause = "", problem }) {
  if (problem)
    return h(
      "p",
      { class: "notice warn" },
      t("The syntax was not checked: {problem}", { problem }),
    );
  if (valid === undefined) return null;
  if (valid) return h("p", { class: "notice good" }, t("The syntax is valid."));
  const words = line
    ? t("Syntax error in line {line}: {cause}", { line: String(line), cause })
    : t("Syntax error: {cause}", { cause });
  return h("p", { class: "notice bad row" }, h("span", {}, words));
}

export class Bench {
  #editor = new Editor();
  #place = h("div");
  #verdict = h("div", { role: "status", class: "verdict" });
  element = h("div", { class: "stack tight" }, this.#place, this.#verdict);
  /** @type {Subject | null} */
  #subject = null;
  #isRevealed = false;
  /** @type {{of: string, verdict: Promise<Verdict>} | null} */
  #checked = null;
  #checkSoon = debounce(400, () => this.#showVerdict());

  constructor() {
    this.#editor.area.addEventListener("input", () => {
      // Never hide content while the user is typing it.
      this.#isRevealed = true;
      this.#checkSoon();
    });
  }

  get content() {
    return this.#editor.content;
  }

  set content(content) {
    this.#editor.content = content;
    this.#checkSoon();
  }

  /** @param {boolean} isAllowed */
  allowTyping(isAllowed) {
    this.#editor.area.readOnly = !isAllowed;
  }

  /** @param {Subject} subject */
  about(subject) {
    this.#subject = subject;
    this.#editor.colourAs(subject.isEncrypted ? "text" : subject.type);
    this.#checkSoon();
    const reveal = () => {
      this.#isRevealed = true;
      fill(this.#place, this.#editor.element);
      this.#editor.goTo(1);
    };
    const isHidden = subject.isEncrypted && !this.#isRevealed && this.#editor.area.value !== "";
    if (!this.#place.firstChild || isHidden === this.#place.contains(this.#editor.element))
      fill(this.#place, isHidden ? veil(reveal) : this.#editor.element);
  }

  /** @returns {Promise<Verdict>} */
  async #check() {
    const { content } = this;
    if (!this.#subject || !content.trim()) return {};
    const { key, type, isEncrypted } = this.#subject;
    // An error message may quote the content, so encrypted content is not
    // checked.
    if (isEncrypted || !checkedTypes.includes(type)) return {};
    const form = { ...key, type, content };
    const of = JSON.stringify(form);
    if (this.#checked?.of !== of) {
      const verdict = call({ method: "POST", path: `${configPath}/validate`, form }).catch(
        (why) => {
          this.#checked = null;
          return { problem: messageOf(why) };
        },
      );
      this.#checked = { of, verdict };
    }
    return this.#checked.verdict;
  }

  async #showVerdict() {
    if (!this.element.isConnected) return;
    const asked = [this.#editor.area.value, this.#subject?.type];
    const verdict = await this.#check();
    if (asked[0] !== this.#editor.area.value || asked[1] !== this.#subject?.type) return;
    const { line = 0 } = verdict;
    const notice = noticeOf(verdict);
    if (line) notice?.append(button(t("Go to line"), () => this.#editor.goTo(line)));
    this.#editor.markFault(line);
    if (notice?.textContent !== this.#verdict.textContent) fill(this.#verdict, notice);
  }

  /**
   * The result for the publish dialog. A syntax error can be overridden,
   * because templates have them.
   */
  async judgement() {
    if (!this.content.trim()) throw new Error(t("The content must not be empty."));
    const verdict = await this.#check();
    const asTyped = t("The server does not encrypt this content. It is stored exactly as entered.");
    const notice = this.#subject?.isEncrypted
      ? h("p", { class: "notice warn" }, asTyped)
      : noticeOf(verdict);
    const isDangerous = verdict.valid === false;
    return { notice, isDangerous, confirm: isDangerous ? t("Publish anyway") : t("Publish") };
  }
}
