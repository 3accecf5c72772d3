// Restores many deleted configs in one dialog.
import { messageOf } from "../../lib/api.js";
import { stack } from "../../lib/blocks.js";
import { fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { heldBy, rollbackOf } from "./history.js";
import { fullName, keyIn } from "./names.js";
import { callGuarded, nobodysMd5 } from "./publish.js";
import { reviewOf } from "./review.js";
import { nameList } from "./subject.js";

/** @import { Row } from "./deleted.js" */

/** A browser opens six connections, and the page needs some for itself. */
const parallelRequests = 4;

/** @param {Row} row */
const requestOf = (row) => rollbackOf(keyIn(row), row.id, nobodysMd5);

/** @param {Row[]} rows */
const reviewRows = (rows) =>
  reviewOf(
    rows.map((row) => ({ key: keyIn(row), target: "absent", load: () => heldBy(keyIn(row), row) })),
  );

/**
 * Returns the failures with their causes. Closing the dialog stops it.
 * @param {Row[]} rows
 * @param {HTMLProgressElement} progress
 */
async function restoreEach(rows, progress) {
  /** @type {Map<Row, string>} */
  const failures = new Map();
  const queue = rows.values();
  const work = async () => {
    for (const row of queue) {
      if (!progress.isConnected) failures.set(row, "");
      else await callGuarded(requestOf(row)).catch((error) => failures.set(row, messageOf(error)));
      progress.value++;
    }
  };
  await Promise.all(Array.from({ length: parallelRequests }, work));
  return failures;
}

/**
 * @param {Row[]} rows from one namespace
 * @param {() => unknown} onAttempt is called even if only some were restored
 * @returns {Promise<import("../../lib/action.js").Action>}
 */
export async function restoringAll(rows, onAttempt) {
  const review = stack(await reviewRows(rows));
  let pending = rows;
  const hint = t("Each config is restored by its own request. The commands show the first one.");
  return {
    title: t("Restore the selected configs"),
    confirm: t("Restore"),
    namespace: rows[0].namespaceId,
    isWide: true,
    about: [review, h("small", {}, hint)],
    request: () => requestOf(rows[0]),
    async perform() {
      const progress = h("progress", {
        max: pending.length,
        value: 0,
        "aria-label": t("Progress"),
      });
      const failures = await restoreEach(pending, review.appendChild(progress));
      onAttempt();
      pending = [...failures.keys()];
      if (pending.length === 0) return;
      const causes = [...failures].map(([row, cause]) => `${fullName(row)}: ${cause}`);
      fill(review, nameList(t("Not restored"), causes, causes.length));
      throw new Error(
        t("Configs restored: {count} of {total}. Confirm again to retry the others.", {
          count: rows.length - pending.length,
          total: rows.length,
        }),
      );
    },
    success: t("Restored."),
  };
}
