// The page of one config.
import { call } from "../../lib/api.js";
import { dimmed, notice, stack, warningNotice } from "../../lib/blocks.js";
import { changeHref } from "../../lib/changes.js";
import { changeNotices, completedChanges } from "../../lib/config_changes.js";
import { anchor, badge, button, card, fill, h, primary, text } from "../../lib/dom.js";
import { breadcrumb, href } from "../../lib/page.js";
import { moment, t } from "../../lib/words.js";
import { editButton } from "./edit.js";
import { problemOf } from "./loading.js";
import { marksOf, pathOf, targetOf } from "./names.js";
import { proposalList } from "./proposals.js";
import { resolver, ruleTable } from "./rules.js";
import { versionTable } from "./versions.js";

/** @import { Page } from "../../lib/page.js" */
/** @import { Config, Shown } from "./names.js" */

/** @param {Config} config */
function summaryOf(config) {
  const { tenant, app, env } = config.namespace;
  const { next_default: next, mirror_note: note } = config;
  const trail = [{ tenant }, { tenant, app }, { tenant, app, env }].flatMap((params) => [
    "›",
    anchor(href("conflux", params), Object.values(params).at(-1)),
  ]);
  const promotion =
    next &&
    t("Version {id} becomes the default release at {time}.", {
      id: String(next.version_id),
      time: moment(next.at),
    });
  return [
    breadcrumb(anchor(href("conflux"), "Conflux"), trail, badge(config.format), marksOf(config)),
    promotion && notice(promotion),
    note && warningNotice(t("Copy for Nacos clients: {note}", { note })),
  ];
}

/** @param {Page} page */
export async function showConfig(page) {
  const [tenant, app, env, name] = ["tenant", "app", "env", "name"].map((one) => page.param(one));
  const named = { namespace: { tenant, app, env }, name };
  const path = pathOf(named);
  const refresh = button(t("Refresh"), () => reload());
  const tools = h("span");
  page.head(text(name), refresh, tools);
  const shown = /** @type {Shown} */ ({ reload });
  const [problem, summary] = [h("div", { role: "alert" }), stack()];
  const [rules, versions, who] = [ruleTable(shown), versionTable(shown), resolver(shown)];
  const proposals = proposalList(false, reload);
  const pending = card(t("In review"), proposals.element);
  const proposed = h("p", { class: "notice", hidden: true });
  const order = t("A client gets the first rule whose labels it has.");
  const content = h(
    "div",
    { class: "stack", hidden: true },
    summary,
    changeNotices(page, targetOf(named)),
    proposed,
    pending,
    card(t("Release rules"), dimmed(order), rules.element),
    who.element,
    card(t("Versions"), versions.element),
    completedChanges(page, targetOf(named)),
  );

  /** @param {any} [response] of the write that was just made */
  async function reload(response) {
    const id = response?.proposal_id;
    proposed.hidden = !id;
    if (id) fill(proposed, anchor(changeHref(id), t("Open the requested change {id}", { id })));
    try {
      shown.config = await call({ path });
    } catch (error) {
      return fill(problem, problemOf(error));
    }
    const { config } = shown;
    fill(problem);
    if (content.hidden) fill(tools, editButton(shown, {}, primary));
    fill(summary, summaryOf(config));
    content.hidden = false;
    pending.hidden = !config.approval_settings.required;
    if (!pending.hidden) proposals.load({ tenant, config_id: config.id, status: "PENDING" });
    rules.show([...config.releases].sort((a, b) => b.priority - a.priority));
    versions.load({ path: `${path}/versions` });
    who.update();
  }

  fill(page.body, problem, content);
  await reload();
}
