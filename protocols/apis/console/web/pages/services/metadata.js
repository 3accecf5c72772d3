// Metadata as users type it: one `name=value` per line. Text that does not fit
// on a line is quoted as in JSON.
import { messageOf } from "../../lib/api.js";
import { stack } from "../../lib/blocks.js";
import { tagBadges } from "../../lib/consul.js";
import { card, facts, h, text } from "../../lib/dom.js";
import { duplicateKey } from "../../lib/duplicates.js";
import { t } from "../../lib/words.js";

/** @import { Metadata } from "./parts.js" */

const quoted = /"(?:[^"\\]|\\.)*"/.source;
const linePattern = new RegExp(`^(${quoted}|[^=]*?)\\s*=\\s*(.*)$`, "s");

/** @param {string} word */
const isAwkward = (word) => word !== word.trim() || /^"|[\0-\x1f]/.test(word);

/** @param {Metadata} metadata */
export const linesOf = (metadata) =>
  Object.entries(metadata)
    .map(([name, value]) => [
      isAwkward(name) || /^$|^\{|=/.test(name) ? JSON.stringify(name) : name,
      isAwkward(value) ? JSON.stringify(value) : value,
    ])
    .map((pair) => pair.join("="))
    .join("\n");

/**
 * @param {string} word
 * @returns {string}
 */
function unquoted(word) {
  try {
    return word.startsWith('"') ? JSON.parse(word) : word;
  } catch {
    // Text such as `"a" or "b"` is taken literally.
    return word;
  }
}

/**
 * Nacos' own console takes a JSON object, so people paste one.
 * @param {string} typed
 * @returns {Metadata}
 */
function readJson(typed) {
  const duplicate = duplicateKey("json", typed);
  if (duplicate) throw new Error(duplicate.cause, { cause: duplicate.line });
  try {
    const all = JSON.parse(typed);
    if (Object.values(all).every((value) => typeof value === "string")) return all;
  } catch {
    // The error is thrown below.
  }
  throw new Error(t("Metadata that begins with a brace must be a JSON object with string values."));
}

/**
 * Throws an error for invalid input, with the line number as its cause.
 * @param {string} typed
 * @returns {Metadata}
 */
export function readMetadata(typed) {
  if (typed.trim().startsWith("{")) return readJson(typed);
  /** @type {Map<string, string>} */
  const all = new Map();
  typed.split(/\r\n?|\n/).forEach((whole, at) => {
    if (!whole.trim()) return;
    const [, name, value] = linePattern.exec(whole.trim()) ?? [];
    if (!name)
      throw new Error(
        t("Line {line} of the metadata is not in the form name=value.", { line: at + 1 }),
        { cause: at + 1 },
      );
    if (all.has(unquoted(name)))
      throw new Error(t("{name} appears twice in the metadata.", { name }), { cause: at + 1 });
    all.set(unquoted(name), unquoted(value));
  });
  return Object.fromEntries(all);
}

/** The editor's settings for `textAction`. */
export const metadataEditor = () => ({
  label: t("Metadata"),
  format: "properties",
  hint: t('One name=value per line. A quoted value can contain line breaks: "a\\nb".'),
  isStrict: true,
  parse: readMetadata,
  /** @param {string} content */
  async check(content) {
    try {
      readMetadata(content);
      return { valid: true };
    } catch (error) {
      return {
        valid: false,
        line: /** @type {{cause?: number}} */ (error).cause,
        cause: messageOf(error),
      };
    }
  },
});

/**
 * Makes a service or an instance the base version of an edit.
 * @template {{metadata: Metadata}} Owner
 * @param {Owner} owner
 */
export function editable(owner) {
  const lines = linesOf(owner.metadata);
  return { ...owner, content: lines && `${lines}\n` };
}

/**
 * Consul's tags are stored in one metadata value: `a,b`, or a JSON array if a
 * tag contains a comma.
 * @param {Metadata} metadata
 * @returns {{tags: string[], rest: Metadata}}
 */
export function splitTags({ "consul.tags": stored = "", ...rest }) {
  try {
    const tags = JSON.parse(stored);
    if (tags.every((/** @type {unknown} */ tag) => typeof tag === "string")) return { tags, rest };
  } catch {
    // It is not an array.
  }
  return { tags: stored.split(",").filter(Boolean), rest };
}

/** @param {Metadata} metadata */
export function metadataCard(metadata) {
  const { tags, rest } = splitTags(metadata);
  const pairs = Object.entries(rest);
  const list = facts(pairs.map(([name, value]) => [name, h("pre", {}, text(value))]));
  return stack(
    tags.length > 0 && card(t("Tags"), tagBadges(tags)),
    pairs.length > 0 && card(t("Metadata"), list),
  );
}
