// The text, undo history, keys and toolbar of one editor.
import { inRow } from "../lib/blocks.js";
import { button, fill, h } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { appearance, languageOf } from "./appearance.js";
import * as cm from "./libraries.js";
import { asOriginal, forTyping } from "./line_ends.js";
import { changesOf } from "./lines.js";

/** After Escape, Tab moves the focus for this long, unless another key comes first. */
const tabLeavesMs = 60000;

/**
 * New lines are indented like the first indented one. YAML forbids tabs.
 * @param {string} text
 * @param {string} format
 */
function indentOf(text, format) {
  const first = /^(\t| {2,4})\S/m.exec(text)?.[1];
  return !first || (first === "\t" && format === "yaml") ? "  " : first;
}

/** The search panel would read the `\n` of `D:\nginx` as a line break. */
const literalSearch = cm.EditorState.transactionExtender.of(({ effects }) => {
  const query = effects.find((effect) => effect.is(cm.setSearchQuery))?.value;
  if (!query || query.regexp) return null;
  return { effects: cm.setSearchQuery.of(new cm.SearchQuery({ ...query, literal: true })) };
});

export class Buffer {
  #options = new cm.Compartment();
  #fullScreen = button(t("Full screen"), () => this.#expand(!this.#element.matches(".full")), {
    "aria-pressed": "false",
  });
  #hint = h("small", {}, t("Tab indents. To leave the editor, press Escape and then Tab."));
  #format = "text";
  #element;
  #original;
  /** @type {string | undefined} cached, because restoring line endings can need a diff */
  #content;
  view;

  /**
   * @param {HTMLElement} element gets an `input` event after each edit by the user
   * @param {string} label
   * @param {string} content
   */
  constructor(element, label, content) {
    this.#element = element;
    this.#original = content;
    const escape = { key: "Escape", run: () => this.#escape() };
    const tab = {
      key: "Tab",
      run: () => this.#indents() && cm.indentMore(this.view),
      shift: () => this.#indents() && cm.indentLess(this.view),
    };
    const extensions = [
      cm.lintGutter(),
      cm.lineNumbers(),
      appearance(label),
      cm.foldGutter(),
      cm.history(),
      cm.drawSelection(),
      cm.bracketMatching(),
      cm.search({ top: true, literal: true }),
      literalSearch,
      cm.EditorState.allowMultipleSelections.of(true),
      cm.keymap.of([
        ...cm.searchKeymap,
        escape,
        tab,
        ...cm.defaultKeymap,
        ...cm.historyKeymap,
        ...cm.foldKeymap,
      ]),
      cm.EditorView.updateListener.of(({ docChanged, transactions }) => {
        this.#hint.hidden = !this.#indents();
        if (!docChanged || transactions.some((change) => change.annotation(cm.Transaction.remote)))
          return;
        this.#content = undefined;
        element.dispatchEvent(new Event("input", { bubbles: true }));
      }),
      this.#options.of([]),
    ];
    this.view = new cm.EditorView({ doc: forTyping(content), extensions });
    // The browser's own event comes before the text has changed, or from the search.
    this.view.dom.addEventListener("input", (event) => event.stopPropagation());
    this.view.dom.addEventListener("pointerdown", () => this.view.setTabFocusMode(false));
    const find = button(t("Find and replace"), () => cm.openSearchPanel(this.view));
    const toolbar = inRow(this.#hint, find, this.#fullScreen);
    element.onkeydown = (event) => {
      if (event.key === "Escape" && !event.defaultPrevented && this.#escape())
        event.preventDefault();
    };
    fill(element, this.view.dom, toolbar);
  }

  get content() {
    return (this.#content ??= asOriginal(this.#original, this.view.state.doc.toString()));
  }

  /** The cursor stays, and undo does not revert what someone else has written. */
  set content(content) {
    this.#original = this.#content = content;
    this.view.dispatch({
      changes: changesOf(this.view.state.doc.toString(), forTyping(content)),
      annotations: [cm.Transaction.remote.of(true), cm.Transaction.addToHistory.of(false)],
    });
  }

  /** @param {{format: string, isReadOnly: boolean}} options */
  configure({ format, isReadOnly }) {
    const indent = cm.indentUnit.of(indentOf(this.#original, format));
    const options = [languageOf(format), indent, cm.EditorState.readOnly.of(isReadOnly)];
    this.#format = format;
    this.view.dispatch({ effects: this.#options.reconfigure(options) });
  }

  /** @param {{line?: number, cause?: string}} error without a line, the marker is removed */
  markError({ line, cause = "" }) {
    const { from, to } = this.#line(line || 1);
    this.view.dispatch(
      cm.setDiagnostics(
        this.view.state,
        line ? [{ from, to, severity: "error", message: cause }] : [],
      ),
    );
  }

  /** @param {number} line */
  goTo(line) {
    const anchor = this.#line(line).from;
    this.view.focus();
    this.view.dispatch({
      selection: { anchor },
      effects: cm.EditorView.scrollIntoView(anchor, { y: "center" }),
    });
  }

  /** @param {number} number parsers can name the line after the last */
  #line(number) {
    const { doc } = this.view.state;
    return doc.line(Math.min(number, doc.lines));
  }

  /** A single value is filled in like a form field, where Tab must not add spaces. */
  #indents() {
    const { readOnly, doc } = this.view.state;
    return !readOnly && (this.#format !== "text" || doc.lines > 1);
  }

  /** @param {boolean} isFull */
  #expand(isFull) {
    this.#fullScreen.ariaPressed = `${this.#element.classList.toggle("full", isFull)}`;
    this.view.focus();
  }

  /** Returns whether the key is used here. Otherwise, it closes a dialog. */
  #escape() {
    const wasFull = this.#element.matches(".full");
    if (wasFull) this.#expand(false);
    else this.view.setTabFocusMode(tabLeavesMs);
    return wasFull || (this.view.hasFocus && !this.view.state.readOnly);
  }
}
