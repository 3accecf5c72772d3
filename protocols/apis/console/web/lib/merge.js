// Merges a draft with someone else's change. The user decides each conflict in
// a dialog, so conflict markers can never be published.
import { dialog } from "./action.js";
import { paragraph } from "./blocks.js";
import { differences } from "./diff_view.js";
import { button, h } from "./dom.js";
import { loadEditor } from "./editor.js";
import { field, onSubmit, valuesOf } from "./form.js";
import { t } from "./words.js";

/**
 * Returns the chosen text for each conflict, or null if the user cancels.
 * @param {import("../editor/lines.js").Conflict[]} conflicts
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
    paragraph(t("You both changed these lines. Theirs are marked − and yours +.")),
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
    onSubmit(form, (chosen) => {
      resolve(
        conflicts.map(({ mine, theirs }, at) => ({ mine, theirs })[chosen[at]] ?? theirs + mine),
      );
      box.close();
    });
  });
}

/**
 * Adds someone else's change to the editor's text, which gets their line
 * endings. Returns false if the user leaves a conflict unresolved.
 * @param {import("./editor.js").Editor} editor
 * @param {string} base the version that both started from
 * @param {string} theirs
 */
export async function mergeInto(editor, base, theirs) {
  const { asOriginal, forTyping, merge } = await loadEditor();
  // The added line feed keeps a last line from being joined with another line.
  const complete = (/** @type {string} */ text) => `${forTyping(text)}\n`;
  const parts = merge(complete(base), complete(editor.value), complete(theirs));
  const conflicts = parts.filter((part) => typeof part !== "string");
  const chosen = conflicts.length > 0 ? await choose(conflicts) : [];
  if (!chosen) return false;
  const merged = parts.map((part) => (typeof part === "string" ? part : chosen.shift()));
  editor.defaultValue = theirs;
  editor.value = asOriginal(theirs, merged.join("").slice(0, -1));
  return true;
}
