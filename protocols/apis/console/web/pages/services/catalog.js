// Consul services whose instances Nacos does not list, such as those without a
// port.
import { inform } from "../../lib/action.js";
import { dimmed, inlineRow } from "../../lib/blocks.js";
import { consulTokenBar, lacksToken, tagBadges } from "../../lib/consul.js";
import { anchor, button, fill, h, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { entryView, severities, statusBadge } from "./checks.js";
import { metadataCard } from "./metadata.js";
import { healthBadges, keyInNacos, trail } from "./parts.js";
import { watchUnshared } from "./unshared.js";

/** @import { Page } from "../../lib/page.js" */
/** @import { Entry } from "./checks.js" */
/** @import { Unshared } from "./unshared.js" */

const tokenBar = () =>
  consulTokenBar(t("Without a Consul token, services that only Consul lists can be missing."));

/** @param {Unshared} service */
const healthOf = ({ Total: ipCount, Critical, Warning: warningCount }) =>
  inlineRow(healthBadges({ ipCount, availableCount: ipCount - Critical, warningCount }));

/**
 * Lists them, the failing ones first. It takes no room if there are none.
 * @param {Page} page
 */
export function unsharedSection(page) {
  const label = t("Only in the Consul catalog");
  /** @type {LongTable<Unshared>} */
  const list = new LongTable(page, {
    label,
    empty: "",
    columns: [
      {
        title: label,
        cell: ({ Name: name }) => anchor(href("services/catalog", { name }), text(name)),
      },
      { title: t("Healthy"), cell: healthOf, width: "50%" },
    ],
  });
  list.element.classList.add("unshared");
  const element = h("div", { class: "stack", hidden: true });
  const bar = lacksToken() && tokenBar();
  const note = h("p", { class: "notice" });
  /** @type {Unshared[]} */
  let services = [];
  /** @type {((service: Unshared) => boolean) | null} */
  let isWanted = null;
  function draw() {
    const rows = isWanted ? services.filter(isWanted) : [];
    list.show(rows.sort((a, b) => b.Critical - a.Critical || b.Warning - a.Warning));
    if (rows.length === 0) list.element.remove();
    else if (!list.element.parentNode) element.append(list.element);
    note.hidden = !note.textContent;
    if (bar) bar.hidden = !note.hidden;
    element.hidden = !isWanted || (rows.length === 0 && note.hidden && !bar);
  }
  watchUnshared(page, (found, refusal) => {
    services = found;
    const denied = t(
      "To see services that only Consul lists, your account needs read permission on consul/health.",
    );
    fill(note, refusal && (refusal.status === 403 ? denied : `${label}: ${refusal.message}`));
    draw();
  });
  return {
    element: fill(element, bar, note),
    /** @type {(namespace: string, filter: (service: Unshared) => boolean) => void} */
    select(namespace, filter) {
      isWanted = namespace === "public" ? filter : null;
      draw();
    },
  };
}

/** @param {Entry} entry */
const statusOf = ({ Checks }) =>
  severities.find((status) => Checks.some((check) => check.Status === status)) ?? "passing";

/** @returns {import("../../lib/table.js").Column<Entry>[]} */
const instanceColumns = () => [
  { title: "ID", cell: ({ Service }) => Service.ID },
  { title: t("State"), cell: (entry) => statusBadge(statusOf(entry)), width: "92px" },
  { title: t("Node"), cell: ({ Node }) => Node.Node, isMinor: true },
  {
    title: t("Address"),
    cell: ({ Node, Service }) => Service.Address || Node.Address,
    isMinor: true,
  },
  { title: t("Port"), cell: ({ Service }) => Service.Port || "–", width: "80px", isMinor: true },
  { title: t("Tags"), cell: ({ Service }) => tagBadges(Service.Tags), isMinor: true },
  actionsColumn(
    (entry) =>
      button(t("Checks"), () =>
        inform(entry.Service.ID, entryView(entry), metadataCard(entry.Service.Meta ?? {})),
      ),
    "110px",
  ),
];

/**
 * One service, as Consul's clients receive it.
 * @param {Page} page
 */
export function showCatalogService(page) {
  const name = page.param("name");
  const list = new LongTable(page, {
    label: t("Instances"),
    empty: t("No instances found."),
    columns: instanceColumns(),
  });
  const about = t(
    "Consul lists these instances. Nacos clients do not receive those without a port, sidecars and gateways, or any if consul.share-services is false.",
  );
  const rank = (/** @type {Entry} */ entry) => severities.indexOf(statusOf(entry));
  page.head(text(name));
  fill(page.body, trail(keyInNacos(name), false), tokenBar(), dimmed(about), list.element);
  page.watch(
    { path: `/v1/health/service/${encodeURIComponent(name)}` },
    (/** @type {Entry[]} */ entries) => {
      list.element.hidden = false;
      list.show(entries.sort((a, b) => rank(a) - rank(b)));
    },
    { onRefusal: () => void (list.element.hidden = true) },
  );
}
