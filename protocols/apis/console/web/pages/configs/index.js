// The list loads immediately. The pages of a single config load on demand.
import { t } from "../../lib/words.js";
import { showList } from "./list.js";

/** @param {import("../../lib/page.js").Page} page */
export async function show(page) {
  if (page.sub === "") return showList(page);
  if (page.sub === "edit") return (await import("./edit.js")).show(page);
  if (page.sub === "new") return (await import("./create.js")).show(page);
  if (page.sub === "history") return (await import("./history.js")).show(page);
  if (page.sub === "deleted") return (await import("./deleted.js")).show(page);
  if (page.sub === "compare") return (await import("./compare.js")).show(page);
  if (page.sub === "grays") return (await import("./grays.js")).show(page);
  if (page.sub === "gray") return (await import("./gray_edit.js")).show(page);
  if (page.sub === "listeners") return (await import("./listeners.js")).show(page);
  return page.head(t("Page not found"));
}
