// Compares a namespace across environments and clusters.
import { dialogButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, stack, warningNotice } from "../../lib/blocks.js";
import { anchor, badge, fill, h, text } from "../../lib/dom.js";
import { checkboxField, filters } from "../../lib/form.js";
import { masked } from "../../lib/masks.js";
import { href, signalSequence } from "../../lib/page.js";
import { productionBadge } from "../../lib/spaces.js";
import { Selection } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { coveredItems, diffOf, diffView } from "./changes.js";
import { Snapshot, detailsAt, overlay, valuesIn } from "./details.js";
import { filterField, itemTable, matches, valueView } from "./parts.js";
import { around, clusterLabel, clustersIn, pathOf, placeOf, whereOf } from "./place.js";
import { hiddenNotice } from "./sources.js";
import { synchronize } from "./synchronize.js";

/** @import { Field } from "../../lib/form.js" */
/** @import { Page } from "../../lib/page.js" */
/** @import { Place } from "./place.js" */
/** @import { Line } from "./text.js" */
/** @typedef {{key: string, values: (string | undefined)[]}} Row */
/** @typedef {Record<string, string>} Options */

const othersMax = 8;

/** @type {(lists: Line[][], options: Options) => Row[]} */
function rowsOf(lists, { filter, equal }) {
  const byKey = lists.map((lines) => new Map(lines.map(({ key, value }) => [key, value])));
  return overlay(lists.flat().filter((line) => matches(line, filter)))
    .map(({ key }) => ({ key, values: byKey.map((values) => values.get(key)) }))
    .filter(({ values }) => equal === "true" || new Set(values).size > 1);
}

/** @type {(snapshot: Snapshot, index: number) => import("../../lib/table.js").Column<Row>} */
const columnOf = ({ place }, index) => ({
  title: clusterLabel(place),
  head: inRow(
    anchor(href("apollo/items", place), clusterLabel(place)),
    whereOf(place).isProduction && productionBadge(),
  ),
  cell({ values }) {
    const value = values[index];
    if (value === undefined) return badge(t("No such item"));
    return h("div", { class: value !== values[0] && "item-differs" }, valueView(value));
  },
});

/**
 * @param {Snapshot[]} snapshots the first one is the source
 * @param {() => Set<string>} chosenKeys
 */
function synchronizeButtons([source, ...others], chosenKeys) {
  const writable = others.filter((other) => other.canModify);
  /** @type {(label: string, targets: Snapshot[]) => HTMLElement} */
  const buttonFor = (label, targets) =>
    dialogButton(label, () => synchronize(source, targets, chosenKeys()));
  return inRow(
    writable.map((target) =>
      buttonFor(t("Synchronize to {place}", { place: clusterLabel(target.place) }), [target]),
    ),
    writable.length > 1 && buttonFor(t("Synchronize to all of them"), writable),
  );
}

/**
 * @param {Snapshot[]} snapshots the first one is the source
 * @param {Options} options
 * @param {{rows: Row[]}} selected outlives the table, which is rebuilt with new data
 */
function comparison(snapshots, options, selected) {
  const [source, ...others] = snapshots;
  const isSaved = options.values !== "served";
  const lists = snapshots.map(({ items, main }) =>
    isSaved ? items : valuesIn(main.servedReleases),
  );
  const isFile = source.version.format !== "properties";
  const chosenKeys = () => new Set((isFile ? source.items : selected.rows).map(({ key }) => key));
  const head = isSaved
    ? synchronizeButtons(snapshots, chosenKeys)
    : snapshots.map(({ main }) => hiddenNotice(main)).find(Boolean);
  const covered = snapshots.map(({ place }, index) => coveredItems(place, lists[index]));
  if (isFile) {
    const diffs = others.map(({ place }, index) => {
      const title = `− ${clusterLabel(place)}, + ${clusterLabel(source.place)}`;
      return diffView(diffOf(place, lists[index + 1], lists[0], title));
    });
    return masked(covered, () => [head, ...diffs]);
  }
  const keyOf = (/** @type {Row} */ row) => row.key;
  const selection = new Selection({
    keyOf,
    nameOf: keyOf,
    onChange: (rows) => (selected.rows = rows),
  });
  selection.set(selected.rows);
  const list = itemTable({
    label: t("Items"),
    empty: t("No values differ."),
    columns: [{ title: t("Key"), cell: keyOf, sortBy: keyOf }, ...snapshots.map(columnOf)],
    selection: isSaved ? selection : undefined,
  });
  list.show(rowsOf(lists, options));
  return masked(covered, () => [head, list.element]);
}

/**
 * Calls `onChange` once all places have responded, and after each change.
 * @param {Page} page
 * @param {Place[]} places
 * @param {AbortSignal} signal
 * @param {(snapshots: Snapshot[], errors: string[]) => void} onChange
 */
function watchAll(page, places, signal, onChange) {
  /** @type {(Snapshot | string | null)[]} */
  const results = places.map(() => null);
  places.forEach((place, index) => {
    /** @param {Snapshot | string} latest */
    function store(latest) {
      results[index] = latest;
      if (!results.includes(null))
        onChange(
          results.filter((result) => result instanceof Snapshot),
          results.filter((result) => typeof result === "string"),
        );
      return true;
    }
    page.watch(detailsAt(place), (details) => store(new Snapshot(place, details)), {
      signal,
      onRefusal: ({ message }) => store(`${clusterLabel(place)}: ${message}`),
    });
  });
}

/** @param {Page} page */
export async function showComparison(page) {
  const place = placeOf(page);
  page.head(text(place.name));
  const others = clustersIn(await call({ path: pathOf("apps", place.app, "envclusters") }))
    .map((cluster) => ({ ...place, ...cluster }))
    .filter((other) => clusterLabel(other) !== clusterLabel(place));
  const paramOf = (/** @type {Place} */ { env, cluster }) => `${env}.${cluster}`;
  /** @type {(other: Place, index: number) => Field} */
  const checkboxOf = (other, index) =>
    checkboxField(paramOf(other), clusterLabel(other), String(index < 3));
  /** @type {Field[]} */
  const fields = [
    filterField(),
    {
      name: "values",
      label: t("Compare"),
      options: [
        ["saved", t("Saved items")],
        ["served", t("What clients get")],
      ],
    },
    checkboxField("equal", t("Show equal values")),
    ...others.map(checkboxOf),
  ];
  const result = stack();
  const selected = { rows: [] };
  const nextSignal = signalSequence();
  const form = filters(page, fields, (options) => {
    const signal = nextSignal();
    const chosen = others.filter((other) => options[paramOf(other)] === "true");
    if (chosen.length === 0 || chosen.length > othersMax)
      return fill(
        result,
        warningNotice(t("Choose 1 to {count} other clusters.", { count: othersMax })),
      );
    watchAll(page, [place, ...chosen], signal, (snapshots, errors) => {
      const isComparable = snapshots.length > 1 && snapshots[0].place === place;
      fill(
        result,
        errors.map(warningNotice),
        isComparable && comparison(snapshots, options, selected),
      );
    });
  });
  fill(page.body, around(page, place), form, result);
}
