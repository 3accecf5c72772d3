// Values are bytes. Text values must survive a round trip through a text field.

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
 * A text field ends all lines with LF. Lines before and after the change get
 * their original endings back, and lines within it get the text's first ending.
 * @param {string} typed
 * @param {string} before
 */
export function withLineEnds(typed, before) {
  const ends = before.match(/\r\n?|\n/g) ?? [];
  const [old, lines] = [before.split(/\r\n?|\n/), typed.split("\n")];
  const shift = old.length - lines.length;
  let [front, back] = [0, lines.length];
  while (front < lines.length && lines[front] === old[front]) front++;
  while (back > front && lines[back - 1] === old[back - 1 + shift]) back--;
  const endOf = (/** @type {number} */ at) =>
    ends[at < front || shift === 0 ? at : at >= back ? at + shift : 0] ?? ends[0] ?? "\n";
  return lines.map((line, at) => (at < lines.length - 1 ? line + endOf(at) : line)).join("");
}
