// Loads the style sheets of areas on demand.
import { h } from "./dom.js";

/** @type {Map<string, Promise<unknown>>} */
const loaded = new Map();

/**
 * Loads the `style.css` of an area, once.
 * @param {string} area
 */
export function useStyle(area) {
  if (!loaded.has(area)) {
    const link = h("link", { rel: "stylesheet", href: `ui/pages/${area}/style.css` });
    loaded.set(area, new Promise((done) => (link.onload = link.onerror = done)));
    document.head.append(link);
  }
  return loaded.get(area);
}
