// Namespaces, which separate the configs and services of environments or teams.
import { actionButton, destructive } from "../../lib/action.js";
import { dimmed, inRow, inlineRow, paragraph, warningNotice } from "../../lib/blocks.js";
import { anchor, badge, fill, primary, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import {
  chooseSpace,
  isProduction,
  productionBadge,
  productionTag,
  storedSpace,
  watchSpaces,
} from "../../lib/spaces.js";
import { actionsColumn, table } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";

/** @import { Action } from "../../lib/action.js" */
/** @import { Namespace } from "../../lib/spaces.js" */

const path = "/nacos/v3/console/core/namespace";

/** @param {Namespace} space */
const descriptionOf = ({ namespace, namespaceDesc }) =>
  isProduction(namespace) ? namespaceDesc.slice(productionTag.length).trimStart() : namespaceDesc;

/**
 * @param {Namespace} [space]
 * @returns {import("../../lib/form.js").Field[]}
 */
const fieldsOf = (space) => [
  { name: "namespaceName", label: t("Name"), value: space?.namespaceShowName, required: true },
  { name: "namespaceDesc", label: t("Description"), value: space && descriptionOf(space) },
  {
    name: "isMarked",
    label: t("Production namespace"),
    type: "checkbox",
    value: String(isProduction(space?.namespace ?? "")),
    hint: t(
      "All users see a red mark before they change anything in it. It is stored as {tag} at the start of the description.",
      { tag: productionTag },
    ),
  },
];

/**
 * @param {import("../../lib/action.js").Entered} entered
 * @returns {import("../../lib/action.js").Entered}
 */
const formOf = ({ isMarked, ...form }) =>
  isMarked === "true"
    ? { ...form, namespaceDesc: `${productionTag} ${form.namespaceDesc}`.trimEnd() }
    : form;

/**
 * @param {Namespace} [space] one that already holds data
 * @returns {Action}
 */
const creating = (space) => ({
  title: t("New namespace"),
  confirm: t("Create"),
  fields: [
    {
      name: "customNamespaceId",
      value: space?.namespace,
      label: t("Namespace ID"),
      hint: t(
        "Clients use this ID in their settings, and it cannot be changed later. Leave it empty to generate one.",
      ),
    },
    ...fieldsOf(space),
  ],
  request: (entered) => ({ method: "POST", path, form: formOf(entered) }),
  musterctl(entered) {
    const { customNamespaceId: id, namespaceName, namespaceDesc } = formOf(entered);
    if (!/^\w/.test(id)) return undefined;
    const description = namespaceDesc ? ["--description", namespaceDesc] : [];
    return { words: ["namespace", "add", id, "--name", namespaceName, ...description] };
  },
  success: t("The namespace was created."),
});

/**
 * @param {Namespace} space
 * @returns {Action}
 */
const editing = (space) => ({
  title: t("Edit namespace {id}", { id: space.namespace }),
  namespace: space.namespace,
  confirm: t("Save"),
  fields: fieldsOf(space),
  request: (entered) => ({
    method: "PUT",
    path,
    form: { namespaceId: space.namespace, ...formOf(entered) },
  }),
  success: t("The namespace was updated."),
});

/**
 * @param {Namespace} space
 * @returns {Action}
 */
const deleting = ({ namespace: id, configCount }) => ({
  title: t("Delete namespace {id}", { id }),
  namespace: id,
  ...destructive(),
  about: [
    paragraph(
      t(
        "Its configs and services are not deleted, and clients can still read them. While it has any, it is listed as not created.",
      ),
    ),
    configCount > 0 &&
      warningNotice(t("Configs in this namespace: {count}", { count: configCount })),
  ],
  request: () => ({ method: "DELETE", path, query: { namespaceId: id } }),
  musterctl: () => (id.startsWith("-") ? undefined : { words: ["namespace", "remove", id] }),
  success: t("The namespace was deleted."),
  onDone: () => storedSpace() === id && chooseSpace(""),
});

/** @param {Namespace} space */
const buttonsOf = (space) =>
  space.isCreated === false
    ? actionButton(t("Create"), { method: "POST", path }, () => creating(space))
    : space.namespace !== "public" &&
      inRow(
        actionButton(t("Edit"), { method: "PUT", path }, () => editing(space)),
        actionButton(t("Delete"), { method: "DELETE", path }, () => deleting(space)),
      );

/** @param {Namespace} space */
const nameOf = ({ namespace, namespaceShowName, isCreated }) =>
  inlineRow(
    text(namespaceShowName),
    isProduction(namespace) && productionBadge(),
    isCreated === false && badge(t("Not created"), "warn"),
  );

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const spaces = table({
    label: t("Namespaces"),
    empty: "",
    /** @type {import("../../lib/table.js").Column<Namespace>[]} */
    columns: [
      { title: t("Name"), cell: nameOf },
      {
        title: t("Namespace ID"),
        cell: ({ namespace }) => anchor(href("configs", { namespace }), text(namespace)),
      },
      { title: t("Description"), cell: descriptionOf, isMinor: true },
      { title: t("Configs"), cell: (one) => count(one.configCount), width: "84px" },
      actionsColumn(buttonsOf, "22%"),
    ],
  });
  const create = actionButton(t("New namespace"), { method: "POST", path }, creating, primary);
  page.head(t("Namespaces"), create);
  const about = t(
    "Namespaces separate the configs and services of environments or teams. The built-in namespace public cannot be edited or marked as production.",
  );
  fill(page.body, dimmed(about), spaces.element);
  watchSpaces(page, spaces.show);
}
