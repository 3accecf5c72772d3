// Loads style sheets on demand.
import { h } from "./dom.js";

/** @type {Map<string, Promise<unknown>>} */
const loaded = new Map();

/**
 * Loads a style sheet, once.
 * @param {string} path below `ui/`
 */
export function useSheet(path) {
  if (!loaded.has(path)) {
    const link = h("link", { rel: "stylesheet", href: `ui/${path}` });
    loaded.set(path, new Promise((done) => (link.onload = link.onerror = done)));
    document.head.append(link);
  }
  return loaded.get(path);
}

/** @param {string} area */
export const useStyle = (area) => useSheet(`pages/${area}/style.css`);
