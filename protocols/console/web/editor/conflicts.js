// Merges a draft with someone else's change. The user decides each conflict in
// a dialog, so conflict markers can never be published.
import { dialog } from "../lib/action.js";
import { differences } from "../lib/diff_view.js";
import { button, h } from "../lib/dom.js";
import { field, valuesOf } from "../lib/form.js";
import { t } from "../lib/words.js";
import { asOriginal, forTyping } from "./line_ends.js";
import { merge } from "./lines.js";

/**
 * Returns the chosen text for each conflict, or null if the user cancels.
 * @param {import("./lines.js").Conflict[]} conflicts
 * @returns {Promise<string[] | null>}
 */
function choose(conflicts) {
  /** @type {[string, string][]} */
  const options = [
    ["", t("Choose…")],
    ["mine", t("Keep my lines")],
    ["theirs", t("Keep their lines")],
    ["both", t("Keep both, theirs first")],
  ];
  const forAll = field({ name: "all", label: t("All conflicts"), options });
  forAll.addEventListener("input", () => {
    for (const select of form.querySelectorAll("select")) select.value = valuesOf(forAll).all;
  });
  const form = h(
    "form",
    { class: "stack" },
    h("p", {}, t("You both changed these lines. Theirs are marked − and yours +.")),
    conflicts.length > 1 && forAll,
    conflicts.map(({ line, mine, theirs }, at) => [
      field({
        name: `${at}`,
        label: t("Conflict near line {line}", { line }),
        options,
        required: true,
      }),
      differences(theirs, mine, "text", line),
    ]),
    h(
      "div",
      { class: "buttons" },
      button(t("Cancel"), () => box.close()),
      h("button", { class: "primary" }, t("Merge")),
    ),
  );
  const box = dialog(t("Resolve conflicts"), form);
  box.classList.add("wide");
  return new Promise((resolve) => {
    box.addEventListener("close", () => resolve(null));
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      const chosen = valuesOf(form);
      resolve(
        conflicts.map(({ mine, theirs }, at) => ({ mine, theirs })[chosen[at]] ?? theirs + mine),
      );
      box.close();
    });
  });
}

/**
 * Returns the merged text with the line endings of `theirs`, or null if the
 * user cancels.
 * @param {string} base
 * @param {string} mine
 * @param {string} theirs
 */
export async function mergeEdits(base, mine, theirs) {
  // The added line feed keeps a last line from being joined with another line.
  const complete = (/** @type {string} */ text) => `${forTyping(text)}\n`;
  const parts = merge(complete(base), complete(mine), complete(theirs));
  const conflicts = parts.filter((part) => typeof part !== "string");
  const chosen = conflicts.length > 0 ? await choose(conflicts) : [];
  if (!chosen) return null;
  const merged = parts.map((part) => (typeof part === "string" ? part : chosen.shift()));
  return asOriginal(theirs, merged.join("").slice(0, -1));
}
