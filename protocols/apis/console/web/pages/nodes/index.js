// The nodes of Consul's catalog: the list, or one node.
import { destructive, requestButton } from "../../lib/action.js";
import { dimmed, inlineRow, paragraph, stack, warningNotice } from "../../lib/blocks.js";
import { consulTokenBar, lacksToken, tagBadges } from "../../lib/consul.js";
import { anchor, badge, card, facts, fill, h, text } from "../../lib/dom.js";
import { checkboxField, filters, searchField } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { t, useWords } from "../../lib/words.js";
import { checkView, severities, statusBadge } from "../services/checks.js";
import { metadataCard } from "../services/metadata.js";
import { hrefOf, keyInNacos } from "../services/parts.js";

/**
 * @typedef {import("../../lib/page.js").Page} Page
 * @typedef {import("../services/checks.js").Check} Check
 * @typedef {{ID: string, Node: string, Address: string, Meta: Record<string, string> | null,
 *   TaggedAddresses: Record<string, string> | null}} Host
 * @typedef {{ID: string, Service: string, Address: string, Port: number, Kind?: string, Tags: string[] | null}} Service
 * @typedef {{name: string, address: string, critical: number, warning: number}} Row
 */

const checksMax = 50;

const tokenBar = () =>
  consulTokenBar(t("Consul ACLs hide the nodes that anonymous users cannot read."));

/**
 * @param {string} name
 * @param {string} label
 */
function deregisterButton(name, label) {
  /** @type {import("../../lib/api.js").Call} */
  const request = {
    method: "PUT",
    path: "/v1/catalog/deregister",
    body: JSON.stringify({ Node: name }),
  };
  const acl = { Resource: "node", Segment: name, Access: "write" };
  const about = [
    t("Its Consul services and checks are removed, and its sessions end."),
    t(
      "The node is listed again if it is a running Muster member, or if Nacos instances have its address.",
    ),
  ];
  return requestButton(label, { ...request, acl }, () => ({
    title: t("Deregister node {name}", { name }),
    ...destructive(t("Deregister")),
    about: about.map((said) => paragraph(said)),
    success: t("The node was deregistered."),
    onDone: () => location.hash.startsWith(href("nodes/one")) && location.assign(href("nodes")),
  }));
}

/** @param {Pick<Row, "critical" | "warning">} failing */
const healthOf = ({ critical, warning }) =>
  inlineRow(
    critical > 0 && badge(t("{count} critical", { count: critical }), "bad"),
    warning > 0 && badge(t("{count} warning", { count: warning }), "warn"),
    critical + warning === 0 && badge(t("None failing"), "good"),
  );

/** @returns {import("../../lib/table.js").Column<Row>[]} */
const nodeColumns = () => [
  {
    title: t("Name"),
    cell: ({ name }) => anchor(href("nodes/one", { name }), text(name)),
    sortBy: (row) => row.name,
  },
  { title: t("Address"), cell: (row) => row.address, sortBy: (row) => row.address, isMinor: true },
  { title: t("Checks"), cell: healthOf, width: "190px" },
  {
    ...actionsColumn((row) => deregisterButton(row.name, t("Deregister")), "120px"),
    isMinor: true,
  },
];

/**
 * Returns the nodes with their failing checks, the worst first.
 * @param {Host[]} hosts
 * @param {Check[]} checks
 */
function rowsOf(hosts, checks) {
  const rows = new Map(
    hosts.map(({ Node: name, Address: address }) => [
      name.toLowerCase(),
      { name, address, critical: 0, warning: 0 },
    ]),
  );
  for (const check of checks) {
    const row = rows.get(check.Node.toLowerCase());
    if (row) row[check.Status === "warning" ? "warning" : "critical"]++;
  }
  return [...rows.values()].sort((a, b) => b.critical - a.critical || b.warning - a.warning);
}

/** @param {Page} page */
function showAll(page) {
  const empty = lacksToken()
    ? t("No nodes are visible without a Consul token.")
    : t("No nodes found.");
  const list = new LongTable(page, { label: t("Consul nodes"), empty, columns: nodeColumns() });
  // Passing checks are not requested, because there can be one per instance.
  const paths = ["/v1/catalog/nodes", "/v1/health/state/critical", "/v1/health/state/warning"];
  /** @type {any[]} */
  const data = paths.map(() => null);
  /** @type {(row: Row) => unknown} */
  let fits;
  function draw() {
    const [hosts, ...checks] = data;
    if (data.every(Boolean)) list.show(rowsOf(hosts, checks.flat()).filter(fits));
  }
  const fields = [
    searchField("search", t("Name or address")),
    checkboxField("failing", t("Only with failing checks")),
  ];
  const form = filters(page, fields, ({ search, failing }) => {
    fits = (row) =>
      `${row.name}\n${row.address}`.toLowerCase().includes(search.trim().toLowerCase()) &&
      (failing !== "true" || row.critical + row.warning > 0);
    draw();
  });
  page.head(t("Consul nodes"));
  fill(page.body, tokenBar(), form, list.element);
  paths.forEach((path, at) =>
    page.watch({ path }, (now) => ((data[at] = now), draw()), {
      onRefusal() {
        data[at] = null;
        list.show([]);
        // The same error is shown only once.
        return at > 0 && data[0] === null;
      },
    }),
  );
}

/**
 * Nacos does not list instances without a port, sidecars and gateways.
 * @param {Service} service
 */
function serviceLink({ Service: name, Port, Kind }) {
  const isShared = Port && !Kind && name !== "consul";
  const target = isShared
    ? hrefOf("service", keyInNacos(name))
    : href("services/catalog", { name });
  return anchor(target, text(name));
}

/** @returns {import("../../lib/table.js").Column<Service & {status: string}>[]} */
const serviceColumns = () => [
  { title: t("Name"), cell: serviceLink },
  { title: "ID", cell: (one) => one.ID, isMinor: true },
  { title: t("Address"), cell: (one) => `${one.Address}:${one.Port}` },
  { title: t("Tags"), cell: (one) => tagBadges(one.Tags), isMinor: true },
  { title: t("State"), cell: (one) => statusBadge(one.status), width: "92px" },
];

/**
 * A service is as unhealthy as the worst of its own and the node's checks.
 * @param {Host & {Services: Service[]}} host
 * @param {Check[]} checks the worst first
 */
function servicesOf(host, checks) {
  const failing = checks.filter((check) => check.Status !== "passing");
  return host.Services.map(({ ID, Service, Address, Port, Kind, Tags }) => ({
    ...{ ID, Service, Port, Kind, Tags, Address: Address || host.Address },
    status: failing.find((check) => [ID, ""].includes(check.ServiceID))?.Status ?? "passing",
  }));
}

/** @param {Check[]} checks the worst first */
const checksCard = (checks) =>
  card(
    t("Checks"),
    checks.slice(0, checksMax).map(checkView),
    checks.length === 0 && dimmed(t("This node has no health checks.")),
    checks.length > checksMax &&
      dimmed(
        t("Showing {shown} of {total} checks, the failing ones first.", {
          shown: checksMax,
          total: checks.length,
        }),
      ),
  );

/** @param {Page} page */
function showOne(page) {
  const name = page.param("name");
  const empty = t("This node has no services.");
  const list = new LongTable(page, { label: t("Services"), empty, columns: serviceColumns() });
  const services = h("div", { hidden: true }, card(t("Services"), list.element));
  const tools = h("span", { hidden: true }, deregisterButton(name, t("Deregister node")));
  const [about, rest] = [h("div"), stack()];
  /** @param {Host & {Services: Service[], Checks: Check[]}} host */
  function take(host) {
    const rank = (/** @type {Check} */ check) => severities.indexOf(check.Status);
    const checks = host.Checks.sort((a, b) => rank(a) - rank(b));
    const [health] = rowsOf(
      [host],
      checks.filter((check) => check.Status !== "passing"),
    );
    const all = facts([
      [t("Checks"), healthOf(health)],
      [t("Address"), host.Address],
      ...Object.entries(host.TaggedAddresses ?? {}),
      ["ID", host.ID || "–"],
    ]);
    tools.hidden = services.hidden = false;
    fill(about, h("div", { class: "card" }, all));
    list.show(servicesOf(host, checks));
    fill(rest, checksCard(checks), metadataCard(host.Meta ?? {}));
  }
  page.head(text(name), tools);
  const back = paragraph(anchor(href("nodes"), t("Consul nodes")));
  fill(page.body, back, tokenBar(), about, services, rest);
  page.watch({ path: `/v1/internal/ui/node/${encodeURIComponent(name)}` }, take, {
    onRefusal({ status }) {
      const gone = t(
        "This node does not exist, or your token does not have permission to read it.",
      );
      tools.hidden = services.hidden = true;
      fill(rest);
      fill(about, status === 404 && warningNotice(gone));
      return status === 404;
    },
  });
}

/** @param {Page} page */
export async function show(page) {
  await useWords("pages/services");
  if (!page.signal.aborted) (page.sub === "one" ? showOne : showAll)(page);
}
