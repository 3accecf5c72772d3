// Which services subscribe to which: a picture, and the same as a table.
import { scrollBox } from "../../lib/blocks.js";
import { anchor, badge, fill, h, svg, text } from "../../lib/dom.js";
import { field, searchField } from "../../lib/form.js";
import { signalSequence } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { box, layOut } from "./graph_layout.js";
import { api, defaultGroup, healthText, hrefOf, spaceFilters, toneOf, views } from "./parts.js";

/**
 * Without a group, it is an application that has registered no service.
 * @typedef {{name: string, groupName?: string} & import("./parts.js").Counts} Party
 * @typedef {{from: Party, to: Party, clients: number, byAddress: boolean, namespaceId: string}} Edge
 */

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
  const room = /[\u2e80-\uffff]/.test(label) ? 11 : 19;
  if (signs.length > room) signs.splice(room >> 1, signs.length - room + 1, "…");
  return signs.join("");
}

/**
 * By ID, in the order of their names, which is also that of the Tab key.
 * @param {Edge[]} edges
 */
const partiesOf = (edges) =>
  new Map(
    edges
      .flatMap(({ from, to }) => [from, to])
      .sort((a, b) => a.name.localeCompare(b.name))
      .map((party) => [idOf(party), party]),
  );

/** @param {string} name */
function arrowHead(name) {
  const size = { viewBox: "0 0 8 8", refX: 8, refY: 4, markerWidth: 8, markerHeight: 8 };
  const attributes = {
    id: `arrow-${name}`,
    class: name,
    markerUnits: "userSpaceOnUse",
    orient: "auto-start-reverse",
  };
  return svg("marker", { ...size, ...attributes }, svg("path", { d: "M0 0L8 4L0 8z" }));
}

/** @param {Edge[]} edges */
function picture(edges) {
  /** @type {import("./graph_layout.js").Link[]} */
  const links = edges.map(({ from, to }) => [idOf(from), idOf(to)]);
  const { slots, paths, width, height } = layOut(links);
  const lines = paths.map(({ d }) => svg("path", { d }));
  const nodes = [...partiesOf(edges)].map(([id, party]) =>
    svg(
      party.groupName ? "a" : "g",
      {
        href: linkOf(party, edges[0].namespaceId),
        role: !party.groupName && "img",
        tabindex: 0,
        "data-id": id,
        class: party.groupName ? toneOf(party) : "plain",
        transform: `translate(${slots[id].x} ${slots[id].y - box.height / 2})`,
      },
      svg("title", {}, `${labelOf(party)}: ${stateOf(party)}`),
      svg("rect", { ...box, rx: party.groupName ? 6 : 16 }),
      svg("text", { x: 9, y: 15, class: "name" }, shortened(labelOf(party))),
      svg("text", { x: 9, y: 30 }, stateOf(party)),
    ),
  );
  const heads = ["plain", "outgoing", "incoming"].map(arrowHead);
  const element = svg("svg", { width, viewBox: `0 0 ${width} ${height}` }, heads, lines, nodes);
  // It shrinks to fit as long as the text stays readable, and then scrolls.
  element.style.minWidth = `${width * 0.8}px`;
  /** @param {string} id empty for none */
  function highlight(id) {
    const related = new Set(links.filter((link) => link.includes(id)).flat());
    element.classList.toggle("highlighted", related.size > 0);
    links.forEach(([from, to], at) => {
      const kind = from === id ? "outgoing" : to === id ? "incoming" : "plain";
      lines[at].setAttribute("class", `edge ${kind} ${edges[at].byAddress ? "guessed" : ""}`);
      lines[at].setAttribute(
        paths[at].isReversed ? "marker-start" : "marker-end",
        `url(#arrow-${kind})`,
      );
    });
    for (const node of nodes) {
      node.classList.toggle("related", related.has(idAt(node)));
      node.classList.toggle("chosen", idAt(node) === id);
    }
  }
  return { element, nodes, highlight };
}

/** @param {EventTarget | null} target */
const idAt = (target) =>
  (target instanceof Element && target.closest("[data-id]")?.getAttribute("data-id")) || "";

/**
 * The picture with its highlight: the node that was last pointed at or focused,
 * or else the one in `choice`. All of these survive new data.
 * @param {HTMLSelectElement} choice
 */
function canvasFor(choice) {
  const element = scrollBox("dependencies", t("Dependency graph"));
  /** @type {ReturnType<typeof picture> | null} */
  let drawn = null;
  let active = "";
  const highlight = (id = "") => drawn?.highlight((active = id) || choice.value);
  element.addEventListener("focusin", ({ target }) => highlight(idAt(target)));
  element.addEventListener("focusout", () => highlight());
  element.addEventListener("pointerleave", () => highlight(idAt(document.activeElement)));
  // Unlike pointerover, this does not fire when the keyboard scrolls the page.
  element.addEventListener("pointermove", ({ target }) => {
    const id = idAt(target) || idAt(document.activeElement);
    if (id !== active) highlight(id);
  });
  choice.addEventListener("change", () => highlight());
  /** @param {Edge[]} edges */
  function show(edges) {
    const [focused, previous] = [idAt(document.activeElement), active];
    drawn = edges.length > 0 ? picture(edges) : null;
    fill(element, drawn?.element);
    drawn?.nodes.find((node) => idAt(node) === focused)?.focus({ preventScroll: true });
    highlight(previous);
  }
  return { element, show };
}

/** @returns {import("../../lib/table.js").Column<Edge>[]} */
function columns() {
  /** @type {(side: "from" | "to") => (edge: Edge) => Node} */
  const name = (side) => (edge) => {
    const [href, label] = [linkOf(edge[side], edge.namespaceId), text(labelOf(edge[side]))];
    return href ? anchor(href, label) : label;
  };
  /** @param {Party} one */
  const state = (one) => badge(stateOf(one), one.groupName ? toneOf(one) : "plain");
  return [
    { title: t("Subscriber"), cell: name("from") },
    { title: t("Subscriber's health"), cell: (one) => state(one.from), isMinor: true },
    { title: t("Subscribes to"), cell: name("to") },
    { title: t("Healthy"), cell: (one) => state(one.to), width: "clamp(124px, 14vw, 200px)" },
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
    h("small", { class: "outgoing" }, `→ ${t("Subscribes to")}`),
    h("small", { class: "incoming" }, `→ ${t("Subscribers")}`),
    h(
      "small",
      {},
      t(
        "Arrows point from a subscriber to the service. A dashed arrow means that the subscriber was matched only by its IP address.",
      ),
    ),
  );

/** @param {import("../../lib/page.js").Page} page */
export function showGraph(page) {
  if (page.signal.aborted) return;
  const empty = t(
    "No subscriptions found. Only Nacos clients that subscribe are known; Consul, DNS and polling clients are not.",
  );
  const list = new LongTable(page, { label: t("Subscriptions"), empty, columns: columns() });
  const chooser = field({ name: "", label: t("Highlight"), options: [] });
  const choice = /** @type {HTMLSelectElement} */ (chooser.querySelector("select"));
  const canvas = canvasFor(choice);
  const figure = h("div", { class: "card stack", hidden: true }, canvas.element, legend());
  const cap = h("p", { class: "notice", hidden: true });
  /** @type {(edges: Edge[], total: number) => void} */
  const draw = (edges, total) => {
    figure.hidden = chooser.hidden = edges.length === 0;
    const options = [...partiesOf(edges)].map(([value, party]) =>
      h("option", { value, selected: value === choice.value }, labelOf(party)),
    );
    fill(choice, h("option", { value: "" }, t("On hover or focus")), options);
    canvas.show(edges);
    const capped = t(
      "Showing {shown} of {total} subscriptions, those to unhealthy services first. Filter by name to see others.",
      { shown: edges.length, total },
    );
    fill(cap, capped).hidden = total <= edges.length;
    list.element.hidden = false;
    list.show(edges);
  };
  const onRefusal = () => void (figure.hidden = cap.hidden = list.element.hidden = true);
  const nextSignal = signalSequence();
  const filter = searchField("search", t("Name"));
  const form = spaceFilters(page, [filter], ({ namespace: namespaceId, search }) => {
    const signal = nextSignal();
    /** @param {{subscriptions: Edge[], totalCount: number}} data */
    const take = ({ subscriptions, totalCount }) =>
      draw(
        subscriptions.map((one) => ({ ...one, namespaceId })),
        totalCount,
      );
    const request = { path: `${api}/service/subscriptions`, query: { namespaceId, search } };
    page.watch(request, take, { signal, onRefusal });
  });
  // It is not a filter, so it must not reload the data.
  choice.addEventListener("input", (event) => event.stopPropagation());
  form.append(chooser);
  page.head(t("Services"));
  fill(page.body, views(page), form, cap, figure, list.element);
}
