// Says where the values that clients get come from.
import { notice, stack, warningNotice } from "../../lib/blocks.js";
import { anchor, fill, text } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { maskCover } from "../../lib/masks.js";
import { href, signalSequence } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";
import { coveredItems } from "./changes.js";
import { detailsAt, valuesIn } from "./details.js";
import { filterField, itemTable, matches, missingKeyNotice, valueView } from "./parts.js";
import { around, placeOf } from "./place.js";

/** @import { Release } from "./details.js" */

/** @type {(place: import("./place.js").Place, release: Release, sub?: string) => HTMLElement} */
export function sourceLink(place, { appId: app, clusterName: cluster, isGray }, sub) {
  const target = href(`apollo/${sub ?? (isGray ? "gray" : "items")}`, { ...place, app, cluster });
  return anchor(target, text(`${app} › ${cluster}`), isGray && ` › ${t("Gray branch")}`);
}

/** @param {import("./details.js").Snapshot} snapshot */
export const fallbackNotice = ({ fallback }) =>
  fallback &&
  warningNotice(
    t(
      "This cluster has no release, so its clients get that of the default cluster. The first release here replaces all of those values. To keep them, synchronize them from the default cluster first.",
    ),
  );

/** @param {import("./details.js").Details} details */
export const hiddenNotice = ({ servedReleases }) =>
  servedReleases.some((release) => !release.id) &&
  warningNotice(t("Clients also get values that you do not have permission to read."));

/**
 * Shows what the config service returns to one client.
 * @param {import("../../lib/page.js").Page} page
 */
export function showClientView(page) {
  const place = placeOf(page);
  const list = itemTable({
    label: t("Client view"),
    empty: t("No published values found."),
    columns: [
      { title: t("Key"), cell: (row) => row.key, width: "25%" },
      { title: t("Value"), cell: (row) => valueView(row.value) },
      { title: t("Source"), cell: (row) => sourceLink(place, row.source), width: "25%" },
      { title: t("Release"), cell: (row) => row.source.name, width: "20%", isMinor: true },
    ],
  });
  const cover = maskCover(() => list.element);
  const notices = stack();
  const fields = [
    filterField(),
    { name: "ip", label: t("Client address") },
    { name: "label", label: t("Client label") },
    { name: "dataCenter", label: t("Data center") },
  ];
  const nextSignal = signalSequence();
  const form = filters(page, fields, ({ filter, ...query }) => {
    const signal = nextSignal();
    /** @param {import("./details.js").Details} details */
    const draw = (details) => {
      const rejection = missingKeyNotice(details.hasEnabledAccessKey);
      const signedOnly =
        session.apolloRequiresKey &&
        notice(t("In strict mode, only clients with an access key get these values."));
      fill(notices, rejection || [signedOnly, hiddenNotice(details)]);
      const lines = valuesIn(details.servedReleases);
      cover.element.hidden = !!rejection;
      cover.show(coveredItems(place, lines));
      list.show(lines.filter((line) => matches(line, filter)));
    };
    page.watch({ ...detailsAt(place), query }, draw, { signal });
  });
  page.head(text(place.name));
  fill(page.body, around(page, place), form, notices, cover.element);
}
