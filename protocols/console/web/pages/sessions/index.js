// Consul's sessions, which hold locks: the list, or one session.
import { actionButton } from "../../lib/action.js";
import { consulTokenBar } from "../../lib/consul.js";
import { facts, fill, h, text } from "../../lib/dom.js";
import { filters } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";

/** @typedef {import("../../lib/page.js").Page} Page */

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
  return actionButton(label, { ...request, acl }, () => ({
    title: t("End session {name}", { name: nameOf(one) }),
    confirm: t("End session"),
    isDangerous: true,
    about: h("p", {}, about, " ", delay),
    request: () => request,
    success: t("The session was ended."),
  }));
}

/** @returns {import("../../lib/table.js").Column<Session>[]} */
const columns = () => [
  {
    title: t("Name"),
    cell: (one) => h("a", { href: href("sessions/one", { id: one.ID }) }, text(nameOf(one))),
  },
  { title: t("Node"), cell: (one) => one.Node },
  { title: "TTL", cell: (one) => one.TTL || "–", width: "72px" },
  { title: t("Behavior"), cell: behaviourOf, width: "160px", isMinor: true },
  { title: t("Checks"), cell: checksOf, isMinor: true },
  { title: t("Actions"), cell: (one) => endButton(one, t("End")), width: "76px" },
];

/** @param {Page} page */
function showAll(page) {
  const empty = t("No sessions found.");
  const list = new LongTable(page, { label: t("Consul sessions"), empty, columns: columns() });
  /** @type {Session[] | null} */
  let all = null;
  let wanted = "";
  const fits = (/** @type {Session} */ one) =>
    [one.Name, one.Node, one.ID].some((word) => word.toLowerCase().includes(wanted));
  const draw = () => all && list.show(all.filter(fits));
  /** @type {import("../../lib/form.js").Field} */
  const search = { name: "search", label: t("Name, node or ID"), type: "search" };
  const form = filters(page, [search], (values) => {
    wanted = values.search.trim().toLowerCase();
    draw();
  });
  /** @param {Session[]} now */
  const take = (now) => {
    all = now;
    draw();
  };
  page.head(t("Consul sessions"));
  fill(page.body, consulTokenBar(), form, list.element);
  page.watch({ path: "/v1/session/list" }, take, { onRefusal: () => take([]) });
}

/** @param {Page} page */
function showOne(page) {
  const id = page.param("id");
  const about = h("div");
  /** @param {Session[]} found */
  function take([one]) {
    if (!one) {
      page.head(text(id));
      const gone = t(
        "This session does not exist, or your token does not have permission to read it.",
      );
      return fill(about, h("p", { class: "notice warn" }, gone));
    }
    page.head(text(nameOf(one)), endButton(one, t("End session")));
    const all = facts([
      ["ID", one.ID],
      [t("Node"), one.Node],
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
    h("p", {}, h("a", { href: href("sessions") }, t("Consul sessions"))),
    consulTokenBar(),
    about,
  );
  page.watch({ path: `/v1/session/info/${encodeURIComponent(id)}` }, take);
}

/** @param {Page} page */
export const show = (page) => (page.sub === "one" ? showOne(page) : showAll(page));
