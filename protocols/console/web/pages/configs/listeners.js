// A config's listeners, and the version that each has according to its MD5.
import { badge, fill, h, text } from "../../lib/dom.js";
import { LongTable } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { configPath, keyOf } from "./names.js";
import { around, formalOf, graysOf } from "./subject.js";

/** @typedef {{label: string, tone: "good" | "warn" | "bad" | "plain"}} Holding */
/** @typedef {{address: string, md5: string} & Holding} Listener */

/**
 * @param {string} md5
 * @param {{md5: string} | null} formal
 * @param {{md5: string, grayName: string}[]} grays
 * @returns {Holding}
 */
function holdingOf(md5, formal, grays) {
  if (!md5) return { label: t("No version yet"), tone: "plain" };
  const names = grays
    .filter((one) => one.md5 === md5)
    .map((one) => t("Gray {name}", { name: one.grayName }));
  // Versions with the same content cannot be told apart.
  if (md5 === formal?.md5) return { label: [t("Formal"), ...names].join(" = "), tone: "good" };
  return names.length > 0
    ? { label: names.join(" = "), tone: "warn" }
    : { label: t("Older version"), tone: "plain" };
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
      { title: t("Address"), cell: (row) => row.address },
      { title: t("Version"), cell: (row) => badge(row.label, row.tone) },
      { title: "MD5", cell: (row) => h("code", {}, text(row.md5)), isMinor: true },
    ],
  });
  const sums = h("div", { class: "row sums" });
  const order = new Intl.Collator("en", { numeric: true });
  /** @type {{formal?: any, grays?: any, listeners?: {listenersStatus: Record<string, string>}}} */
  const known = {};
  const draw = () => {
    const { formal, grays, listeners } = known;
    if (formal === undefined || !grays || !listeners) return;
    const all = Object.entries(listeners.listenersStatus)
      .map(([address, md5]) => ({ address, md5, ...holdingOf(md5, formal, grays) }))
      .sort((a, b) => order.compare(a.address, b.address));
    /** @type {Map<string, Holding & {size: number}>} */
    const kinds = new Map();
    for (const one of all)
      kinds.set(one.label, { ...one, size: (kinds.get(one.label)?.size ?? 0) + 1 });
    fill(
      sums,
      [...kinds.values()].map((one) => badge(`${one.label}: ${count(one.size)}`, one.tone)),
    );
    rows.show(all);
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
      { onRefusal: () => name !== "listeners" },
    );
  const hint = t(
    "The version is based on the MD5 that the client last reported, which can take the Python SDK up to five minutes. Only one client is shown per address.",
  );
  return [h("p", { class: "dim" }, hint), sums, rows.element];
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const key = keyOf(page);
  page.head(text(key.dataId));
  fill(page.body, around(key, "listeners"), whoGetsWhat(page, key));
}
