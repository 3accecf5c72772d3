// The English texts are in the code. Each folder's zh.js has their Chinese
// translations.
import { textKey } from "./text_key.js";

const chosen = localStorage.getItem("muster-language") ?? navigator.language;
export const language = chosen.startsWith("zh") ? "zh" : "en";

/** @type {Map<string, Map<string, string>>} */
const byFolder = new Map();
/** @type {Map<string, string>} */
let known = new Map();

/** @param {string} folder below `ui/` */
async function wordsOf(folder) {
  if (!byFolder.has(folder))
    byFolder.set(folder, new Map(Object.entries((await import(`../${folder}/zh.js`)).default)));
  return byFolder.get(folder) ?? [];
}

/**
 * Loads the translations of the shared code and of these folders.
 * @param {string[]} folders
 */
export async function useWords(...folders) {
  document.documentElement.lang = language === "zh" ? "zh-CN" : "en";
  if (language === "en") return;
  const all = await Promise.all(["lib", "shell", ...folders].map(wordsOf));
  known = new Map([...known, ...all.flatMap((words) => [...words])]);
}

const changesDirection = /[\u0590-\u08ff\u200f\u202a-\u202e\u2066-\u2069\ufb1d-\ufefc]/;

/**
 * Returns the text in the user's language. Pass a literal, because a test looks
 * up its translation.
 * @param {string} english with `{name}` for each of `values`
 * @param {Record<string, string | number>} [values]
 */
export function t(english, values = {}) {
  // The sources have English keys, and the built files have their hashes.
  const translated = known.size > 0 && (known.get(`${textKey(english)}`) ?? known.get(english));
  return (translated || english).replace(/\{(\w+)\}/g, (whole, name) => {
    const value = values[name] ?? whole;
    if (typeof value === "number") return count(value);
    return changesDirection.test(value) ? `\u2068${value}\u2069` : value;
  });
}

/**
 * Formats `1,234.5` in both languages. `Intl` is avoided because it would load
 * its tables before the first page is shown.
 * @param {number} value
 */
export const count = (value) =>
  String(Math.round(value * 10) / 10).replace(/\B(?=(\d{3})+\b)/g, ",");

/** @param {number} ms */
export const duration = (ms) => (ms < 1000 ? `${ms} ms` : `${count(ms / 1000)} s`);

/** @param {number} size */
export function bytes(size) {
  const step = Math.min(4, Math.floor(Math.log2(Math.max(size, 1)) / 10));
  return `${count(size / 1024 ** step)} ${["B", "KiB", "MiB", "GiB", "TiB"][step]}`;
}

/**
 * Formats `2026-01-31 10:00:00` in the user's time zone.
 * @param {number | string} when milliseconds since 1970, or ISO 8601
 */
export function moment(when) {
  const date = new Date(when);
  if (!when || Number.isNaN(date.getTime())) return "";
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60000);
  return local.toISOString().slice(0, 19).replace("T", " ");
}
