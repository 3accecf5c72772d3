// The formal version of a config, and the draft of its next one.
import { dialogButton, lateButton } from "../../lib/action.js";
import { inRow, notice, stack } from "../../lib/blocks.js";
import { badge, button, facts, fill, h, linkButton, primary, text } from "../../lib/dom.js";
import { confirmDiscard } from "../../lib/drafts.js";
import { field } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { gate, isAllowed } from "../../lib/permissions.js";
import { sessionEvents } from "../../lib/session.js";
import { loadSpaces, watchSpaces } from "../../lib/spaces.js";
import { moment, t } from "../../lib/words.js";
import { Bench } from "./bench.js";
import { changes } from "./changes.js";
import { reachCard } from "./listeners.js";
import { cloneTargets, cloning, deleting } from "./manage.js";
import { isEncrypted, keyOf, linkTo, writing } from "./names.js";
import { changedRemarks, publishing, remarkFields, remarksOf, setValues } from "./publish.js";
import { around, formalOf, graysOf, lateAction, withRights } from "./subject.js";

/** @import { Config } from "./names.js" */
/** @import { Remarks } from "./publish.js" */

class Workplace {
  /** @type {Config | null} what the server has */
  #live = null;
  /** @type {Config | null} the draft's base version */
  #base = null;
  /** @type {Partial<Remarks>} the others follow the server */
  #edited = {};
  /** @type {string | null | undefined} belongs to the content in the editor */
  #dataKey;
  /**
   * @type {{content: string, remarks: Remarks} | null} published here, but not
   *   yet received from the server
   */
  #sent = null;
  #mayWrite = false;
  #bench = new Bench();
  #remarks = h("div", { class: "remarks" }, remarkFields().map(field));
  #facts = h("div");
  #alert = h("div", { role: "alert" });
  #alerted = "";
  #buttons = inRow();
  #sheet = h(
    "div",
    { class: "stack", hidden: true },
    this.#remarks,
    this.#bench.element,
    this.#buttons,
    this.#facts,
  );
  element = stack(this.#alert, this.#sheet);
  #key;
  #publish;

  /** @param {import("../../lib/page.js").Page} page */
  constructor(page) {
    const key = (this.#key = keyOf(page));
    const publish = lateAction(
      t("Review and publish"),
      writing(key),
      () => this.#publishing(),
      primary,
    );
    this.#publish = h("span", {}, publish);
    const discard = button(t("Discard my changes"), () => confirmDiscard() && this.#reset());
    fill(this.#buttons, this.#publish, discard, badge(t("Not published yet"), "warn"));
    this.#remarks.addEventListener("input", (event) => {
      const { name, value } = /** @type {HTMLInputElement} */ (event.target);
      this.#edited = { ...this.#edited, [name]: value };
    });
    this.element.addEventListener("input", () => this.#draw());
    page.hasDraft = () => this.#hasDraft();
  }

  /** @param {boolean} mayWrite */
  allow(mayWrite) {
    this.#mayWrite = mayWrite;
    this.#bench.allowTyping(mayWrite);
    for (const one of this.#remarks.querySelectorAll("input")) one.readOnly = !mayWrite;
    for (const one of this.#remarks.querySelectorAll("select")) one.disabled = !mayWrite;
    if (this.#base) this.#draw();
  }

  /** @param {Config | null} live */
  take(live) {
    const { content } = this.#bench;
    this.#live = live;
    if (!this.#isContentEdited() || content === live?.content) {
      this.#follow();
    } else if (live?.md5 === this.#base?.md5 || (live && live.content === this.#sent?.content))
      this.#base = live;
    this.#sent = null;
    const theirs = remarksOf(live);
    for (const { name } of remarkFields())
      if (!this.#base || this.#edited[name] === theirs[name]) delete this.#edited[name];
    this.#draw();
  }

  #isContentEdited() {
    return this.#bench.content !== (this.#base?.content ?? "");
  }

  #remarksNow() {
    return { ...remarksOf(this.#live ?? this.#base), ...this.#edited };
  }

  #hasDraft() {
    const now = this.#remarksNow();
    const saved = this.#sent ?? {
      content: this.#base?.content ?? "",
      remarks: remarksOf(this.#live),
    };
    return (
      this.#bench.content !== saved.content ||
      remarkFields().some(({ name }) => now[name] !== saved.remarks[name])
    );
  }

  #follow() {
    this.#base = this.#live;
    this.#dataKey = this.#live?.encryptedDataKey;
    this.#bench.content = this.#live?.content ?? "";
  }

  #version() {
    return { content: this.#bench.content, encryptedDataKey: this.#dataKey };
  }

  #reset() {
    this.#edited = {};
    this.#follow();
    this.#draw();
  }

  #draw() {
    const live = this.#live;
    const remarks = this.#remarksNow();
    const isOvertaken = live?.md5 !== this.#base?.md5;
    const hasDraft = this.#hasDraft();
    setValues(this.#remarks, remarks);
    this.#bench.about({
      key: this.#key,
      type: remarks.type,
      isEncrypted: isEncrypted(this.#key, this.#version()),
    });
    this.#sheet.hidden = !live && !hasDraft;
    this.#buttons.hidden = !hasDraft || !this.#mayWrite;
    this.#publish.hidden = isOvertaken;
    fill(
      this.#facts,
      live &&
        facts([
          [t("Last change"), moment(live.modifyTime)],
          [t("Changed by"), live.createUser ?? "–"],
          ["MD5", h("code", {}, live.md5)],
        ]),
    );
    const state = isOvertaken
      ? `${this.#base?.md5} ${live?.md5}`
      : this.#sheet.hidden
        ? "absent"
        : "";
    if (state === this.#alerted) return;
    this.#alerted = state;
    const absent = t(
      "This config does not exist. If it was deleted, you can restore it from its history.",
    );
    fill(this.#alert, isOvertaken ? this.#overtaken() : state !== "" && notice(absent));
  }

  #overtaken() {
    const live = this.#live;
    return this.#bench.conflictNotice(this.#key, this.#base, live, () => {
      if (!live) this.#edited = this.#remarksNow();
      // Another version can arrive while the user resolves conflicts.
      this.#base = live?.md5 === this.#live?.md5 ? this.#live : live;
      this.#draw();
    });
  }

  /** @returns {Promise<import("../../lib/action.js").Action>} */
  async #publishing() {
    const base = this.#base;
    const remarks = this.#remarksNow();
    const version = this.#version();
    const { syntaxNotice, ...judged } = await this.#bench.judgement();
    return {
      ...publishing(this.#key, base, version, remarks),
      ...judged,
      title: t("Publish {name}", { name: this.#key.dataId }),
      about: [
        syntaxNotice,
        changedRemarks(remarksOf(base), remarks),
        changes(this.#key, t("Current version → your draft"), base, version),
      ],
      onRequested: () => this.#reset(),
      onDone: () => {
        if (this.#live === base) this.#sent = { content: version.content, remarks };
        this.#draw();
      },
    };
  }
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const key = keyOf(page);
  const workplace = new Workplace(page);
  const tools = h("div", { class: "tools" });
  const grays = h("p", { class: "notice", hidden: true });
  const asGray = gate(
    linkButton(t("New gray release"), linkTo("gray", key), "writes"),
    writing(key),
  );
  page.head(text(key.dataId), tools);
  fill(page.body, around(page, key, "edit"), grays, workplace.element, reachCard(page, key));
  /** @type {Config | null} */
  let present = null;
  let mayWrite = false;
  const allow = () => workplace.allow(mayWrite && !present?.readOnlyReason);
  allow();
  const compare = lateButton(t("Compare"), async () => {
    const [{ openComparison }] = await Promise.all([import("./compare.js"), loadSpaces()]);
    return () => openComparison(key);
  });
  const cloneAction = () => cloning([{ ...key, id: present?.id ?? "" }]);
  const clone = dialogButton(t("Clone"), cloneAction, { hidden: true });
  const onDone = () => location.assign(href("configs", { namespace: key.namespaceId }));
  const removal = async () => ({ ...(await deleting(key)), onDone });
  const remove = lateAction(t("Delete"), writing(key), removal, { class: "writes" });
  withRights(page, async () => {
    mayWrite = await isAllowed(writing(key));
    allow();
  });
  const offerCloning = async () => (clone.hidden = (await cloneTargets()).length === 0);
  sessionEvents.addEventListener("change", offerCloning, { signal: page.signal });
  watchSpaces(page, offerCloning);
  fill(tools, asGray, compare, clone, remove).hidden = true;
  page.watch(formalOf(key), (config) => {
    present = config;
    tools.hidden = !config;
    workplace.take(config);
    allow();
  });
  const withGrays = t(
    "This config has gray releases. Clients that match one do not receive the content below.",
  );
  page.watch(graysOf(key), (all) => (fill(grays, withGrays).hidden = all.length === 0), {
    onRefusal: () => true,
  });
}
