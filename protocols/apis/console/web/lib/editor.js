// The text editor. CodeMirror is loaded only when a page shows one, or a diff.
import { notice } from "./blocks.js";
import { fill } from "./dom.js";
import { useSheet } from "./styles.js";
import { t, useWords } from "./words.js";

export async function loadEditor() {
  const [module] = await Promise.all([
    import("../editor/index.js"),
    useSheet("editor/style.css"),
    useWords("editor"),
  ]);
  return module;
}

/**
 * Loads the editor's code for an element. Returns null if that fails, which
 * the element then says, or if it has left the page.
 * @param {HTMLElement} element
 */
export async function loadEditorFor(element) {
  try {
    const module = await loadEditor();
    return element.isConnected ? module : null;
  } catch {
    fill(element, notice(t("The editor could not be loaded. Reload the page."), "bad"));
    return null;
  }
}

/** It has a `name` and a `value`, and fires `input`, like other form controls. */
export class Editor extends HTMLElement {
  name = "";
  #label;
  /** The text that is not a draft. */
  defaultValue;
  /** The text while there is no buffer. */
  #value;
  #options = { format: "text", isReadOnly: false };
  /** @type {import("../editor/buffer.js").Buffer | null} */
  #buffer = null;
  #ready = Promise.resolve();

  /** @param {string} label */
  constructor(label, value = "") {
    super();
    this.#label = label;
    this.defaultValue = this.#value = value;
  }

  connectedCallback() {
    this.#ready = loadEditorFor(this).then((module) => {
      if (!module || this.#buffer) return;
      this.#buffer = new module.Buffer(this, this.#label, this.#value);
      this.#buffer.configure(this.#options);
      if (this.autofocus && document.activeElement?.matches("button[autofocus]")) this.focus();
    });
  }

  disconnectedCallback() {
    if (this.isConnected) return;
    this.#value = this.value;
    this.#buffer?.view.destroy();
    this.#buffer = null;
  }

  /** Has the line endings and byte order mark of the text that was last set. */
  get value() {
    return this.#buffer?.content ?? this.#value;
  }

  set value(value) {
    this.#value = value;
    if (this.#buffer) this.#buffer.content = value;
  }

  get isEdited() {
    return this.value !== this.defaultValue;
  }

  /** @param {{format?: string, isReadOnly?: boolean}} changes */
  configure(changes) {
    const options = { ...this.#options, ...changes };
    if (JSON.stringify(options) !== JSON.stringify(this.#options)) this.#buffer?.configure(options);
    this.#options = options;
    return this;
  }

  focus() {
    this.#ready.then(() => this.#buffer?.view.focus());
  }

  /** @param {{line?: number, cause?: string}} error without a line, the marker is removed */
  markError(error) {
    this.#ready.then(() => this.#buffer?.markError(error));
  }

  /** @param {number} line */
  goTo(line) {
    this.#buffer?.goTo(line);
  }
}
customElements.define("text-editor", Editor);
