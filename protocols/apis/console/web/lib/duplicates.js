// Finds a repeated key. Parsers of JSON and properties accept one and drop a
// value, and a merge by lines can create one.
import { t } from "./words.js";

/** @typedef {Generator<[key: string, offset: number, scope: Map<string, number>]>} Keys */

/**
 * @param {string} content valid JSON
 * @returns {Keys}
 */
function* jsonKeys(content) {
  const scopes = [new Map()];
  for (const match of content.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g)) {
    if (match[0] === "{") scopes.unshift(new Map());
    else if (match[0] === "}") scopes.shift();
    else if (match[2]) yield [JSON.parse(match[1]), match.index, scopes[0]];
  }
}

/**
 * @param {string} content with line feeds only
 * @returns {Keys}
 */
function* propertyKeys(content) {
  const scope = new Map();
  const entries = /[#!][^\n]*|(?=\S)((?:\\\n[ \t]*|\\.|[^\\ \t\n=:])*)[^\\\n]*(?:\\.[^\\\n]*)*/gs;
  for (const { 0: entry, 1: written, index } of content.matchAll(entries)) {
    // Spring Boot starts another document here.
    if (/^[#!]---\s*$/.test(entry)) scope.clear();
    const key = written?.replace(/\\(?:(u[\da-fA-F]{4}|[tnrf])|\n[ \t]*|(.))/g, (_, code, plain) =>
      code ? JSON.parse(`"\\${code}"`) : (plain ?? ""),
    );
    if (key) yield [key, index, scope];
  }
}

/**
 * Describes the first repeated key. Other formats' parsers report it themselves.
 * @param {string} format
 * @param {string} content
 */
export function duplicateKey(format, content) {
  const text = content.replace(/\r\n?/g, "\n");
  const lineAt = (/** @type {number} */ offset) => text.slice(0, offset).split("\n").length;
  const keys =
    format === "json" ? jsonKeys(text) : format === "properties" ? propertyKeys(text) : [];
  try {
    for (const [key, offset, scope] of keys) {
      const earlier = scope.get(key);
      scope.set(key, offset);
      if (earlier === undefined) continue;
      const line = lineAt(offset);
      const cause = t("Line {line} repeats the key {key} of line {first}. Keep only one of them.", {
        key,
        line: String(line),
        first: String(lineAt(earlier)),
      });
      return { line, cause };
    }
  } catch {
    // Invalid text is left to the syntax check.
  }
  return null;
}
