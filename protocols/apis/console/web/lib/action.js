// Every change is made in a dialog that shows the inputs, the effect, and the
// equivalent commands.
import { call, messageOf } from "./api.js";
import { errorNotice, notice, stack } from "./blocks.js";
import {
  changeHref,
  hazardNotice,
  needsChange,
  requestChange,
  warningsOfCreated,
} from "./changes.js";
import { commandBox } from "./commands.js";
import { button, fill, h, text, toast } from "./dom.js";
import { confirmDiscard, protectDraft } from "./drafts.js";
import { Editor } from "./editor.js";
import { field, onSubmit, valuesOf } from "./form.js";
import { refresh } from "./live.js";
import { gate } from "./permissions.js";
import { isProduction, loadSpaces, productionBadge, spaceLabel } from "./spaces.js";
import { t } from "./words.js";

/** @import { Child } from "./dom.js" */
/** @typedef {Record<string, string>} Entered */

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {string} confirm the confirm button's label
 * @property {string} [namespace] the ID of the Nacos namespace that it changes
 * @property {string} [where] any other place that it changes, such as an Apollo
 *   app and environment
 * @property {boolean} [isProduction] whether `where` is a production environment
 * @property {boolean} [isDangerous]
 * @property {boolean} [isWide]
 * @property {Child} [about] describes the effect; fields in it are submitted
 *   too
 * @property {import("./form.js").Field[]} [fields]
 * @property {Child} [belowFields]
 * @property {(entered: Entered) => unknown} [onInput] is also called when the dialog opens
 * @property {(entered: Entered) => import("./api.js").Call} request may throw a
 *   validation error
 * @property {(entered: Entered) => import("./commands.js").Command | undefined} [musterctl]
 * @property {(request: import("./api.js").Call, entered: Entered) => Promise<any>} [perform]
 *   instead of `call`
 * @property {(entered: Entered) => import("./changes.js").Wanted | false} [asChange] is requested
 *   if a policy refuses the write. The change's page then opens, instead of `success` and `onDone`
 * @property {() => unknown} [onRequested] is called before that page opens
 * @property {string | ((data: any) => string)} success the message shown afterwards
 * @property {(data: any, entered: Entered) => unknown} [onDone]
 */

let dialogs = 0;

/**
 * Opens a modal dialog, which is removed when it is closed or the page is left.
 * @param {string} title
 * @param {Child[]} content
 */
export function dialog(title, ...content) {
  const id = `dialog-${++dialogs}`;
  const box = h("dialog", { "aria-labelledby": id }, h("h2", { id }, title), ...content);
  box.addEventListener("close", () => box.remove());
  document.body.appendChild(box).showModal();
  return box;
}

/**
 * Opens a dialog that only shows information.
 * @param {string} title
 * @param {Child[]} content
 */
export function inform(title, ...content) {
  const close = h(
    "div",
    { class: "buttons" },
    button(t("Close"), () => box.close()),
  );
  const box = dialog(title, stack(...content, close));
  return box;
}

/**
 * Names the namespace or environment, so that no one changes the wrong one.
 * @param {Pick<Action, "namespace" | "where" | "isProduction">} action
 */
export function placeOf({ namespace, where, isProduction: isMarked }) {
  if (!namespace && !where) return null;
  const place = h("p", { class: "notice place" });
  const draw = () => {
    const isLive = isMarked === true || isProduction(namespace ?? "");
    place.classList.toggle("production", isLive);
    return fill(
      place,
      namespace && [t("Namespace"), " ", h("strong", {}, text(spaceLabel(namespace))), " "],
      where ? [h("strong", {}, text(where)), " "] : null,
      isLive && productionBadge(),
    );
  };
  // Someone may have set the mark since this page was opened.
  if (namespace) loadSpaces().then(draw);
  return draw();
}

/** Stops an action without being a failure. Confirming again continues. */
export class Caution extends Error {}

/** `perform` returns this if all that it would write is already stored. */
export const alreadySaved = Symbol();

/** For a dialog that cannot tell whether its other fields are stored too. */
export const sameContent = () =>
  new Caution(
    t("{problem} Confirm again to save it anyway.", {
      problem: t("The server already has this content."),
    }),
  );

export const notApplied = () =>
  new Error(t("The change was not applied. Someone else may have changed this first."));

/** @param {Element} form */
const hasEditedText = (form) =>
  [...form.querySelectorAll("text-editor")].some(
    (editor) => editor instanceof Editor && editor.isEdited,
  );

/**
 * @param {HTMLDialogElement} box
 * @param {HTMLElement} form
 */
function protectInput(box, form) {
  let hasTyped = false;
  form.addEventListener("input", (event) => (hasTyped ||= event instanceof InputEvent));
  const isUnsaved = () => box.open && (hasTyped || hasEditedText(form));
  protectDraft(form, isUnsaved);
  // A phone's back gesture closes a dialog without a key.
  box.addEventListener("cancel", (event) => {
    if (event.target === box && isUnsaved() && !confirmDiscard()) event.preventDefault();
  });
}

/**
 * Asks for a second confirmation if the change lacks a note, or if its dry run has warnings.
 * @type {(wanted: import("./changes.js").Wanted, noteBox: HTMLElement) => Promise<void>}
 */
async function prepareRequest(wanted, noteBox) {
  // The request itself reports any error.
  const dryRun = await requestChange(wanted, "", true).catch(() => null);
  const hazards = hazardNotice(dryRun?.warnings);
  // Without a name, the note stays out of the direct request.
  const note = !wanted.request.note && field({ name: "", label: t("Note for the reviewers") });
  if (!hazards && !note) return;
  fill(noteBox, hazards, note).hidden = false;
  noteBox.querySelector("input")?.focus();
  const why = t("A policy requires a change request. Confirm again to create it.");
  throw new Caution(`${why} ${wanted.omits || ""}`.trim());
}

/**
 * Returns the write's data, or the ID of the change that was requested instead.
 * @type {(action: Action, entered: Entered, noteBox: HTMLElement) => Promise<{data?: any, change?: string}>}
 */
async function submit(action, entered, noteBox) {
  const request = action.request(entered);
  try {
    const data = await (action.perform?.(request, entered) ?? call(request));
    // Consul and some Nacos routes report a failure this way, with status 200.
    if (data === false) throw notApplied();
    return { data };
  } catch (error) {
    const wanted = needsChange(error) && action.asChange?.(entered);
    if (!wanted) throw error;
    if (noteBox.hidden) await prepareRequest(wanted, noteBox);
    const made = await requestChange(wanted, noteBox.querySelector("input")?.value ?? "");
    if (made.id) warningsOfCreated.set(made.id, made.warnings);
    return { data: alreadySaved, change: made.id };
  }
}

/** @type {(action: Action, data: unknown) => string} */
function successOf({ success }, data) {
  if (data === alreadySaved) return t("The server already has this content.");
  return typeof success === "string" ? success : success(data);
}

/** @param {Action} action */
export function openAction(action) {
  const commands = commandBox();
  const problem = h("div", { role: "alert" });
  const confirm = h("button", { class: action.isDangerous ? "danger" : "primary" }, action.confirm);
  const close = () => (!hasEditedText(form) || confirmDiscard()) && box.close();
  // Enter alone must not delete anything.
  const cancel = button(t("Cancel"), close, { autofocus: !action.fields?.length });
  const buttons = h("div", { class: "buttons" }, cancel, confirm);
  const noteBox = h("div", { class: "stack", hidden: true });
  const parts = [
    action.about,
    action.fields?.map(field),
    action.belowFields,
    commands.element,
    problem,
    noteBox,
    buttons,
  ];
  const form = h("form", { class: "stack" }, placeOf(action), ...parts);
  const showCommands = () => {
    action.onInput?.(valuesOf(form));
    try {
      commands.show(action.request(valuesOf(form)), action.musterctl?.(valuesOf(form)));
      commands.element.hidden = false;
    } catch {
      // Errors are shown on submit, not while the user types.
      commands.element.hidden = true;
    }
  };
  form.addEventListener("input", (event) => {
    // The last error was about other input.
    if (event.target instanceof Editor || event instanceof InputEvent) fill(problem);
    showCommands();
  });
  onSubmit(form, async (entered) => {
    if (confirm.ariaDisabled === "true") return;
    confirm.ariaDisabled = "true";
    fill(problem);
    try {
      const { data, change } = await submit(action, entered, noteBox);
      box.close();
      if (change) {
        toast(t("A policy requires a change request, so one was created."));
        action.onRequested?.();
        location.assign(changeHref(change));
      } else {
        toast(successOf(action, data));
        refresh();
        action.onDone?.(data, entered);
      }
    } catch (error) {
      const tone = error instanceof Caution ? "warn" : "bad";
      fill(problem, notice(messageOf(error), tone));
      buttons.scrollIntoView({ block: "nearest" });
    }
    confirm.ariaDisabled = null;
  });
  showCommands();
  const box = dialog(action.title, form);
  protectInput(box, form);
  box.classList.toggle("wide", action.isWide === true);
  return box;
}

/**
 * A button that opens an action. Only users with the permission see it.
 * @param {string} label
 * @param {import("./permissions.js").Need} need
 * @param {() => Action} make
 * @param {Record<string, import("./dom.js").Attribute>} [attributes]
 */
export const actionButton = (label, need, make, attributes) =>
  gate(
    button(label, () => openAction(make()), attributes),
    need,
  );

/**
 * A button that sends a fixed request once the user confirms it.
 * @type {(label: string, request: import("./permissions.js").Need, make: () => Omit<Action, "request">) => HTMLElement}
 */
export const requestButton = (label, request, make) =>
  actionButton(label, request, () => ({ ...make(), request: () => request }));

/** The members of an action that deletes something, or that cannot be undone. */
export const destructive = (confirm = t("Delete")) => ({ confirm, isDangerous: true });

/**
 * A button whose dialog needs something from the server first.
 * @param {string} label
 * @param {() => Promise<() => unknown>} prepare returns the function that opens
 *   the dialog
 * @param {Record<string, import("./dom.js").Attribute>} [attributes]
 */
export function lateButton(label, prepare, attributes) {
  const press = async () => {
    if (made.ariaDisabled) return;
    made.ariaDisabled = "true";
    const address = location.hash;
    const open = await prepare().catch((why) => () => inform(label, errorNotice(why)));
    made.ariaDisabled = null;
    if (location.hash === address) open();
  };
  const made = button(label, press, attributes);
  return made;
}

/**
 * A button for an action that may be built asynchronously.
 * @param {string} label
 * @param {() => Action | Promise<Action>} make
 * @param {Record<string, import("./dom.js").Attribute>} [attributes]
 */
export function dialogButton(label, make, attributes) {
  const prepare = async () => {
    const action = await make();
    return () => openAction(action);
  };
  return lateButton(label, prepare, attributes);
}
