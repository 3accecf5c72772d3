// Shows how two versions differ.
import { differences } from "../../lib/diff_view.js";
import { button, fill, h } from "../../lib/dom.js";
import { masked } from "../../lib/masks.js";
import { t } from "../../lib/words.js";
import { isEncrypted, targetOf } from "./names.js";

/** @typedef {import("./names.js").Version & {type?: string | null}} Typed */

/**
 * A placeholder for an encrypted value, which is added to the document only on
 * request.
 * @param {() => void} reveal
 */
export const veil = (reveal) =>
  h(
    "div",
    { class: "notice row veil" },
    h("span", {}, t("This content is hidden because it is encrypted.")),
    button(t("Show content"), reveal),
  );

/**
 * @param {import("./names.js").Key} key
 * @param {string} title names the two versions
 * @param {Typed | null} before
 * @param {Typed | null} after
 * @param {import("../../lib/changes.js").Target[]} [targets] the configs whose masks apply
 */
export function changes(key, title, before, after, targets = [targetOf(key)]) {
  const heading = h("h3", { tabindex: -1 }, title);
  const section = h("section", { class: "stack tight" });
  const texts = [before?.content ?? "", after?.content ?? ""];
  const covered = targets.map((target) => ({ target, texts, type: after?.type ?? before?.type }));
  const view = () => differences(texts[0], texts[1]);
  const show = () => fill(section, heading, masked(covered, view));
  if (!isEncrypted(key, before, after)) return show();
  const reveal = () => {
    show();
    heading.focus();
  };
  return fill(section, heading, veil(reveal));
}
