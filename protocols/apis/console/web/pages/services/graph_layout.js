// Lays out a directed graph in columns, from left to right.

export const box = { width: 156, height: 36 };
const gap = { x: 66, y: 8 };
const laneHeight = 5;
const margin = 4;
/** So many fit on a laptop's screen. */
const [columnsMax, rowsMax] = [5, 16];
const sweeps = 4;

/** @typedef {[from: string, to: string]} Link */
/**
 * A node's box, or a lane in which edges pass through a column. `x` is its left
 * edge and `y` its middle.
 * @typedef {{column: number, height: number, neighbors: Slot[], x: number, y: number}} Slot
 */

/**
 * Ranks the nodes so that only the edges that close a cycle point backwards.
 * @param {Link[]} edges
 */
function ranksOf(edges) {
  const seen = new Set();
  /** @type {string[]} */
  const order = [];
  /** @param {string} node */
  const visit = (node) => {
    if (seen.has(node)) return;
    seen.add(node);
    for (const [from, to] of edges) if (from === node) visit(to);
    order.unshift(node);
  };
  const isRoot = (/** @type {string} */ node) => edges.every(([, to]) => to !== node);
  const sources = edges.map(([from]) => from).reverse();
  [...sources.filter(isRoot), ...sources].forEach(visit);
  return order;
}

/**
 * Gives each depth a column if that fits the screen, and otherwise fills all
 * columns evenly in the order of depth.
 * @param {string[]} order
 * @param {Link[]} forward
 */
function columnsOf(order, forward) {
  /** @type {Record<string, number>} */
  const depths = {};
  /** @type {string[][]} */
  const layers = [];
  for (const node of order) {
    depths[node] = Math.max(
      0,
      ...forward.filter(([, to]) => to === node).map(([from]) => depths[from] + 1),
    );
    (layers[depths[node]] ??= []).push(node);
  }
  if (layers.length <= columnsMax && layers.every(({ length }) => length <= rowsMax)) return layers;
  const start = (/** @type {number} */ column) => Math.floor((column * order.length) / columnsMax);
  return Array.from({ length: columnsMax }, (_, column) =>
    layers.flat().slice(start(column), start(column + 1)),
  );
}

/**
 * Moves each slot toward its neighbors, which avoids many crossings, and
 * centers the columns. Returns the total height.
 * @param {Slot[][]} columns
 */
function stack(columns) {
  const heights = columns.map((slots) => slots.reduce((sum, slot) => sum + slot.height, 0));
  const height = Math.max(...heights);
  /** @param {Slot} slot */
  const pull = ({ neighbors }) =>
    neighbors.reduce((sum, { y }) => sum + (y || height / 2), 0) / neighbors.length;
  for (let sweep = 0; sweep < sweeps; sweep++)
    columns.forEach((slots, column) => {
      let top = (height - heights[column]) / 2;
      for (const slot of slots.sort((a, b) => pull(a) - pull(b))) {
        slot.y = top + slot.height / 2;
        top += slot.height;
      }
    });
  return height;
}

/**
 * @param {Slot[]} slots from left to right, or two of one column
 * @returns {string} an SVG path from the first box to the last
 */
const pathThrough = (slots) =>
  slots
    .map(({ x, y }, at) => {
      const [previous, right] = [slots[at - 1], x + box.width];
      if (!previous) return `M${right} ${y}`;
      /** @type {(bend: number, endX: number, endY: number) => string} */
      const curve = (bend, endX, endY) => `C${bend} ${previous.y} ${bend} ${endY} ${endX} ${endY}`;
      // It ends beside the point where that box's own edges start.
      if (previous.x === x)
        return curve(right + gap.x / 2, right, y + (Math.sign(previous.y - y) * box.height) / 4);
      return curve(x - gap.x / 2, x, y) + (at < slots.length - 1 ? `H${right}` : "");
    })
    .join("");

/**
 * Returns each node's slot, and a path for each edge. Paths never cross a box,
 * and those to the same node share their lanes.
 * @param {Link[]} edges at least one
 */
export function layOut(edges) {
  const order = ranksOf(edges);
  /** @type {Link[]} */
  const forward = edges.map(([from, to]) =>
    order.indexOf(from) < order.indexOf(to) ? [from, to] : [to, from],
  );
  /** @type {Slot[][]} */
  const columns = [];
  /** @type {(column: number, height: number) => Slot} */
  const add = (column, height) => {
    const slot = { column, height, neighbors: [], x: margin + column * (box.width + gap.x), y: 0 };
    (columns[column] ??= []).push(slot);
    return slot;
  };
  const slots = Object.fromEntries(
    columnsOf(order, forward).flatMap((nodes, column) =>
      nodes.map((node) => [node, add(column, box.height + gap.y)]),
    ),
  );
  /** @type {Record<string, Slot>} */
  const lanes = {};
  const routes = forward.map(([from, to], at) => {
    const route = [slots[from]];
    for (let column = slots[from].column + 1; column < slots[to].column; column++)
      route.push((lanes[column + edges[at][1]] ??= add(column, laneHeight)));
    route.push(slots[to]);
    route.slice(1).forEach((slot, step) => {
      slot.neighbors.push(route[step]);
      route[step].neighbors.push(slot);
    });
    return route;
  });
  const height = stack(columns);
  return {
    slots,
    paths: routes.map((route, at) => ({
      d: pathThrough(route),
      isReversed: forward[at][0] !== edges[at][0],
    })),
    width: columns.length * (box.width + gap.x) - gap.x / 2,
    height,
  };
}
