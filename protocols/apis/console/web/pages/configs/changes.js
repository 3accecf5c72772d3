// Shows how two versions differ.
import { differences } from "../../lib/diff_view.js";
import { button, fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { isEncrypted } from "./names.js";

/** @import { Version } from "./names.js" */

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
 * @param {Version | null} before
 * @param {Version | null} after
 */
export function changes(key, title, before, after) {
  const heading = h("h3", { tabindex: -1 }, title);
  const section = h("section", { class: "stack tight" });
  const show = () =>
    fill(section, heading, differences(before?.content ?? "", after?.content ?? ""));
  if (!isEncrypted(key, before, after)) return show();
  const reveal = () => {
    show();
    heading.focus();
  };
  return fill(section, heading, veil(reveal));
}
