/**
 * The build replaces the English keys of the translations with this hash (FNV-1a), because the
 * code already has those texts.
 * @param {string} english
 */
export function textKey(english) {
  let hash = 0x811c9dc5;
  for (const character of english) hash = Math.imul(hash ^ character.charCodeAt(0), 0x1000193);
  return hash >>> 2;
}
