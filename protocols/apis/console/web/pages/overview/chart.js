// A small chart of the last two minutes, with the newest value as text.
import { fill, h, svg } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

export const spanMs = 120000;
const [width, height] = [240, 48];

/**
 * @param {string} title
 * @param {(value: number) => string} format
 */
export function chart(title, format) {
  const newest = h("strong", {}, "–");
  const area = svg("polygon");
  const line = svg("polyline");
  const viewBox = `0 0 ${width} ${height}`;
  const picture = svg("svg", { viewBox, preserveAspectRatio: "none", role: "img" }, area, line);
  picture.ariaLabel = title;
  const caption = h("figcaption", {}, h("span", { class: "dim" }, title), newest);
  return {
    element: h("figure", { class: "card chart" }, caption, picture),
    /** @param {{at: number, value: number}[]} points oldest first */
    show(points) {
      const last = points.at(-1);
      if (!last) return;
      const highest = Math.max(...points.map((point) => point.value));
      // A chart with little data also fills its box.
      const span = Math.max(last.at - points[0].at, 10000);
      const places = points.map(({ at, value }) => [
        width * (1 - (last.at - at) / span),
        height - 1 - (highest > 0 ? (value / highest) * (height - 4) : 0),
      ]);
      line.setAttribute("points", places.join(" "));
      area.setAttribute(
        "points",
        `${places[0][0]},${height} ${places.join(" ")} ${width},${height}`,
      );
      fill(newest, format(last.value));
      picture.ariaLabel = t("{title}: peak of {value} in the last two minutes", {
        title,
        value: format(highest),
      });
    },
  };
}
