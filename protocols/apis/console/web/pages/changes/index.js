// The inbox of config changes.
import { inRow, paragraph } from "../../lib/blocks.js";
import { changeHref, changesPath, noteOf } from "../../lib/changes.js";
import { anchor, badge, fill, h, text } from "../../lib/dom.js";
import { checkboxField, filters } from "../../lib/form.js";
import { href, signalSequence } from "../../lib/page.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { showChange } from "./change.js";
import { areaTabs, isForUser, marksOf, placeOf } from "./names.js";
import { showPolicies } from "./policies.js";
import { showWebhooks } from "./webhooks.js";

/** @import { Summary } from "./names.js" */

/** @returns {import("../../lib/table.js").Column<Summary>[]} */
const columns = () => [
  {
    title: t("Config"),
    cell: (row) => [
      paragraph(anchor(changeHref(row.id), text(row.config))),
      h("small", {}, text(placeOf(row))),
    ],
  },
  { title: t("Note"), cell: noteOf, isMinor: true },
  {
    title: t("Requested by"),
    cell: (row) => [paragraph(text(row.author || "–")), h("small", {}, moment(row.created))],
    width: "180px",
    isMinor: true,
  },
  {
    title: t("State"),
    cell: (row) => inRow(marksOf(row), isForUser(row) && badge(t("For your review"), "good")),
    width: "min(220px, 36vw)",
  },
];

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  if (page.sub === "policies") return showPolicies(page);
  if (page.sub === "webhooks") return showWebhooks(page);
  if (page.sub) return showChange(page);
  page.head(t("Changes"));
  const empty = t("No changes found.");
  const list = table({ label: t("Changes"), empty, columns: columns() });
  const paging = inRow();
  const nextSignal = signalSequence();
  const form = filters(page, [checkboxField("all", t("Show ended changes"))], ({ all }) => {
    const from = page.param("from");
    /** @param {{changes: Summary[], next: string}} found */
    const draw = ({ changes, next }) => {
      list.show(changes.sort((a, b) => +isForUser(b) - +isForUser(a)));
      fill(
        paging,
        from && anchor(href("changes", { all }), t("First page")),
        next && anchor(href("changes", { all, from: next }), t("Next page")),
      );
    };
    const query = { all, from, limit: all === "true" ? 100 : 1000 };
    page.watch({ path: changesPath, query }, draw, { signal: nextSignal() });
  });
  form.addEventListener("input", () => page.remember({ from: "" }));
  fill(page.body, areaTabs(""), form, list.element, paging);
}
