// MemQuorum's keys and shards.
import { actionButton, destructive, inform, openAction } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { inlineRow, notice, paragraph, stack } from "../../lib/blocks.js";
import { badge, button, card, fill, h, primary, text } from "../../lib/dom.js";
import { filters, searchField, textViewer } from "../../lib/form.js";
import { href, signalSequence, tabs } from "../../lib/page.js";
import { gate } from "../../lib/permissions.js";
import { LongTable, actionsColumn, table } from "../../lib/table.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";

/** @import { Call } from "../../lib/api.js" */
/** @import { Page } from "../../lib/page.js" */
/** @typedef {{userId: string, key: string}} Entry */

const api = "/api/v1/memory";

/**
 * The body can name any key, while a path cannot name `..`.
 * @param {"get" | "set" | "delete"} verb
 * @param {Partial<Entry> & {value?: string}} operands
 * @returns {Call}
 */
const requestTo = (verb, operands) => ({
  method: "POST",
  path: `${api}/${verb}`,
  body: JSON.stringify(operands),
});

/**
 * MemQuorum's errors have the form `{"error":…}`.
 * @param {unknown} why
 * @returns {string}
 */
function reasonOf(why) {
  try {
    return JSON.parse(messageOf(why)).error;
  } catch {
    return messageOf(why);
  }
}

/** @param {Call} request */
const perform = (request) => call(request).catch((why) => Promise.reject(new Error(reasonOf(why))));

/** @param {string} userId */
const whereOf = (userId) => t("MemQuorum user {userId}", { userId });

/**
 * @param {string} userId
 * @param {{key: string, value: string}} [old]
 * @returns {import("../../lib/action.js").Action}
 */
const setAction = (userId, old) =>
  textAction({
    title: old?.key ?? t("Set a key"),
    confirm: t("Save"),
    where: whereOf(userId),
    about: paragraph(t("MemQuorum keeps no history, so this cannot be undone.")),
    fields: old ? [] : [{ name: "key", label: t("Key"), required: true }],
    label: t("Value"),
    base: { content: old?.value ?? "" },
    absent: { content: "" },
    load:
      old &&
      (async () => {
        const { found, value } = await perform(requestTo("get", { userId, key: old.key }));
        return found ? { content: value } : null;
      }),
    request: (value, _, { key }) => requestTo("set", { userId, key: old?.key ?? key, value }),
    async perform(request, _value, _base, { key }) {
      // The diff of a new key does not show a value that it would replace.
      if (!old && (await perform(requestTo("get", { userId, key }))).found)
        throw new Error(t("This key already exists."));
      return perform(request);
    },
    success: t("The value was saved."),
  });

/** @param {Entry} entry */
const deleteButton = (entry) =>
  actionButton(t("Delete"), requestTo("delete", { userId: entry.userId }), () => ({
    title: t("Delete the key {key}", entry),
    ...destructive(),
    where: whereOf(entry.userId),
    about: paragraph(t("MemQuorum keeps no history, so this cannot be undone.")),
    request: () => requestTo("delete", entry),
    perform,
    success: t("The key was deleted."),
  }));

/** @param {Entry} entry */
async function openValue(entry) {
  const { userId, key } = entry;
  const view = stack(t("Loading…"));
  const box = inform(key, view);
  try {
    const { found, value } = await perform(requestTo("get", entry));
    if (!found) throw new Error(t("This key no longer exists."));
    const edit = button(t("Edit"), () => {
      box.close();
      openAction(setAction(userId, { key, value }));
    });
    fill(view, textViewer("value", t("Value"), value, 12));
    box.querySelector(".buttons")?.prepend(gate(edit, requestTo("set", { userId })));
  } catch (error) {
    fill(view, h("p", { class: "notice bad", role: "alert" }, messageOf(error)));
  }
}

/** @param {Page} page */
function keysOf(page) {
  /** @type {import("../../lib/table.js").Column<Entry>[]} */
  const columns = [
    { title: t("Key"), cell: (row) => row.key },
    actionsColumn(
      (row) =>
        inlineRow(
          button(t("View"), () => openValue(row)),
          deleteButton(row),
        ),
      "160px",
    ),
  ];
  const empty = t("This user has no keys that match.");
  const list = new LongTable(page, { label: t("Keys"), empty, columns });
  const note = h("div", { role: "status" });
  /** @param {string} said  @param {string} tone */
  const instead = (said, tone) => {
    list.element.hidden = true;
    fill(note, notice(said, tone));
    return true;
  };
  const fields = [
    { name: "user", label: t("User ID") },
    searchField("pattern", t("Key pattern"), "cart:*"),
  ];
  const nextSignal = signalSequence();
  const form = filters(page, fields, ({ user: userId, pattern }) => {
    const signal = nextSignal();
    const need = requestTo("set", { userId });
    const make = () => setAction(userId);
    page.head("MemQuorum", userId && actionButton(t("Set a key"), need, make, primary));
    // The previous user's rows must not stay while the new ones load.
    instead(
      userId ? t("Loading…") : t("MemQuorum stores keys by user. Enter a user ID to see them."),
      "",
    );
    if (!userId) return;
    page.watch(
      {
        path: `${api}/users/${encodeURIComponent(userId)}/keys`,
        query: { pattern: pattern || null },
      },
      (/** @type {{keys: string[]}} */ { keys }) => {
        fill(note);
        list.element.hidden = false;
        list.show(keys.map((key) => ({ userId, key })));
      },
      { signal, onRefusal: (why) => instead(reasonOf(why), "bad") },
    );
  });
  return [form, h("div", {}, note, list.element)];
}

/** @param {Page} page */
function shardsOf(page) {
  /** @type {import("../../lib/table.js").Column<{nodeId: string, address: string, healthy: boolean, leads: number}>[]} */
  const nodeColumns = [
    { title: t("Node"), cell: (row) => row.nodeId },
    { title: t("Address"), cell: (row) => row.address, isMinor: true },
    {
      title: t("State"),
      cell: (row) => (row.healthy ? badge(t("Healthy"), "good") : badge(t("Unhealthy"), "bad")),
    },
    { title: t("Shards led"), cell: (row) => row.leads },
  ];
  /** @typedef {{shard: number, leaderId: string | null, replicas: string[]}} Shard */
  /** @type {import("../../lib/table.js").Column<Shard>[]} */
  const columns = [
    { title: t("Shard"), cell: (row) => row.shard, width: "70px" },
    {
      title: t("Leader"),
      cell: (row) => row.leaderId ?? badge(t("No leader"), "bad"),
      width: "35%",
    },
    { title: t("Replicas"), cell: (row) => text(row.replicas.join(", ")) },
  ];
  const empty = t("No nodes found.");
  const nodes = table({ label: t("Nodes"), empty, columns: nodeColumns });
  const shards = table({ label: t("Shards"), empty, columns });
  page.head("MemQuorum");
  page.watch({ path: `${api}/shards` }, (/** @type {{shards: Shard[], nodes: any[]}} */ all) => {
    const led = (/** @type {string} */ id) => all.shards.filter((one) => one.leaderId === id);
    nodes.show(all.nodes.map((one) => ({ ...one, leads: led(one.nodeId).length })));
    shards.show(all.shards);
  });
  return [card(t("Nodes"), nodes.element), card(t("Shards"), shards.element)];
}

/** @param {Page} page */
export function show(page) {
  const isShards = page.sub === "shards";
  const sections = tabs("MemQuorum", [
    { label: t("Keys"), href: href("memquorum"), isCurrent: !isShards },
    { label: t("Shards"), href: href("memquorum/shards"), isCurrent: isShards },
  ]);
  fill(page.body, sections, isShards ? shardsOf(page) : keysOf(page));
}
