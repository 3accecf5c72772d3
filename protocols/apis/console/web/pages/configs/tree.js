// The namespaces, and the groups of the selected one.
import { button, fill, h, text } from "../../lib/dom.js";
import { signalSequence } from "../../lib/page.js";
import { isProduction, productionBadge } from "../../lib/spaces.js";
import { fitsAnyCase } from "../../lib/wildcards.js";
import { count, t } from "../../lib/words.js";
import { configPath } from "./names.js";

/**
 * @typedef {{id: string, name: string, count: number | null}} Branch `count` is
 *   null if this user may not see it
 */
/** @typedef {{namespace: string, group: string, groupPattern: string}} Place */

const groupsShown = 200;

export class Tree {
  element = h("nav", { class: "card tree", "aria-label": t("Namespaces and groups") });
  /** @type {Branch[]} */
  #spaces = [];
  /** @type {{groupName: string, configCount: number}[]} */
  #groups = [];
  /** @type {Place} */
  #place = { namespace: "", group: "", groupPattern: "*" };
  #nextSignal = signalSequence();
  /**
   * Buttons are reused for new data, which preserves the focus and a click in
   * progress.
   * @type {Map<string, HTMLElement>}
   */
  #buttons = new Map();
  #shape = "";
  #page;
  #onChoice;

  /**
   * @param {import("../../lib/page.js").Page} page
   * @param {(namespace: string, group: string) => void} onChoice `*` means all
   *   namespaces
   */
  constructor(page, onChoice) {
    this.#page = page;
    this.#onChoice = onChoice;
  }

  /**
   * @param {Branch[]} spaces
   * @param {Place} place
   */
  show(spaces, place) {
    if (place.namespace !== this.#place.namespace) this.#watchGroups(place.namespace);
    this.#spaces = spaces;
    this.#place = place;
    this.#draw();
  }

  /** @param {string} namespaceId */
  #watchGroups(namespaceId) {
    const signal = this.#nextSignal();
    this.#groups = [];
    if (namespaceId === "*") return;
    const take = (/** @type {any} */ groups) => {
      this.#groups = groups;
      this.#draw();
    };
    this.#page.watch({ path: `${configPath}/groups`, query: { namespaceId } }, take, { signal });
  }

  #draw() {
    const { namespace: chosen, group: chosenGroup, groupPattern } = this.#place;
    const before = this.#buttons;
    this.#buttons = new Map();
    /** @type {(namespace: string, group: string, label: string, size: number | null) => HTMLElement} */
    const node = (namespace, group, label, size) => {
      const isMarked = !group && isProduction(namespace);
      const key = JSON.stringify([namespace, group, label, isMarked]);
      const one =
        before.get(key) ??
        button(
          [text(label), isMarked && productionBadge(), " ", h("small")],
          () => this.#onChoice(namespace, group),
          {
            title: group || namespace,
          },
        );
      one.ariaCurrent = namespace === chosen && group === chosenGroup ? "true" : null;
      fill(one.children[isMarked ? 2 : 1], size !== null && count(size));
      this.#buttons.set(key, one);
      return one;
    };
    const fitting = this.#groups.filter((one) => fitsAnyCase(groupPattern, one.groupName));
    const groups = fitting
      .filter((one, at) => at < groupsShown || one.groupName === chosenGroup)
      .map((one) => node(chosen, one.groupName, one.groupName, one.configCount));
    const all = node("*", "", t("All namespaces"), null);
    const spaces = this.#spaces.map((one) => node(one.id, "", one.name, one.count));
    const more = fitting.length - groups.length;
    const shape = JSON.stringify([more, ...this.#buttons.keys()]);
    if (shape === this.#shape) return;
    this.#shape = shape;
    const below = h(
      "ul",
      {},
      groups.map((one) => h("li", {}, one)),
      more > 0 && h("li", { class: "dim" }, t("{count} more: search by group", { count: more })),
    );
    const isOpen = (/** @type {number} */ at) =>
      this.#spaces[at].id === chosen && groups.length > 0;
    const focused = document.activeElement;
    const items = spaces.map((one, at) => h("li", {}, one, isOpen(at) && below));
    fill(this.element, h("ul", {}, h("li", {}, all), items));
    if (focused instanceof HTMLElement && this.element.contains(focused))
      focused.focus({ preventScroll: true });
    else this.#revealChoice();
  }

  /** Scrolls only the tree, which is a few lines high on a phone. */
  #revealChoice() {
    const chosen = this.element.querySelector("[aria-current]")?.getBoundingClientRect();
    const { top, bottom } = this.element.getBoundingClientRect();
    if (chosen && (chosen.top < top || chosen.bottom > bottom))
      this.element.scrollTop += chosen.top - top - chosen.height;
  }
}
