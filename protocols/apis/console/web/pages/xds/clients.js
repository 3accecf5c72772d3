// The table of connected clients.
import { paragraph } from "../../lib/blocks.js";
import { badge, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";

/**
 * @typedef {object} Subscription
 * @property {string} type
 * @property {"synced" | "pending" | "rejected" | "not sent"} state
 * @property {string} [sentVersion]
 * @property {string} [ackedVersion]
 * @property {{version: string, message: string, time: number}} [lastNack]
 */

/**
 * @typedef {object} Client
 * @property {string} id
 * @property {string} agent
 * @property {string} address
 * @property {string} user
 * @property {"sotw" | "delta"} mode
 * @property {number} connectedTime
 * @property {Subscription[]} types
 */

/** @typedef {{address: string, clientCount: number, clients: Client[]}} NodeReport */
/** @typedef {ReturnType<typeof rowOf>} Row */

/** Each node lists this many, so the merged list has no gaps up to here. */
const rowsMax = 200;

/** @param {{types: {state: string}[]}} client */
export const isRejecting = (client) => client.types.some((one) => one.state === "rejected");

/**
 * The times of a response vary by a millisecond. Formatting them here keeps the
 * row unchanged, so that selected text stays selected.
 * @param {Client} client
 * @param {string} node
 */
const rowOf = (client, node) => ({
  ...client,
  node,
  connectedTime: moment(client.connectedTime),
  types: client.types.map((one) => ({
    ...one,
    lastNack: one.lastNack && { ...one.lastNack, time: moment(one.lastNack.time) },
  })),
});

/** @type {(a: string, b: string) => number} */
const compare = (a, b) => Number(a > b) - Number(a < b);

/**
 * Merges the nodes' lists in their own order: rejecting clients first, then by
 * ID.
 * @param {NodeReport[]} nodes
 */
export const rowsOf = (nodes) =>
  nodes
    .flatMap((node) => node.clients.map((client) => rowOf(client, node.address)))
    .sort(
      (a, b) =>
        Number(isRejecting(b)) - Number(isRejecting(a)) ||
        compare(a.id, b.id) ||
        compare(a.node, b.node),
    )
    .slice(0, rowsMax);

/** @param {Subscription["state"]} state */
function stateBadge(state) {
  if (state === "synced") return badge(t("Synced"), "good");
  if (state === "rejected") return badge(t("Rejected"), "bad");
  return state === "pending" ? badge(t("Pending"), "warn") : badge(t("Not sent"));
}

/**
 * @param {string} label
 * @param {import("../../lib/dom.js").Child} value
 */
const labelled = (label, value) => h("div", {}, h("small", {}, label), " ", value);

/** @param {Row["types"][number]} subscription */
function subscriptionOf({ type, state, sentVersion, ackedVersion, lastNack }) {
  const line = h(
    "div",
    { class: "subscription" },
    h("div", { class: "state" }, h("strong", {}, type), " ", stateBadge(state)),
    h(
      "div",
      { class: "versions" },
      labelled(t("Sent"), h("code", {}, sentVersion ?? "–")),
      labelled(t("Acked"), h("code", {}, ackedVersion ?? "–")),
    ),
  );
  if (!lastNack) return [line];
  const { time, version, message } = lastNack;
  const nack = h(
    "div",
    // The last NACK is still reported after the client has accepted a version.
    { class: state === "rejected" ? "notice bad" : "notice past" },
    paragraph(t("Last NACK at {time}, for version {version}", { time, version })),
    h("pre", {}, text(message)),
  );
  return [line, nack];
}

/** @param {Row} row */
const identityOf = (row) => [
  h("div", {}, h("strong", {}, text(row.id || "–"))),
  h("div", { class: "dim" }, text(row.agent)),
  row.user !== "" && labelled(t("User"), text(row.user)),
];

/** @param {Row} row */
const connectionOf = (row) => [
  labelled(t("Address"), text(row.address)),
  labelled(t("Node"), text(row.node)),
  labelled(t("Mode"), row.mode === "delta" ? t("Delta") : t("State of the world")),
  labelled(t("Since"), row.connectedTime),
];

export function clientTable() {
  /** @type {import("../../lib/table.js").Column<Row>[]} */
  const columns = [
    { title: t("Client"), cell: identityOf },
    { title: t("Connection"), width: "230px", cell: connectionOf },
    { title: t("Resource types"), width: "50%", cell: (row) => row.types.flatMap(subscriptionOf) },
  ];
  const list = table({ label: t("xDS clients"), empty: t("No clients found."), columns });
  list.element.classList.add("clients");
  return list;
}
