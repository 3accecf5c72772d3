// Member problems and the progress of membership changes.
import { session } from "../../lib/session.js";
import { moment, t } from "../../lib/words.js";
import { adviceToMove, mayGo } from "./changes.js";

/** @import { Member } from "./changes.js" */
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
 * @returns {Remark | null}
 */
function courseOf({ address, wish, state, entered, drained, held, votes, leads, stepsAside }) {
  if (wish === "leaving")
    return ["", t("{address} is being removed. Replicas left: {held}.", { address, held })];
  if (drained)
    return ["good", t("{address} is drained. You can stop or reactivate it.", { address })];
  if (wish === "draining")
    return [
      "",
      t("{address} is being drained. Voter roles left: {votes}; leader roles left: {leads}.", {
        address,
        votes,
        leads,
      }),
    ];
  if (!entered)
    return [
      "",
      t(
        "{address} has not joined yet. Start it with --join {member} and the join token or its own certificate.",
        { address, member: session.address },
      ),
    ];
  if (stepsAside)
    return [
      "warn",
      t("{address} is unfit, and other members do its work. The overview shows why.", { address }),
    ];
  if (state === "STARTING" || (state === "UP" && votes === 0))
    return [
      "",
      t("{address} is not a voter yet. Replicas so far: {held}.", {
        address,
        held,
      }),
    ];
  return null;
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
        "Partition 0 has no leader. This page shows the last known state, and membership cannot be changed.",
      ),
    ]);
  if (leaderless.length > 0) {
    const partitions = leaderless.map((one) => one.partition).join(", ");
    const times = leaderless.flatMap((one) => one.since ?? []);
    const said =
      times.length > 0
        ? t("Partitions without a leader since {since}: {partitions}. They cannot accept writes.", {
            partitions,
            since: moment(Math.min(...times)),
          })
        : t("Partitions without a leader: {partitions}. They cannot accept writes.", {
            partitions,
          });
    all.push(["bad", said]);
  }
  const isStuck = (/** @type {Member} */ one) => one.wish === "active" && !mayGo(one, members);
  if (confirmed && members.some(isStuck))
    all.push([
      "warn",
      t(
        "A member can be drained or removed only while a majority of the remaining members is reachable.",
      ),
    ]);
  return all;
}

/**
 * Returns a function that gives the remarks for a survey. It remembers the
 * members that left while the page was open.
 */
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
    // A node outside the cluster sees no leader, even though the others have
    // one.
    if (!confirmed && advice.length > 0) return advice;
    const all = [...advice, ...troubleOf(survey)];
    // Without partition 0, no change makes progress and the counts mean little.
    if (!confirmed) return all;
    all.push(...members.map(courseOf).filter((remark) => remark !== null));
    for (const address of gone)
      all.push(["good", t("{address} is no longer a member. You can stop it.", { address })]);
    return all;
  };
}
