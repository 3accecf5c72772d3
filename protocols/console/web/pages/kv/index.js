// Consul's keys: a folder, or one key.
import { useStyle } from "../../lib/styles.js";
import { showFolder } from "./folder.js";
import { showKey } from "./key.js";

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  // For the editor, which is first needed in a dialog.
  useStyle("configs");
  return page.sub === "key" ? showKey(page) : showFolder(page);
}
