// Which member has which role in which partition, with the members grouped by
// zone. It is a table, so screen readers can read it too.
import { scrollBox, warningNotice } from "../../lib/blocks.js";
import { badge, card, fill, h, text } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

/**
 * @typedef {{address: string, zone: string, state: string}} Member
 * @typedef {{partition: number, voters: string[], criticalZone?: string}} Voters
 * @typedef {{address: string, leads: number[], replicas?: number[], voters?: Voters[]}} Report
 *   a member of an older version reports only `leads`
 * @typedef {{partitions: number, members: Member[], figures: Report[]}} Status
 * @typedef {"leader" | "voter" | "learner"} Role
 * @typedef {{roles: Record<string, Role>, criticalZone?: string, isLed: boolean}} Partition
 */

/**
 * The leader's list of voters includes members that are down and report nothing.
 * @param {Status} status
 * @returns {Partition[]}
 */
const partitionsOf = ({ partitions, figures }) =>
  Array.from({ length: partitions }, (_, number) => {
    const leader = figures.find((one) => one.leads.includes(number));
    const known = (leader ? [leader] : figures)
      .flatMap((one) => one.voters ?? [])
      .find((one) => one.partition === number);
    /** @type {Partition["roles"]} */
    const roles = {};
    for (const one of figures)
      if (known && one.replicas?.includes(number)) roles[one.address] = "learner";
    for (const address of known?.voters ?? []) roles[address] = "voter";
    if (leader) roles[leader.address] = "leader";
    return { roles, criticalZone: known?.criticalZone, isLed: Boolean(leader) };
  });

const roleNames = () => ({ leader: t("Leader"), voter: t("Voter"), learner: t("Learner") });
/** @param {string} zone */
const zoneName = (zone) => zone || t("No zone");
/** @param {string} said */
const unseen = (said) => h("span", { class: "unseen" }, said);
/** @param {Partition} one */
const toneOf = (one) => (!one.isLed ? "bad" : one.criticalZone !== undefined && "warn");

/** @param {Partition[]} all */
function headOf(all) {
  const cells = all.map((one, number) => {
    const tone = toneOf(one);
    const title = tone && (one.isLed ? t("Majority in one zone") : t("No leader"));
    const mark = title && h("div", { "aria-hidden": "true" }, one.isLed ? "▲" : "✕");
    return h(
      "th",
      { scope: "col", class: tone, title },
      mark,
      number,
      title && unseen(` ${title}`),
    );
  });
  return h("thead", {}, h("tr", {}, h("th", { scope: "col" }, t("Partition")), cells));
}

/**
 * @param {Member} member
 * @param {Partition[]} all
 */
function rowOf({ address, state }, all) {
  const names = roleNames();
  const cells = all.map((one, number) => {
    const role = one.roles[address];
    const title = role && `${address} · ${number} · ${names[role]}`;
    return h(
      "td",
      { class: toneOf(one), title },
      role && h("i", { class: role }, unseen(names[role])),
    );
  });
  const down = state === "DOWN" && [" ", badge(t("Down"), "bad")];
  return h("tr", {}, h("th", { scope: "row" }, text(address), down), cells);
}

/** @param {Partition[]} all */
const warningsOf = (all) =>
  [...new Set(all.flatMap((one) => one.criticalZone ?? []))].map((zone) => {
    const list = all.flatMap((one, number) => (one.criticalZone === zone ? number : [])).join(", ");
    const said = t("{zone}: if this zone fails, these partitions lose their majority: {list}", {
      zone: zoneName(zone),
      list,
    });
    return warningNotice(said);
  });

/**
 * @param {Member[]} members
 * @param {Partition[]} all
 */
function gridOf(members, all) {
  const zones = [...new Set(members.map((one) => one.zone))].sort();
  const bodies = zones.map((zone) => {
    const name = h("th", { scope: "rowgroup" }, text(zoneName(zone)));
    const blanks = all.map((one) => h("td", { class: toneOf(one) }));
    const rows = members
      .filter((one) => one.zone === zone)
      .sort((a, b) => a.address.localeCompare(b.address, "en", { numeric: true }))
      .map((one) => rowOf(one, all));
    return h("tbody", {}, zones.some(Boolean) && h("tr", {}, name, blanks), rows);
  });
  return h(
    "table",
    { "aria-label": t("Partitions"), class: all.length > 32 && "dense" },
    headOf(all),
    bodies,
  );
}

/**
 * Explains only the marks in use, because a red one looks like an alarm.
 * @param {Partition[]} all
 */
const legend = (all) =>
  h(
    "p",
    { class: "row roles" },
    Object.entries(roleNames()).map(([role, name]) =>
      h("span", {}, h("i", { class: role }), " ", name),
    ),
    all.map(toneOf).includes("warn") && badge(`▲ ${t("Majority in one zone")}`, "warn"),
    all.map(toneOf).includes("bad") && badge(`✕ ${t("No leader")}`, "bad"),
  );

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {(status?: any) => void} onStatus shares the watch, because each one queries all members.
 *   It gets no status after an error.
 */
export function partitionCard(page, onStatus) {
  const label = t("Partitions");
  const view = scrollBox("partitions roles", label, t("Loading…"));
  const notes = h("div", { class: "stack tight" });
  let shown = "";
  /** @param {Status} status */
  function take(status) {
    onStatus(status);
    const all = partitionsOf(status);
    // The status changes every second, but the placement rarely does.
    const now = JSON.stringify([status.members, all]);
    if (now === shown) return;
    shown = now;
    fill(view, gridOf(status.members, all));
    fill(notes, legend(all), warningsOf(all));
  }
  page.watch({ path: "/muster/v1/cluster/status" }, take, {
    onRefusal({ status, message }) {
      const needed = t(
        "To see the partitions, your account needs read permission on nacos/metrics.",
      );
      onStatus();
      shown = "";
      fill(view, status === 403 ? needed : message);
      fill(notes);
      return true;
    },
  });
  return card(label, view, notes);
}
