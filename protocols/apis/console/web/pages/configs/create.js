// The page that creates a config.
import { dialogButton } from "../../lib/action.js";
import { inRow } from "../../lib/blocks.js";
import { fill, h } from "../../lib/dom.js";
import { field, valuesOf } from "../../lib/form.js";
import { isAllowed } from "../../lib/permissions.js";
import { chosenSpace, spaceTag } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";
import { Bench } from "./bench.js";
import { changes } from "./changes.js";
import { isEncrypted, keyOf, linkTo, types, writing } from "./names.js";
import { publishing, remarkFields, setValues } from "./publish.js";
import { withRights } from "./subject.js";

/** @param {string} dataId */
function typeByEnding(dataId) {
  const ending = /\.(\w+)$/.exec(dataId.toLowerCase())?.[1] ?? "";
  return ending === "yml" ? "yaml" : types.includes(ending) ? ending : "text";
}

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./names.js").Key} key
 * @param {Bench} bench
 * @param {Record<string, string>} entered
 */
async function review(page, key, bench, { type, desc, configTags, appName }) {
  if (!key.dataId || !key.groupName) throw new Error(t("A config needs a data ID and a group."));
  const version = { content: bench.content };
  const { syntaxNotice, ...judged } = await bench.judgement();
  return {
    ...publishing(key, null, version, { type, desc, configTags, appName }),
    ...judged,
    title: t("Publish {name}", { name: key.dataId }),
    about: [syntaxNotice, changes(key, t("Content"), null, version, [])],
    onRequested: () => (page.hasDraft = () => false),
    onDone() {
      page.hasDraft = () => false;
      location.replace(linkTo("edit", key));
    },
  };
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const namespaceId = chosenSpace(page);
  const { groupName } = keyOf(page);
  const bench = new Bench();
  const form = h(
    "div",
    { class: "remarks" },
    field({ name: "dataId", label: t("Data ID"), required: true }),
    field({ name: "groupName", label: t("Group"), value: groupName, required: true }),
    remarkFields().map(field),
  );
  const key = () => {
    const entered = valuesOf(form);
    return { namespaceId, groupName: entered.groupName.trim(), dataId: entered.dataId.trim() };
  };
  const prepare = () => review(page, key(), bench, valuesOf(form));
  const publish = dialogButton(t("Review and publish"), prepare, {
    class: "primary",
    hidden: true,
  });
  const refusal = h("p", { class: "dim", role: "status" });
  const decide = async () => {
    const asked = key();
    bench.about({ key: asked, type: valuesOf(form).type, isEncrypted: isEncrypted(asked) });
    const allowed = await isAllowed(writing(asked));
    if (JSON.stringify(asked) !== JSON.stringify(key())) return;
    publish.hidden = !allowed;
    fill(
      refusal,
      !allowed && t("To publish, choose a data ID and group that you have write permission for."),
    );
  };
  page.hasDraft = () => bench.content !== "";
  let isTypeChosen = false;
  form.addEventListener("input", (event) => {
    isTypeChosen ||= event.target instanceof HTMLSelectElement;
    if (!isTypeChosen) setValues(form, { type: typeByEnding(key().dataId) });
    decide();
  });
  withRights(page, decide);
  page.head(t("New config"));
  const trail = h("p", { class: "trail" }, t("Namespace"), spaceTag(namespaceId));
  fill(page.body, trail, form, bench.element, inRow(publish, refusal));
}
