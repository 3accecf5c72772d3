// Fields with their labels.
import { debounce, dress, h, optionElements } from "./dom.js";
import { Editor } from "./editor.js";

/**
 * @typedef {object} Field
 * @property {string} name
 * @property {string} label
 * @property {"text" | "search" | "password" | "number" | "datetime-local" | "checkbox" | "file" | "editor"} [type]
 * @property {string} [format] of an editor's text
 * @property {string} [value] "true" or "false" for a checkbox
 * @property {[value: string, label: string][]} [options] makes it a select
 * @property {string} [hint]
 * @property {boolean} [required]
 * @property {Record<string, import("./dom.js").Attribute>} [attributes]
 */

let fields = 0;

/** @param {Field} wanted */
function controlOf({ type = "text", value, options }) {
  const control = options
    ? h("select", {}, optionElements(options))
    : h("input", { type, spellcheck: "false", autocomplete: "off", dir: "auto" });
  if (control instanceof HTMLInputElement && type === "checkbox")
    control.checked = value === "true";
  else if (value !== undefined) control.value = value;
  return control;
}

/** @param {Field} wanted */
function editorField({ name, label, value, format = "text", hint, attributes = {} }) {
  const editor = new Editor(label, value).configure({ format, isReadOnly: !!attributes.readonly });
  editor.name = name;
  editor.style.setProperty("--rows", `${attributes.rows ?? 6}`);
  const title = h("label", { onclick: () => editor.focus() }, label);
  return h("div", { class: "field" }, title, editor, hint && h("small", {}, hint));
}

/** @param {Field} wanted */
export function field(wanted) {
  if (wanted.type === "editor") return editorField(wanted);
  const control = controlOf(wanted);
  control.id = `field-${++fields}`;
  control.name = wanted.name;
  control.required = wanted.required === true;
  dress(control, wanted.attributes ?? {});
  const hint = wanted.hint && h("small", { id: `${control.id}-hint` }, wanted.hint);
  if (hint) control.setAttribute("aria-describedby", hint.id);
  const label = h("label", { for: control.id }, wanted.label);
  return h("div", { class: `field ${wanted.type ?? ""}` }, label, control, hint);
}

/** @type {(form: HTMLElement, handle: (entered: Record<string, string>) => unknown) => void} */
export const onSubmit = (form, handle) =>
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    handle(valuesOf(form));
  });

/**
 * Returns the values of all fields in an element, by name.
 * @param {Element} form
 * @returns {Record<string, string>}
 */
export function valuesOf(form) {
  /** @type {NodeListOf<HTMLInputElement>} */
  const controls = form.querySelectorAll(":is(input, select, text-editor):not(text-editor *)");
  return Object.fromEntries(
    [...controls]
      .filter(({ name }) => name)
      .map((one) => [one.name, one.type === "checkbox" ? `${one.checked}` : one.value]),
  );
}

/**
 * Builds the filters above a list, and keeps their values in the page's URL. It
 * also calls `onChange` immediately.
 * @param {import("./page.js").Page} page
 * @param {Field[]} wanted
 * @param {(values: Record<string, string>) => void} onChange
 */
export function filters(page, wanted, onChange) {
  const all = wanted.map((one) => field({ ...one, value: page.param(one.name) || one.value }));
  const form = h("form", { class: "filters", role: "search" }, all);
  const changed = debounce(200, () => {
    if (page.signal.aborted) return;
    page.remember(valuesOf(form));
    onChange(valuesOf(form));
  });
  form.addEventListener("input", changed);
  form.addEventListener("submit", (event) => event.preventDefault());
  onChange(valuesOf(form));
  return form;
}

/** @type {(name: string, label: string, placeholder?: string) => Field} */
export const searchField = (name, label, placeholder) => ({
  name,
  label,
  type: "search",
  attributes: { placeholder },
});

/** @type {(name: string, label: string, value?: string) => Field} */
export const checkboxField = (name, label, value) => ({ name, label, type: "checkbox", value });

/** @type {(name: string, label: string, value: string, rows: number, format?: string) => HTMLElement} */
export const textViewer = (name, label, value, rows, format) =>
  editorField({ name, label, value, format, attributes: { readonly: true, rows } });

/**
 * Filters a list whose rows are all in the browser. It ignores case.
 * @template Row
 * @param {{show: (rows: Row[]) => void}} list
 * @param {(row: Row) => string[]} textsOf
 */
export function localSearch(list, textsOf) {
  /** @type {Row[] | undefined} */
  let allRows;
  let term = "";
  const matches = (/** @type {Row} */ row) => textsOf(row).join("\n").toLowerCase().includes(term);
  const draw = () => allRows && list.show(allRows.filter(matches));
  return {
    /** @param {Row[]} rows */
    show(rows) {
      allRows = rows;
      draw();
    },
    /** @param {string} typed */
    search(typed) {
      term = typed.toLowerCase();
      draw();
    },
  };
}
