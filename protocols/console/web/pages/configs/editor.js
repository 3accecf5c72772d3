// A textarea over a layer with syntax colors. Keys keep their browser behavior,
// so Tab moves the focus.
import { fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { asOriginal, forTyping } from "./line_ends.js";
import { tokensOf } from "./syntax.js";

/** As in style.css. */
const lineHeight = 20;

/** Line numbers and colors are rendered only for the visible lines. */
export class Editor {
  area = h("textarea", {
    "aria-label": t("Content"),
    wrap: "off",
    dir: "ltr",
    spellcheck: "false",
    autocapitalize: "none",
    autocomplete: "off",
  });
  #numbers = h("pre");
  #colours = h("pre");
  element = h(
    "div",
    { class: "editor" },
    h("div", { class: "numbers", "aria-hidden": "true" }, this.#numbers),
    h("div", { class: "sheet" }, h("div", { "aria-hidden": "true" }, this.#colours), this.area),
  );
  #original = "";
  #type = "text";
  #faultyLine = 0;
  /** Where each line begins. */
  #starts = [0];
  /** @type {import("./syntax.js").Token[]} */
  #tokens = [];

  constructor() {
    this.area.addEventListener("input", () => this.#read());
    this.area.addEventListener("scroll", () => this.#draw(), { passive: true });
    new ResizeObserver(() => this.#draw()).observe(this.area);
  }

  /** Has the line endings and byte order mark of the original content. */
  get content() {
    return asOriginal(this.#original, this.area.value);
  }

  set content(content) {
    this.#original = content;
    if (this.area.value !== forTyping(content)) this.area.value = forTyping(content);
    this.#read();
  }

  /** @param {string} type */
  colourAs(type) {
    if (type === this.#type) return;
    this.#type = type;
    this.#read();
  }

  /** @param {number} line 0 for none */
  markFault(line) {
    this.#faultyLine = line;
    this.#draw();
  }

  /** @param {number} line */
  goTo(line) {
    const at = this.#starts[line - 1] ?? this.area.value.length;
    this.area.focus();
    this.area.setSelectionRange(at, at);
    this.area.scrollTo(0, line * lineHeight - this.area.clientHeight / 2);
  }

  #read() {
    const typed = this.area.value;
    this.#starts = [0];
    for (let at = 0; (at = typed.indexOf("\n", at) + 1);) this.#starts.push(at);
    this.#tokens = tokensOf(this.#type, typed);
    this.element.classList.toggle("coloured", this.#tokens.length > 0);
    this.#draw();
  }

  #draw() {
    const { scrollTop, scrollLeft, clientHeight, value } = this.area;
    const first = Math.max(0, Math.floor(scrollTop / lineHeight) - 1);
    const end = Math.min(this.#starts.length, first + Math.ceil(clientHeight / lineHeight) + 2);
    const numbers = Array.from({ length: end - first }, (_, offset) => first + offset + 1);
    fill(
      this.#numbers,
      numbers.map((line) => h("span", { class: line === this.#faultyLine && "fault" }, line)),
    );
    let at = this.#starts[first];
    const stop = this.#starts[end] ?? value.length;
    const parts = [];
    for (const { kind, from, to } of this.#tokens) {
      if (to <= at || from >= stop) continue;
      const begin = Math.max(from, at);
      parts.push(value.slice(at, begin));
      at = Math.min(to, stop);
      parts.push(h("span", { class: kind }, value.slice(begin, at)));
    }
    fill(this.#colours, parts, this.#tokens.length > 0 && value.slice(at, stop));
    const top = first * lineHeight - scrollTop;
    this.#numbers.style.translate = `0 ${top}px`;
    this.#colours.style.translate = `${-scrollLeft}px ${top}px`;
  }
}
