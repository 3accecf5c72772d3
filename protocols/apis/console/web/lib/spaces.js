// Nacos namespaces: the chosen one, their labels and the production mark.
import { call } from "./api.js";
import { badge, fill, h, text } from "./dom.js";
import { session } from "./session.js";
import { t } from "./words.js";

/**
 * @typedef {object} Namespace
 * @property {string} namespace the ID
 * @property {string} namespaceShowName
 * @property {string} namespaceDesc
 * @property {number} configCount
 * @property {false} [isCreated] is set if it holds data but was never created
 */

export const spaceList = {
  path: "/nacos/v3/console/core/namespace/list",
  query: { withUncreated: true },
};
/** In these areas, the URL parameter `namespace` is a Nacos namespace ID. */
export const spacedAreas = ["configs", "services", "ai", "locks"];
/**
 * A description that starts with this marks a production namespace. All users
 * can read it, and it survives backups and migrations.
 */
export const productionTag = "[production]";

const freshMs = 2000;
/** @type {Map<string, Namespace>} */
let known = new Map();
let loaded = { at: -Infinity, done: Promise.resolve() };

/** @param {Namespace[]} all */
function take(all) {
  known = new Map(all.map((one) => [one.namespace, one]));
  loaded = { at: performance.now(), done: Promise.resolve() };
}

/** Returns all namespaces. If the request fails, it returns the last known ones. */
export async function loadSpaces() {
  if (performance.now() - loaded.at > freshMs)
    loaded = { at: performance.now(), done: call(spaceList).then(take, () => {}) };
  await loaded.done;
  return [...known.values()];
}

/**
 * Keeps the list of namespaces, and with it their labels, up to date.
 * @param {import("./page.js").Page} page
 * @param {(all: Namespace[]) => void} onSpaces
 */
export const watchSpaces = (page, onSpaces) =>
  page.watch(spaceList, (all) => {
    take(all);
    onSpaces(all);
  });

const storageKey = () => `muster-namespace:${session.user}`;

/**
 * The last choice in this tab. Only a new tab adopts that of another tab, so
 * that two tabs can stay in different environments.
 */
export const storedSpace = () =>
  sessionStorage.getItem(storageKey()) ?? localStorage.getItem(storageKey()) ?? "";

/**
 * Stores the choice. `Page` calls this whenever its URL names a namespace.
 * @param {string} id empty to clear it; `*` (all namespaces) is not stored
 */
export function chooseSpace(id) {
  if (id === "*") return;
  for (const storage of [sessionStorage, localStorage]) storage.setItem(storageKey(), id);
}

/**
 * The namespace in the page's URL, or else the stored choice, which is then
 * added to the URL.
 * @param {import("./page.js").Page} page
 * @param {string} [otherwise]
 */
export function chosenSpace(page, otherwise = "public") {
  if (!page.param("namespace") && storedSpace()) page.remember({ namespace: storedSpace() });
  return page.param("namespace", otherwise);
}

/** @param {string} id */
export const isProduction = (id) => known.get(id)?.namespaceDesc.startsWith(productionTag) === true;

/**
 * `Name (ID)`, or only the ID if the namespace has no other name.
 * @param {string} id
 */
export function spaceLabel(id) {
  const name = known.get(id)?.namespaceShowName;
  return name && name !== id ? `${name} (${id})` : id;
}

/** @param {string} id */
export const isUncreated = (id) => known.get(id)?.isCreated === false;

export const productionBadge = () => badge(t("Production"), "bad");

/**
 * The label and the production mark as an element.
 * @param {string} id
 */
export function spaceTag(id) {
  const tag = h("span", { class: "space" });
  const draw = () => fill(tag, text(spaceLabel(id)), isProduction(id) && [" ", productionBadge()]);
  if (known.size === 0) loadSpaces().then(draw);
  return draw();
}

/**
 * The options of a select.
 * @param {string[]} more IDs to offer even if they were never created
 * @returns {[value: string, label: string][]}
 */
export const spaceOptions = (...more) =>
  [...new Set([...known.keys(), ...more])].map((id) => [
    id,
    isProduction(id) ? `${spaceLabel(id)} · ${t("Production")}` : spaceLabel(id),
  ]);

/** @param {string} value is offered even if it was never created */
export const spaceField = (value) => ({
  name: "namespace",
  label: t("Namespace"),
  options: spaceOptions(value),
  value,
});
