// A textarea converts all line endings to LF, but unedited lines must keep
// theirs.
import { diff, linesOf } from "./diff.js";

const bom = "\ufeff";

/** @param {string} content */
export const forTyping = (content) => content.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n");

/**
 * Unchanged lines keep their endings, and the others get the most frequent one.
 * @param {string} original
 * @param {string} typed
 */
export function asOriginal(original, typed) {
  const front = original.startsWith(bom) ? bom : "";
  if (!original.includes("\r")) return front + typed;
  const ends = original.match(/\r\n?|\n/g) ?? [];
  const [[usual, times]] = ["\r\n", "\n", "\r"]
    .map((end) => /** @type {const} */ ([end, ends.filter((one) => one === end).length]))
    .sort((a, b) => b[1] - a[1]);
  if (times === ends.length) return front + typed.replaceAll("\n", usual);
  const lines = linesOf(typed);
  const kept = diff(linesOf(forTyping(original)), lines).steps.filter(({ sign }) => sign !== "-");
  let last = "";
  const restored = kept.map(({ sign, before, after }) => {
    const line = lines[after].replace("\n", sign === " " ? ends[before] : usual);
    // A lone CR and the LF of an empty line would be read as one line end.
    return (last = last.endsWith("\r") && line === "\n" ? "\r\n" : line);
  });
  return front + restored.join("");
}
