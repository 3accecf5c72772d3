// The namespace tree, the search and its results.
import { badge, button, fill, h, text } from "../../lib/dom.js";
import { filters, valuesOf } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { gate } from "../../lib/rights.js";
import { sessionEvents } from "../../lib/session.js";
import { LongTable } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { gather } from "./gather.js";
import { configPath, linkTo, namespaceList, types } from "./names.js";
import { allOf, covers, scopesOf } from "./scopes.js";
import { Tree } from "./tree.js";

/** @typedef {import("./names.js").Key} Key */
/** @typedef {import("./names.js").Config} Config */

/**
 * The typed text matches anywhere in a name, unless it has its own wildcards.
 */
const anywhere = (typed = "") => (typed.includes("*") ? typed : typed ? `*${typed}*` : "*");

/** @returns {import("../../lib/form.js").Field[]} */
const searchFields = () => [
  { name: "dataId", label: t("Data ID"), type: "search" },
  { name: "group", label: t("Group"), type: "search" },
  { name: "content", label: t("Content"), type: "search" },
  { name: "tags", label: t("Tags"), type: "search" },
  {
    name: "type",
    label: t("Format"),
    options: [["", t("All")], ...types.map((one) => /** @type {[string, string]} */ ([one, one]))],
  },
];

/** @returns {import("../../lib/table.js").Column<Config>[]} */
const columns = () => [
  {
    title: t("Data ID"),
    cell: (row) => h("a", { href: linkTo("edit", row), title: row.dataId }, text(row.dataId)),
  },
  { title: t("Group"), cell: (row) => row.groupName, width: "22%" },
  { title: t("Namespace"), cell: (row) => row.namespaceId, width: "20%" },
  { title: t("Format"), cell: (row) => badge(row.type || "text"), width: "108px", isMinor: true },
  { title: t("Last change"), cell: (row) => moment(row.modifyTime), width: "184px", isMinor: true },
];

class Finder {
  /** @type {import("./names.js").Namespace[] | null} */
  #spaces = null;
  /** @type {Record<string, string>} */
  #typed = {};
  #turn = 0;
  #shown = "";
  #until = new AbortController();
  #notes = h("div", { class: "stack notes", role: "status" });
  #page;
  #tree;
  #table;
  #form;

  /** @param {import("../../lib/page.js").Page} page */
  constructor(page) {
    this.#page = page;
    this.#tree = new Tree(page, (namespace, group) => this.#choose(namespace, group));
    this.#table = new LongTable(page, {
      label: t("Configs"),
      empty: t("No configs found."),
      columns: columns(),
    });
    this.#form = filters(page, searchFields(), (typed) => {
      this.#typed = typed;
      if (typed.group) page.remember({ in: "" });
      this.#update();
    });
    const found = h("div", { class: "stack" }, this.#form, this.#notes, this.#table.element);
    this.element = h("div", { class: "finder" }, this.#tree.element, found);
  }

  start() {
    this.#page.watch(namespaceList, (spaces) => {
      this.#spaces = spaces;
      this.#update();
    });
    sessionEvents.addEventListener("change", () => this.#update(), { signal: this.#page.signal });
  }

  /**
   * @param {string} namespace
   * @param {string} group
   */
  #choose(namespace, group) {
    if (group) this.#form.group.value = "";
    this.#typed = valuesOf(this.#form);
    this.#page.remember({ ...this.#typed, namespace, in: group });
    this.#update();
  }

  /**
   * The namespaces in which the user can read something. A count covers the
   * whole namespace.
   */
  async #branches() {
    const all = this.#spaces ?? [];
    const rights = await Promise.all(all.map((one) => scopesOf(allOf(one.namespace), "GET")));
    return all.flatMap(({ namespace: id, namespaceShowName: name, configCount }, at) => {
      const isWhole = rights[at].some((scope) => covers(scope, allOf(id)));
      return rights[at].length > 0 ? { id, name, count: isWhole ? configCount : null } : [];
    });
  }

  async #update() {
    if (!this.#spaces) return;
    const turn = ++this.#turn;
    const branches = await this.#branches();
    const namespace = this.#page.param("namespace", branches[0]?.id ?? "*");
    const isAll = namespace === "*";
    // Configs can exist in a namespace that was never created.
    if (!isAll && !branches.some((one) => one.id === namespace))
      branches.push({ id: namespace, name: namespace, count: null });
    const group = this.#page.param("in");
    const groupPattern = anywhere(this.#typed.group.trim());
    const dataId = anywhere(this.#typed.dataId.trim());
    const wanted = { namespaceId: namespace, groupName: group || groupPattern, dataId };
    const searched = branches.filter((one) => (isAll ? one.count !== 0 : one.id === namespace));
    const [writable, ...readable] = await Promise.all([
      isAll ? [] : scopesOf({ ...allOf(namespace), groupName: group || "*" }, "POST"),
      ...searched.map((one) => scopesOf({ ...wanted, namespaceId: one.id }, "GET")),
    ]);
    if (turn !== this.#turn || this.#page.signal.aborted) return;
    this.#tree.show(branches, { namespace, group, groupPattern });
    this.element.classList.toggle("everywhere", isAll);
    this.#search(wanted, readable.flat(), writable);
  }

  /**
   * @param {Key} wanted
   * @param {Key[]} scopes
   * @param {Key[]} writable
   */
  #search(wanted, scopes, writable) {
    const { content, tags, type } = this.#typed;
    const rest = {
      configDetail: content ? `*${content}*` : undefined,
      configTags: tags.trim() || undefined,
      type: type || undefined,
    };
    const search = JSON.stringify([wanted, scopes, rest, writable]);
    if (search === this.#shown) return;
    this.#shown = search;
    this.#until.abort();
    this.#until = new AbortController();
    fill(this.#notes);
    const isOne = scopes.length === 1 && covers(wanted, scopes[0]);
    const exporting = isOne && this.#exportButton({ ...scopes[0], ...rest });
    this.#page.head(t("Configs"), exporting, this.#writingTools(writable));
    if (isOne)
      return this.#table.load({
        request: (pageNo, pageSize) => ({
          path: `${configPath}/list`,
          query: { ...scopes[0], ...rest, pageNo, pageSize },
        }),
        read(data) {
          if (exporting) exporting.hidden = data.totalCount === 0;
          return { total: data.totalCount, rows: data.pageItems };
        },
      });
    this.#table.show([]);
    fill(this.#notes, h("p", { class: "dim" }, t("Searching…")));
    const signal = AbortSignal.any([this.#until.signal, this.#page.signal]);
    gather(this.#page, { wanted, scopes, rest }, signal, (found) => this.#showGathered(found));
  }

  /** @param {import("./gather.js").Gathered} found */
  #showGathered({ rows, cut, problems, isWhole }) {
    this.#table.show(rows);
    const more = t(
      "Some results from {names} are not shown. Choose a namespace or group, or narrow the search.",
      {
        names: cut.join(", "),
      },
    );
    fill(
      this.#notes,
      !isWhole && h("p", { class: "dim" }, t("Searching…")),
      cut.length > 0 && h("p", { class: "notice warn" }, more),
      problems.map((problem) => h("p", { class: "notice bad" }, problem)),
    );
  }

  /** @param {import("./transfer.js").Search} search */
  #exportButton(search) {
    const open = async () => (await import("./transfer.js")).openExport(search);
    return button(t("Export"), open, { hidden: true });
  }

  /** @param {Key[]} writable */
  #writingTools([scope]) {
    if (!scope) return [];
    const group = scope.groupName.includes("*") ? "" : scope.groupName;
    const query = { namespaceId: scope.namespaceId, groupName: group };
    const open = async () => (await import("./transfer.js")).openImport(query);
    const address = href("configs/new", { namespace: scope.namespaceId, group });
    return [
      gate(button(t("Import"), open), { method: "POST", path: `${configPath}/import`, query }),
      h("a", { class: "button primary", href: address }, t("New config")),
    ];
  }
}

/** @param {import("../../lib/page.js").Page} page */
export function showList(page) {
  page.head(t("Configs"));
  const finder = new Finder(page);
  fill(page.body, finder.element);
  finder.start();
}
