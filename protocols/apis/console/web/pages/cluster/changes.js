// Membership changes: when they are possible and what they do.
import { destructive } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { paragraph, warningNotice } from "../../lib/blocks.js";
import { fill, h } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

/** @import { Action } from "../../lib/action.js" */
/**
 * @typedef {object} Member
 * @property {string} address
 * @property {"active" | "draining" | "leaving"} wish
 * @property {string} state
 * @property {number} since when the state began
 * @property {boolean} entered has been started as a member
 * @property {number} held a count of partitions, like the next two
 * @property {number} votes
 * @property {number} leads
 * @property {boolean} drained
 * @property {boolean} [stepsAside] from the cluster's status
 */

const path = "/muster/v1/cluster/members";
export const requests = /** @type {const} */ ({
  add: { method: "POST", path },
  drain: { method: "POST", path: `${path}/drain` },
  remove: { method: "DELETE", path },
});

/**
 * @param {keyof typeof requests} verb
 * @param {(entered: Record<string, string>) => string} addressIn
 * @returns {Pick<Action, "request" | "musterctl">}
 */
const change = (verb, addressIn) => ({
  request: (entered) => ({ ...requests[verb], query: { address: addressIn(entered) } }),
  musterctl: (entered) => ({ words: ["member", verb, addressIn(entered), "--wait"] }),
});

/**
 * @param {Member} member
 * @param {Member[]} all
 */
const othersThan = (member, all) =>
  all.filter((one) => one.address !== member.address && one.wish === "active");

/**
 * Mirrors the server's rule that a majority of the remaining members must be
 * alive.
 * @param {Member} member
 * @param {Member[]} all
 */
export function mayGo(member, all) {
  const others = othersThan(member, all);
  return 2 * others.filter(isAlive).length > others.length;
}

/** @param {Member} member */
const isAlive = ({ state, entered, stepsAside }) =>
  entered && !stepsAside && state !== "DOWN" && state !== "SUSPICIOUS";

/**
 * @param {Member} member
 * @param {Member[]} all
 */
function warningFor(member, all) {
  const staying = othersThan(member, all).length;
  return (
    staying < 3 &&
    warningNotice(t("Remaining voters: {staying}. If one of them fails, writes stop.", { staying }))
  );
}

/**
 * @param {Member[]} all
 * @returns {Action}
 */
export function add(all) {
  const known = all.find((one) => one.wish === "active" && one.state === "UP") ?? all[0];
  const start = h("code", { "data-start": "" });
  /** @param {string} address */
  const showStart = (address) => {
    // Validate the address, because the command is pasted into a shell.
    const [, host, port] = /^([\w.-]+|\[[\da-f:.]+\]):(\d+)$/i.exec(address) ?? [
      "",
      "HOST",
      "PORT",
    ];
    const member = known.address.includes("[") ? `'${known.address}'` : known.address;
    fill(
      start,
      `musterd --port ${port} --advertise ${host.replace(/[[\]]/g, "")} --join ${member}`,
    );
  };
  showStart("");
  /** @param {{target: HTMLInputElement}} event */
  const oninput = (event) => showStart(event.target.value.trim());
  return {
    title: t("Add a node"),
    confirm: t("Add node"),
    about: [
      paragraph(
        t(
          "Start the node with an empty data directory, the same settings as the other nodes, and the join token or its own certificate. With --join it adds itself; only a node with a fixed member list must be added here.",
        ),
      ),
      paragraph(start),
      paragraph(
        t(
          "The node copies its share of the partitions, then becomes a voter and can be elected leader. The cluster keeps serving clients.",
        ),
      ),
    ],
    fields: [
      {
        name: "address",
        label: t("Address"),
        required: true,
        hint: t("HOST:PORT of its main port"),
        attributes: { oninput, autocapitalize: "none" },
      },
    ],
    ...change("add", ({ address }) => address.trim() || "HOST:PORT"),
    async perform(request) {
      if (!(await call(request)).changed) throw new Error(t("This node is already a member."));
    },
    success: t("The node is being added to the cluster."),
  };
}

/**
 * @param {Member} member
 * @param {Member[]} all
 * @returns {Action}
 */
export const drain = (member, all) => ({
  title: t("Drain {address}", { address: member.address }),
  confirm: t("Drain"),
  about: [
    paragraph(
      t(
        "The node hands over its voter roles ({votes}) and leader roles ({leads}) but remains a member. You can then stop or reactivate it.",
        { votes: member.votes, leads: member.leads },
      ),
    ),
    warningFor(member, all),
  ],
  ...change("drain", () => member.address),
  success: t("Draining has started."),
});

/**
 * @param {Member} member
 * @returns {Action}
 */
export const takeBack = ({ address }) => ({
  title: t("Reactivate {address}", { address }),
  confirm: t("Reactivate"),
  about: paragraph(
    t(
      "The member catches up, then becomes a voter and leader in its share of the partitions again.",
    ),
  ),
  ...change("add", () => address),
  success: t("The node is being added to the cluster."),
});

/** @param {Member[]} others */
export const adviceToMove = (others) =>
  t(
    "This page is served by the node being removed, and stops updating once the node has left. Continue in the console of another member: {others}.",
    { others: others.map((one) => one.address).join(", ") },
  );

/**
 * @param {Member} member
 * @param {Member[]} all
 * @returns {Action}
 */
export const remove = (member, all) => ({
  title: t("Remove {address}", { address: member.address }),
  ...destructive(t("Remove")),
  about: [
    paragraph(
      t(
        "Other members take over its partitions ({held}). It then leaves the cluster and can be stopped. It cannot be added again until the removal is complete.",
        { held: member.held },
      ),
    ),
    member.wish === "active" && member.entered && warningFor(member, all),
    member.address === session.address && warningNotice(adviceToMove(othersThan(member, all))),
  ],
  ...change("remove", () => member.address),
  success: t("The removal has started."),
});
