// Which services subscribe to which: a picture, and the same as a table.
import { badge, fill, h, svg, text } from "../../lib/dom.js";
import { useStyle } from "../../lib/styles.js";
import { LongTable } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { api, defaultGroup, healthText, hrefOf, spaceFilters, toneOf, views } from "./parts.js";

// -- Layout in columns, from left to right ------------------------------------

const box = { width: 176, height: 44 };
const gap = { x: 56, y: 12 };
const margin = 4;

/**
 * A node's box, or the point where an edge passes through a column.
 * @typedef {{column: number, height: number, before: Slot[], x: number, y: number}} Slot
 */

/**
 * Ranks the nodes so that only the edges that close a cycle point backwards.
 * @param {[from: string, to: string][]} edges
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
 * Stacks each column in the order of its predecessors, which avoids most
 * crossings, and centers it. Returns the total height.
 * @param {Slot[][]} columns
 */
function stack(columns) {
  const heights = columns.map((all) => all.reduce((sum, one) => sum + one.height + gap.y, 0));
  const height = Math.max(...heights);
  /** @param {Slot} slot */
  const pull = ({ before }) => before.reduce((sum, one) => sum + one.y, 0) / (before.length || 1);
  columns.forEach((all, column) => {
    let top = (height - heights[column] + gap.y) / 2;
    for (const slot of all.sort((a, b) => pull(a) - pull(b))) {
      slot.y = top + slot.height / 2;
      top += slot.height + gap.y;
    }
  });
  return height;
}

/**
 * @param {Slot[]} slots from left to right
 * @returns {string} an SVG path from the first box to the last
 */
const pathThrough = (slots) =>
  slots
    .map(({ x, y }, at) => {
      if (at === 0) return `M${x + box.width} ${y}`;
      const bend = x - gap.x / 2;
      const curve = `C${bend} ${slots[at - 1].y} ${bend} ${y} ${x} ${y}`;
      return at < slots.length - 1 ? `${curve}h${box.width}` : curve;
    })
    .join("");

/**
 * Returns each node's slot (`x` is its left edge and `y` its middle), and a
 * path for each edge. Paths never cross a box.
 * @param {[from: string, to: string][]} edges at least one
 */
function layOut(edges) {
  const order = ranksOf(edges);
  const forward = edges.map((edge) => edge.toSorted((a, b) => order.indexOf(a) - order.indexOf(b)));
  /** @type {Slot[][]} */
  const columns = [];
  /** @type {(column: number, height: number) => Slot} */
  const add = (column, height) => {
    const slot = { column, height, before: [], x: margin + column * (box.width + gap.x), y: 0 };
    (columns[column] ??= []).push(slot);
    return slot;
  };
  /** @type {Record<string, Slot>} */
  const slots = {};
  for (const node of order) {
    const after = forward.filter(([, to]) => to === node).map(([from]) => slots[from].column + 1);
    slots[node] = add(Math.max(0, ...after), box.height);
  }
  const routes = forward.map(([from, to]) => {
    const route = [slots[from]];
    for (let column = route[0].column + 1; column <= slots[to].column; column++) {
      const next = column < slots[to].column ? add(column, 0) : slots[to];
      next.before.push(route[route.length - 1]);
      route.push(next);
    }
    return route;
  });
  const height = stack(columns);
  return {
    slots,
    paths: routes.map((route, at) => ({
      d: pathThrough(route),
      isReversed: forward[at][0] !== edges[at][0],
    })),
    width: columns.length * (box.width + gap.x) - gap.x + 2 * margin,
    height,
  };
}

// -- The page -----------------------------------------------------------------

/**
 * Without a group, it is an application that has registered no service.
 * @typedef {{name: string, groupName?: string} & import("./parts.js").Counts} Party
 * @typedef {{from: Party, to: Party, clients: number, byAddress: boolean, namespaceId: string}} Edge
 */

/** More lines than this cannot be followed by eye. */
const drawnMax = 60;
const marks = { good: "✓", warn: "▲", bad: "✕" };

/** @param {Party} one */
const idOf = (one) => JSON.stringify([one.groupName, one.name]);

/** @param {Party} one */
const labelOf = ({ name, groupName = defaultGroup }) =>
  groupName === defaultGroup ? name : `${name} (${groupName})`;

/** @param {Party} one */
const stateOf = (one) =>
  one.groupName ? `${marks[toneOf(one)]} ${healthText(one)}` : t("Not a service");

/** @type {(one: Party, namespaceId: string) => string | undefined} */
const linkOf = ({ groupName, name }, namespaceId) =>
  groupName && hrefOf("service", { namespaceId, groupName, serviceName: name });

/**
 * SVG text has no ellipsis. The end is kept, because long names often differ
 * only there.
 * @param {string} label
 */
function shortened(label) {
  const signs = [...label];
  const room = /[\u2e80-\uffff]/.test(label) ? 12 : 22;
  if (signs.length > room) signs.splice(room / 2, signs.length - room + 1, "…");
  return signs.join("");
}

/** @param {Edge[]} edges */
function picture(edges) {
  const { slots, paths, width, height } = layOut(
    edges.map((one) => [idOf(one.from), idOf(one.to)]),
  );
  const lines = paths.map(({ d, isReversed }, at) =>
    svg("path", {
      d,
      class: edges[at].byAddress ? "edge guessed" : "edge",
      [isReversed ? "marker-start" : "marker-end"]: "url(#arrow)",
    }),
  );
  /** @param {string} id empty for none */
  const highlight = (id) => () =>
    edges.forEach(({ from, to }, at) =>
      lines[at].classList.toggle("faint", id !== "" && id !== idOf(from) && id !== idOf(to)),
    );
  const parties = new Map(
    edges.flatMap(({ from, to }) => [from, to]).map((one) => [idOf(one), one]),
  );
  const nodes = [...parties].map(([id, one]) =>
    svg(
      one.groupName ? "a" : "g",
      {
        href: linkOf(one, edges[0].namespaceId),
        class: one.groupName ? toneOf(one) : "plain",
        transform: `translate(${slots[id].x} ${slots[id].y - box.height / 2})`,
        onpointerenter: highlight(id),
        onpointerleave: highlight(""),
      },
      svg("title", {}, `${labelOf(one)}: ${stateOf(one)}`),
      svg("rect", { ...box, rx: one.groupName ? 6 : 16 }),
      svg("text", { x: 10, y: 18, class: "name" }, shortened(labelOf(one))),
      svg("text", { x: 10, y: 35 }, stateOf(one)),
    ),
  );
  const size = { viewBox: "0 0 8 8", refX: 8, refY: 4, markerWidth: 6, markerHeight: 6 };
  const head = svg("path", { d: "M0 0L8 4L0 8z" });
  const arrow = svg("marker", { id: "arrow", ...size, orient: "auto-start-reverse" }, head);
  const whole = svg("svg", { width, viewBox: `0 0 ${width} ${height}` }, arrow, lines, nodes);
  // It shrinks to fit as long as the text stays readable, and then scrolls.
  whole.style.minWidth = `${width * 0.8}px`;
  return whole;
}

/** @returns {import("../../lib/table.js").Column<Edge>[]} */
function columns() {
  /** @type {(side: "from" | "to") => (edge: Edge) => Node} */
  const name = (side) => (edge) => {
    const [href, label] = [linkOf(edge[side], edge.namespaceId), text(labelOf(edge[side]))];
    return href ? h("a", { href }, label) : label;
  };
  /** @param {Party} one */
  const state = (one) => badge(stateOf(one), one.groupName ? toneOf(one) : "plain");
  return [
    { title: t("Subscriber"), cell: name("from") },
    { title: t("Subscriber's health"), cell: (one) => state(one.from), isMinor: true },
    { title: t("Subscribes to"), cell: name("to") },
    { title: t("Healthy"), cell: (one) => state(one.to), width: "clamp(124px, 12vw, 150px)" },
    { title: t("Clients"), cell: (one) => count(one.clients), width: "80px", isMinor: true },
    {
      title: t("Matched by"),
      cell: (one) => (one.byAddress ? t("IP address") : one.from.groupName ? t("Connection") : "–"),
      isMinor: true,
    },
  ];
}

const legend = () =>
  h(
    "p",
    { class: "row" },
    badge(`${marks.good} ${t("All instances healthy")}`, "good"),
    badge(`${marks.warn} ${t("Some healthy")}`, "warn"),
    badge(`${marks.bad} ${t("None healthy")}`, "bad"),
    h(
      "small",
      {},
      t(
        "Arrows point from a subscriber to the service. A dashed arrow means that the subscriber was matched only by its IP address.",
      ),
    ),
  );

/** @param {import("../../lib/page.js").Page} page */
export async function showGraph(page) {
  await useStyle("services");
  if (page.signal.aborted) return;
  const empty = t(
    "No subscriptions found. Only Nacos clients that subscribe are known; Consul, DNS and polling clients are not.",
  );
  const list = new LongTable(page, { label: t("Subscriptions"), empty, columns: columns() });
  const label = t("Dependency graph");
  const canvas = h("div", {
    class: "dependencies",
    role: "group",
    tabindex: 0,
    "aria-label": label,
  });
  const figure = h("div", { class: "card stack", hidden: true }, canvas, legend());
  const cap = h("p", { class: "notice", hidden: true });
  /** @type {(edges: Edge[], total: number) => void} */
  const draw = (edges, total) => {
    figure.hidden = edges.length === 0;
    fill(canvas, edges.length > 0 && picture(edges.slice(0, drawnMax)));
    const capped = t(
      "The graph shows {drawn} and the table {listed} of {total} subscriptions, those to unhealthy services first. Filter by name to see others.",
      { drawn: drawnMax, listed: edges.length, total },
    );
    fill(cap, capped).hidden = total <= drawnMax;
    list.show(edges);
  };
  let until = new AbortController();
  /** @type {import("../../lib/form.js").Field} */
  const field = { name: "search", label: t("Name"), type: "search" };
  const form = spaceFilters(page, [field], ({ namespace: namespaceId, search }) => {
    until.abort();
    until = new AbortController();
    /** @param {{subscriptions: Edge[], totalCount: number}} data */
    const take = ({ subscriptions, totalCount }) =>
      draw(
        subscriptions.map((one) => ({ ...one, namespaceId })),
        totalCount,
      );
    const request = { path: `${api}/service/subscriptions`, query: { namespaceId, search } };
    page.watch(request, take, { signal: until.signal, onRefusal: () => draw([], 0) });
  });
  page.head(t("Services"));
  fill(page.body, views(page), form, cap, figure, list.element);
}
