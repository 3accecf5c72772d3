// Shows two versions in CodeMirror's merge view.
import { inRow } from "../lib/blocks.js";
import { badge, fill, h } from "../lib/dom.js";
import { t } from "../lib/words.js";
import { appearance, languageOf } from "./appearance.js";
import * as cm from "./libraries.js";
import { forTyping } from "./line_ends.js";
import { changesOf } from "./lines.js";

/** In longer blocks, the changed words are not marked. */
const detailedCharactersMax = 5000;

/**
 * Shows line endings and byte order marks where they may be the difference.
 * @param {string[]} texts
 */
function withVisibleMarks(...texts) {
  const areEndsMixed = new Set(texts.join(" ").match(/\r\n?|\n/g)).size > 1;
  return texts.map((text) => {
    const marked = text.replace(/^\ufeff/, "‹BOM›");
    if (!areEndsMixed) return forTyping(marked);
    return marked.replace(/\r\n?/g, (end) => (end === "\r" ? "‹CR›\n" : "‹CRLF›\n"));
  });
}

/**
 * CodeMirror compares characters, and gives up early in long texts. It is
 * therefore used only within the changed lines.
 * @param {string} before
 * @param {ReturnType<typeof changesOf>} blocks
 */
function refine(before, blocks) {
  let shift = 0;
  return blocks.flatMap(({ from, to, insert, added, removed }) => {
    const start = from + shift;
    shift += insert.length - (to - from);
    if (added !== removed || to - from + insert.length > detailedCharactersMax)
      return new cm.Change(from, to, start, to + shift);
    return cm
      .diff(before.slice(from, to), insert, { scanLimit: 500 })
      .map(
        ({ fromA, toA, fromB, toB }) =>
          new cm.Change(from + fromA, from + toA, start + fromB, start + toB),
      );
  });
}

/**
 * @param {HTMLElement} element
 * @param {{before: string, after: string, format: string, firstLine: number}} versions
 */
export function showDiff(element, { before, after, format, firstLine }) {
  const texts = withVisibleMarks(before, after);
  const lacksEnd = texts.map((text) => text !== "" && !text.endsWith("\n"));
  // Otherwise, appending a line would also mark the line before it.
  const [original, doc] = texts.map((text, at) => (lacksEnd[at] ? `${text}\n` : text));
  const blocks = changesOf(original, doc);
  const sum = (/** @type {"added" | "removed"} */ kind) =>
    blocks.reduce((count, block) => count + block[kind], 0);
  const isEndChanged = original && doc && lacksEnd[0] !== lacksEnd[1];
  const summary = inRow(
    badge(t("Lines added: {count}", { count: sum("added") }), "good"),
    badge(t("Lines removed: {count}", { count: sum("removed") }), "bad"),
    isEndChanged && h("small", {}, t("Only one version ends with a line break.")),
  );
  const parent = h("div", { class: "diff" });
  fill(element, summary, parent);
  const extensions = [
    // No line follows the last line break.
    cm.lineNumbers({
      formatNumber: (line, state) => (line === state.doc.lines ? "" : `${line + firstLine - 1}`),
    }),
    appearance(t("Differences")),
    languageOf(format),
    cm.EditorView.editable.of(false),
    cm.EditorState.readOnly.of(true),
    cm.EditorView.lineWrapping,
    cm.unifiedMergeView({
      original,
      gutter: false,
      mergeControls: false,
      collapseUnchanged: {},
      diffConfig: { override: () => refine(original, blocks) },
    }),
  ];
  return new cm.EditorView({ parent, doc, extensions });
}
