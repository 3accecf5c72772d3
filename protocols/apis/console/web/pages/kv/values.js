// Values, which are bytes without a type.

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

/**
 * Keys have no type, so it is taken from the name or from how the value begins.
 * @param {string} key
 * @param {string} value
 */
export function guessType(key, value) {
  if (/\.json$/i.test(key)) return "json";
  if (/\.ya?ml$/i.test(key)) return "yaml";
  // `{{` begins a template, and `[name]` an INI section.
  if (/^\s*(\{(?!\{)|\[\s*[[{"\d])/.test(value)) return "json";
  return /^\s*(#.*\n\s*)*(---\n|[\w.-]+:\s)/.test(value.slice(0, 2000)) ? "yaml" : "text";
}
