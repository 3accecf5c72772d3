// The changes that are waiting for a review.
import { changeHref, changesPath } from "../../lib/changes.js";
import { anchor, card, fill, h, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { t } from "../../lib/words.js";

/** @import { Summary } from "../changes/names.js" */

const shownMax = 5;

/**
 * Stays hidden while there are none, and from users who may not list them.
 * @param {import("../../lib/page.js").Page} page
 */
export function waitingReviews(page) {
  const element = h("div", { hidden: true });
  /** @param {Summary} change */
  const line = ({ id, scope, config, author, note }) =>
    h(
      "p",
      {},
      anchor(changeHref(id), text(`${scope} · ${config}`)),
      " ",
      h("small", {}, text(author), " ", text(note)),
    );
  /** @param {{changes: Summary[]}} found */
  const show = ({ changes }) => {
    const waiting = changes.filter((change) => change.state === "PENDING");
    const more = waiting.length - shownMax;
    const content = card(
      t("Waiting for review"),
      waiting.slice(0, shownMax).map(line),
      more > 0 && anchor(href("changes"), t("and {count} more", { count: more })),
    );
    fill(element, content).hidden = waiting.length === 0;
  };
  page.watch({ path: changesPath, query: { limit: 1000 } }, show, { onRefusal: () => true });
  return element;
}
