// Consul's keys: a folder, or one key.
import { showFolder } from "./folder.js";
import { showKey } from "./key.js";

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  return page.sub === "key" ? showKey(page) : showFolder(page);
}
