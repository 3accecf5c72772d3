// Files that the browser saves.
import { h } from "./dom.js";

/**
 * @param {string} name
 * @param {Blob} content
 */
export function download(name, content) {
  const href = URL.createObjectURL(content);
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

/**
 * A spreadsheet would compute what begins like a formula, also behind blanks, and also
 * behind a semicolon or tab where those are its separators.
 * @param {string | number | null | undefined} value
 */
function cellOf(value) {
  if (typeof value === "number") return String(value);
  const plain = (value ?? "").replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'");
  return `"${plain.replaceAll('"', '""')}"`;
}

/**
 * With a byte-order mark, without which Excel does not take it for UTF-8.
 * @param {string} name
 * @param {(string | number | null | undefined)[][]} rows
 */
export function downloadCsv(name, rows) {
  const lines = rows.map((row) => `${row.map(cellOf).join(",")}\r\n`);
  download(name, new Blob(["\ufeff", ...lines], { type: "text/csv;charset=utf-8" }));
}
