// The results below the header's search box. It follows the ARIA combobox
// pattern: the focus stays in the box while the arrow keys select a result.
import { paragraph } from "../../lib/blocks.js";
import { debounce, fill, h, text } from "../../lib/dom.js";
import { spaceTag } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { find } from "./find.js";

class Results {
  #list = h("div", { id: "search-results", role: "listbox", "aria-label": t("Search results") });
  #status = h("div", { role: "status", class: "dim" });
  #panel = h("div", { class: "results", hidden: true }, this.#list, this.#status);
  /** @type {HTMLAnchorElement[]} */
  #options = [];
  #selected = 0;
  #until = new AbortController();
  #searchSoon = debounce(200, () => this.#search());
  #input;

  /**
   * @param {HTMLElement} box
   * @param {HTMLInputElement} input
   */
  constructor(box, input) {
    this.#input = input;
    box.append(this.#panel);
    input.setAttribute("aria-controls", this.#list.id);
    input.addEventListener("input", () => this.restart());
    input.addEventListener("focus", () => this.restart());
    input.addEventListener("click", () => this.#panel.hidden && this.restart());
    input.addEventListener("blur", () => this.#reset(false));
    input.addEventListener("keydown", (event) => this.#pressed(event));
    // Keep the focus in the box, or the panel would close before the click.
    this.#panel.addEventListener("mousedown", (event) => event.preventDefault());
    this.#list.addEventListener("click", () => input.blur());
  }

  restart() {
    this.#reset(this.#input.value.trim() !== "" && this.#input === document.activeElement);
    fill(this.#status, paragraph(t("Searching…")));
    this.#searchSoon();
  }

  /**
   * Drops the results, so that Enter never opens one of an earlier search.
   * @param {boolean} isOpen
   */
  #reset(isOpen) {
    this.#until.abort();
    this.#panel.hidden = !isOpen;
    this.#show([]);
  }

  async #search() {
    if (this.#panel.hidden) return;
    const { signal } = (this.#until = new AbortController());
    const { sections, notes } = await find(this.#input.value.trim(), signal);
    if (signal.aborted) return;
    this.#show(sections);
    if (sections.length === 0) notes.unshift(t("Nothing was found."));
    fill(
      this.#status,
      notes.map((note) => paragraph(note)),
    );
  }

  /** @param {import("./find.js").Section[]} sections */
  #show(sections) {
    this.#options = [];
    /** @param {import("./find.js").Hit} hit */
    const option = ({ name, href, detail, namespace }) => {
      const id = `search-result-${this.#options.length}`;
      const place =
        detail && h("small", {}, text(detail), namespace && [" · ", spaceTag(namespace)]);
      const link = h("a", { id, href, role: "option", tabindex: -1 }, text(name), " ", place);
      this.#options.push(link);
      return link;
    };
    const groups = sections.map(({ title, hits }) =>
      h(
        "div",
        { role: "group", "aria-label": title },
        h("p", { class: "caption", "aria-hidden": "true" }, title),
        hits.map(option),
      ),
    );
    fill(this.#list, groups).hidden = groups.length === 0;
    this.#input.ariaExpanded = String(groups.length > 0);
    this.#select(0);
  }

  /** @param {number} at wraps around */
  #select(at) {
    const option = this.#options.at(at % this.#options.length);
    this.#selected = option ? this.#options.indexOf(option) : 0;
    for (const one of this.#options) one.ariaSelected = String(one === option);
    if (option) this.#input.setAttribute("aria-activedescendant", option.id);
    else this.#input.removeAttribute("aria-activedescendant");
    option?.scrollIntoView({ block: "nearest" });
  }

  /** @param {KeyboardEvent} event */
  #pressed(event) {
    // An input method for Chinese uses the same keys.
    if (event.isComposing) return;
    if (event.key === "Escape") this.#reset(false);
    else if (!["ArrowDown", "ArrowUp", "Enter"].includes(event.key)) return;
    else if (this.#panel.hidden) this.restart();
    else if (event.key === "Enter") this.#options[this.#selected]?.click();
    else this.#select(this.#selected + (event.key === "ArrowDown" ? 1 : -1));
    event.preventDefault();
  }
}

/**
 * @param {HTMLElement} box
 * @param {HTMLInputElement} input may already have text
 */
export const attachSearch = (box, input) => new Results(box, input).restart();
