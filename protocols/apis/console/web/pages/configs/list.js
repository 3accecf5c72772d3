// The namespace tree, the search and its results.
import { dimmed, inRow, notice, stack, warningNotice } from "../../lib/blocks.js";
import { anchor, badge, button, fill, h, linkButton } from "../../lib/dom.js";
import { filters, searchField, valuesOf } from "../../lib/form.js";
import { href, signalSequence } from "../../lib/page.js";
import { gate, isAllowed } from "../../lib/permissions.js";
import { session, sessionEvents } from "../../lib/session.js";
import { chosenSpace, isUncreated, spaceLabel, spaceTag, watchSpaces } from "../../lib/spaces.js";
import { LongTable, pagedRequest } from "../../lib/table.js";
import { fits } from "../../lib/wildcards.js";
import { t } from "../../lib/words.js";
import { gather } from "./gather.js";
import { anywhere, configPath, types } from "./names.js";
import { columns, selectionTools } from "./rows.js";
import { allOf, covers, scopesOf } from "./scopes.js";
import { federationStatus, homeNotice } from "./source.js";
import { nameFilters } from "./subject.js";
import { Tree } from "./tree.js";

/** @import { Config, Key } from "./names.js" */

/** @returns {import("../../lib/form.js").Field[]} */
const searchFields = () => [
  ...nameFilters(),
  searchField("app", t("Application")),
  searchField("content", t("Content")),
  searchField("tags", t("Tags")),
  {
    name: "type",
    label: t("Format"),
    options: [["", t("All")], ...types.map((one) => /** @type {[string, string]} */ ([one, one]))],
  },
];

class Finder {
  /** @type {import("../../lib/spaces.js").Namespace[] | null} */
  #spaces = null;
  /** @type {Record<string, string>} */
  #typed = {};
  /** @type {Map<string, string>} the home datacenters of read-only namespaces */
  #homes = new Map();
  #place = inRow();
  #placeShown = "";
  #home = h("div", { hidden: true });
  #tools = selectionTools(this.#place);
  #turn = 0;
  #shown = "";
  #nextSignal = signalSequence();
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
      selection: this.#tools.selection,
    });
    this.#form = filters(page, searchFields(), (typed) => {
      this.#typed = typed;
      if (typed.group) page.remember({ in: "" });
      this.#update();
    });
    const bar = h("div", { class: "list-bar" }, this.#place, this.#tools.element);
    const parts = [this.#home, this.#form, bar, this.#notes, this.#table.element];
    const found = stack(parts);
    this.element = h("div", { class: "finder" }, this.#tree.element, found);
  }

  start() {
    watchSpaces(this.#page, (spaces) => {
      this.#spaces = spaces;
      this.#update();
    });
    sessionEvents.addEventListener("change", () => this.#update(), { signal: this.#page.signal });
    if (session.hasFederation) this.#watchHomes();
  }

  /** Without this permission, a user sees the notice on each config's page. */
  async #watchHomes() {
    if (!(await isAllowed(federationStatus))) return;
    /** @param {{datacenter: string, namespaces: Record<string, string>[]}} status */
    const take = ({ datacenter, namespaces }) => {
      const copies = namespaces.filter((one) => one.movingTo || one.home !== datacenter);
      const homes = new Map(copies.map((one) => [one.namespace, one.movingTo || one.home]));
      if (String([...homes]) === String([...this.#homes])) return;
      this.#homes = homes;
      this.#update();
    };
    this.#page.watch(federationStatus, take, { onRefusal: () => true });
  }

  /** @param {string} namespace */
  #showPlace(namespace) {
    const isAll = namespace === "*";
    const tag = isAll ? t("All namespaces") : spaceTag(namespace);
    const home = this.#homes.get(namespace);
    const name = h(
      "strong",
      {},
      tag,
      isUncreated(namespace) && [" ", badge(t("Not created"), "warn")],
    );
    const shape = JSON.stringify([namespace, name.textContent, home]);
    if (shape === this.#placeShown) return;
    this.#placeShown = shape;
    fill(this.#home, home && homeNotice(home)).hidden = !home;
    const params = isAll ? {} : { namespace };
    fill(
      this.#place,
      name,
      anchor(href("configs/compare", params), t("Compare namespaces")),
      anchor(href("configs/deleted", params), t("Deleted configs")),
    );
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
    return all.flatMap(({ namespace: id, configCount }, at) => {
      const name = spaceLabel(id);
      const isWhole = rights[at].some((scope) => covers(scope, allOf(id)));
      return rights[at].length > 0 ? { id, name, count: isWhole ? configCount : null } : [];
    });
  }

  async #update() {
    if (!this.#spaces) return;
    const turn = ++this.#turn;
    const branches = await this.#branches();
    const namespace = chosenSpace(this.#page, branches[0]?.id ?? "*");
    const isAll = namespace === "*";
    // A link can name a namespace that is not listed.
    if (!isAll && !branches.some((one) => one.id === namespace))
      branches.push({ id: namespace, name: namespace, count: null });
    const group = this.#page.param("in");
    const groupPattern = anywhere(this.#typed.group.trim());
    const dataId = anywhere(this.#typed.dataId.trim());
    const wanted = { namespaceId: namespace, groupName: group || groupPattern, dataId };
    const searched = branches.filter((one) => (isAll ? one.count !== 0 : one.id === namespace));
    const ids = [
      ...new Set([...this.#spaces.map((one) => one.namespace), ...branches.map((one) => one.id)]),
    ];
    const [readable, writable] = await Promise.all([
      Promise.all(searched.map((one) => scopesOf({ ...wanted, namespaceId: one.id }, "GET"))),
      Promise.all(ids.map((id) => (this.#homes.has(id) ? [] : scopesOf(allOf(id), "POST")))),
    ]);
    const here = writable.flat().filter((one) => isAll || one.namespaceId === namespace);
    if (turn !== this.#turn || this.#page.signal.aborted) return;
    this.#tree.show(branches, { namespace, group, groupPattern });
    this.element.classList.toggle("everywhere", isAll);
    this.#showPlace(namespace);
    this.#search(wanted, readable.flat(), here, writable.flat().length > 0);
  }

  /**
   * @param {Key} wanted
   * @param {Key[]} scopes
   * @param {Key[]} writable
   * @param {boolean} mayClone
   */
  #search(wanted, scopes, writable, mayClone) {
    const { dataId, group, app, content, tags, type } = this.#typed;
    const rest = {
      configDetail: content ? `*${content}*` : undefined,
      configTags: tags.trim() || undefined,
      type: type || undefined,
      appName: app.trim() ? anywhere(app.trim()) : undefined,
      ignoreCase: [dataId, group, app, content, tags].some(Boolean) || undefined,
    };
    const search = JSON.stringify([wanted, scopes, rest, writable, mayClone]);
    if (search === this.#shown) return;
    this.#shown = search;
    const searchSignal = this.#nextSignal();
    fill(this.#notes);
    const isOne = scopes.length === 1 && covers(wanted, scopes[0]);
    const exporting = isOne && this.#exportButton({ ...scopes[0], ...rest });
    this.#page.head(t("Configs"), exporting, this.#writingTools(wanted, writable));
    /** @param {Config[]} all */
    const rowsOf = (all) =>
      all.map((row) => ({
        ...row,
        mayClone,
        mayWrite: writable.some((one) => one.namespaceId === row.namespaceId && covers(one, row)),
      }));
    if (isOne)
      return this.#table.load({
        request: pagedRequest(`${configPath}/list`, { ...scopes[0], ...rest }),
        read(data) {
          if (exporting) exporting.hidden = data.totalCount === 0;
          return { total: data.totalCount, rows: rowsOf(data.pageItems) };
        },
      });
    this.#table.show([]);
    fill(this.#notes, dimmed(t("Searching…")));
    const signal = AbortSignal.any([searchSignal, this.#page.signal]);
    gather(this.#page, { wanted, scopes, rest }, signal, (found) => {
      this.#table.show(rowsOf(found.rows));
      this.#showNotes(found);
    });
  }

  /** @param {import("./gather.js").Gathered} found */
  #showNotes({ cut, problems, isWhole }) {
    const more = t(
      "Some results from {names} are not shown. Choose a namespace or group, or narrow the search.",
      {
        names: cut.map(spaceLabel).join(", "),
      },
    );
    fill(
      this.#notes,
      !isWhole && dimmed(t("Searching…")),
      cut.length > 0 && warningNotice(more),
      problems.map((problem) => notice(problem, "bad")),
    );
  }

  /** @param {import("./transfer.js").Search} search */
  #exportButton(search) {
    const open = async () => (await import("./transfer.js")).openExport(search);
    return button(t("Export"), open, { hidden: true });
  }

  /**
   * @param {Key} wanted
   * @param {Key[]} writable
   */
  #writingTools(wanted, writable) {
    const chosen = this.#page.param("in");
    const scope = writable.find((one) => !chosen || fits(one.groupName, chosen));
    if (!scope || wanted.namespaceId === "*") return [];
    const group = chosen || (scope.groupName.includes("*") ? "" : scope.groupName);
    const query = { namespaceId: scope.namespaceId, groupName: group };
    const open = async () => (await import("./transfer.js")).openImport(query);
    const address = href("configs/new", { namespace: scope.namespaceId, group });
    return [
      gate(button(t("Import"), open), { method: "POST", path: `${configPath}/import`, query }),
      linkButton(t("New config"), address, "primary"),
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
