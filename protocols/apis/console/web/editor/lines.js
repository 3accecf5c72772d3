// Compares and merges texts line by line.
import { diffArrays } from "./libraries.js";

/** @typedef {{from: number, to: number, lines: string[]}} Hunk replaces the lines from `from` to before `to` */
/** @typedef {{line: number, mine: string, theirs: string}} Conflict `line` is in the base version */

/** The time of a comparison grows with the square of this. */
const editsMax = 2000;

/**
 * Splits text after each line feed.
 * @param {string} text
 * @returns {string[]}
 */
export const linesOf = (text) => text.match(/[^\n]*\n|[^\n]+/g) ?? [];

/**
 * Returns the edits that turn `before` into `after`. Beyond the limit, they
 * are one block.
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Hunk[]}
 */
export function hunksOf(before, after) {
  const shorter = Math.min(before.length, after.length);
  let [at, tail] = [0, 0];
  while (at < shorter && before[at] === after[at]) at++;
  while (at + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const [old, lines] = [before, after].map((all) => all.slice(at, all.length - tail));
  const runs = diffArrays(old, lines, { maxEditLength: editsMax });
  if (!runs) return [{ from: at, to: at + old.length, lines }];
  /** @type {Hunk[]} */
  const hunks = [];
  for (const { added, removed, value } of runs) {
    if ((added || removed) && hunks.at(-1)?.to !== at) hunks.push({ from: at, to: at, lines: [] });
    if (added) hunks[hunks.length - 1].lines.push(...value);
    else at += value.length;
    if (removed) hunks[hunks.length - 1].to = at;
  }
  return hunks;
}

/**
 * The same edits with the positions of characters, and their numbers of lines.
 * @param {string} before
 * @param {string} after
 */
export function changesOf(before, after) {
  const old = linesOf(before);
  const starts = [0];
  old.forEach((line, at) => starts.push(starts[at] + line.length));
  return hunksOf(old, linesOf(after)).map(({ from, to, lines }) => ({
    from: starts[from],
    to: starts[to],
    insert: lines.join(""),
    added: lines.length,
    removed: to - from,
  }));
}

/**
 * Applies hunks to a range of lines.
 * @param {string[]} lines
 * @param {Hunk[]} hunks
 */
export function patch(lines, hunks, from = 0, to = lines.length) {
  const parts = hunks.flatMap((hunk, at) => [
    lines.slice(hunks[at - 1]?.to ?? from, hunk.from),
    hunk.lines,
  ]);
  return [...parts, lines.slice(hunks.at(-1)?.to ?? from, to)].flat();
}

/**
 * Edits of neighboring lines are independent, unless both add lines. The order
 * of those would be a guess, and a line could appear twice.
 * @param {Hunk} hunk
 */
const addsLines = ({ from, to, lines }) => lines.length > to - from;

/**
 * A three-way merge of texts whose lines all end with a line feed. The result
 * is a sequence of merged text and conflicts.
 * @param {string} base
 * @param {string} mine
 * @param {string} theirs
 */
export function merge(base, mine, theirs) {
  const lines = linesOf(base);
  const hunks = [mine, theirs]
    .flatMap((text, side) => hunksOf(lines, linesOf(text)).map((hunk) => ({ ...hunk, side })))
    .sort((a, b) => a.from - b.from || a.to - b.to);
  /** @type {{from: number, to: number, members: typeof hunks}[]} */
  const regions = [];
  for (const hunk of hunks) {
    const last = regions.at(-1);
    const isAmbiguous = last?.to === hunk.from && addsLines(hunk) && last.members.some(addsLines);
    if (last && (hunk.from < last.to || isAmbiguous)) {
      last.to = Math.max(last.to, hunk.to);
      last.members.push(hunk);
    } else regions.push({ from: hunk.from, to: hunk.to, members: [hunk] });
  }
  /** @type {(string | Conflict)[]} */
  const parts = regions.flatMap(({ from, to, members }, at) => {
    const unchanged = lines.slice(regions[at - 1]?.to ?? 0, from).join("");
    const texts = [0, 1].map((side) =>
      patch(
        lines,
        members.filter((hunk) => hunk.side === side),
        from,
        to,
      ).join(""),
    );
    if (members.length === 1 || texts[0] === texts[1]) return [unchanged, texts[members[0].side]];
    return [unchanged, { line: from + 1, mine: texts[0], theirs: texts[1] }];
  });
  return [...parts, lines.slice(regions.at(-1)?.to ?? 0).join("")];
}
