// The Nacos locks of a namespace.
import { actionButton } from "../../lib/action.js";
import { badge, fill, h } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { chosenSpace, spaceOptions } from "../../lib/spaces.js";
import { LongTable } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";

/**
 * @typedef {object} Lock
 * @property {string} namespace
 * @property {string} key
 * @property {"locked" | "expired"} state
 * @property {string} owner
 * @property {number} fenceToken
 * @property {number} acquiredAt
 * @property {number} expiresAt
 */

/** The server's page size. */
const rowsMax = 1000;

/** @param {Lock} lock */
function releaseButton({ namespace, key, owner, fenceToken }) {
  // With the token, a lock that someone else has acquired since stays held.
  const query = { namespaceId: namespace, key, fenceToken };
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "DELETE", path: "/nacos/v3/client/lock", query };
  const warning = t("The holder {owner} is not notified, so it may keep working.", {
    owner: owner || "–",
  });
  return actionButton(t("Unlock"), request, () => ({
    title: t("Release the lock {key}", { key }),
    confirm: t("Unlock"),
    isDangerous: true,
    namespace,
    about: h("p", {}, warning),
    request: () => request,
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
  {
    title: t("Actions"),
    cell: (row) => row.state === "locked" && releaseButton(row),
    width: "92px",
  },
];

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Locks"));
  const empty = t("No Nacos locks found. Consul's locks are listed with its sessions.");
  const list = new LongTable(page, { label: t("Locks"), empty, columns: columns() });
  const paging = h("p", { class: "row dim" });
  const first = chosenSpace(page);
  /** @type {Lock[] | null} */
  let all = null;
  let search = "";
  let shownSpace = "";
  let until = new AbortController();
  const draw = () =>
    all &&
    list.show(all.filter((one) => `${one.key}\n${one.owner}`.toLowerCase().includes(search)));

  /** @param {string} namespace */
  function follow(namespace) {
    if (shownSpace) page.remember({ after: "" });
    shownSpace = namespace;
    until.abort();
    until = new AbortController();
    const after = page.param("after") || null;
    const link = (/** @type {string} */ label, from = "") =>
      h("a", { href: href("locks", { namespace, after: from }) }, label);
    const take = (/** @type {Lock[]} */ rows) => {
      all = rows;
      list.element.hidden = false;
      draw();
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
      {
        signal: until.signal,
        onRefusal: () => void (list.element.hidden = true),
      },
    );
  }

  /** @type {import("../../lib/form.js").Field[]} */
  const fields = [
    { name: "namespace", label: t("Namespace"), options: spaceOptions(first), value: first },
    { name: "search", label: t("Key or holder"), type: "search" },
  ];
  const form = filters(page, fields, (entered) => {
    search = entered.search.trim().toLowerCase();
    if (entered.namespace === shownSpace) draw();
    else follow(entered.namespace);
  });
  fill(page.body, form, list.element, paging);
}
