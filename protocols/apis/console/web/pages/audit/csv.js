// Exports the records that match the filters as a CSV file.
import { inform } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { downloadCsv } from "../../lib/download.js";
import { t } from "../../lib/words.js";
import { isoTimeOf, missingNotice, path } from "./records.js";

/** @import { Values } from "../../lib/api.js" */
/** @import { Entry } from "./records.js" */

const recordsMax = 10000;
const pageSize = 1000;
/**
 * The API's field names are used in every language, because programs read these
 * files too.
 */
const columns = [
  "operationType",
  "result",
  "code",
  "count",
  "operator",
  "operatorIp",
  "claimedAddress",
  "resourceType",
  "resourceName",
  "request",
  "detail",
  "requestId",
  "traceId",
  "member",
];

/** @param {Values} query */
async function collect(query) {
  // New records push others onto the next page, so duplicates are removed by
  // member and ID.
  /** @type {Map<string, Entry>} */
  const found = new Map();
  /** @type {Map<string, import("./records.js").MissingMember>} */
  const missing = new Map();
  for (let pageNo = 1; ; pageNo++) {
    const data = await call({ path, query: { ...query, pageNo, pageSize } });
    for (const record of data.pageItems) found.set(`${record.member} ${record.id}`, record);
    // Without that member the pages shift, which would skip records of the others.
    for (const member of data.missingMembers) {
      if (pageNo > 1 && !missing.has(member.address))
        throw new Error(t("{address} stopped responding during the export. Try again.", member));
      missing.set(member.address, member);
    }
    const isLast = pageNo >= data.pagesAvailable;
    if (isLast || found.size >= recordsMax) {
      const isCut = !isLast || !data.complete || found.size > recordsMax;
      return {
        records: [...found.values()].slice(0, recordsMax),
        isCut,
        missing: [...missing.values()],
      };
    }
  }
}

/**
 * @param {Values} query
 * @returns {import("../../lib/action.js").Action}
 */
export const downloadRecords = (query) => ({
  title: t("Download as CSV"),
  confirm: t("Download"),
  about: paragraph(
    t(
      "Exports up to {most} of the newest matching records, with times in UTC. The commands return JSON, {size} records per pageNo.",
      { most: recordsMax, size: pageSize },
    ),
  ),
  request: () => ({ path, query: { ...query, pageNo: 1, pageSize }, saveAs: "audit.json" }),
  async perform() {
    const { records, isCut, missing } = await collect(query);
    const rows = records.map((one) => [isoTimeOf(one), ...columns.map((name) => one[name])]);
    downloadCsv("audit.csv", [["time", ...columns], ...rows]);
    return { isCut, missing, written: rows.length };
  },
  success: t("The file was created."),
  onDone({ isCut, missing, written }) {
    if (!isCut && !missing.length) return;
    const said = t(
      "The file contains the newest {written} records. For older records, choose an earlier end time.",
      {
        written,
      },
    );
    inform(t("The export is incomplete"), missing.map(missingNotice), isCut && paragraph(said));
  },
});
