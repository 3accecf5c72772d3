// The Nacos locks of a namespace.
import { destructive, requestButton } from "../../lib/action.js";
import { paragraph } from "../../lib/blocks.js";
import { anchor, badge, fill, h } from "../../lib/dom.js";
import { filters, localSearch, searchField } from "../../lib/form.js";
import { href, signalSequence } from "../../lib/page.js";
import { chosenSpace, spaceField } from "../../lib/spaces.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";

/**
 * @typedef {object} Lock
 * @property {string} namespace
 * @property {string} key
 * @property {"locked" | "expired"} state
 * @property {string} owner
 * @property {string} [sdkLockType]
 * @property {number} fenceToken
 * @property {number} acquiredAt
 * @property {number} expiresAt
 */

/** The server's page size. */
const rowsMax = 1000;

/** @param {Lock} lock */
function releaseButton({ namespace, key, owner, fenceToken, sdkLockType }) {
  // With the token, a lock that someone else has acquired since stays held.
  const query = { namespaceId: namespace, key, fenceToken, sdkLockType };
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "DELETE", path: "/nacos/v3/client/lock", query };
  const warning = t("The holder {owner} is not notified, so it may keep working.", {
    owner: owner || "–",
  });
  return requestButton(t("Unlock"), request, () => ({
    title: t("Release the lock {key}", { key }),
    ...destructive(t("Unlock")),
    namespace,
    about: paragraph(warning),
    success: t("The lock was released."),
  }));
}

/** @returns {import("../../lib/table.js").Column<Lock>[]} */
const columns = () => [
  { title: t("Key"), cell: (row) => row.key },
  { title: t("Holder"), cell: (row) => row.owner || "–" },
  { title: t("Fencing token"), cell: (row) => row.fenceToken, width: "120px", isMinor: true },
  { title: t("Acquired"), cell: (row) => moment(row.acquiredAt), width: "180px", isMinor: true },
  {
    title: t("Expires"),
    // A lock lasts at most 30 minutes, so the time is enough.
    cell: (row) =>
      row.state === "expired" ? badge(t("Expired")) : moment(row.expiresAt).slice(11),
    width: "96px",
  },
  actionsColumn((row) => row.state === "locked" && releaseButton(row), "92px"),
];

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Locks"));
  const empty = t("No Nacos locks found. Consul's locks are listed with its sessions.");
  const list = new LongTable(page, { label: t("Locks"), empty, columns: columns() });
  const paging = h("p", { class: "row dim" });
  const first = chosenSpace(page);
  const results = localSearch(list, (lock) => [lock.key, lock.owner]);
  let shownSpace = "";
  const nextSignal = signalSequence();

  /** @param {string} namespace */
  function follow(namespace) {
    if (shownSpace) page.remember({ after: "" });
    shownSpace = namespace;
    const signal = nextSignal();
    const after = page.param("after") || null;
    const link = (/** @type {string} */ label, from = "") =>
      anchor(href("locks", { namespace, after: from }), label);
    const take = (/** @type {Lock[]} */ rows) => {
      list.element.hidden = false;
      results.show(rows);
      const next = rows[rowsMax - 1]?.key;
      fill(
        paging,
        (next || after) &&
          t("A page has up to {count} locks. The search covers this page.", { count: rowsMax }),
        after && link(t("First page")),
        next && link(t("Next page"), next),
      );
    };
    list.element.hidden = true;
    page.watch(
      { path: "/nacos/v3/admin/core/lock/list", query: { namespaceId: namespace, after } },
      take,
      { signal, onRefusal: () => void (list.element.hidden = true) },
    );
  }

  const fields = [spaceField(first), searchField("search", t("Key or holder"))];
  const form = filters(page, fields, (entered) => {
    results.search(entered.search.trim());
    if (entered.namespace !== shownSpace) follow(entered.namespace);
  });
  fill(page.body, form, list.element, paging);
}
