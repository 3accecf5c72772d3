// Loads content and lists on request.
import { call, messageOf } from "../../lib/api.js";
import { notice, stack } from "../../lib/blocks.js";
import { button, fill, h, text } from "../../lib/dom.js";
import { t } from "../../lib/words.js";

const rowsAtOnce = 100;
const requestsAtOnce = 10;

/** @param {unknown} error */
export const problemOf = (error) => notice(text(messageOf(error)), "bad");

/**
 * An element that is filled once its content has loaded.
 * @param {Promise<import("../../lib/dom.js").Child>} content
 */
export function later(content) {
  const box = stack(t("Loading…"));
  content.catch(problemOf).then((shown) => fill(box, shown));
  return box;
}

/**
 * Loads a list that has a cursor, and continues it with a button.
 * @template Row
 * @param {string} member the response's member with the rows
 * @param {(all: Row[]) => void} onRows
 */
export function pager(member, onRows) {
  let list = { wanted: /** @type {import("../../lib/api.js").Call} */ ({}), cursor: null };
  /** @type {Row[]} */
  let rows = [];
  const problem = h("div", { role: "alert" });
  const more = h("p", { class: "row dim", hidden: true });

  async function proceed() {
    const own = list;
    const enough = rows.length + rowsAtOnce;
    more.hidden = true;
    fill(problem);
    try {
      // The server filters after it has cut a page, so a page can be nearly empty.
      for (let left = requestsAtOnce; left > 0; left--) {
        const said = await call({
          ...own.wanted,
          query: { ...own.wanted.query, cursor: own.cursor },
        });
        if (own !== list) return;
        rows = [...rows, ...said[member]];
        own.cursor = said.pagination.next_cursor;
        if (!own.cursor || rows.length >= enough) break;
      }
    } catch (error) {
      if (own !== list) return;
      fill(problem, problemOf(error));
    }
    const note = t("Only the first {count} are loaded.", { count: rows.length });
    fill(more, note, button(t("Load more"), proceed)).hidden = !own.cursor;
    onRows(rows);
  }

  return {
    problem,
    more,
    /** @param {import("../../lib/api.js").Call} wanted */
    load(wanted) {
      list = { wanted, cursor: null };
      rows = [];
      return proceed();
    },
  };
}
