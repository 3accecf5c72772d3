// What the pages of a Nacos, Apollo or Conflux config show of its policy and its change requests.
import { call } from "./api.js";
import { notice, paragraph } from "./blocks.js";
import { changeHref, changesPath, noteOf } from "./changes.js";
import { anchor, card, fill, h, text } from "./dom.js";
import { table } from "./table.js";
import { moment, t } from "./words.js";

/** @import { Page } from "./page.js" */
/** @import { Target } from "./changes.js" */
/** @import { Summary } from "../pages/changes/names.js" */

/**
 * A user who may not list changes still gets the rest of the page.
 * @type {(page: Page, target: Target, all: boolean, show: (changes: Summary[]) => void) => void}
 */
function watchChanges(page, { api, scope, config }, all, show) {
  page.watch(
    { path: changesPath, query: { api, scope, all, limit: 1000 } },
    (/** @type {{changes: Summary[]}} */ { changes }) =>
      show(changes.filter((change) => change.config === config)),
    { onRefusal: () => true },
  );
}

/** @param {Summary} change */
function openNotice({ id, state, stage, stages, author, note }) {
  const words =
    state === "RUNNING"
      ? t("A change is being rolled out, in stage {stage} of {stages}.", { stage, stages })
      : state === "PAUSED"
        ? t("A rollout is paused in stage {stage} of {stages}.", { stage, stages })
        : t("A change by {author} is waiting for review.", { author: author || "–" });
  return h(
    "p",
    { class: "notice row linked warn" },
    h("span", {}, words, " ", text(note)),
    anchor(changeHref(id), t("Show the change")),
  );
}

/** @type {(page: Page, target: Target) => HTMLElement} */
export function changeNotices(page, target) {
  const [policy, open] = [h("div", { hidden: true }), h("div", { class: "stack tight" })];
  const element = h("div", { class: "stack tight", hidden: true }, policy, open);
  const draw = () => (element.hidden = policy.hidden && open.hidden);
  open.hidden = true;
  call({ method: "POST", path: "/muster/v1/masks", query: target }).then(
    ({ hasPolicy, needsRequest }) => {
      const words = needsRequest
        ? t("A policy protects this config, so a publish becomes a change request.")
        : t("A policy applies to this config.");
      fill(policy, notice(words)).hidden = !hasPolicy;
      draw();
    },
    () => undefined,
  );
  watchChanges(page, target, false, (changes) => {
    fill(open, changes.map(openNotice)).hidden = changes.length === 0;
    draw();
  });
  return element;
}

/** @type {(page: Page, target: Target) => HTMLElement} */
export function completedChanges(page, target) {
  const label = t("Completed change requests");
  /** @type {import("./table.js").Column<Summary>[]} */
  const columns = [
    {
      title: t("Time"),
      cell: (row) => [
        paragraph(anchor(changeHref(row.id), moment(row.updated))),
        h("small", {}, text(row.author)),
      ],
    },
    { title: t("Note"), cell: (row) => noteOf(row) || "–" },
    {
      title: t("Approved by"),
      cell: (row) => (row.isEmergency ? t("Emergency") : row.approvers.join(", ") || "–"),
    },
  ];
  const rows = table({ label, empty: "", columns });
  const element = card(label, rows.element);
  element.hidden = true;
  watchChanges(page, target, true, (changes) => {
    const completed = changes.filter((change) => change.state === "COMPLETED");
    rows.show(completed);
    element.hidden = completed.length === 0;
  });
  return element;
}
