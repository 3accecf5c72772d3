// The dialogs that change what clients get.
import { destructive } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { paragraph, warningNotice } from "../../lib/blocks.js";
import { checkboxField } from "../../lib/form.js";
import { moment, t } from "../../lib/words.js";
import { diffOf, reviewedChange } from "./changes.js";
import { Snapshot } from "./details.js";
import { ruleText } from "./gray_rules.js";
import { missingKeyNotice } from "./parts.js";
import { pathAt, targetOf, whereOf } from "./place.js";
import { fallbackNotice } from "./sources.js";

/** @type {(snapshot: Snapshot, suffix: string) => Promise<import("../../lib/form.js").Field[]>} */
async function releaseFields({ place }, suffix) {
  const { isEmergencyPublishAllowed } = await call({ path: pathAt(place, "lock") });
  const title = `${moment(Date.now()).replace(/\D/g, "")}-${suffix}`;
  const emergency = checkboxField("isEmergencyPublish", t("Emergency publish"));
  return [
    { name: "releaseTitle", label: t("Release title"), value: title, required: true },
    { name: "releaseComment", label: t("Release comment") },
    ...(isEmergencyPublishAllowed ? [emergency] : []),
  ];
}

/**
 * As the title of a diff, this makes a concurrent change of the rules need a new review.
 * @param {Snapshot} snapshot
 */
function audienceOf({ version: { ruleItems } }) {
  if (!ruleItems) return t("What clients get");
  return ruleItems.length > 0
    ? t("What these clients get: {rules}", { rules: ruleItems.map(ruleText).join("; ") })
    : t("This branch has no rules, so no client receives it.");
}

/** @param {Snapshot} branch */
const servedByMain = ({ place, main }) => new Snapshot(place, main).served;

/** @type {(snapshot: Snapshot, request: object, entered: Record<string, string>) => import("../../lib/changes.js").Wanted} */
const changeOf = ({ place }, request, { releaseTitle, releaseComment }) => ({
  target: targetOf(place),
  request: { ...request, ...(releaseTitle && { note: releaseComment || releaseTitle }) },
});

/** @param {Snapshot} snapshot */
export const publish = async (snapshot) =>
  reviewedChange(snapshot, {
    title: t("Publish {name}", { name: snapshot.place.name }),
    confirm: t("Publish"),
    about: [missingKeyNotice(snapshot.main.hasEnabledAccessKey), fallbackNotice(snapshot)],
    fields: await releaseFields(snapshot, snapshot.isGray ? "gray" : "release"),
    diffs: (state) => [diffOf(state.place, state.served, state.afterPublish, audienceOf(state))],
    request: (state, entered) =>
      state[state.isGray ? "writeBranch" : "write"]("POST", ["releases"], entered),
    asChange: (entered) => changeOf(snapshot, { gray: snapshot.isGray }, entered),
    success: t("Published."),
  });

/** @param {Snapshot} branch */
export async function mergeBranch(branch) {
  const effect = t("All clients receive the branch's items, including its unpublished changes.");
  const obstacle = t("The main version has unpublished changes. Publish or revoke them first.");
  return reviewedChange(branch, {
    ...whereOf(branch.place),
    title: t("Merge and publish"),
    confirm: t("Merge and publish"),
    about: [
      paragraph(effect),
      branch.main.extendInfo.itemModifiedCnt > 0 && warningNotice(obstacle),
    ],
    fields: [
      ...(await releaseFields(branch, "merge")),
      checkboxField("deleteBranch", t("Delete the branch"), "true"),
    ],
    diffs: (state) => [
      diffOf(state.place, servedByMain(state), state.afterPublish, t("What clients get")),
    ],
    request(state, { deleteBranch, ...note }) {
      const request = state.writeBranch("POST", ["merge"], note);
      return { ...request, query: { ...request.query, deleteBranch } };
    },
    asChange: (entered) =>
      entered.deleteBranch === "true" && changeOf(branch, { action: "MERGE" }, entered),
    success: t("Published."),
  });
}

/** @param {Snapshot} branch */
export const abandonBranch = (branch) =>
  reviewedChange(branch, {
    title: t("Abandon branch"),
    ...destructive(t("Abandon branch")),
    about: paragraph(t("Its clients return to the main version. This cannot be undone.")),
    diffs: (state) => [
      diffOf(state.place, state.served, servedByMain(state), audienceOf(state)),
      diffOf(state.place, state.items, [], t("Branch items")),
    ],
    request: (state) => state.writeBranch("DELETE", []),
    asChange: () => changeOf(branch, { action: "DELETE", gray: true }, {}),
    success: t("Branch abandoned"),
  });
