// The readers of a rollout, service by service, and their health over time.
import { dimmed, inRow, stack } from "../../lib/blocks.js";
import { badge, fill, h, svg, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";

/**
 * @typedef {{time: string, selectedGood: number, controlGood: number, bad: number}} Point
 * @typedef {Record<"selected" | "selectedBad" | "control" | "controlBad" | "left", number>} Counts
 * @typedef {Counts & {name: string, isProgram?: boolean, isTested: boolean, isConcerned: boolean, history: Point[]}} Service
 */

/** @type {(count: number, bad: number) => HTMLElement} */
export const health = (count, bad) =>
  h("span", { class: bad > 0 && "alarm" }, t("{count} ({bad} unhealthy)", { count, bad }));

/**
 * One stacked bar for each time that the counts changed.
 * @param {Point[]} history
 */
function timeline(history) {
  const height = Math.max(1, ...history.map((at) => at.selectedGood + at.controlGood + at.bad));
  /** @param {Point} point */
  const describe = ({ time, selectedGood: selected, controlGood: control, bad }) =>
    `${moment(time)}: ${t("{selected} with the change, {control} without it, {bad} unhealthy", { selected, control, bad })}`;
  const bars = history.map((point, x) => {
    let y = height;
    /** @type {[number, string][]} */
    const parts = [
      [point.selectedGood, "good"],
      [point.controlGood, "edge"],
      [point.bad, "bad"],
    ];
    const boxes = parts.map(([size, color]) =>
      svg("rect", { x, y: (y -= size), width: 0.85, height: size, fill: `var(--${color})` }),
    );
    return svg("g", {}, svg("title", {}, describe(point)), ...boxes);
  });
  const viewBox = `0 0 ${Math.max(10, history.length)} ${height}`;
  const size = { width: "100%", height: 28, preserveAspectRatio: "none" };
  const label = history.map(describe).join("; ") || "–";
  return svg("svg", { viewBox, ...size, role: "img", "aria-label": label }, ...bars);
}

/** @returns {import("../../lib/table.js").Column<Service>[]} */
const columns = () => [
  {
    title: t("Service or program"),
    cell: (row) =>
      inRow(
        badge(row.isProgram || !row.name ? t("Program") : t("Service")),
        text(row.name || t("No application name")),
        row.isConcerned ? badge(t("Cause"), "bad") : row.isTested && badge(t("Tested"), "good"),
      ),
    width: "34%",
  },
  { title: t("Selected clients"), cell: (row) => health(row.selected, row.selectedBad) },
  {
    title: t("Control clients"),
    cell: (row) => health(row.control, row.controlBad),
    isMinor: true,
  },
  { title: t("Have left"), cell: (row) => row.left, width: "10%", isMinor: true },
  { title: t("Health over time"), cell: (row) => timeline(row.history) },
];

export function servicesView() {
  const rows = table({ label: t("Services"), empty: "", columns: columns() });
  const rest = dimmed();
  const element = stack(rows.element, rest);
  return {
    element,
    /** @param {{services: Service[], serviceCount: number}} evidence */
    show({ services, serviceCount }) {
      const more = serviceCount - services.length;
      element.hidden = services.length === 0;
      rows.show(services);
      fill(rest, t("and {count} more", { count: more })).hidden = more <= 0;
    },
  };
}
