// What callers without credentials can do on each port of this node.
import { dimmed, notice, warningNotice } from "../../lib/blocks.js";
import { fill, h } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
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

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  /** @type {import("../../lib/table.js").Column<Api>[]} */
  const columns = [
    {
      title: t("API and address"),
      cell: (row) => `${row.name}, ${row.address}`,
      width: "max(140px, 25vw)",
    },
    { title: "TLS", width: "100px", cell: (row) => row.tls, isMinor: true },
    { title: t("Authentication"), cell: (row) => row.authentication, isMinor: true },
    { title: t("Anonymous read"), cell: (row) => listed(row.anonymousRead) },
    { title: t("Anonymous write"), cell: (row) => listed(row.anonymousWrite) },
  ];
  const apis = table({ label: t("Exposure of this node"), empty: "", columns });
  const summary = h("div", { class: "stack tight" });
  const about = t(
    "This report shows what callers without credentials can do on each port of {node}. It is derived from the node's settings and ignores stored grants, such as the policies of Consul's anonymous token.",
    { node: session.address },
  );
  page.head(t("Exposure report"));
  fill(page.body, dimmed(about), summary, apis.element);
  page.watch({ path: "/muster/v1/cluster/exposure" }, (/** @type {Report} */ report) => {
    fill(
      summary,
      h("h2", {}, t("Security mode: {mode}", { mode: report.mode })),
      report.warnings.map(warningNotice),
      report.warnings.length === 0 && notice(t("No warnings."), "good"),
    );
    apis.show(report.apis);
  });
}
