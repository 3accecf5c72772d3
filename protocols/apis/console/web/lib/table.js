// Tables. An unchanged row keeps its element, so that focus and selection
// survive new data.
import { call, messageOf } from "./api.js";
import { scrollBox } from "./blocks.js";
import { button, debounce, fill, h, text, toast } from "./dom.js";
import { t } from "./words.js";

/** The style sheet hides this while the page shows an error. */
const loading = () => h("span", { class: "loading" }, t("Loading…"));

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => import("./dom.js").Child} cell a string is treated
 *   as user text
 * @property {string} [width] as in CSS
 * @property {boolean} [isMinor] left out on narrow screens
 * @property {(row: Row) => string | number} [sortBy] makes the column sortable
 * @property {HTMLElement} [head] shown instead of the title
 */

/**
 * @template Row
 * @typedef {object} Layout
 * @property {string} label
 * @property {string} empty
 * @property {Column<Row>[]} columns
 * @property {Selection<Row>} [selection] adds a column of checkboxes
 */

/** @type {<Row>(cell: Column<Row>["cell"], width?: string) => Column<Row>} */
export const actionsColumn = (cell, width) => ({ title: t("Actions"), cell, width });

/**
 * Servers cannot sort, so sorting and "Select all" need all rows of a paged
 * list in the browser. This is the limit for that.
 */
const wholeMax = 2000;

/**
 * A table's header, and the sort order that was chosen in it. A click sorts in
 * ascending order, a second one in descending order, and a third one resets it.
 * @template Row
 */
class Head {
  /** @type {Column<Row> | null} */
  #by = null;
  #sign = 1;
  #cells;

  /**
   * @param {Column<Row>[]} columns
   * @param {() => void} onSort
   */
  constructor(columns, onSort) {
    this.#cells = columns.map((column) => {
      const cell = h("th", { scope: "col", class: column.isMinor && "minor" });
      if (column.width) cell.style.setProperty("--width", column.width);
      const arrow = h("span", { "aria-hidden": "true" });
      if (!column.sortBy) return { column, arrow, cell: fill(cell, column.head ?? column.title) };
      const sort = button([column.title, arrow], () => {
        if (this.#by !== column) this.choose(column, 1);
        else this.choose(this.#sign > 0 ? column : null, -1);
        onSort();
      });
      sort.style.cssText = "padding: 4px 0; border: 0; background: none; box-shadow: none";
      return { column, arrow, cell: fill(cell, sort) };
    });
    const cells = this.#cells.map((one) => one.cell);
    this.element = h("thead", {}, h("tr", { "aria-rowindex": 1 }, cells));
    this.choose(null);
  }

  get isSorted() {
    return this.#by !== null;
  }

  /** @param {Column<Row> | null} by */
  choose(by, sign = 1) {
    [this.#by, this.#sign] = [by, sign];
    for (const { column, cell, arrow } of this.#cells) {
      cell.ariaSort = column !== by ? null : sign > 0 ? "ascending" : "descending";
      fill(arrow, column !== by ? " ↕" : sign > 0 ? " ↑" : " ↓");
    }
  }

  /** @param {Row[]} all */
  sorted(all) {
    const valueOf = this.#by?.sortBy;
    if (!valueOf) return all;
    const { compare } = new Intl.Collator("en", { numeric: true });
    return all.toSorted((one, other) => {
      const [a, b] = [valueOf(one), valueOf(other)];
      return this.#sign * (typeof a === "number" ? a - Number(b) : compare(a, String(b)));
    });
  }
}

/**
 * The checked rows of one table.
 * @template Row
 */
export class Selection {
  /** @type {Map<string, Row>} */
  #chosen = new Map();
  /** @type {WeakMap<Element, string>} */
  #keys = new WeakMap();
  #all = h("input", { type: "checkbox", "aria-label": t("Select all") });
  #total = 0;
  #what;

  /**
   * @param {{keyOf: (row: Row) => string, nameOf: (row: Row) => string,
   *   onChange: (rows: Row[]) => void}} what `nameOf` labels a row's checkbox
   */
  constructor(what) {
    this.#what = what;
  }

  get rows() {
    return [...this.#chosen.values()];
  }

  /** @param {Row[]} rows */
  set(rows) {
    this.#chosen = new Map(rows.map((row) => [this.#what.keyOf(row), row]));
    this.#mark();
    this.#what.onChange(this.rows);
  }

  #mark() {
    const { size } = this.#chosen;
    this.#all.checked = size > 0 && size >= this.#total;
    this.#all.indeterminate = size > 0 && size < this.#total;
    for (const box of this.#all.closest("table")?.querySelectorAll("input") ?? []) {
      const key = this.#keys.get(box);
      if (key !== undefined) box.checked = this.#chosen.has(key);
    }
  }

  /**
   * The table calls this with new data. Rows that are gone are deselected.
   * @param {number} total
   * @param {Row[]} rows all of them, or one page
   */
  follow(total, rows) {
    this.#total = total;
    if (this.#chosen.size === 0) return;
    const fresh = rows.filter((row) => this.#chosen.has(this.#what.keyOf(row)));
    this.set(rows.length < total ? [...this.rows, ...fresh] : fresh);
  }

  /**
   * The table's column of checkboxes.
   * @param {() => Row[] | Promise<Row[]>} everything
   * @returns {Column<Row>}
   */
  column(everything) {
    this.#all.addEventListener("change", async () => {
      try {
        const isFull = this.#chosen.size >= Math.min(this.#total, wholeMax);
        this.set(isFull ? [] : (await everything()).slice(0, wholeMax));
        const count = this.#chosen.size;
        if (!isFull && count < this.#total)
          toast(t("Only the first {count} rows were selected.", { count }));
      } catch (error) {
        this.#mark();
        toast(messageOf(error));
      }
    });
    const cell = (/** @type {Row} */ row) => {
      const key = this.#what.keyOf(row);
      const box = h("input", {
        type: "checkbox",
        checked: this.#chosen.has(key),
        "aria-label": t("Select {name}", { name: this.#what.nameOf(row) }),
        onchange: () => {
          this.#chosen.delete(key);
          this.set(box.checked ? [...this.rows, row] : this.rows);
        },
      });
      this.#keys.set(box, key);
      return box;
    };
    return { title: "", head: this.#all, cell, width: "46px" };
  }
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
 * @param {Layout<Row>} what
 */
export function table({ label, empty, columns, selection }) {
  /** @type {Row[] | undefined} */
  let shown;
  if (selection) columns = [selection.column(() => shown ?? []), ...columns];
  const rows = new Rows();
  const head = new Head(columns, () => shown && show(shown));
  const note = h("p", { class: "empty" }, loading());
  const grid = h("table", { "aria-label": label }, head.element, rows.element);
  /** @param {Row[]} all */
  function show(all) {
    shown = all;
    const seen = new Set();
    const keyOf = (/** @type {Row} */ row) => {
      let key = JSON.stringify(row);
      while (seen.has(key)) key += "+";
      seen.add(key);
      return key;
    };
    selection?.follow(all.length, all);
    rows.show(head.sorted(all).map((row) => [keyOf(row), () => rowOf(columns, row)]));
    fill(note, empty).hidden = all.length > 0;
  }
  return { element: h("div", { class: "table" }, grid, note), show };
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

/**
 * @template Row
 * @param {Source<Row>} source
 * @param {any} data
 * @returns {{total: number, rows: Row[]}}
 */
const pageOf = (source, data) =>
  source.read?.(data) ?? { total: data.totalCount, rows: data.pageItems };

/**
 * A source's `request` for a list that takes Nacos' paging parameters.
 * @type {(path: string, query: import("./api.js").Values) => Source<unknown>["request"]}
 */
export const pagedRequest = (path, query) => (pageNo, pageSize) => ({
  path,
  query: { ...query, pageNo, pageSize },
});

const rowHeight = 40;
const pageSize = 100;
const spareRows = 8;
const pagesKept = 20;
/** Firefox lays out nothing higher than 17 million pixels. */
const heightMax = 15e6;

/**
 * A table for any number of single-line rows. Only visible rows are rendered,
 * fetched and watched, unless the table is sorted.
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
  /** @type {Row[] | null} all rows, if they are not paged */
  #whole = null;
  #watched = { pages: "", until: new AbortController() };
  #isFetching = false;
  #lastFirst = 0;
  #fetchSoon = debounce(80, () => this.#fetchMissing());
  #watchSoon = debounce(300, () => this.#watch());
  #page;
  #what;
  #head;
  #grid;
  #view;

  /**
   * @param {import("./page.js").Page} page
   * @param {Layout<Row>} what
   */
  constructor(page, what) {
    this.#page = page;
    const boxes = what.selection?.column(() => this.#everything());
    this.#what = boxes ? { ...what, columns: [boxes, ...what.columns] } : what;
    this.#head = new Head(this.#what.columns, () => this.#sort());
    this.#grid = h("table", { "aria-label": what.label }, this.#head.element, this.#rows.element);
    this.#view = scrollBox("table long", what.label, fill(this.#extent, this.#grid), this.#note);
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
    this.#what.selection?.set([]);
    this.#view.scrollTop = 0;
    this.#total = 0;
    this.#draw();
    fill(this.#note, loading()).hidden = false;
    this.#watch();
  }

  /**
   * Shows rows that are already loaded, and keeps the scroll position.
   * @param {Row[]} all
   */
  show(all) {
    this.#reset(null);
    this.#takeWhole(all);
  }

  /** @param {Row[]} all */
  #takeWhole(all) {
    this.#whole = all;
    const sorted = this.#head.sorted(all);
    this.#pages.clear();
    for (let at = 0; at < all.length; at += pageSize)
      this.#pages.set(at / pageSize, sorted.slice(at, at + pageSize));
    this.#what.selection?.follow(all.length, all);
    this.#setTotal(all.length);
  }

  /** @returns {Promise<Row[]>} */
  async #everything() {
    const source = this.#source;
    if (this.#whole || !source) return this.#head.sorted(this.#whole ?? []);
    const { rows } = pageOf(source, await call(source.request(1, wholeMax), this.#page.signal));
    return source === this.#source ? rows : [];
  }

  #sort() {
    this.#view.scrollTop = 0;
    if (this.#whole && (this.#head.isSorted || !this.#source)) return this.#takeWhole(this.#whole);
    if (this.#total > wholeMax) return this.#refuseSorting();
    this.#reset(this.#source);
    this.#watch();
  }

  /** Sorting only the loaded rows would show a wrong order. */
  #refuseSorting() {
    this.#head.choose(null);
    toast(t("Lists of up to {count} rows can be sorted. Narrow the search.", { count: wholeMax }));
  }

  /** @param {Source<Row> | null} source */
  #reset(source) {
    this.#watched.until.abort();
    this.#watched.pages = "";
    this.#source = source;
    this.#whole = null;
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
    if (!source || missing === undefined || this.#isFetching || this.#head.isSorted) return;
    this.#isFetching = true;
    // The watch reports any error once scrolling has stopped.
    const data = await call(source.request(missing + 1, pageSize), this.#page.signal).catch(
      () => null,
    );
    this.#isFetching = false;
    if (data === null) return;
    if (source === this.#source && !this.#head.isSorted) this.#take(source, missing, data);
    this.#fetchSoon();
  }

  /**
   * @param {Source<Row>} source
   * @param {number} number
   * @param {any} data
   */
  #take(source, number, data) {
    const { total, rows } = pageOf(source, data);
    // If the total has changed, the rows of other pages have moved.
    if (total !== this.#total || this.#pages.size > pagesKept) {
      const inSight = this.#pagesInSight();
      for (const kept of this.#pages.keys()) if (!inSight.includes(kept)) this.#pages.delete(kept);
    }
    this.#pages.set(number, rows);
    this.#what.selection?.follow(total, rows);
    this.#setTotal(total);
  }

  /**
   * @param {Source<Row>} source
   * @param {any} data
   */
  #takeForSorting(source, data) {
    const { total, rows } = pageOf(source, data);
    if (rows.length >= total) return this.#takeWhole(rows);
    this.#refuseSorting();
    this.#reset(source);
    this.#watch();
  }

  #watch() {
    const source = this.#source;
    const { isSorted } = this.#head;
    const numbers = isSorted ? [0] : this.#pagesInSight();
    if (!source || String(numbers) === this.#watched.pages) return;
    this.#watched.until.abort();
    this.#watched = { pages: String(numbers), until: new AbortController() };
    for (const number of numbers)
      this.#page.watch(
        source.request(number + 1, isSorted ? wholeMax : pageSize),
        (data) =>
          isSorted ? this.#takeForSorting(source, data) : this.#take(source, number, data),
        {
          signal: this.#watched.until.signal,
          onRefusal: (why) => {
            this.#pages.clear();
            this.#whole = null;
            this.#setTotal(0);
            return source.onRefusal?.(why) === true || number !== numbers[0];
          },
        },
      );
  }
}
