// The search box in the header. The code that searches loads on first use.
import { h } from "../lib/dom.js";
import { session } from "../lib/session.js";
import { t, useWords } from "../lib/words.js";
import { icon } from "./icons.js";

/** @type {HTMLInputElement | null} */
let input = null;

export function searchBox() {
  const label = session.consul
    ? t("Search configs, services and keys")
    : t("Search configs and services");
  const own = (input = h("input", {
    role: "combobox",
    placeholder: label,
    maxlength: 200,
    autocomplete: "off",
    autocapitalize: "none",
    spellcheck: "false",
    "aria-label": label,
    "aria-autocomplete": "list",
    "aria-expanded": "false",
    "aria-keyshortcuts": "Control+K Meta+K",
  }));
  const keys = h("kbd", { class: "minor", "aria-hidden": "true" }, "Ctrl K");
  const box = h("div", { class: "omnibox" }, icon("search"), own, keys);
  const start = async () => {
    const code = import("../pages/search/index.js");
    await useWords("pages/search");
    (await code).attachSearch(box, own);
  };
  own.addEventListener("focus", start, { once: true });
  return box;
}

addEventListener("keydown", (event) => {
  if (event.key !== "k" || !(event.ctrlKey || event.metaKey) || !input?.isConnected) return;
  event.preventDefault();
  input.focus();
  input.select();
});
