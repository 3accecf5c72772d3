// Shows changes as diffs, and makes a change only if its diff is still true.
import { sameContent } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { stack } from "../../lib/blocks.js";
import { differences } from "../../lib/diff_view.js";
import { fill, h, text } from "../../lib/dom.js";
import { masked } from "../../lib/masks.js";
import { t } from "../../lib/words.js";
import { targetOf, whereOf } from "./place.js";
import { formatOf, lineText } from "./text.js";

/** @import { Action, Entered } from "../../lib/action.js" */
/** @import { Snapshot } from "./details.js" */
/** @import { Line } from "./text.js" */
/** @import { Place } from "./place.js" */
/** @typedef {{title?: string, before: string, after: string, format?: string, place?: Place}} Diff */

/**
 * @param {Place} place
 * @param {Line[]} before
 * @param {Line[]} after
 * @returns {Diff}
 */
export function diffOf(place, before, after, title = "") {
  const isFile = [...before, ...after].every(({ key }) => key === "content");
  const format = isFile ? formatOf(place.name) : "properties";
  /** @param {Line[]} lines */
  const textOf = (lines) =>
    format === "properties"
      ? lines
          .filter(({ key }) => key)
          .sort((a, b) => (a.key < b.key ? -1 : 1))
          .map(lineText)
          .join("\n")
      : (lines[0]?.value ?? "");
  return { title, before: textOf(before), after: textOf(after), format, place };
}

/**
 * Describes a list of items to the masks.
 * @type {(place: Place, lines: Line[]) => import("../../lib/masks.js").Covered}
 */
export const coveredItems = (place, lines) => ({
  target: targetOf(place),
  texts: [diffOf(place, [], lines).after],
});

/** @param {Diff[]} diffs */
const hasChanges = (diffs) => diffs.some(({ before, after }) => before !== after);

/** @param {Diff} diff */
export const diffView = ({ title, before, after, format, place }) =>
  h(
    "section",
    { class: "stack tight" },
    title && h("h3", {}, text(title)),
    masked([{ target: place && targetOf(place), texts: [before, after] }], () =>
      differences(before, after, format),
    ),
  );

/**
 * @template State
 * @typedef {Omit<Action, "request"> & {diffs: (state: State, entered: Entered) => Diff[],
 *   request: (state: State, entered: Entered) => import("../../lib/api.js").Call}} Review
 */

/**
 * An action that reloads `state` when it is confirmed. If that changes the
 * diffs, it shows the new ones and must be confirmed again.
 * @template State
 * @param {State} state
 * @param {() => Promise<State>} load
 * @param {Review<State>} review
 * @returns {Action}
 */
export function reviewed(state, load, review) {
  const belowFields = stack();
  let shown = "";
  /** @param {Entered} entered */
  function redrawIfChanged(entered) {
    const diffs = review.diffs(state, entered);
    if (shown === JSON.stringify(diffs)) return false;
    shown = JSON.stringify(diffs);
    fill(belowFields, diffs.map(diffView));
    return true;
  }
  return {
    isWide: true,
    ...review,
    belowFields,
    onInput: redrawIfChanged,
    request: (entered) => review.request(state, entered),
    async perform(_, entered) {
      const hadChanges = hasChanges(review.diffs(state, entered));
      state = await load();
      if (!redrawIfChanged(entered)) return call(review.request(state, entered));
      const diffs = review.diffs(state, entered);
      if (hadChanges && !hasChanges(diffs)) throw sameContent();
      throw new Error(t("Someone else has changed this. Review the new diff and confirm again."));
    },
  };
}

/**
 * @param {Snapshot} snapshot
 * @param {Review<Snapshot>} review
 */
export const reviewedChange = (snapshot, review) =>
  reviewed(snapshot, () => snapshot.reload(), {
    ...whereOf(snapshot.place, snapshot.isGray),
    ...review,
  });
