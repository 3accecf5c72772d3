// Services: the list, the dependency graph, one service, one instance.
import { showCatalogService } from "./catalog.js";
import { showInstance } from "./instance.js";
import { showList } from "./list.js";
import { showService } from "./service.js";

/** @param {import("../../lib/page.js").Page} page */
export async function show(page) {
  if (page.sub === "graph") (await import("./graph.js")).showGraph(page);
  else if (page.sub === "catalog") showCatalogService(page);
  else if (page.sub === "instance") showInstance(page);
  else if (page.sub === "service" || page.sub === "subscribers") showService(page);
  else showList(page);
}
