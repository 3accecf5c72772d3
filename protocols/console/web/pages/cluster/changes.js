// Changes of who is in the cluster: when they can be made, and what they bring about.
import { call } from "../../lib/api.js";
import { fill, h } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

/** @typedef {import("../../lib/action.js").Action} Action */
/**
 * @typedef {object} Member
 * @property {string} address
 * @property {"active" | "draining" | "leaving"} wish
 * @property {string} state
 * @property {number} since when the state began
 * @property {boolean} entered has been started as a member
 * @property {number} held partitions, as the next two
 * @property {number} votes
 * @property {number} leads
 * @property {boolean} drained
 */

const path = "/muster/v1/cluster/members";
export const requests = /** @type {const} */ ({
  add: { method: "POST", path },
  drain: { method: "POST", path: `${path}/drain` },
  remove: { method: "DELETE", path },
});

/**
 * @param {keyof requests} verb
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
 * The server's rule: most of those who would stay have to be there.
 * @param {Member} member
 * @param {Member[]} all
 */
export function mayGo(member, all) {
  const others = othersThan(member, all);
  return 2 * others.filter(isAlive).length > others.length;
}

/** @param {Member} member */
const isAlive = ({ state, entered }) => entered && state !== "DOWN" && state !== "SUSPICIOUS";

/**
 * @param {Member} member
 * @param {Member[]} all
 */
function warningFor(member, all) {
  const staying = othersThan(member, all).length;
  return (
    staying < 3 &&
    h(
      "p",
      { class: "notice warn" },
      t("Members that go on voting: {staying}. If one of them fails, writes stop.", { staying }),
    )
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
    // It is pasted into a shell.
    const [, host, port] = /^([\w.-]+|\[[\da-f:.]+\]):(\d+)$/i.exec(address) ?? [
      "",
      "HOST",
      "PORT",
    ];
    const list = `${known.address},${host}:${port}`;
    fill(start, `musterd --port ${port} --members ${list.includes("[") ? `'${list}'` : list}`);
  };
  showStart("");
  /** @param {{target: HTMLInputElement}} event */
  const oninput = (event) => showStart(event.target.value.trim());
  return {
    title: t("Add a node"),
    confirm: t("Add the node"),
    about: [
      h(
        "p",
        {},
        t(
          "Start the node, before or afterwards, with an empty data directory, the settings of the others (TLS between nodes, too) and a list of a member and itself:",
        ),
      ),
      h("p", {}, start),
      h(
        "p",
        {},
        t(
          "It copies its share of the partitions, then votes and leads in them. Clients are served meanwhile.",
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
      if (!(await call(request)).changed) throw new Error(t("It is a member already."));
    },
    success: t("The cluster takes the node in."),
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
    h(
      "p",
      {},
      t(
        "It gives its votes ({votes}) and leaderships ({leads}) to the others, and stays a member. Then it can be stopped, or taken back.",
        { votes: member.votes, leads: member.leads },
      ),
    ),
    warningFor(member, all),
  ],
  ...change("drain", () => member.address),
  success: t("Draining has begun."),
});

/**
 * @param {Member} member
 * @returns {Action}
 */
export const takeBack = ({ address }) => ({
  title: t("Take back {address}", { address }),
  confirm: t("Take back"),
  about: h("p", {}, t("It catches up, and gets its share of the votes and leaderships again.")),
  ...change("add", () => address),
  success: t("The cluster takes the node in."),
});

/** @param {Member[]} others */
export const adviceToMove = (others) =>
  t(
    "This page comes from the node that is removed, and is not up to date once that is out. Go on in the console of another member: {others}.",
    { others: others.map((one) => one.address).join(", ") },
  );

/**
 * @param {Member} member
 * @param {Member[]} all
 * @returns {Action}
 */
export const remove = (member, all) => ({
  title: t("Remove {address}", { address: member.address }),
  confirm: t("Remove"),
  isDangerous: true,
  about: [
    h(
      "p",
      {},
      t(
        "Others take over its partitions ({held}); then it is forgotten and can be stopped. It cannot be taken back before that is over.",
        { held: member.held },
      ),
    ),
    member.wish === "active" && member.entered && warningFor(member, all),
    member.address === session.address &&
      h("p", { class: "notice warn" }, adviceToMove(othersThan(member, all))),
  ],
  ...change("remove", () => member.address),
  success: t("The removal has begun."),
});
