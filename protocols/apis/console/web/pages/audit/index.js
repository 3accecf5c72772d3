// The audit logs of all members.
import { actionButton } from "../../lib/action.js";
import { dimmed } from "../../lib/blocks.js";
import { button, fill, h, text } from "../../lib/dom.js";
import { filters, searchField } from "../../lib/form.js";
import { LongTable, pagedRequest } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { downloadRecords } from "./csv.js";
import {
  isoTimeOf,
  missingNotice,
  operationOf,
  operations,
  outcomeOf,
  path,
  showRecord,
} from "./records.js";

/** @import { Entry } from "./records.js" */

/** @returns {import("../../lib/form.js").Field[]} */
function fields() {
  const time = /** @type {const} */ ({ type: "datetime-local", attributes: { step: 1 } });
  return [
    { name: "operation", label: t("Operation"), options: [["", t("All")], ...operations()] },
    searchField("user", t("User"), t("Full name")),
    searchField("resource", t("Resource"), t("Part of the name")),
    { name: "from", label: t("Start time"), ...time },
    { name: "to", label: t("End time"), ...time },
  ];
}

/**
 * A time without a zone is in the user's time zone.
 * @param {Record<string, string>} entered
 */
const queryOf = ({ operation, user, resource, from, to }) => ({
  aggregation: true,
  operationType: operation || null,
  operator: user || null,
  resource: resource || null,
  startTime: from ? new Date(from).getTime() : null,
  // Include the whole second.
  endTime: to ? new Date(to).getTime() + 999 : null,
});

/** @param {Entry} record */
function timeOf(record) {
  const [day, time] = moment(isoTimeOf(record)).split(" ");
  const label = [h("span", { class: "minor" }, `${day} `), time];
  return button(label, () => showRecord(record), {
    "aria-haspopup": "dialog",
    title: t("Details"),
  });
}

/**
 * For accounts and similar resources, only the detail identifies the object.
 * @param {Entry} record
 */
const resourceOf = ({ resourceName, detail }) => [
  text(resourceName),
  " ",
  h("bdi", { class: "dim" }, detail),
];

/** @returns {import("../../lib/table.js").Column<Entry>[]} */
const columns = () => [
  { title: t("Time"), cell: timeOf },
  { title: t("User"), cell: (row) => row.operator },
  { title: t("Operation"), isMinor: true, cell: operationOf },
  { title: t("Resource"), cell: resourceOf },
  { title: t("Received by"), isMinor: true, cell: (row) => row.member },
  { title: t("Outcome"), cell: outcomeOf },
];

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  let query = queryOf({});
  page.head(
    t("Audit log"),
    actionButton(t("Download as CSV"), { path }, () => downloadRecords(query)),
  );
  const records = new LongTable(page, {
    label: t("Audit log"),
    empty: t(
      "No records found. The log has changes, logins and denied requests, but no successful reads.",
    ),
    columns: columns(),
  });
  const cut = h(
    "p",
    { class: "notice warn", hidden: true },
    t("Older records were not searched. Choose an earlier end time to find them."),
  );
  const missing = h("div", { class: "stack tight", hidden: true });
  /** @param {any} data */
  const read = (data) => {
    cut.hidden = data.complete;
    fill(missing, data.missingMembers.map(missingNotice)).hidden = !data.missingMembers.length;
    return { total: data.totalCount, rows: data.pageItems };
  };
  const search = filters(page, fields(), (entered) => {
    const asked = (query = queryOf(entered));
    records.load({
      request: pagedRequest(path, asked),
      read,
    });
  });
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const whose = t("Requests received by all current members. Times are in {zone}.", { zone });
  records.element.classList.add("audit");
  search.classList.add("audit");
  fill(page.body, dimmed(whose), search, missing, cut, records.element);
}
