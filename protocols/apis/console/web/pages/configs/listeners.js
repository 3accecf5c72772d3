// A config's listeners, and the version that each has according to its MD5.
import { dimmed, warningNotice } from "../../lib/blocks.js";
import { anchor, badge, fill, h, text } from "../../lib/dom.js";
import { LongTable } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { configPath, keyOf, linkTo, targetOf } from "./names.js";
import { around, formalOf, graysOf } from "./subject.js";

/** @typedef {{label: string, tone: "good" | "warn" | "bad" | "plain"}} Holding */
/** @typedef {{address: string, md5: string, reason: string} & Holding} Listener */
/** @typedef {{ip: string, gets: string, version: string, gray: string, meetsRollout: boolean}} Delivery */
/** @typedef {{scope: string, config: string, differsIn: string}} NearMatch */
/** @typedef {{clients: Delivery[], nearMatches: NearMatch[]}} Explanation */

/** @param {Delivery} [delivery] */
function reasonOf(delivery) {
  if (!delivery) return "–";
  if (delivery.gets === "nothing") return t("There is no version for this client.");
  if (delivery.gets === "gray") return t("It matches the rule of {name}.", { name: delivery.gray });
  if (delivery.gets === "rollout") return t("The rollout has selected it.");
  return delivery.meetsRollout
    ? t("The rollout has not selected it yet.")
    : t("No gray rule matches it.");
}

/** @param {NearMatch} match */
function nearMatchNotice({ scope, config, differsIn }) {
  const [groupName, dataId] = config.split("/");
  const words =
    differsIn === "namespaceName"
      ? t("Clients must use the namespace's ID instead of its name:")
      : t("This config has no version for its clients. They may mean:");
  const address = linkTo("listeners", { namespaceId: scope, groupName, dataId });
  return warningNotice([words, " ", anchor(address, text(`${scope} · ${config}`))]);
}

/** @returns {Holding} */
const outdated = () => ({ label: t("Outdated"), tone: "bad" });

/**
 * @param {string} md5
 * @param {{md5: string} | null} formal
 * @param {{md5: string, grayName: string}[]} grays
 * @param {string} [candidateMd5] of a running rollout
 * @returns {Holding}
 */
function holdingOf(md5, formal, grays, candidateMd5) {
  if (!md5) return { label: t("No version yet"), tone: "plain" };
  if (md5 === candidateMd5) return { label: t("The new version"), tone: "warn" };
  const names = grays
    .filter((one) => one.md5 === md5)
    .map((one) => t("Gray {name}", { name: one.grayName }));
  // Versions with the same content cannot be told apart.
  if (md5 === formal?.md5)
    return { label: [t("Main version"), ...names].join(" = "), tone: "good" };
  return names.length > 0 ? { label: names.join(" = "), tone: "warn" } : outdated();
}

/** Listeners with these tones have a version that is still published. */
const currentTones = ["good", "warn"];
const tones = [...currentTones, "bad", "plain"];

/**
 * A bar with one segment for each version, and its legend.
 * @param {Listener[]} all
 */
function pictureOf(all) {
  /** @type {Map<string, Holding & {size: number}>} */
  const byLabel = new Map();
  for (const one of all)
    byLabel.set(one.label, { ...one, size: (byLabel.get(one.label)?.size ?? 0) + 1 });
  const kinds = [...byLabel.values()].sort((a, b) => tones.indexOf(a.tone) - tones.indexOf(b.tone));
  const segments = kinds.map(({ tone, size }) => {
    const segment = h("span", { class: tone });
    segment.style.flexGrow = String(size);
    return segment;
  });
  const current = all.filter((one) => currentTones.includes(one.tone)).length;
  const words = t("Listeners that are up to date: {current} of {total}", {
    current,
    total: all.length,
  });
  const legend = kinds.map((one) => badge(`${one.label}: ${count(one.size)}`, one.tone));
  return [
    h("div", { class: "row sums" }, h("strong", {}, words), legend),
    h("div", { class: "reach-bar", "aria-hidden": "true" }, segments),
  ];
}

/**
 * Shows live how far the published versions have reached the listeners.
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./names.js").Key} key
 * @param {(all: Listener[]) => void} onListeners
 * @param {boolean} showsErrors
 */
function reach(page, key, onListeners, showsErrors) {
  const picture = h("div", { class: "stack tight reach", hidden: true });
  /** @type {{formal?: any, grays?: any, listeners?: {listenersStatus: Record<string, string>}, explained?: Explanation | null}} */
  const known = {};
  const draw = () => {
    const { formal, grays, listeners, explained } = known;
    if (formal === undefined || !grays || !listeners || explained === undefined) return;
    const deliveries = explained?.clients ?? [];
    const byAddress = new Map(deliveries.map((delivery) => [delivery.ip, delivery]));
    const candidate = deliveries.find((delivery) => delivery.gets === "rollout");
    const all = Object.entries(listeners.listenersStatus).map(([address, md5]) => ({
      address,
      md5,
      reason: reasonOf(byAddress.get(address)),
      ...(byAddress.get(address)?.gets === "rollout" && md5 === formal?.md5
        ? outdated()
        : holdingOf(md5, formal, grays, candidate?.version)),
    }));
    const hints = showsErrors && explained?.nearMatches.map(nearMatchNotice);
    fill(picture, hints, pictureOf(all)).hidden = all.length === 0;
    onListeners(all);
  };
  const listeners = { path: `${configPath}/listener`, query: key };
  for (const [name, request] of Object.entries({
    formal: formalOf(key),
    grays: graysOf(key),
    listeners,
  }))
    page.watch(
      request,
      (data) => {
        Object.assign(known, { [name]: data });
        draw();
      },
      // One error above the page is enough.
      { onRefusal: () => !showsErrors || name !== "listeners" },
    );
  /** @param {Explanation | null} explained null if the user may not ask */
  const explain = (explained) => {
    known.explained = explained;
    draw();
    return true;
  };
  page.watch({ path: "/muster/v1/explain/config", query: targetOf(key) }, explain, {
    onRefusal: () => explain(null),
  });
  return picture;
}

/**
 * The picture for the page on which a config is published.
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./names.js").Key} key
 */
export function reachCard(page, key) {
  const card = h("a", { class: "card reach-card", href: linkTo("listeners", key), hidden: true });
  return fill(
    card,
    reach(page, key, (all) => (card.hidden = all.length === 0), false),
  );
}

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./names.js").Key} key
 */
export function whoGetsWhat(page, key) {
  /** @type {LongTable<Listener>} */
  const rows = new LongTable(page, {
    label: t("Listeners"),
    empty: t("No clients are listening to this config."),
    columns: [
      { title: t("Address"), cell: (row) => row.address, sortBy: (row) => row.address },
      {
        title: t("Version"),
        cell: (row) => badge(row.label, row.tone),
        sortBy: (row) => row.label,
      },
      { title: t("Reason"), cell: (row) => row.reason, isMinor: true },
      { title: "MD5", cell: (row) => h("code", {}, text(row.md5)), isMinor: true },
    ],
  });
  const { compare } = new Intl.Collator("en", { numeric: true });
  const take = (/** @type {Listener[]} */ all) =>
    rows.show(all.sort((a, b) => compare(a.address, b.address)));
  const hint = t(
    "The version is based on the MD5 that the client last reported, which can take the Python SDK up to five minutes. Only one client is shown per address.",
  );
  return [reach(page, key, take, true), dimmed(hint), rows.element];
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const key = keyOf(page);
  page.head(text(key.dataId));
  fill(page.body, around(page, key, "listeners"), whoGetsWhat(page, key));
}
