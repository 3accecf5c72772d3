// The draft of a gray release: a new one, or new content or a new rule for an
// active one.
import { sameContent } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, warningNotice } from "../../lib/blocks.js";
import { facts, fill, h, text } from "../../lib/dom.js";
import { field, valuesOf } from "../../lib/form.js";
import { isAllowed } from "../../lib/permissions.js";
import { t } from "../../lib/words.js";
import { Bench } from "./bench.js";
import { changes } from "./changes.js";
import { ruleForm, ruleKinds, ruleOf } from "./gray_rules.js";
import { configPath, isEncrypted, keyOf, linkTo, targetOf, writing } from "./names.js";
import { secretFields } from "./publish.js";
import { around, formalOf, grayOf, lateAction } from "./subject.js";

/** @import { Config, Key } from "./names.js" */

/** @param {import("./gray_rules.js").Gray | null} gray */
function ruleFields(gray) {
  const kinds = ruleKinds();
  const rule = gray && ruleOf(gray);
  // The fields that determine the name are read-only, because a new name is
  // another gray release.
  const expression = field({
    name: "grayRuleExp",
    label: t("Rule"),
    value: rule?.expr,
    required: true,
    attributes: { readonly: rule?.type === "tag" },
  });
  const ofLabels = [
    field({
      name: "grayName",
      label: t("Name"),
      value: gray?.grayName,
      required: true,
      attributes: { readonly: !!gray },
    }),
    field({
      name: "grayPriority",
      label: t("Priority (highest first)"),
      type: "number",
      value: String(rule?.priority ?? 0),
    }),
  ];
  const kind = field({
    name: "grayType",
    label: t("Select clients"),
    value: rule?.type,
    options: Object.entries(kinds).map(([type, { label }]) => [type, label]),
    attributes: { disabled: !!gray },
  });
  const form = h("div", { class: "remarks" }, kind, expression, ofLabels);
  const adapt = () => {
    const { grayType } = valuesOf(form);
    for (const one of ofLabels) one.hidden = grayType !== "tagv2";
    expression.querySelector("input")?.setAttribute("placeholder", kinds[grayType]?.example ?? "");
  };
  form.addEventListener("input", adapt);
  return { form, adapt };
}

/**
 * @param {Key} key
 * @param {Config | null} origin the draft's base version
 * @param {Bench} bench
 * @param {Record<string, string>} entered
 * @returns {Promise<import("../../lib/action.js").Action>}
 */
async function releasing(key, origin, bench, entered) {
  const rule = ruleForm(entered);
  if (!rule.grayRuleExp || !rule.grayName) throw new Error(t("Fill in the rule first."));
  const version = { content: bench.content, encryptedDataKey: origin?.encryptedDataKey || null };
  const [{ syntaxNotice, ...judged }, formal, running] = await Promise.all([
    bench.judgement(),
    call(formalOf(key)),
    call(grayOf(key, rule.grayName)),
  ]);
  let expectedMd5 = running?.md5;
  const replaces =
    running &&
    t("This replaces the active gray release with the same name, whose rule is {rule}.", {
      rule: ruleOf(running).expr,
    });
  return {
    ...judged,
    title: t("Publish gray release {name}", { name: rule.grayName }),
    namespace: key.namespaceId,
    isWide: true,
    about: [
      syntaxNotice,
      replaces && warningNotice(replaces),
      facts([[ruleKinds()[rule.grayType].label, rule.grayRuleExp]]),
      running
        ? changes(key, t("Current gray release → your draft"), running, version)
        : changes(key, t("Main version → gray release"), formal, version),
    ],
    request: () => ({
      method: "POST",
      path: `${configPath}/gray`,
      form: { ...key, ...rule, type: origin?.type, appName: origin?.appName || null, ...version },
      secrets: isEncrypted(key, version) ? secretFields : [],
    }),
    // The server has no conditional write for gray releases.
    async perform(request) {
      const current = await call(grayOf(key, rule.grayName));
      if (current?.md5 === expectedMd5) return call(request);
      if (current?.content !== version.content)
        throw new Error(t("Someone else has changed this config. Nothing was overwritten."));
      expectedMd5 = current.md5;
      throw sameContent();
    },
    asChange: () =>
      rule.grayType !== "tagv2" && {
        target: targetOf(key),
        request: {
          ...version,
          ...(rule.grayType === "beta"
            ? { grayIps: rule.grayRuleExp.split(",") }
            : { grayLabels: [rule.grayRuleExp] }),
        },
      },
    success: t("Published."),
  };
}

/** @param {import("../../lib/page.js").Page} page */
export async function show(page) {
  const key = keyOf(page);
  const name = page.param("name");
  page.head(text(key.dataId));
  if (!(await isAllowed(writing(key))))
    throw new Error(t("You do not have permission to do this."));
  const present = await call(name ? grayOf(key, name) : formalOf(key));
  if (page.signal.aborted) return;
  const { form, adapt } = ruleFields(name ? present : null);
  const bench = new Bench();
  let origin = /** @type {Config | null} */ (present);
  const draft = () => ({ origin, values: valuesOf(form), content: bench.content });
  bench.content = origin?.content ?? "";
  const untouched = JSON.stringify(draft());
  page.hasDraft = () => JSON.stringify(draft()) !== untouched;
  if (name && !present) throw new Error(t("This gray release was stopped."));
  adapt();
  bench.about({ key, type: origin?.type ?? "text", isEncrypted: isEncrypted(key, origin) });
  const onRequested = () => (page.hasDraft = () => false);
  const onDone = () => {
    onRequested();
    location.assign(linkTo("grays", key));
  };
  const make = async () => ({
    ...(await releasing(key, origin, bench, valuesOf(form))),
    onRequested,
    onDone,
  });
  const overtaken = h("div", { role: "alert" });
  const publish = inRow(
    lateAction(t("Review and publish"), writing(key), make, { class: "primary writes" }),
  );
  let latest = origin;
  const follow = (current = latest) => {
    latest = current;
    publish.hidden = current?.md5 !== origin?.md5;
    const onRebased = () => {
      // The data key belongs to the content in the editor.
      origin = /** @type {Config} */ ({ ...origin, md5: current?.md5, content: current?.content });
      follow();
    };
    if (publish.hidden && current?.content === bench.content) onRebased();
    else fill(overtaken, publish.hidden && bench.conflictNotice(key, origin, current, onRebased));
  };
  page.watch(name ? grayOf(key, name) : formalOf(key), follow);
  fill(
    page.body,
    around(page, key, "grays"),
    h("h2", {}, name ? t("Gray {name}", { name }) : t("New gray release")),
    overtaken,
    form,
    bench.element,
    publish,
  );
}
