// Knows whether the user has unsaved input. It is kept only in memory, because
// configs contain passwords.
import { t } from "./words.js";

/** @type {WeakMap<Element, () => boolean>} */
const drafts = new WeakMap();

/**
 * While the element is on the page and `isUnsaved`, leaving asks for
 * confirmation, and an expired login does not replace the page.
 * @param {HTMLElement} element
 * @param {() => boolean} isUnsaved
 */
export function protectDraft(element, isUnsaved) {
  element.dataset.draft = "";
  drafts.set(element, isUnsaved);
}

/** @param {ParentNode} within */
export const hasDraft = (within = document) =>
  [...within.querySelectorAll("[data-draft]")].some((element) => drafts.get(element)?.());

export const confirmDiscard = () => confirm(t("You have unsaved changes. Discard them?"));

addEventListener("beforeunload", (event) => hasDraft() && event.preventDefault());

// A browser lets a page cancel only every other attempt to close a dialog, so
// the key itself is intercepted.
addEventListener("keydown", (event) => {
  if (event.key !== "Escape" || event.defaultPrevented || event.isComposing) return;
  const box = [...document.querySelectorAll("dialog")].findLast(({ open }) => open);
  if (!box || !hasDraft(box)) return;
  event.preventDefault();
  if (confirmDiscard()) box.close();
});
