// Creates a config, whose first version becomes its default release.
import { openAction, placeOf as placeBanner } from "../../lib/action.js";
import { inRow } from "../../lib/blocks.js";
import { fill, h } from "../../lib/dom.js";
import { checkboxField, field, valuesOf } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";
import { schemaField } from "./edit.js";
import { api, bannerOf, targetOf } from "./names.js";

/** @import { Entered } from "../../lib/action.js" */

const formats = ["text", "json", "yaml", "toml", "xml", "ini", "properties"];

/** @param {Entered} entered */
const namedIn = ({ tenant, app, env, name }) => ({
  namespace: { tenant: tenant.trim(), app: app.trim(), env: env.trim() },
  name: name.trim(),
});

/** @param {Entered} entered */
function formatIn({ format, name }) {
  const extension = /\.(\w+)\s*$/.exec(name.toLowerCase())?.[1].replace("yml", "yaml");
  return format || formats.find((known) => known === extension) || "text";
}

/**
 * @param {Entered} place
 * @returns {import("../../lib/form.js").Field[]}
 */
const nameFields = (place) => [
  ...Object.entries({
    tenant: t("Tenant"),
    app: t("App"),
    env: t("Environment"),
    name: t("Name"),
  }).map(([name, label]) => ({
    name,
    label,
    value: place[name],
    required: true,
    attributes: { autofocus: !place[name] },
  })),
  {
    name: "format",
    label: t("Format"),
    options: ["", ...formats].map((format) => [format, format || t("From the name")]),
  },
  { name: "description", label: t("Description") },
];

/** @param {Entered} place the list's filters */
export function openCreation(place) {
  const banner = h("div");
  const showPlace = () => {
    const named = namedIn(valuesOf(names));
    fill(banner, placeBanner({ ...action, ...bannerOf(named) })).hidden = !named.namespace.env;
  };
  const names = h(
    "div",
    { class: "filters", oninput: () => showPlace() },
    nameFields(place).map(field),
  );
  const protection = inRow(
    field(checkboxField("encrypts", t("Encrypt the content"))),
    field(checkboxField("needsApproval", t("Require approval for later releases"))),
  );
  /** @type {ReturnType<typeof textAction>} */
  const action = textAction({
    title: t("New config"),
    confirm: t("Create and publish"),
    about: [banner, names, protection, schemaField()],
    label: t("Content"),
    format: (_, entered) => formatIn(entered),
    isStrict: true,
    base: { content: "" },
    request: (content, _, entered) => ({
      method: "POST",
      path: `${api}/mgt/configs`,
      body: JSON.stringify({
        ...namedIn(entered),
        content,
        format: formatIn(entered),
        description: entered.description,
        schema: entered.schema.trim() || undefined,
        encryption: entered.encrypts === "true",
        approval_settings: { required: entered.needsApproval === "true" },
      }),
      isBodySecret: entered.encrypts === "true",
    }),
    // A change would store the content unencrypted.
    asChange: (entered) =>
      entered.encrypts !== "true" && {
        target: targetOf(namedIn(entered)),
        request: { content: action.editor.value, type: formatIn(entered) },
        omits:
          (entered.schema.trim() !== "" || entered.needsApproval === "true") &&
          t("It cannot include the schema or the approval setting."),
      },
    success: t("The config was created."),
    onDone: ({ namespace, name }) => location.assign(href("conflux", { ...namespace, name })),
  });
  showPlace();
  openAction(action);
}
