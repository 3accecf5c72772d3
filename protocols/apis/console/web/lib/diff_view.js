// Shows how two texts differ.
import { notice } from "./blocks.js";
import { loadEditorFor } from "./editor.js";
import { t } from "./words.js";

class DiffView extends HTMLElement {
  #versions;
  /** @type {{destroy(): void} | undefined} */
  #view;

  /** @param {{before: string, after: string, format: string, firstLine: number}} versions */
  constructor(versions) {
    super();
    this.className = "stack tight";
    this.append(t("Loading…"));
    this.#versions = versions;
  }

  async connectedCallback() {
    const module = await loadEditorFor(this);
    this.#view ??= module?.showDiff(this, this.#versions);
  }

  disconnectedCallback() {
    this.#view?.destroy();
    this.#view = undefined;
  }
}
customElements.define("diff-view", DiffView);

/**
 * @param {string} before
 * @param {string} after
 * @returns {HTMLElement}
 */
export const differences = (before, after, format = "text", firstLine = 1) =>
  before === after
    ? notice(t("The contents are the same."))
    : new DiffView({ before, after, format, firstLine });
