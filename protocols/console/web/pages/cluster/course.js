// What is wrong with the members, and how far changes are.
import { session } from "../../lib/session.js";
import { moment, t } from "../../lib/words.js";
import { adviceToMove, mayGo } from "./changes.js";

/** @typedef {import("./changes.js").Member} Member */
/**
 * @typedef {object} Survey
 * @property {number} groups
 * @property {boolean} confirmed by the leader of partition 0
 * @property {{partition: number, since?: number}[]} leaderless
 * @property {Member[]} members
 */
/** @typedef {[tone: "" | "good" | "warn" | "bad", text: string]} Remark */

/**
 * @param {Member} member
 * @returns {Remark[]}
 */
function courseOf({ address, wish, state, entered, drained, held, votes, leads }) {
  if (wish === "leaving")
    return [
      [
        "",
        t("{address} is being removed. Partitions that it is still in: {held}.", { address, held }),
      ],
    ];
  if (drained)
    return [["good", t("{address} is drained. It can be stopped, or taken back.", { address })]];
  if (wish === "draining")
    return [
      [
        "",
        t("{address} is being drained. Votes left: {votes}; leaderships: {leads}.", {
          address,
          votes,
          leads,
        }),
      ],
    ];
  if (!entered)
    return [
      [
        "",
        t("{address} is expected. Start it with --members, naming a member and itself.", {
          address,
        }),
      ],
    ];
  if (state === "STARTING" || (state === "UP" && votes === 0))
    return [
      [
        "",
        t("{address} does not vote yet. Partitions that it holds so far: {held}.", {
          address,
          held,
        }),
      ],
    ];
  return [];
}

/**
 * @param {Survey} survey
 * @returns {Remark[]}
 */
function troubleOf({ confirmed, leaderless, members }) {
  /** @type {Remark[]} */
  const all = [];
  if (!confirmed)
    all.push([
      "bad",
      t(
        "Partition 0 has no leader. This is what the node knew last; members cannot be changed now.",
      ),
    ]);
  if (leaderless.length > 0) {
    const partitions = leaderless.map((one) => one.partition).join(", ");
    const times = leaderless.flatMap((one) => one.since ?? []);
    const said =
      times.length > 0
        ? t("Partitions without a leader since {since}: {partitions}. They take no writes.", {
            partitions,
            since: moment(Math.min(...times)),
          })
        : t("Partitions without a leader: {partitions}. They take no writes.", { partitions });
    all.push(["bad", said]);
  }
  const isStuck = (/** @type {Member} */ one) => one.wish === "active" && !mayGo(one, members);
  if (confirmed && members.some(isStuck))
    all.push([
      "warn",
      t(
        "A member can be drained or removed only while most of those that would stay can be reached.",
      ),
    ]);
  return all;
}

/** Gives the remarks to each survey; remembers who has left while the page was open. */
export function remarker() {
  /** @type {Set<string>} */
  const seen = new Set();
  /** @param {Survey} survey */
  return (survey) => {
    const { members, confirmed } = survey;
    const gone = [...seen].filter((address) => !members.some((one) => one.address === address));
    for (const one of members) seen.add(one.address);
    const own = members.find((one) => one.address === session.address);
    const staying = members.filter((one) => one.wish === "active");
    /** @type {Remark[]} */
    const advice = !own || own.wish === "leaving" ? [["warn", adviceToMove(staying)]] : [];
    // A node that is out hears of no leader, though the others have one.
    if (!confirmed && advice.length > 0) return advice;
    const all = [...advice, ...troubleOf(survey)];
    // Without partition 0 nothing is under way, and the counts say little.
    if (!confirmed) return all;
    all.push(...members.flatMap(courseOf));
    for (const address of gone)
      all.push(["good", t("{address} is no member any more. It can be stopped.", { address })]);
    return all;
  };
}
