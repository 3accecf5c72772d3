// The fitness of each member, and which members reach each other. Members are
// numbered, so that thirty columns fit on a screen.
import { dimmed, scrollBox, warningNotice } from "../../lib/blocks.js";
import { badge, card, fill, h, text, whenChanged } from "../../lib/dom.js";
import { fitnessBadge } from "../../lib/fitness.js";
import { t } from "../../lib/words.js";

/** @import { Fitness } from "../../lib/fitness.js" */
/**
 * @typedef {{address: string, route: "direct" | "relayed" | "none", via: string}} Link
 * @typedef {{address: string, fitness?: Fitness, links?: Link[]}} Report
 *   a member of an older version reports neither
 * @typedef {{members: {address: string}[], figures: Report[]}} Status
 */

const NOTICES_MAX = 5;

/**
 * One row for each member, including those that did not respond.
 * @param {Status} status
 * @returns {Report[]}
 */
const rowsOf = ({ members, figures }) =>
  members
    .map(({ address }) => {
      const report = figures.find((figure) => figure.address === address);
      return { address, fitness: report?.fitness, links: report?.links };
    })
    .sort((a, b) => a.address.localeCompare(b.address, "en", { numeric: true }));

/** @type {(row: Report, address: string) => Link | undefined} */
const linkTo = (row, address) => row.links?.find((link) => link.address === address);

/**
 * @param {Report} row
 * @param {string} to
 * @param {string[]} addresses in the order of their numbers
 */
function cellOf(row, to, addresses) {
  if (to === row.address) return h("td");
  const link = linkTo(row, to);
  const via = link?.via ?? "";
  const [tone, mark, label] = link
    ? {
        direct: ["good", "✓", t("Direct")],
        relayed: ["warn", `${addresses.indexOf(via) + 1 || "?"}`, t("Through {via}", { via })],
        none: ["bad", "✕", t("Not reached")],
      }[link.route]
    : ["dim", "?", t("Unknown")];
  return h(
    "td",
    { class: tone, title: `${row.address} → ${to}: ${label}` },
    h("span", { "aria-hidden": "true" }, mark),
    h("span", { class: "unseen" }, label),
  );
}

/** @param {Report[]} rows */
function gridOf(rows) {
  const addresses = rows.map((row) => row.address);
  const heads = addresses.map((address, index) =>
    h("th", { scope: "col", title: address, "aria-label": address }, index + 1),
  );
  const body = rows.map((row, index) =>
    h(
      "tr",
      {},
      h(
        "th",
        { scope: "row" },
        h("b", {}, index + 1),
        text(row.address),
        fitnessBadge(row.fitness),
      ),
      addresses.map((to) => cellOf(row, to, addresses)),
    ),
  );
  return h(
    "table",
    { "aria-label": t("Fitness and links"), class: rows.length > 16 && "many" },
    h("thead", {}, h("tr", {}, h("th", { scope: "col" }, t("From")), heads)),
    h("tbody", {}, body),
  );
}

/**
 * Describes the problems by the member that is not reached, so that a dead one
 * takes one line.
 * @param {Report[]} rows
 */
function problemsOf(rows) {
  const reporting = rows.filter((row) => row.links);
  const unreached = [];
  const relayed = [];
  for (const { address: to } of rows) {
    const others = reporting.filter((row) => row.address !== to);
    const failing = others.filter((row) => linkTo(row, to)?.route === "none");
    const list = failing.map((row) => row.address).join(", ");
    if (failing.length > 0)
      unreached.push(
        failing.length === others.length
          ? t("No member that responds reaches {to}.", { to })
          : t("These members do not reach {to}: {list}", { to, list }),
      );
    for (const row of others) {
      const link = linkTo(row, to);
      if (link?.route === "relayed")
        relayed.push(
          t("{from} reaches {to} only through {via}.", { from: row.address, to, via: link.via }),
        );
    }
  }
  return [...unreached, ...relayed];
}

/**
 * Explains only the marks in use, because a red one looks like an alarm.
 * @param {Report[]} rows
 */
function legend(rows) {
  const routes = rows.flatMap((row) => row.links ?? []).map((link) => link.route);
  return h(
    "p",
    { class: "row" },
    routes.includes("direct") && badge(`✓ ${t("Direct")}`, "good"),
    routes.includes("relayed") && badge(t("Number: relayed through that member"), "warn"),
    routes.includes("none") && badge(`✕ ${t("Not reached")}`, "bad"),
    rows.some((row) => !row.links) && badge(`? ${t("No response, or an older version")}`),
  );
}

export function linkCard() {
  const label = t("Fitness and links");
  const view = scrollBox("partitions links", label, t("Loading…"));
  const notes = h("div", { class: "stack tight" });
  const draw = whenChanged((/** @type {Report[]} */ rows) => {
    const problems = problemsOf(rows);
    const counts = { shown: NOTICES_MAX, total: problems.length };
    fill(view, gridOf(rows));
    fill(
      notes,
      legend(rows),
      problems.slice(0, NOTICES_MAX).map(warningNotice),
      problems.length > NOTICES_MAX && dimmed(t("Showing {shown} of {total} problems.", counts)),
    );
  });
  const hint = dimmed(t("Each row shows how a member reaches the others, by their numbers."));
  return {
    element: card(label, hint, view, notes),
    /** @param {Status} status */
    show: (status) => draw(rowsOf(status)),
  };
}
