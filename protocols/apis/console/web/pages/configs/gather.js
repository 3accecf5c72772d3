// Merges several searches into one list, across namespaces or a user's
// permissions.
import { call, messageOf } from "../../lib/api.js";
import { debounce } from "../../lib/dom.js";
import { configPath } from "./names.js";
import { finds } from "./scopes.js";

/** @import { Config, Key } from "./names.js" */
/** @typedef {{rows: Config[], cut: string[], problems: string[], isWhole: boolean}} Gathered */

/**
 * A page can have 32 watches. Searches beyond this limit are polled in turn.
 */
const watchedMax = 24;
const turnMs = 3000;
const rowsMax = 5000;

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {{wanted: Key, scopes: Key[], rest: import("../../lib/api.js").Values}} search
 * @param {AbortSignal} signal
 * @param {(found: Gathered) => void} onFound `cut` has the namespaces that hold more
 */
export function gather(page, { wanted, scopes, rest }, signal, onFound) {
  const pageSize = Math.min(2000, Math.max(100, Math.floor(rowsMax / scopes.length)));
  /** @type {Map<Key, {totalCount: number, pageItems: Config[], problem?: string}>} */
  const answers = new Map();
  const tell = debounce(0, () => {
    if (signal.aborted) return;
    const all = scopes.flatMap((scope) => answers.get(scope)?.pageItems ?? []);
    const cut = scopes.filter((scope) => (answers.get(scope)?.totalCount ?? 0) > pageSize);
    onFound({
      rows: [
        ...new Map(all.filter((row) => finds(wanted, row)).map((row) => [row.id, row])).values(),
      ],
      cut: [...new Set(cut.map((scope) => scope.namespaceId))],
      problems: [...new Set([...answers.values()].flatMap((one) => one.problem ?? []))],
      isWhole: answers.size === scopes.length,
    });
  });
  const searches = scopes.map((scope) => {
    const take = (/** @type {any} */ data) => {
      answers.set(scope, data);
      tell();
      return true;
    };
    const fail = (/** @type {unknown} */ why) =>
      take({ totalCount: 0, pageItems: [], problem: messageOf(why) });
    return {
      request: { path: `${configPath}/list`, query: { ...scope, ...rest, pageSize } },
      take,
      fail,
    };
  });
  for (const { request, take, fail } of searches.slice(0, watchedMax))
    page.watch(request, take, { signal, onRefusal: fail });
  const takeTurns = async () => {
    for (const { request, take, fail } of searches.slice(watchedMax))
      if (!signal.aborted && !document.hidden) await call(request, signal).then(take, fail);
    if (!signal.aborted) setTimeout(takeTurns, turnMs);
  };
  if (searches.length > watchedMax) takeTurns();
  if (searches.length === 0) tell();
}
