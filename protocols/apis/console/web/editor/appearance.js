// What editors and diffs share: languages, colors and translations.
import { t } from "../lib/words.js";
import * as cm from "./libraries.js";

const languages = new Map(
  Object.entries({
    json: cm.jsonLanguage,
    yaml: cm.yamlLanguage,
    xml: cm.xmlLanguage,
    html: cm.xmlLanguage,
    toml: cm.StreamLanguage.define(cm.toml),
    properties: cm.StreamLanguage.define(cm.properties),
  }),
);

/** @param {string} format */
export const languageOf = (format) => languages.get(format) ?? [];

const { tags } = cm;
const colors = cm.HighlightStyle.define([
  { tag: [tags.propertyName, tags.tagName, tags.variableName, tags.heading], class: "key" },
  { tag: tags.string, class: "string" },
  { tag: [tags.number, tags.bool, tags.keyword, tags.labelName], class: "value" },
  { tag: [tags.comment, tags.meta], class: "comment" },
]);

const phrases = () => ({
  Find: t("Find"),
  Replace: t("Replace with"),
  next: t("Find next"),
  previous: t("Find previous"),
  all: t("Select all"),
  "match case": t("Match case"),
  regexp: t("Regular expression"),
  "by word": t("Whole words"),
  replace: t("Replace one"),
  "replace all": t("Replace all"),
  close: t("Close the search"),
  "Go to line": t("Go to line"),
  go: t("Go"),
  "Fold line": t("Fold"),
  "Unfold line": t("Unfold"),
  unfold: t("Unfold"),
  "$ unchanged lines": t("Unchanged lines: {count}", { count: "$" }),
  "$ more lines": t("More lines: {count}", { count: "$" }),
});

/** @param {string} label for screen readers */
export const appearance = (label) => [
  cm.highlightSpecialChars(),
  cm.syntaxHighlighting(colors),
  cm.EditorState.phrases.of(phrases()),
  cm.EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
];
