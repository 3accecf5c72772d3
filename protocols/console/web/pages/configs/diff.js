// A line diff with Myers' algorithm, limited in time and memory.

/** @typedef {{sign: " " | "-" | "+", before: number, after: number}} Step indexes of lines */

/** The trace's memory use is the square of this. */
const editsMax = 2000;

/**
 * Splits text into lines, keeping the line endings.
 * @param {string} content
 * @returns {string[]}
 */
export const linesOf = (content) => content.match(/[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g) ?? [];

/**
 * Entry `i` of the trace's row `d` is how far into `a` one gets with `i`
 * insertions and `d - i` deletions. Returns whether the last of those is an
 * insertion.
 * @param {Int32Array} above
 * @param {number} i
 */
const inserts = (above, i) => i === above.length || (i > 0 && above[i - 1] > above[i]);

/**
 * @param {Int32Array[]} trace
 * @param {number} i where its last row has reached the end
 */
function signsAlong(trace, i) {
  let signs = "";
  for (let d = trace.length - 1; d > 0; d--) {
    const above = trace[d - 1];
    const isInsertion = inserts(above, i);
    const from = isInsertion ? above[i - 1] : above[i] + 1;
    signs = (isInsertion ? "+" : "-") + " ".repeat(trace[d][i] - from) + signs;
    if (isInsertion) i--;
  }
  return " ".repeat(trace[0][0]) + signs;
}

/**
 * Returns one sign per step of a shortest edit script, or null if a limit ends
 * the search.
 * @param {string[]} a
 * @param {string[]} b
 * @param {number} deadline
 */
function shortest(a, b, deadline) {
  /** @type {Int32Array[]} */
  const trace = [];
  for (let d = 0; d <= editsMax && performance.now() <= deadline; d++) {
    const above = trace[d - 1];
    const row = new Int32Array(d + 1);
    trace.push(row);
    for (let i = 0; i <= d; i++) {
      let x = d === 0 ? 0 : inserts(above, i) ? above[i - 1] : above[i] + 1;
      let y = x - d + 2 * i;
      for (; x < a.length && y < b.length && a[x] === b[y]; x++) y++;
      row[i] = x;
      if (x === a.length && y === b.length) return signsAlong(trace, i);
    }
  }
  return null;
}

/**
 * The steps always turn `a` into `b`. Beyond the limits, they are not minimal.
 * @param {string[]} a
 * @param {string[]} b
 * @returns {{steps: Step[], isShortest: boolean}}
 */
export function diff(a, b, milliseconds = 500) {
  const shorter = Math.min(a.length, b.length);
  let front = 0;
  let back = 0;
  while (front < shorter && a[front] === b[front]) front++;
  while (front + back < shorter && a.at(-1 - back) === b.at(-1 - back)) back++;
  const [gone, come] = [a, b].map((lines) => lines.slice(front, lines.length - back));
  const whole = "-".repeat(gone.length) + "+".repeat(come.length);
  const found =
    gone.length && come.length ? shortest(gone, come, performance.now() + milliseconds) : whole;
  const signs = " ".repeat(front) + (found ?? whole) + " ".repeat(back);
  let before = 0;
  let after = 0;
  const steps = [...signs].map((sign) => ({
    sign: /** @type {Step["sign"]} */ (sign),
    before: sign === "+" ? before : before++,
    after: sign === "-" ? after : after++,
  }));
  return { steps, isShortest: found !== null };
}
