// Code shared by the lists of Consul tokens and policies.
import { consulTokenBar } from "../../lib/consul.js";
import { h } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { may } from "../../lib/rights.js";
import { t } from "../../lib/words.js";

/**
 * @param {"GET" | "PUT" | "DELETE"} method
 * @param {string} path
 * @returns {import("../../lib/rights.js").Need}
 */
export const writing = (method, path) => ({
  method,
  path,
  acl: { Resource: "acl", Access: "write" },
});

/**
 * Only built-in objects can have an ID with this prefix.
 * @param {string} id
 */
export const isBuiltIn = (id) => id.startsWith("00000000-0000-0000-0000-0000000000");

/**
 * Asks for the Consul token. Returns false, and shows a notice, if it cannot
 * read ACLs.
 * @param {import("../../lib/page.js").Page} page
 * @param {string} path
 */
export async function admit(page, path) {
  page.body.append(consulTokenBar() ?? "");
  if (await may({ path, acl: { Resource: "acl", Access: "read" } })) return true;
  page.body.append(
    h("p", { class: "dim" }, t("This page requires a Consul token with permission to read ACLs.")),
  );
  return false;
}

/**
 * Adds a table with a search field to the page.
 * @template Row
 * @param {import("../../lib/page.js").Page} page
 * @param {import("../../lib/table.js").LongTable<Row>} table
 * @param {(row: Row) => string[]} textsOf
 * @returns {(rows: Row[]) => void} takes all rows
 */
export function searchable(page, table, textsOf) {
  /** @type {Row[] | null} */
  let all = null;
  let wanted = "";
  const fits = (/** @type {Row} */ row) => textsOf(row).join("\n").toLowerCase().includes(wanted);
  const draw = () => all && table.show(all.filter(fits));
  const search = filters(page, [{ name: "search", label: t("Search"), type: "search" }], (now) => {
    wanted = now.search.toLowerCase();
    draw();
  });
  page.body.append(search, table.element);
  return (rows) => {
    all = rows;
    draw();
  };
}
