// The links to other datacenters, and the homes of namespaces.
import { requestButton } from "../../lib/action.js";
import { paragraph, warningNotice } from "../../lib/blocks.js";
import { badge, card, facts, fill, h, text, whenChanged } from "../../lib/dom.js";
import { actionsColumn, table } from "../../lib/table.js";
import { duration, t } from "../../lib/words.js";

/**
 * @typedef {object} Link
 * @property {string} name
 * @property {"connected" | "disconnected" | "stale" | "removing"} state
 * @property {number} lagMs
 * @property {number} roundTripMs
 */

/** @typedef {{namespace: string, home: string, movingTo: string}} Home */

/**
 * @typedef {object} Status
 * @property {string} datacenter
 * @property {string[]} addresses
 * @property {string[]} services the exported patterns
 * @property {Link[]} links
 * @property {Home[]} namespaces
 * @property {number} [conflicts] absent while a partition is unavailable
 * @property {string[]} warnings
 */

/** @param {Link} link */
function stateBadge({ state }) {
  if (state === "connected") return badge(t("Connected"), "good");
  if (state === "stale") return badge(t("Stale"), "bad");
  return state === "removing" ? badge(t("Removing")) : badge(t("Disconnected"), "warn");
}

/** @param {Home} of */
function promoteButton({ namespace, home }) {
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "POST", path: "/muster/v1/federation/promote", query: { namespace } };
  return requestButton(t("Move here"), request, () => ({
    title: t("Move the home of {namespace} here", { namespace }),
    confirm: t("Move"),
    about: paragraph(
      t(
        "{home} stops taking writes, and this datacenter takes them once it has all earlier ones. The link must be up.",
        { home },
      ),
    ),
    // musterctl would parse such a name as an option.
    musterctl: () =>
      namespace.startsWith("-") ? undefined : { words: ["federation", "promote", namespace] },
    success: t("The home was moved."),
  }));
}

function linkTable() {
  /** @type {import("../../lib/table.js").Column<Link>[]} */
  const columns = [
    { title: t("Datacenter"), cell: (row) => row.name },
    { title: t("State"), cell: stateBadge },
    { title: t("Lag"), cell: (row) => duration(row.lagMs) },
    { title: t("Round trip"), cell: (row) => duration(row.roundTripMs) },
  ];
  const empty = t("There are no links. Start with musterctl federation token.");
  return table({ label: t("Links"), empty, columns });
}

/** @param {() => string} own the name of this datacenter */
function homeTable(own) {
  /** @type {import("../../lib/table.js").Column<Home>[]} */
  const columns = [
    { title: t("Namespace"), cell: (row) => row.namespace },
    { title: t("Home"), cell: (row) => row.home + (row.movingTo && ` → ${row.movingTo}`) },
    {
      title: t("Configs here"),
      cell: (row) => (row.home === own() && !row.movingTo ? t("Writable") : t("Read-only")),
    },
    actionsColumn((row) => (row.home === own() ? "" : promoteButton(row))),
  ];
  const empty = t("No configs are exported or followed.");
  return table({ label: t("Homes of namespaces"), empty, columns });
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  let own = "";
  const summary = h("div", { class: "stack tight" });
  const showSummary = whenChanged(
    (/** @type {[[string, string][], string[]]} */ [pairs, warnings]) =>
      fill(summary, facts(pairs), warnings.map(text).map(warningNotice)),
  );
  const links = linkTable();
  const homes = homeTable(() => own);

  /** @param {Status} status */
  function draw(status) {
    own = status.datacenter;
    links.show(status.links);
    homes.show(status.namespaces);
    /** @type {[string, string][]} */
    const pairs = [
      [t("Name"), own],
      [t("Addresses"), status.addresses.join(", ")],
      [t("Exported services"), status.services.join(", ") || "–"],
      [t("Conflicts"), String(status.conflicts ?? "–")],
    ];
    showSummary([pairs, status.warnings]);
  }

  page.head(t("Datacenters"));
  fill(
    page.body,
    card(t("This datacenter"), summary),
    card(t("Links"), links.element),
    card(t("Homes of namespaces"), homes.element),
  );
  page.watch({ path: "/muster/v1/federation/status" }, draw);
}
