// The history of a namespace's items, or of one of them.
import { inRow, notice, stack } from "../../lib/blocks.js";
import { card, fill, text } from "../../lib/dom.js";
import { checkboxField, filters, searchField } from "../../lib/form.js";
import { signalSequence } from "../../lib/page.js";
import { moment, t } from "../../lib/words.js";
import { diffOf, diffView } from "./changes.js";
import { pageLinks, pageNumberOf, pageSize } from "./parts.js";
import { appFirstPathAt, around, pathAt, placeOf } from "./place.js";

/** @import { Place } from "./place.js" */
/** @import { Line } from "./text.js" */
/** @typedef {{changeSets: string, dataChangeCreatedBy: string, dataChangeCreatedTime: string}} Commit */

/** @param {Place} place */
export const commitsAt = (place) => appFirstPathAt(place, "commits");

/** @type {(place: Place, commit: Commit, key: string) => HTMLElement} */
function commitView(place, commit, key) {
  /** @type {{createItems: Line[], deleteItems: Line[], updateItems: Record<string, Line>[]}} */
  const { createItems, updateItems, deleteItems } = JSON.parse(commit.changeSets);
  const [before, after] = [
    [...deleteItems, ...updateItems.map((update) => update.oldItem)],
    [...createItems, ...updateItems.map((update) => update.newItem)],
  ].map((lines) => lines.filter((line) => !key || line.key === key));
  return card(
    [moment(commit.dataChangeCreatedTime), " · ", text(commit.dataChangeCreatedBy)],
    diffView(diffOf(place, before, after)),
  );
}

/** @param {import("../../lib/page.js").Page} page */
export function showHistory(page) {
  const place = placeOf(page);
  const list = stack();
  const say = (/** @type {string} */ message) => fill(list, notice(message));
  /** @type {string | undefined} empty if there is none */
  let branch;
  const nextSignal = signalSequence();
  function load() {
    if (branch === undefined) return;
    const signal = nextSignal();
    const cluster = page.param("gray") === "true" ? branch : place.cluster;
    if (!cluster) return say(t("This namespace has no gray branch."));
    const query = { key: page.param("key"), page: pageNumberOf(page), size: pageSize };
    /** @param {Commit[]} commits */
    const draw = (commits) => {
      fill(
        list,
        commits.map((commit) => commitView(place, commit, query.key)),
      );
      if (commits.length === 0) say(t("No changes found."));
      list.append(inRow(pageLinks(page, commits.length)));
    };
    page.watch({ path: commitsAt({ ...place, cluster }), query }, draw, { signal });
  }
  const fields = [searchField("key", t("Exact key")), checkboxField("gray", t("Gray branch"))];
  const form = filters(page, fields, load);
  form.addEventListener("input", () => page.remember({ page: "" }));
  page.head(text(place.name));
  fill(page.body, around(page, place), form, list);
  page.watch({ path: pathAt(place, "branches"), query: { fillItemDetail: false } }, (found) => {
    branch = found.clusterName ?? "";
    load();
  });
}
