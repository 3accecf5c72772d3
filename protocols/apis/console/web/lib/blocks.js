// Paragraphs, containers and notices, with their classes from app.css.
import { messageOf } from "./api.js";
import { h } from "./dom.js";

/** @import { Child } from "./dom.js" */

/** @param {Child[]} children */
export const paragraph = (...children) => h("p", {}, ...children);

/** @param {Child[]} children */
export const dimmed = (...children) => h("p", { class: "dim" }, ...children);

/** @param {Child[]} children */
export const inRow = (...children) => h("div", { class: "row" }, ...children);

/** @param {Child[]} children */
export const inlineRow = (...children) => h("span", { class: "row" }, ...children);

/** @param {Child[]} children */
export const stack = (...children) => h("div", { class: "stack" }, ...children);

/**
 * A box that the style sheet lets scroll, and that the keyboard can reach.
 * @type {(className: string, label: string, ...children: Child[]) => HTMLElement}
 */
export const scrollBox = (className, label, ...children) =>
  h("div", { class: className, tabindex: 0, role: "group", "aria-label": label }, ...children);

/** @type {(message: Child, tone?: string) => HTMLElement} */
export const notice = (message, tone) =>
  h("p", { class: tone ? `notice ${tone}` : "notice" }, message);

/** @param {Child} message */
export const warningNotice = (message) => notice(message, "warn");

/** @param {unknown} error */
export const errorNotice = (error) => notice(messageOf(error), "bad");
