// The object that the frame passes to a page's module. URLs have the form
// `#/area/sub?name=value`.
import { given } from "./api.js";
import { stack } from "./blocks.js";
import { fill, h } from "./dom.js";
import { protectDraft } from "./drafts.js";
import { watch } from "./live.js";
import { gate } from "./permissions.js";
import { chooseSpace, spacedAreas } from "./spaces.js";
import { t } from "./words.js";

/** @import { Child } from "./dom.js" */

/**
 * @param {string} path `configs`, `configs/edit`
 * @param {import("./api.js").Values} [params] empty ones are left out
 */
export function href(path, params) {
  const query = new URLSearchParams(given(params).filter(([, value]) => value)).toString();
  return query ? `#/${path}?${query}` : `#/${path}`;
}

/** @type {Map<string, any>} what shared code remembers until another page is shown */
export const pageCache = new Map();

export class Page {
  #address = location.hash;
  #heading = h("h1", { tabindex: -1 });
  #tools = h("div", { class: "tools" });
  #problems = h("div", { role: "alert" });
  /** For the module to fill. */
  body = stack();
  element = h(
    "div",
    {},
    h("div", { class: "head" }, this.#heading, this.#tools),
    this.#problems,
    this.body,
  );
  /**
   * Whether leaving would lose input. If so, the frame asks for confirmation.
   */
  hasDraft = () => false;

  /**
   * @param {string} address
   * @param {AbortSignal} signal aborts when the page is left
   */
  constructor(address, signal) {
    const [path, ...query] = address.replace(/^#\/?/, "").split("?");
    const [area, sub = ""] = path.split("/");
    this.area = area || "overview";
    this.sub = sub;
    this.params = new URLSearchParams(query.join("?"));
    this.signal = signal;
    pageCache.clear();
    protectDraft(this.element, () => !signal.aborted && this.hasDraft());
    this.#storeSpace();
  }

  #storeSpace() {
    const id = this.param("namespace");
    if (id && spacedAreas.includes(this.area)) chooseSpace(id);
  }

  /**
   * @param {string} name
   * @param {string} [otherwise]
   */
  param(name, otherwise = "") {
    return this.params.get(name) || otherwise;
  }

  /**
   * @param {Child} title
   * @param {Child[]} tools buttons beside it
   */
  head(title, ...tools) {
    fill(this.#heading, title);
    fill(this.#tools, ...tools);
    document.title = `${this.#heading.textContent} · Muster`;
  }

  focus() {
    this.#heading.focus();
  }

  /**
   * Stores filters in the URL, so that it can be shared, without loading a new
   * page.
   * @param {Record<string, string>} changes
   */
  remember(changes) {
    for (const [name, value] of Object.entries(changes)) this.params.set(name, value);
    const path = this.sub ? `${this.area}/${this.sub}` : this.area;
    // A link that was just followed has changed the URL, but has not aborted
    // the page yet.
    if (this.signal.aborted || location.hash !== this.#address) return;
    history.replaceState(null, "", href(path, Object.fromEntries(this.params)));
    this.#address = location.hash;
    this.#storeSpace();
  }

  #hideRepeatedProblems() {
    const seen = new Set();
    for (const problem of this.#problems.querySelectorAll("p")) {
      problem.hidden = seen.has(problem.textContent);
      seen.add(problem.textContent);
    }
  }

  /**
   * Keeps the data of a GET up to date. A page can have 32 watches. An error is
   * shown above the page while it lasts, unless `onRefusal` returns true.
   * @param {import("./api.js").Call} call
   * @param {(data: any) => void} onData
   * @param {{signal?: AbortSignal, onRefusal?: (why: import("./api.js").Refusal) => unknown}} [how]
   */
  watch(call, onData, { signal, onRefusal } = {}) {
    const until = signal ? AbortSignal.any([signal, this.signal]) : this.signal;
    const problem = h("p", { class: "notice bad" });
    const clear = () => {
      problem.remove();
      this.#hideRepeatedProblems();
    };
    until.addEventListener("abort", clear);
    watch(
      call,
      until,
      (data) => {
        clear();
        onData(data);
      },
      (why) => {
        if (onRefusal?.(why) === true) problem.remove();
        else this.#problems.append(fill(problem, why.message));
        this.#hideRepeatedProblems();
      },
    );
  }
}

/**
 * Tabs that link to the pages of one subject.
 * @param {string} label for screen readers
 * @param {{label: string, href: string, isCurrent: boolean, need?: import("./permissions.js").Need}[]} all
 */
export const tabs = (label, all) =>
  h(
    "nav",
    { class: "tabs", "aria-label": label },
    all.map((one) => {
      const link = h("a", { href: one.href, "aria-current": one.isCurrent && "page" }, one.label);
      return one.need ? gate(link, one.need) : link;
    }),
  );

/** @param {Child[]} children */
export const breadcrumb = (...children) =>
  h("nav", { class: "row dim", "aria-label": t("Breadcrumb") }, ...children);

/**
 * For watches that replace each other. Each call of the returned function aborts
 * the previous call's signal, and returns a new one.
 */
export function signalSequence() {
  let controller = new AbortController();
  return () => {
    controller.abort();
    controller = new AbortController();
    return controller.signal;
  };
}
