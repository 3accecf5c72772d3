// Consul's sessions, which hold locks: the list, or one session.
import { destructive, requestButton } from "../../lib/action.js";
import { paragraph, warningNotice } from "../../lib/blocks.js";
import { consulTokenBar, lacksToken } from "../../lib/consul.js";
import { anchor, card, facts, fill, h, text } from "../../lib/dom.js";
import { filters, localSearch, searchField } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";

/** @import { Page } from "../../lib/page.js" */

/**
 * @typedef {object} Session
 * @property {string} ID
 * @property {string} Name
 * @property {string} Node
 * @property {string} TTL
 * @property {number} LockDelay nanoseconds
 * @property {"release" | "delete"} Behavior
 * @property {string[] | null} NodeChecks
 * @property {{ID: string}[] | null} ServiceChecks
 */

/** @param {Session} one */
const nameOf = (one) => one.Name || one.ID;

/** @param {Session} one */
const nodeOf = (one) => anchor(href("nodes/one", { name: one.Node }), text(one.Node));

const tokenBar = () =>
  consulTokenBar(t("Consul ACLs hide the sessions that anonymous users cannot read."));

/** @param {Session} one */
const behaviourOf = (one) =>
  one.Behavior === "delete" ? t("Deletes its keys") : t("Releases its locks");

/** @param {Session} one */
const checksOf = (one) =>
  [...(one.NodeChecks ?? []), ...(one.ServiceChecks ?? []).map(({ ID }) => ID)].join(", ") || "–";

/**
 * @param {Session} one
 * @param {string} label
 */
function endButton(one, label) {
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "PUT", path: `/v1/session/destroy/${one.ID}` };
  const acl = { Resource: "session", Segment: one.Node, Access: "write" };
  const about =
    one.Behavior === "delete"
      ? t("The keys that it has locked are deleted.")
      : t("Its locks are released, and the keys are kept.");
  const seconds = one.LockDelay / 1e9;
  const delay = seconds > 0 && t("These locks cannot be acquired for {seconds} s.", { seconds });
  return requestButton(label, { ...request, acl }, () => ({
    title: t("End session {name}", { name: nameOf(one) }),
    ...destructive(t("End session")),
    about: paragraph(about, " ", delay),
    success: t("The session was ended."),
  }));
}

/** @returns {import("../../lib/table.js").Column<Session>[]} */
const columns = () => [
  {
    title: t("Name"),
    cell: (one) => anchor(href("sessions/one", { id: one.ID }), text(nameOf(one))),
    sortBy: nameOf,
  },
  { title: t("Node"), cell: nodeOf, sortBy: (one) => one.Node },
  { title: "TTL", cell: (one) => one.TTL || "–", width: "72px" },
  { title: t("Behavior"), cell: behaviourOf, width: "160px", isMinor: true },
  { title: t("Checks"), cell: checksOf, isMinor: true },
  actionsColumn((one) => endButton(one, t("End")), "76px"),
];

/** @param {Page} page */
function showAll(page) {
  const empty = lacksToken()
    ? t("No sessions are visible without a Consul token.")
    : t("No sessions found. Applications create sessions to lock keys and elect leaders.");
  const list = new LongTable(page, { label: t("Consul sessions"), empty, columns: columns() });
  const results = localSearch(list, (row) => [row.Name, row.Node, row.ID]);
  const fields = [searchField("search", t("Name, node or ID"))];
  const form = filters(page, fields, ({ search }) => results.search(search.trim()));
  page.head(t("Consul sessions"));
  fill(page.body, tokenBar(), form, list.element);
  page.watch({ path: "/v1/session/list" }, results.show, { onRefusal: () => results.show([]) });
}

/**
 * @param {Page} page
 * @param {string} id of the session
 */
function lockedKeys(page, id) {
  /** @type {LongTable<string>} */
  const list = new LongTable(page, {
    label: t("Locked keys"),
    empty: session.consul?.hasAcl
      ? t("This session locks no keys that your token can read.")
      : t("This session locks no keys."),
    columns: [{ title: t("Key"), cell: (key) => anchor(href("kv/key", { key }), text(key)) }],
  });
  const refusal = h("p", { class: "dim", hidden: true });
  /** @type {(keys: string[], why?: string) => void} */
  const take = (keys, why) => {
    list.show(keys);
    list.element.hidden = Boolean(why);
    fill(refusal, why).hidden = !why;
  };
  page.watch({ path: "/v1/kv/", query: { keys: true, "locked-by": id } }, take, {
    onRefusal(why) {
      take([], why.status === 404 ? "" : why.message);
      return true;
    },
  });
  return card(t("Locked keys"), list.element, refusal);
}

/** @param {Page} page */
function showOne(page) {
  const id = page.param("id");
  const about = h("div");
  const locks = h("div", { hidden: true }, id && lockedKeys(page, id));
  /** @param {Session[]} found */
  function take([one]) {
    locks.hidden = !one;
    if (!one) {
      page.head(text(id));
      const gone = t(
        "This session does not exist, or your token does not have permission to read it.",
      );
      return fill(about, warningNotice(gone));
    }
    page.head(text(nameOf(one)), endButton(one, t("End session")));
    const all = facts([
      ["ID", one.ID],
      [t("Node"), nodeOf(one)],
      ["TTL", one.TTL || "–"],
      [t("Behavior"), behaviourOf(one)],
      [t("Lock delay"), `${count(one.LockDelay / 1e9)} s`],
      [t("Checks"), checksOf(one)],
    ]);
    fill(about, h("div", { class: "card" }, all));
  }
  page.head(text(id));
  fill(
    page.body,
    paragraph(anchor(href("sessions"), t("Consul sessions"))),
    tokenBar(),
    about,
    locks,
  );
  page.watch({ path: `/v1/session/info/${encodeURIComponent(id)}` }, take);
}

/** @param {Page} page */
export const show = (page) => (page.sub === "one" ? showOne(page) : showAll(page));
