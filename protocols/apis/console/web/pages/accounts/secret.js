// A secret is added to the document only when the user asks for it.
import { errorNotice, paragraph } from "../../lib/blocks.js";
import { copy } from "../../lib/commands.js";
import { button, fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

/** @param {() => string | Promise<string>} get */
export function secretBox(get) {
  const code = h("pre", { tabindex: 0, dir: "ltr", "data-secret": "" });
  const shown = h(
    "div",
    { hidden: true },
    code,
    button(t("Copy"), () => copy(code)),
  );
  const problem = h("div", { role: "alert" });
  const toggle = button(t("Show secret"), async () => {
    fill(problem);
    try {
      const secret = shown.hidden && (await get());
      fill(code, secret);
      shown.hidden = secret === false;
      fill(toggle, shown.hidden ? t("Show secret") : t("Hide secret"));
    } catch (error) {
      fill(problem, errorNotice(error));
    }
  });
  return h("div", { class: "commands" }, h("div", {}, toggle), shown, problem);
}

/**
 * Explains how to pass a token to a shell without adding it to the history.
 * @param {string} variable
 */
export const shellAdvice = (variable) => [
  paragraph(
    t(
      "The commands in this console read the token from {variable}. Run this, then paste the token:",
      {
        variable,
      },
    ),
  ),
  paragraph(h("code", {}, `read -rs ${variable} && export ${variable}`)),
];
