// Releases that wait for approval, and the decisions on them.
import { inform } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, paragraph, stack, warningNotice } from "../../lib/blocks.js";
import { changeHref } from "../../lib/changes.js";
import { anchor, badge, h, text } from "../../lib/dom.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { compare } from "./content.js";
import { later, pager } from "./loading.js";
import { api, defaultVersion, linkTo, pathOf, placeOf, ruleLine } from "./names.js";
import { publishButton } from "./permissions.js";

/** @import { Config, Labels, Named, Rule } from "./names.js" */

/**
 * @typedef {object} Plan
 * @property {"publish" | "rollback" | "releases"} type
 * @property {number} version_id
 * @property {Labels} [canary_labels]
 * @property {number} [make_default_after_mins]
 * @property {string} [mode]
 * @property {Rule[]} [releases]
 * @property {string} comment
 */

/**
 * @typedef {object} Proposed
 * @property {string} id
 * @property {keyof ReturnType<typeof statusNames>} status
 * @property {string} proposer
 * @property {string} created_at
 * @property {number} base_revision
 * @property {Plan} proposed_changes
 * @property {{actor: string, comment: string}[]} history
 * @typedef {Named & Proposed} Proposal
 */

const proposalsPath = `${api}/mgt/proposals`;

export const statusNames = () => ({
  PENDING: t("In review"),
  APPROVED: t("Approved"),
  EXECUTED: t("Executed"),
  REJECTED: t("Rejected"),
  CANCELED: t("Canceled"),
  FAILED: t("Failed"),
});

/** @param {Plan} plan */
function planOf(plan) {
  const { version_id, canary_labels: labels = {}, make_default_after_mins: minutes } = plan;
  const lines = [
    ...(plan.releases
      ? [
          t("Replace all rules with {count}:", { count: plan.releases.length }),
          ...plan.releases.map((rule) => `${ruleLine(rule)} (${t("Priority")} ${rule.priority})`),
        ]
      : [ruleLine({ labels, version_id })]),
    plan.mode === "emergency" && t("All other rules are removed."),
    minutes && t("It becomes the default release after {minutes} min.", { minutes }),
  ];
  return h(
    "div",
    {},
    lines.map((line) => (line ? paragraph(text(line)) : null)),
    plan.comment && h("small", {}, text(plan.comment)),
  );
}

/**
 * Compares the proposal with what is released now.
 * @param {Proposal} one
 */
async function effectOf(one) {
  /** @type {Config} */
  const config = await call({ path: pathOf(one) });
  const { version_id, releases } = one.proposed_changes;
  const outdated = t("The rules have changed since this was proposed, so it will fail.");
  return [
    config.revision !== one.base_revision && warningNotice(outdated),
    releases
      ? h(
          "div",
          { class: "dim" },
          t("Current rules:"),
          config.releases.map((rule) => paragraph(text(ruleLine(rule)))),
        )
      : await compare(one, defaultVersion(config), version_id),
  ];
}

/**
 * The leader executes an approved proposal shortly after the decision.
 * @param {Proposal} decided
 */
async function outcomeOf(decided) {
  let now = decided;
  for (let pause = 100; now.status === "APPROVED" && pause < 2000; pause *= 2) {
    await new Promise((go) => setTimeout(go, pause));
    now = await call({ path: `${proposalsPath}/${now.id}` }).catch(() => now);
  }
  return now;
}

/**
 * @param {Proposal} one
 * @param {"approve" | "reject"} verb
 * @param {() => unknown} reload
 */
function decisionButton(one, verb, reload) {
  const approves = verb === "approve";
  const label = approves ? t("Approve") : t("Reject");
  return publishButton(label, one, () => ({
    title: `${label} · ${one.id} · ${one.name}`,
    confirm: label,
    isDangerous: !approves,
    isWide: approves,
    about: [planOf(one.proposed_changes), approves && later(effectOf(one))],
    fields: [{ name: "comment", label: t("Comment") }],
    request: ({ comment }) => ({
      method: "POST",
      path: `${proposalsPath}/${one.id}/${verb}`,
      body: JSON.stringify({ comment }),
    }),
    perform: async (request) => outcomeOf(await call(request)),
    success: t("The decision was recorded."),
    onDone: (/** @type {Proposal} */ now) => {
      if (now.status === "FAILED")
        inform(t("The approved proposal was not released"), text(now.history.at(-1)?.comment));
      reload();
    },
  }));
}

/**
 * @param {Proposal} one
 * @param {() => unknown} reload
 */
function statusOf(one, reload) {
  const tones = /** @type {const} */ ({ PENDING: "warn", EXECUTED: "good", FAILED: "bad" });
  const tone = tones[/** @type {keyof typeof tones} */ (one.status)];
  const steps = one.history.slice(1).map((step) => [step.actor, step.comment].filter(Boolean));
  return inRow(
    badge(statusNames()[one.status], tone),
    one.status === "PENDING" && [
      decisionButton(one, "approve", reload),
      decisionButton(one, "reject", reload),
    ],
    h("small", {}, text(steps.flatMap((step) => step.join(": ") || []).join("; "))),
  );
}

/**
 * @param {boolean} withConfig whether the rows are of different configs
 * @param {() => unknown} reload called after a decision
 */
export function proposalList(withConfig, reload) {
  /** @type {import("../../lib/table.js").Column<Proposal>[]} */
  const columns = [
    {
      title: t("Proposal"),
      cell: (row) => [
        paragraph(anchor(changeHref(row.id), row.id), " ", withConfig && linkTo(row)),
        withConfig && h("small", {}, placeOf(row)),
      ],
    },
    { title: t("Proposed change"), cell: (row) => planOf(row.proposed_changes) },
    {
      title: t("Proposed by"),
      cell: (row) => [paragraph(text(row.proposer || "–")), h("small", {}, moment(row.created_at))],
      width: "180px",
      isMinor: true,
    },
    { title: t("Status"), cell: (row) => statusOf(row, reload), width: "36%" },
  ];
  const empty = t(
    "No proposals found. A release becomes a proposal if its config requires approval.",
  );
  const list = table({ label: t("Proposals"), empty, columns });
  const pages = pager("proposals", (/** @type {Proposal[]} */ rows) => list.show(rows));
  return {
    element: stack(pages.problem, list.element, pages.more),
    /** @param {import("../../lib/api.js").Values} query */
    load(query) {
      return pages.load({ path: proposalsPath, query: { ...query, limit: 200 } });
    },
  };
}
