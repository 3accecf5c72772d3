// One change: its diff, its rollout, its history and the decisions on it.
import { dialogButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { errorNotice, inRow, paragraph, stack } from "../../lib/blocks.js";
import {
  changeHref,
  changesPath,
  hazardNotice,
  noteOf,
  warningsOfCreated,
} from "../../lib/changes.js";
import { differences } from "../../lib/diff_view.js";
import { anchor, card, facts, fill, h, text, whenChanged } from "../../lib/dom.js";
import { maskNotice } from "../../lib/masks.js";
import { breadcrumb, href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { isForUser, isRunning, marksOf, placeOf, share, stateBadge } from "./names.js";
import { translateNote } from "./reasons.js";
import { rolloutView } from "./rollout.js";

/** @import { Change, Step } from "./names.js" */
/** @typedef {[verb: string, label: string, effect: string]} Decision */

/**
 * The decisions that apply to the change's state and to this user.
 * @param {Change} change
 */
function decisionsOn(change) {
  // A node of an older version does not report the permissions.
  const { state, author, history, mayIntervene = true, mayPromote = true } = change;
  const isPending = state === "PENDING";
  const hasApproved = history.some((one) => one.event === "approved" && one.actor === session.user);
  const isAuthor = author === session.user;
  const ends = t("The change ends, and nothing is published.");
  /** @type {[boolean, ...Decision][]} */
  const all = [
    [
      isForUser(change) && !hasApproved,
      "approve",
      t("Approve"),
      t("With the last approval, the change is published or its rollout starts."),
    ],
    [isPending && !isAuthor, "reject", t("Reject"), ends],
    [isPending && (isAuthor || session.isAdmin), "cancel", t("Cancel the change"), ends],
    [
      mayPromote && state === "RUNNING" && change.stage > 0,
      "promote",
      t("Promote the stage"),
      t("The bake time of this stage ends now. Checks continue."),
    ],
    [
      mayIntervene && state === "RUNNING",
      "pause",
      t("Pause"),
      t("Clients keep their version. Checks continue."),
    ],
    [mayIntervene && state === "PAUSED", "resume", t("Resume"), t("The rollout continues.")],
    [
      mayIntervene && isRunning(change),
      "abort",
      t("Abort"),
      t("All clients return to the previous version."),
    ],
    [
      mayIntervene && state === "COMPLETED",
      "revert",
      t("Revert"),
      t("A new change restores the previous version."),
    ],
  ];
  return all.filter(([applies]) => applies).map(([, ...decision]) => decision);
}

/** @type {(change: Change, decision: Decision) => HTMLElement} */
function decisionButton(change, [verb, label, effect]) {
  const { id, api, scope, config } = change;
  const isForward = verb === "approve" || verb === "resume";
  /** @returns {import("../../lib/action.js").Action} */
  const make = () => ({
    title: `${label} · ${config}`,
    confirm: label,
    ...(api === "nacos" ? { namespace: scope } : { where: placeOf(change) }),
    isDangerous: !isForward && verb !== "pause",
    about: paragraph(effect),
    fields: [{ name: "note", label: t("Note") }],
    request: ({ note }) => ({
      method: "POST",
      path: `${changesPath}/${id}/${verb}`,
      body: JSON.stringify({ note }),
    }),
    success: t("The change was updated."),
    // A revert is a change of its own.
    onDone: (result) => result.id && result.id !== id && location.assign(changeHref(result.id)),
  });
  return dialogButton(label, make, { class: isForward && "primary" });
}

/** @param {Change} change */
const summaryOf = (change) => [
  inRow(marksOf(change)),
  change.note && paragraph(text(noteOf(change))),
  facts([
    [t("Scope"), placeOf(change)],
    [t("Requested by"), change.author || "–"],
    [
      t("Approvals"),
      change.approvalsNeeded ? share(change.approvals, change.approvalsNeeded) : "–",
    ],
    [t("Approver role"), change.approverRole || "–"],
  ]),
  change.editors.length > 0 && facts([[t("Changed by"), change.editors.join(", ")]]),
  change.reverts &&
    paragraph(anchor(changeHref(change.reverts), t("Reverts {id}", { id: change.reverts }))),
  change.revertedBy &&
    paragraph(
      anchor(changeHref(change.revertedBy), t("Reverted by {id}", { id: change.revertedBy })),
    ),
];

/**
 * A change's diff is fixed, so it is loaded only once.
 * @param {string} path
 */
function diffView(path) {
  const element = h("div", { class: "stack", tabindex: -1 }, t("Loading…"));
  const reveal = async () => draw(await call({ method: "POST", path: `${path}/reveal` })).focus();
  /** @type {(shown: {id: string, warnings?: string[], isMasked: boolean, diff: Record<string, string | null>[]}) => HTMLElement} */
  const draw = ({ id, warnings, isMasked, diff }) =>
    fill(
      element,
      hazardNotice(warnings ?? warningsOfCreated.get(id)),
      isMasked && maskNotice(reveal),
      diff.map(({ name, before, after }) => [
        h("h3", {}, text(name), after === null && ` · ${t("Deletion")}`),
        differences(before ?? "", after ?? ""),
      ]),
    );
  call({ path }).then(draw, (error) => fill(element, errorNotice(error)));
  return element;
}

/** @returns {import("../../lib/table.js").Column<Step>[]} */
const historyColumns = () => [
  {
    title: t("Event"),
    cell: (row) => [paragraph(stateBadge(row.event)), h("small", {}, moment(row.time))],
    width: "min(180px, 34vw)",
  },
  { title: t("User"), cell: (row) => row.actor || "–", width: "20%" },
  { title: t("Note"), cell: translateNote },
];

/** @param {import("../../lib/page.js").Page} page */
export function showChange(page) {
  const path = `${changesPath}/${encodeURIComponent(page.sub)}`;
  const summary = h("div", { class: "card stack", role: "status" });
  const rollout = rolloutView();
  const history = table({ label: t("Events"), empty: "", columns: historyColumns() });
  const content = stack(
    summary,
    card(t("Differences"), diffView(path)),
    rollout.element,
    card(t("Events"), history.element),
  );
  /** @type {Change} */
  let latest;
  // A rollout changes with every sample, which must not take the focus from the buttons.
  const drawHead = whenChanged((/** @type {Decision[]} */ decisions) =>
    page.head(
      text(latest.config),
      decisions.map((decision) => decisionButton(latest, decision)),
    ),
  );
  const drawSummary = whenChanged(() => fill(summary, summaryOf(latest)));
  content.hidden = true;
  page.head(t("Changes"));
  fill(page.body, breadcrumb(anchor(href("changes"), t("Changes")), "›", text(page.sub)), content);
  page.watch({ path, query: { diff: false } }, (/** @type {Change} */ change) => {
    latest = change;
    content.hidden = false;
    drawHead(decisionsOn(change));
    drawSummary({ ...change, rollout: null });
    rollout.show(change);
    history.show(
      change.history.map((step) =>
        step.event === "created" ? { ...step, note: noteOf(change) } : step,
      ),
    );
  });
}
