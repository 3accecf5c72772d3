// Values, which are bytes, and their editor. It warns about invalid JSON and
// YAML, because Consul stores anything and applications fail only on reading.
import { call, messageOf } from "../../lib/api.js";
import { debounce, fill, h } from "../../lib/dom.js";
import { field, valuesOf } from "../../lib/form.js";
import { t } from "../../lib/words.js";
import { Editor } from "../configs/editor.js";

/** @param {string | null} base64 */
export const bytesOf = (base64) =>
  Uint8Array.from(atob(base64 ?? ""), (sign) => sign.charCodeAt(0));

/**
 * Returns null if editing the bytes as text would corrupt them.
 * @param {Uint8Array} bytes
 */
export function textOf(bytes) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    return /[\0-\x08\x0e-\x1f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** @typedef {{valid?: boolean, line?: number, cause?: string}} Verdict */

/**
 * Keys have no type, so it is taken from the name or from how the value begins.
 * @param {string} key
 * @param {string} value
 */
function guessType(key, value) {
  if (/\.json$/i.test(key)) return "json";
  if (/\.ya?ml$/i.test(key)) return "yaml";
  // `{{` begins a template, and `[name]` an INI section.
  if (/^\s*(\{(?!\{)|\[\s*[[{"\d])/.test(value)) return "json";
  return /^\s*(#.*\n\s*)*(---\n|[\w.-]+:\s)/.test(value.slice(0, 2000)) ? "yaml" : "text";
}

/**
 * @param {string} type
 * @param {string} content
 * @returns {Promise<Verdict>}
 */
async function check(type, content) {
  if (type === "text" || !content.trim()) return { valid: true };
  const form = { dataId: "value", groupName: "DEFAULT_GROUP", type, content };
  try {
    return await call({ method: "POST", path: "/nacos/v3/console/cs/config/validate", form });
  } catch (refusal) {
    // The server checks only for users who can read configs.
    if (type !== "json") return { cause: messageOf(refusal) };
  }
  try {
    JSON.parse(content);
    return { valid: true };
  } catch (error) {
    return { valid: false, cause: messageOf(error) };
  }
}

/**
 * @param {Verdict} verdict
 * @param {string} type
 */
function warningOf({ valid, line, cause = "" }, type) {
  if (valid) return "";
  if (valid === undefined) return t("The syntax was not checked: {problem}", { problem: cause });
  const values = { type: type.toUpperCase(), line: String(line), cause };
  return line
    ? t("Invalid {type} in line {line}: {cause}", values)
    : t("Invalid {type}: {cause}", values);
}

/**
 * @param {string} value
 * @param {() => string} keyNow
 */
export function valueEditor(value, keyNow) {
  const editor = new Editor();
  const format = field({
    name: "format",
    label: t("Syntax"),
    options: [
      ["", t("Detect automatically")],
      ["text", t("Plain text")],
      ["json", "JSON"],
      ["yaml", "YAML"],
    ],
  });
  const anyway = field({ name: "anyway", type: "checkbox", label: t("Save despite the error") });
  const status = h("div", { role: "status" });
  const typeNow = () => valuesOf(format).format || guessType(keyNow(), editor.area.value);

  async function showVerdict() {
    const [type, content] = [typeNow(), editor.area.value];
    const verdict = await check(type, content);
    if (type !== typeNow() || content !== editor.area.value) return verdict;
    const warning = warningOf(verdict, type);
    editor.markFault(verdict.line ?? 0);
    anyway.hidden = verdict.valid !== false;
    if (warning !== status.textContent)
      fill(status, warning && h("p", { class: "notice warn" }, warning));
    return verdict;
  }
  const showSoon = debounce(400, () => status.isConnected && showVerdict());
  function review() {
    editor.colourAs(typeNow());
    showSoon();
  }

  editor.area.ariaLabel = t("Value");
  editor.area.autofocus = anyway.hidden = true;
  editor.content = value;
  editor.area.addEventListener("input", review);
  format.addEventListener("input", review);
  review();
  const parts = [h("div", { class: "filters" }, format), editor.element, status, anyway];
  return {
    element: h("div", { class: "stack" }, parts),
    content: () => editor.content,
    review,
    /** Throws if the value is invalid, unless the user has accepted that. */
    async approve() {
      if ((await showVerdict()).valid === false && valuesOf(anyway).anyway !== "true")
        throw new Error(t("The value was not saved, because it has a syntax error."));
    },
  };
}
