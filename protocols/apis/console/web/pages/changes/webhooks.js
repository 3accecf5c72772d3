// The webhooks that announce changes and outages.
import { actionButton, destructive, inform, requestButton } from "../../lib/action.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { badge, fill, h, primary, text } from "../../lib/dom.js";
import { actionsColumn, table } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { areaTabs, placeOf, scopeFields } from "./names.js";

/**
 * @typedef {{name: string, format: string, target: string, events: string[]}} Definition
 * @typedef {Definition & {api?: string, scope: string, pending: number, failure?: string}} Webhook
 */

const path = "/muster/v1/webhooks";
const formats = ["Standard", "Slack", "DingTalk", "Feishu", "WeCom"];

/** @returns {import("../../lib/action.js").Action} */
const adding = () => ({
  title: t("New webhook"),
  confirm: t("Create"),
  fields: [
    { name: "name", label: t("Name"), required: true },
    { name: "url", label: "URL", required: true },
    {
      name: "format",
      label: t("Message format"),
      options: formats.map((name) => [name.toUpperCase(), name]),
    },
    { name: "events", label: t("Event filter"), hint: "change.*,config.*,policy.*,service.*" },
    { name: "secret", label: t("Signing secret"), type: "password" },
    ...scopeFields(false),
  ],
  request: ({ api, scope, events, ...webhook }) => ({
    method: "POST",
    path,
    query: scope ? { api, scope } : {},
    body: JSON.stringify({ ...webhook, events: events.split(/[\s,]+/).filter(Boolean) }),
  }),
  success: t("Saved."),
  onDone: ({ secret }) =>
    secret &&
    inform(
      t("Signing secret"),
      paragraph(t("Copy it now, because it is not shown again.")),
      h("pre", {}, secret),
    ),
});

/** @param {Webhook} webhook */
function buttonsOf({ name }) {
  const own = `${path}/${encodeURIComponent(name)}`;
  return inRow(
    requestButton(t("Send a test"), { method: "POST", path: `${own}/test` }, () => ({
      title: name,
      confirm: t("Send a test"),
      success: t("The receiver has accepted the test."),
    })),
    requestButton(t("Delete"), { method: "DELETE", path: own }, () => ({
      ...destructive(),
      title: name,
      success: t("Deleted."),
    })),
  );
}

/** @returns {import("../../lib/table.js").Column<Webhook>[]} */
const columns = () => [
  {
    title: t("Name"),
    cell: (row) => [
      paragraph(text(row.name)),
      h("small", {}, text(`${row.format} · ${row.target}`)),
    ],
  },
  {
    title: t("Event filter"),
    cell: ({ events, api, scope }) => [
      paragraph(text(events.join(", "))),
      api && h("small", {}, text(placeOf({ api, scope }))),
    ],
    isMinor: true,
  },
  {
    title: t("State"),
    cell: ({ pending, failure }) => [
      badge(t("{count} waiting", { count: pending }), failure ? "bad" : "good"),
      failure && paragraph(text(failure)),
    ],
    isMinor: true,
  },
  actionsColumn(buttonsOf, "min(220px, 50vw)"),
];

/** @param {import("../../lib/page.js").Page} page */
export function showWebhooks(page) {
  const list = table({ label: "Webhooks", empty: t("No webhooks found."), columns: columns() });
  page.head("Webhooks", actionButton(t("New webhook"), { path }, adding, primary));
  fill(page.body, areaTabs("webhooks"), list.element);
  page.watch({ path }, ({ webhooks }) => list.show(webhooks));
}
