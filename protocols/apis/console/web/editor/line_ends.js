// The editor works with line feeds, but unedited lines must keep their endings.
import { hunksOf, linesOf, patch } from "./lines.js";

const bom = "\ufeff";

/** @param {string} content */
export const forTyping = (content) => content.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n");

/**
 * Unchanged lines keep their endings, and the others get the most frequent one.
 * @param {string} original
 * @param {string} typed
 */
export function asOriginal(original, typed) {
  const prefix = original.startsWith(bom) ? bom : "";
  if (!original.includes("\r")) return prefix + typed;
  const ends = original.match(/\r\n?|\n/g) ?? [];
  const [[usual, times]] = ["\r\n", "\n", "\r"]
    .map((end) => /** @type {const} */ ([end, ends.filter((other) => other === end).length]))
    .sort((a, b) => b[1] - a[1]);
  if (times === ends.length) return prefix + typed.replaceAll("\n", usual);
  const old = linesOf(forTyping(original));
  const hunks = hunksOf(old, linesOf(typed));
  for (const hunk of hunks) hunk.lines = hunk.lines.map((line) => line.replace("\n", usual));
  const lines = patch(
    old.map((line, at) => line.replace("\n", ends[at])),
    hunks,
  );
  // A lone CR and the LF of an empty line would be read as one line end.
  return (
    prefix +
    lines
      .map((line, at) => (line === "\n" && lines[at - 1]?.endsWith("\r") ? "\r\n" : line))
      .join("")
  );
}
