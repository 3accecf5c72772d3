// Converts between items and text. Apollo's `key = value` lines cannot express
// every item, so a line that was not edited is never parsed.
import { t } from "../../lib/words.js";

/** @typedef {{key: string, value: string, comment?: string}} Line without a key, only a comment */

/**
 * The editor's format for a namespace.
 * @param {string} name
 */
export function formatOf(name) {
  const suffix = /\.(xml|json|ya?ml|txt)$/.exec(name.toLowerCase())?.[1] ?? "properties";
  return { yml: "yaml", txt: "text" }[suffix] ?? suffix;
}

/**
 * Backslashes are doubled only where they could be read as part of `\n`.
 * @param {string} text
 */
const escape = (text) =>
  text
    .replace(/(\\+)([n\n]?)/g, (whole, slashes, next) => (next ? slashes + whole : whole))
    .replaceAll("\n", "\\n")
    .replaceAll("\r", "‹CR›");

/** @param {string} text */
const unescape = (text) =>
  text
    .replace(/(\\+)(n?)/g, (whole, { length }, next) =>
      next ? "\\".repeat(length / 2) + (length % 2 ? "\n" : "n") : whole,
    )
    .replaceAll("‹CR›", "\r");

/** @param {Line} line */
export const lineText = ({ key, value, comment = "" }) =>
  key ? `${escape(key)} = ${escape(value)}` : escape(comment);

export class LineError extends Error {
  /**
   * @param {number} line
   * @param {string} cause
   */
  constructor(line, cause) {
    super(t("Syntax error in line {line}: {cause}", { line: String(line), cause }));
    this.verdict = { valid: false, line, cause };
  }
}

/**
 * @param {string} text
 * @param {Line[]} unusual the items whose keys would be misread
 * @returns {Line | null}
 */
function parseLine(text, unusual) {
  const known = unusual.find(({ key }) => text.startsWith(`${escape(key)} =`))?.key;
  if (!known && /^\s*([#!]|$)/.test(text))
    return { key: "", value: "", comment: unescape(text.trim()) };
  const sign = text.indexOf("=", known ? escape(known).length : 0);
  const key = known ?? unescape(text.slice(0, Math.max(sign, 0)).trim());
  return key.trim() ? { key, value: unescape(text.slice(sign + 1).trim()) } : null;
}

/**
 * Throws a `LineError`.
 * @param {string} content
 * @param {Line[]} items those that the text was made from
 * @returns {Line[]}
 */
export function parseText(content, items) {
  /** @type {Map<string, Line[]>} different items can have the same text */
  const unedited = new Map(items.map((item) => [lineText(item), []]));
  for (const item of items) unedited.get(lineText(item))?.push(item);
  const unusual = items.filter(({ key }) => /^[#!\s]|=|\s$/.test(key));
  const keys = new Set();
  const texts = content.split(/\r\n?|\n/);
  while (texts.at(-1) === "") texts.pop();
  return texts.map((text, index) => {
    const line = unedited.get(text)?.shift() ?? parseLine(text, unusual);
    if (!line) throw new LineError(index + 1, t("Expected key = value or a # comment."));
    const { key, value, comment } = line;
    if (!key) return { key, value, comment };
    if (keys.has(key)) throw new LineError(index + 1, t("The key {key} appears twice.", { key }));
    keys.add(key);
    return { key, value };
  });
}
