// Tables. An unchanged row keeps its element, so that focus and selection
// survive new data.
import { call } from "./api.js";
import { debounce, fill, h, text } from "./dom.js";
import { t } from "./words.js";

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => import("./dom.js").Child} cell a string is treated
 *   as user text
 * @property {string} [width] as in CSS
 * @property {boolean} [isMinor] left out on narrow screens
 */

/**
 * @template Row
 * @param {Column<Row>[]} columns
 */
function headOf(columns) {
  const cells = columns.map((column) => {
    const cell = h("th", { scope: "col", class: column.isMinor && "minor" }, column.title);
    if (column.width) cell.style.setProperty("--width", column.width);
    return cell;
  });
  return h("thead", {}, h("tr", { "aria-rowindex": 1 }, cells));
}

/**
 * @template Row
 * @param {Column<Row>[]} columns
 * @param {Row} row
 */
function rowOf(columns, row) {
  const cells = columns.map((column) => {
    const shown = column.cell(row);
    const cell = h("td", { class: column.isMinor && "minor" });
    return fill(cell, typeof shown === "string" ? text(shown) : shown);
  });
  return h("tr", {}, cells);
}

/** Reuses the rows of a table's body, keyed by their content. */
class Rows {
  /** @type {Map<string, HTMLElement>} */
  #shown = new Map();
  element = h("tbody");

  /** @param {[key: string, make: () => HTMLElement][]} wanted */
  show(wanted) {
    const focus = this.#focus();
    const next = new Map(wanted.map(([key, make]) => [key, this.#shown.get(key) ?? make()]));
    for (const [key, row] of this.#shown) if (!next.has(key)) row.remove();
    let before = this.element.firstChild;
    for (const row of next.values()) {
      if (row === before) before = before.nextSibling;
      else this.element.insertBefore(row, before);
    }
    this.#shown = next;
    if (focus && !this.element.contains(document.activeElement))
      this.#controls(this.element.children[focus.row])[focus.control]?.focus({
        preventScroll: true,
      });
  }

  /** @param {Element | undefined} row */
  #controls(row) {
    return /** @type {HTMLElement[]} */ ([...(row?.querySelectorAll("a, button, input") ?? [])]);
  }

  #focus() {
    const active = /** @type {HTMLElement} */ (document.activeElement);
    const row = [...this.element.children].findIndex((each) => each.contains(active));
    if (row < 0) return null;
    return { row, control: this.#controls(this.element.children[row]).indexOf(active) };
  }
}

/**
 * A table for up to a few hundred rows, whose cells can have several lines.
 * @template Row
 * @param {{label: string, empty: string, columns: Column<Row>[]}} what
 */
export function table({ label, empty, columns }) {
  const rows = new Rows();
  const note = h("p", { class: "empty" }, t("Loading…"));
  const grid = h("table", { "aria-label": label }, headOf(columns), rows.element);
  return {
    element: h("div", { class: "table" }, grid, note),
    /** @param {Row[]} all */
    show(all) {
      const seen = new Set();
      const keyOf = (/** @type {Row} */ row) => {
        let key = JSON.stringify(row);
        while (seen.has(key)) key += "+";
        seen.add(key);
        return key;
      };
      rows.show(all.map((row) => [keyOf(row), () => rowOf(columns, row)]));
      fill(note, empty).hidden = all.length > 0;
    },
  };
}

/**
 * The source of a long table's rows.
 * @template Row
 * @typedef {object} Source
 * @property {(pageNo: number, pageSize: number) => import("./api.js").Call} request
 * @property {(data: any) => {total: number, rows: Row[]}} [read] by default it
 *   reads Nacos' v3 pages
 * @property {(why: import("./api.js").Refusal) => unknown} [onRefusal] as in
 *   `Page.watch`
 */

const rowHeight = 40;
const pageSize = 100;
const spareRows = 8;
const pagesKept = 20;
/** Firefox lays out nothing higher than 17 million pixels. */
const heightMax = 15e6;

/**
 * A table for any number of single-line rows. Only visible rows are rendered,
 * fetched and watched.
 * @template Row
 */
export class LongTable {
  #rows = new Rows();
  #note = h("p", { class: "empty" });
  #count = h("p", { class: "dim", "data-total": "" });
  #extent = h("div");
  #total = 0;
  /** @type {Map<number, Row[]>} */
  #pages = new Map();
  /** @type {Source<Row> | null} */
  #source = null;
  #watched = { pages: "", until: new AbortController() };
  #isFetching = false;
  #lastFirst = 0;
  #fetchSoon = debounce(80, () => this.#fetchMissing());
  #watchSoon = debounce(300, () => this.#watch());
  #page;
  #what;
  #grid;
  #view;

  /**
   * @param {import("./page.js").Page} page
   * @param {{label: string, empty: string, columns: Column<Row>[]}} what
   */
  constructor(page, what) {
    this.#page = page;
    this.#what = what;
    this.#grid = h("table", { "aria-label": what.label }, headOf(what.columns), this.#rows.element);
    const attributes = {
      class: "table long",
      tabindex: 0,
      role: "group",
      "aria-label": what.label,
    };
    this.#view = h("div", attributes, fill(this.#extent, this.#grid), this.#note);
    this.#view.addEventListener("scroll", () => this.#scrolled(), { passive: true });
    addEventListener("resize", () => this.#scrolled(), { signal: page.signal });
    this.element = h("div", { class: "stack tight" }, this.#view, this.#count);
  }

  /**
   * Shows paginated data from the server, starting at the top.
   * @param {Source<Row>} source
   */
  load(source) {
    this.#reset(source);
    this.#view.scrollTop = 0;
    this.#total = 0;
    this.#draw();
    fill(this.#note, t("Loading…")).hidden = false;
    this.#watch();
  }

  /**
   * Shows rows that are already loaded, and keeps the scroll position.
   * @param {Row[]} all
   */
  show(all) {
    this.#reset(null);
    for (let at = 0; at < all.length; at += pageSize)
      this.#pages.set(at / pageSize, all.slice(at, at + pageSize));
    this.#setTotal(all.length);
  }

  /** @param {Source<Row> | null} source */
  #reset(source) {
    this.#watched.until.abort();
    this.#watched.pages = "";
    this.#source = source;
    this.#pages.clear();
  }

  /** @param {number} total */
  #setTotal(total) {
    this.#total = total;
    this.#grid.ariaRowCount = String(total + 1);
    fill(this.#note, this.#what.empty).hidden = total > 0;
    fill(this.#count, total > 0 && t("Rows: {count}", { count: total }));
    this.#draw();
  }

  /** The visible rows, and the position of the first one. */
  #window() {
    const whole = (this.#total + 1) * rowHeight;
    const height = Math.min(whole, heightMax);
    const { scrollTop, clientHeight } = this.#view;
    const stretch = whole > height ? (whole - clientHeight) / (height - clientHeight) : 1;
    const inSight = Math.ceil(innerHeight / rowHeight) + 2 * spareRows;
    const wanted = Math.floor((scrollTop * stretch) / rowHeight) - spareRows;
    const first = Math.max(0, Math.min(wanted, this.#total - 1));
    const top = first * rowHeight - scrollTop * (stretch - 1);
    return { first, end: Math.min(this.#total, first + inSight), top, height };
  }

  #draw() {
    const { first, end, top, height } = this.#window();
    this.#extent.style.height = `${height}px`;
    this.#grid.style.top = `${top}px`;
    const { columns } = this.#what;
    this.#rows.show(
      Array.from({ length: end - first }, (_, offset) => {
        const at = first + offset;
        const row = this.#pages.get(Math.floor(at / pageSize))?.[at % pageSize];
        const make = () => {
          const blank = columns.map((column) => ({ ...column, cell: () => "…" }));
          const made = rowOf(row === undefined ? blank : columns, /** @type {Row} */ (row));
          made.ariaRowIndex = String(at + 2);
          return made;
        };
        return [`${at} ${JSON.stringify(row)}`, make];
      }),
    );
  }

  #pagesInSight() {
    const { first, end } = this.#window();
    return [...new Set([first, Math.max(first, end - 1)].map((at) => Math.floor(at / pageSize)))];
  }

  #scrolled() {
    this.#draw();
    const { first } = this.#window();
    // Dragging the scrollbar passes hundreds of pages that need not be fetched.
    if (Math.abs(first - this.#lastFirst) < pageSize) this.#fetchMissing();
    else this.#fetchSoon();
    this.#lastFirst = first;
    this.#watchSoon();
  }

  /** One request at a time. */
  async #fetchMissing() {
    const source = this.#source;
    const missing = this.#pagesInSight().find((number) => !this.#pages.has(number));
    if (!source || missing === undefined || this.#isFetching) return;
    this.#isFetching = true;
    // The watch reports any error once scrolling has stopped.
    const data = await call(source.request(missing + 1, pageSize), this.#page.signal).catch(
      () => null,
    );
    this.#isFetching = false;
    if (data === null) return;
    if (source === this.#source) this.#take(source, missing, data);
    this.#fetchSoon();
  }

  /**
   * @param {Source<Row>} source
   * @param {number} number
   * @param {any} data
   */
  #take(source, number, data) {
    const { total, rows } = source.read?.(data) ?? { total: data.totalCount, rows: data.pageItems };
    // If the total has changed, the rows of other pages have moved.
    if (total !== this.#total || this.#pages.size > pagesKept) {
      const inSight = this.#pagesInSight();
      for (const kept of this.#pages.keys()) if (!inSight.includes(kept)) this.#pages.delete(kept);
    }
    this.#pages.set(number, rows);
    this.#setTotal(total);
  }

  #watch() {
    const source = this.#source;
    const numbers = this.#pagesInSight();
    if (!source || String(numbers) === this.#watched.pages) return;
    this.#watched.until.abort();
    this.#watched = { pages: String(numbers), until: new AbortController() };
    for (const number of numbers)
      this.#page.watch(
        source.request(number + 1, pageSize),
        (data) => this.#take(source, number, data),
        {
          signal: this.#watched.until.signal,
          onRefusal: (why) => {
            this.#pages.clear();
            this.#setTotal(0);
            return source.onRefusal?.(why) === true || number !== numbers[0];
          },
        },
      );
  }
}
