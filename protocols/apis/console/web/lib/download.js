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
 * Escapes text that a spreadsheet would run as a formula, including after
 * spaces, and after a semicolon or tab, which may be its separator.
 * @param {string | number | null | undefined} value
 */
function cellOf(value) {
  if (typeof value === "number") return String(value);
  const plain = (value ?? "").replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'");
  return `"${plain.replaceAll('"', '""')}"`;
}

/**
 * Adds a byte order mark, which Excel needs to recognize UTF-8.
 * @param {string} name
 * @param {(string | number | null | undefined)[][]} rows
 */
export function downloadCsv(name, rows) {
  const lines = rows.map((row) => `${row.map(cellOf).join(",")}\r\n`);
  download(name, new Blob(["\ufeff", ...lines], { type: "text/csv;charset=utf-8" }));
}
