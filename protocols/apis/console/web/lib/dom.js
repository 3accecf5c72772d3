// Creates DOM elements. Strings only ever become text nodes, and the content
// security policy blocks every way of turning a string into markup.

/** @typedef {Node | string | number | null | undefined | false} Leaf */
/** @typedef {Leaf | Leaf[] | (Leaf | Leaf[])[]} Child */
/** @typedef {string | number | boolean | null | undefined | ((event: any) => unknown)} Attribute */

/**
 * @param {Element} element
 * @param {Record<string, Attribute>} attributes `onclick` and the like take functions
 */
export function dress(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else if (value === true) element.setAttribute(name, "");
    else if (value !== false && value != null) element.setAttribute(name, String(value));
  }
}

/** @param {Child[]} children */
function nodes(children) {
  return children
    .flat(2)
    .filter((child) => child != null && child !== false)
    .map((child) => (child instanceof Node ? child : String(child)));
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, Attribute>} [attributes]
 * @param {Child[]} children
 */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  dress(element, attributes);
  return fill(element, ...children);
}

/**
 * @param {string} tag
 * @param {Record<string, Attribute>} [attributes]
 * @param {Child[]} children
 */
export function svg(tag, attributes = {}, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  dress(element, attributes);
  return fill(element, ...children);
}

/**
 * Replaces an element's children.
 * @template {Element} Parent
 * @param {Parent} element
 * @param {Child[]} children
 */
export function fill(element, ...children) {
  element.replaceChildren(...nodes(children));
  return element;
}

/**
 * Shows user text, isolated so that its direction does not affect its
 * surroundings.
 * @param {string | number | null | undefined} value
 */
export const text = (value) => h("bdi", {}, value);

/**
 * @param {string} label
 * @param {"good" | "warn" | "bad" | "plain"} [tone]
 */
export const badge = (label, tone = "plain") => h("span", { class: `badge ${tone}` }, label);

/**
 * @param {Child} label
 * @param {(event: MouseEvent) => unknown} onclick
 * @param {Record<string, Attribute>} [attributes]
 */
export const button = (label, onclick, attributes = {}) =>
  h("button", { type: "button", onclick, ...attributes }, label);

/** @param {string | null} value user text that its cell may cut off */
export const withTooltip = (value) => h("bdi", { title: value }, value);

/** @type {(href: string, ...children: Child[]) => HTMLAnchorElement} */
export const anchor = (href, ...children) => h("a", { href }, ...children);

/** @param {string[][]} options the value and label of each */
export const optionElements = (options) =>
  options.map(([value, label]) => h("option", { value }, label));

/** The attributes of a page's main button. */
export const primary = { class: "primary" };

/** @type {(label: string, href: string, classes?: string) => HTMLAnchorElement} */
export const linkButton = (label, href, classes = "") =>
  h("a", { class: `button ${classes}`.trim(), href }, label);

/**
 * A box with a heading.
 * @param {Child} title
 * @param {Child[]} children
 */
export const card = (title, ...children) =>
  h("section", { class: "card" }, h("h2", {}, title), ...children);

/**
 * Names with their values.
 * @param {[string, Child][]} pairs
 */
export const facts = (pairs) =>
  h(
    "dl",
    { class: "facts" },
    pairs.map(([name, value]) =>
      h("div", {}, h("dt", {}, name), h("dd", {}, typeof value === "string" ? text(value) : value)),
    ),
  );

const toasts = h("div", { class: "toasts", role: "status" });
document.body.append(toasts);

/**
 * Shows a success message, which screen readers also announce.
 * @param {string} message
 */
export function toast(message) {
  const one = toasts.appendChild(h("p", {}, message));
  setTimeout(() => one.remove(), 5000);
}

/**
 * Runs `work` once no call has come for `milliseconds`.
 * @param {number} milliseconds
 * @param {() => void} work
 */
export function debounce(milliseconds, work) {
  let timer = 0;
  return () => {
    clearTimeout(timer);
    timer = setTimeout(work, milliseconds);
  };
}

/**
 * Skips identical updates, which would take the focus and the selection, and
 * which a screen reader would announce again.
 * @template Data
 * @param {(data: Data) => unknown} draw
 */
export function whenChanged(draw) {
  let last = "";
  return (/** @type {Data} */ data) => {
    const now = JSON.stringify(data);
    if (now !== last) draw(data);
    last = now;
  };
}
