// Matches names against patterns in which `*` stands for any text.

/**
 * @param {string} pattern
 * @param {string} name
 */
export function fits(pattern, name) {
  const [front, ...parts] = pattern.split("*");
  const back = parts.pop();
  if (back === undefined) return name === front;
  let at = front.length;
  for (const part of parts) {
    at = name.indexOf(part, at);
    if (at < 0) return false;
    at += part.length;
  }
  return name.startsWith(front) && name.endsWith(back) && at <= name.length - back.length;
}

/** @type {typeof fits} */
export const fitsAnyCase = (pattern, name) => fits(pattern.toLowerCase(), name.toLowerCase());
