// A namespace's release history, with comparison and rollback.
import { destructive, inform, openAction } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { completedChanges } from "../../lib/config_changes.js";
import { badge, button, fill, h, text, toast } from "../../lib/dom.js";
import { actionsColumn, table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { diffOf, diffView, reviewed } from "./changes.js";
import { Snapshot, detailsAt } from "./details.js";
import { pageLinks, pageNumberOf, pageSize } from "./parts.js";
import { appFirstPathAt, around, operator, pathOf, placeOf, targetOf, whereOf } from "./place.js";

/** @import { Place } from "./place.js" */
/**
 * @typedef {object} Line
 * @property {string} clusterName
 * @property {string} branchName
 * @property {number} releaseId
 * @property {number} previousReleaseId
 * @property {number} operation
 * @property {{baseReleaseId?: number}} operationContext
 * @property {string} operator
 * @property {string} releaseTitle
 * @property {string} [releaseComment]
 * @property {string} releaseTime
 * @property {boolean} isReleaseAbandoned
 * @property {unknown} [configuration] absent if the release was deleted
 * @typedef {Line & {inEffect: number, canRelease: boolean}} Row with the release that clients get now
 */

/** Indexed by Apollo's operation numbers. */
const operations = () => [
  t("Normal release"),
  t("Rollback"),
  t("Gray release"),
  t("Gray rules set"),
  t("Branch merged"),
  t("Release applied to the branch"),
  t("Rollback applied to the branch"),
  t("Branch abandoned"),
  t("Merged branch deleted"),
];

/** @type {(place: Place, from: number, to: number) => Promise<import("./changes.js").Diff>} */
async function difference(place, baseReleaseId, toCompareReleaseId) {
  const path = pathOf("envs", place.env, "releases", "comparison");
  /** @type {{changes: Record<string, string>[]}} */
  const { changes } = await call({ path, query: { baseReleaseId, toCompareReleaseId } });
  /** @type {(member: string, absentIn: string) => import("./text.js").Line[]} */
  const side = (member, absentIn) =>
    changes
      .filter(({ changeType }) => changeType !== absentIn)
      .map((change) => ({ key: change.key, value: change[member] }));
  return diffOf(place, side("oldValue", "ADDED"), side("newValue", "DELETED"));
}

/** @type {(place: Place, row: Row) => Promise<unknown>} */
async function compare(place, row) {
  // A branch's first release is compared with its namespace's release.
  const base = row.branchName === row.clusterName ? 0 : row.operationContext.baseReleaseId;
  const shown = await difference(place, row.previousReleaseId || base || 0, row.releaseId);
  const comment = row.releaseComment ? paragraph(text(row.releaseComment)) : null;
  return inform(row.releaseTitle, comment, diffView(shown)).classList.add("wide");
}

/** @type {(place: Place, row: Row) => Promise<unknown>} */
async function rollBack(place, row) {
  const effect = t(
    "Clients receive this release again, and all newer releases are permanently abandoned.",
  );
  const items = t("The items are not modified, and appear as unreleased changes.");
  const load = async () => {
    const { id = 0, name = "" } = (await call(detailsAt(place))).release ?? {};
    const diff = await difference(place, id, row.releaseId);
    // With the ID, even a release of the same values needs a new review.
    return { ...diff, id, title: `${name} → ${row.releaseTitle}` };
  };
  const action = reviewed(await load(), load, {
    title: t("Roll back to {title}", { title: row.releaseTitle }),
    ...whereOf(place),
    ...destructive(t("Roll back")),
    about: paragraph(effect, " ", items),
    diffs: (diff) => [diff],
    // The server rejects this if there has been another release meanwhile.
    request: ({ id }) => ({
      method: "PUT",
      path: pathOf("envs", place.env, "releases", id, "rollback"),
      query: { toReleaseId: row.releaseId, operator: operator() },
    }),
    asChange: () => ({
      target: targetOf(place),
      request: { action: "ROLL_BACK", toRelease: row.releaseId },
    }),
    success: t("Rolled back."),
  });
  return openAction(action);
}

/** @type {(place: Place, row: Row) => HTMLElement} */
function buttonsOf(place, row) {
  /** @type {(label: string, work: typeof compare) => HTMLElement} */
  const one = (label, work) =>
    button(label, () => work(place, row).catch((error) => toast(messageOf(error))));
  const isThere = row.configuration !== undefined;
  const isEarlier = row.branchName === row.clusterName && row.releaseId < row.inEffect;
  return inRow(
    isThere && row.releaseId !== row.previousReleaseId && one(t("Compare"), compare),
    row.canRelease &&
      isThere &&
      isEarlier &&
      !row.isReleaseAbandoned &&
      one(t("Roll back to this"), rollBack),
  );
}

/** @param {Row} row */
const releaseOf = (row) =>
  h(
    "div",
    {},
    inRow(
      row.configuration !== undefined && text(row.releaseTitle),
      row.releaseId > 0 && row.releaseId === row.inEffect && badge(t("In effect"), "good"),
      row.isReleaseAbandoned && badge(t("Abandoned"), "bad"),
    ),
    h("small", {}, operations()[row.operation], " · ", moment(row.releaseTime)),
  );

/** @param {import("../../lib/page.js").Page} page */
export function showReleases(page) {
  const place = placeOf(page);
  const list = table({
    label: t("Releases"),
    empty: t("No releases yet."),
    columns: [
      { title: t("Release"), cell: releaseOf },
      { title: t("Changed by"), cell: (row) => row.operator, width: "20%", isMinor: true },
      actionsColumn((row) => buttonsOf(place, row), "40%"),
    ],
  });
  const turns = inRow();
  /** @type {Line[] | undefined} */
  let lines;
  let [inEffect, canRelease] = [0, false];
  function draw() {
    if (!lines) return;
    list.show(lines.map((line) => ({ ...line, inEffect, canRelease })));
    fill(turns, pageLinks(page, lines.length));
  }
  page.head(text(place.name));
  fill(
    page.body,
    around(page, place),
    list.element,
    turns,
    completedChanges(page, targetOf(place)),
  );
  const query = { page: pageNumberOf(page), size: pageSize };
  page.watch({ path: appFirstPathAt(place, "releases", "histories"), query }, (now) => {
    lines = now;
    draw();
  });
  page.watch(detailsAt(place), (details) => {
    inEffect = details.release?.id ?? 0;
    canRelease = new Snapshot(place, details).canRelease;
    draw();
  });
}
