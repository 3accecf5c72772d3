// What callers without credentials can do on each port of this node.
import { card, fill, h } from "../../lib/dom.js";
import { may } from "../../lib/rights.js";
import { table } from "../../lib/table.js";
import { t } from "../../lib/words.js";

/**
 * @typedef {object} Api
 * @property {string} name
 * @property {string} address
 * @property {string} tls
 * @property {string} authentication
 * @property {string[]} anonymousRead
 * @property {string[]} anonymousWrite
 */
/** @typedef {{mode: string, warnings: string[], apis: Api[]}} Report */

/** @param {string[]} subjects */
const listed = (subjects) => subjects.join(", ") || t("nothing");

/**
 * Stays hidden from users who are not allowed to read the report.
 * @param {import("../../lib/page.js").Page} page
 */
export function exposureCard(page) {
  /** @type {import("../../lib/table.js").Column<Api>[]} */
  const columns = [
    { title: t("API and address"), cell: (row) => `${row.name}, ${row.address}` },
    { title: "TLS", width: "100px", cell: (row) => row.tls, isMinor: true },
    { title: t("Authentication"), cell: (row) => row.authentication, isMinor: true },
    { title: t("Anonymous read"), cell: (row) => listed(row.anonymousRead) },
    { title: t("Anonymous write"), cell: (row) => listed(row.anonymousWrite) },
  ];
  const title = t("Exposure of this node");
  const apis = table({ label: title, empty: "", columns });
  const summary = h("div", { class: "stack tight" });
  const element = card(title, summary, apis.element);
  element.hidden = true;
  const call = { path: "/muster/v1/cluster/exposure" };
  /** @param {Report} report */
  const show = (report) => {
    fill(
      summary,
      h("p", {}, t("Security mode: {mode}", { mode: report.mode })),
      report.warnings.map((warning) => h("p", { class: "notice warn" }, warning)),
    );
    apis.show(report.apis);
    element.hidden = false;
  };
  may(call).then((allowed) => allowed && !page.signal.aborted && page.watch(call, show));
  return element;
}
