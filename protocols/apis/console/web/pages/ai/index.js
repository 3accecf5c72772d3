// The registries of MCP servers and A2A agents.
import { destructive, requestButton } from "../../lib/action.js";
import { inRow, paragraph, warningNotice } from "../../lib/blocks.js";
import { anchor, badge, card, facts, fill, h, text } from "../../lib/dom.js";
import { filters, searchField } from "../../lib/form.js";
import { breadcrumb, href, tabs } from "../../lib/page.js";
import { chosenSpace, spaceField, spaceTag } from "../../lib/spaces.js";
import { LongTable, actionsColumn, pagedRequest, table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { createButton, editButtons } from "./actions.js";
import { mcpPath } from "./definition.js";

/** @import { Page } from "../../lib/page.js" */
/** @typedef {{version: string, date: string, isLatest: boolean}} Version */

/**
 * What differs between the two registries.
 * @typedef {object} Kind
 * @property {string} route the console's
 * @property {string} path the API's
 * @property {string} parameter the query parameter that names an entry
 * @property {string} label
 * @property {string} abilities the title of its tools or skills
 * @property {string} typeTitle
 * @property {(entry: any) => unknown} typeOf
 * @property {(entry: any) => any[]} abilitiesOf
 * @property {(entry: any) => {address: string, role: string}[]} endpointsOf
 */

// Clients write these documents, so any member can be missing or have another type.
/** @param {unknown} value */
const objects = (value) => (Array.isArray(value) ? value.filter(Boolean) : []);
/** @param {unknown} value */
const plain = (value) =>
  value == null ? "" : typeof value === "string" ? value : JSON.stringify(value);

/** @returns {Kind} */
const servers = () => ({
  route: "ai",
  path: mcpPath,
  parameter: "mcpName",
  label: t("MCP servers"),
  abilities: t("Tools"),
  typeTitle: t("Protocol"),
  typeOf: (entry) => entry.protocol,
  abilitiesOf: (entry) => objects(entry.toolSpec?.tools),
  endpointsOf: (entry) =>
    [
      [entry.frontendEndpoints, t("Frontend")],
      [entry.backendEndpoints, t("Backend")],
    ].flatMap(([all, role]) =>
      objects(all).map(({ address, port, path }) => {
        const host = plain(address).includes(":") ? `[${address}]` : address;
        return { address: `${host}:${port}${plain(path)}`, role };
      }),
    ),
});

/** @returns {Kind} */
const agents = () => ({
  route: "ai/agents",
  path: "/nacos/v3/console/ai/a2a",
  parameter: "agentName",
  label: t("Agents"),
  abilities: t("Skills"),
  typeTitle: t("Registration type"),
  typeOf: (entry) => entry.registrationType,
  abilitiesOf: (entry) => objects(entry.skills),
  endpointsOf(entry) {
    const all = [
      { url: entry.url, transport: entry.preferredTransport },
      ...objects(entry.additionalInterfaces),
    ];
    const rows = all.map((one) => ({ address: plain(one.url), role: plain(one.transport) }));
    return [...new Map(rows.map((one) => [one.address + one.role, one])).values()].filter(
      (one) => one.address,
    );
  },
});

/**
 * @param {Page} page
 * @param {Kind} kind
 */
function showList(page, kind) {
  const first = chosenSpace(page);
  /** @type {import("../../lib/table.js").Column<any>[]} */
  const columns = [
    {
      title: t("Name"),
      cell: ({ name, namespace }) => anchor(href(kind.route, { namespace, name }), text(name)),
    },
    {
      title: t("Latest version"),
      cell: (row) => plain(row.latestPublishedVersion),
      width: "clamp(90px, 11vw, 140px)",
    },
    {
      title: kind.typeTitle,
      cell: (row) => plain(kind.typeOf(row)),
      width: "clamp(110px, 12vw, 160px)",
    },
    { title: t("Description"), cell: (row) => plain(row.description), width: "40%", isMinor: true },
  ];
  const list = new LongTable(page, {
    label: kind.label,
    empty: t("Nothing found. Applications register here with the Nacos AiService."),
    columns,
  });
  const fields = [spaceField(first), searchField("search", t("Name"))];
  const form = filters(page, fields, (entered) => {
    const query = {
      namespaceId: entered.namespace,
      search: "blur",
      [kind.parameter]: entered.search,
    };
    page.head(
      t("MCP and agents"),
      kind.route === "ai" && createButton(entered.namespace, entered.search.trim()),
    );
    list.load({
      request: pagedRequest(`${kind.path}/list`, query),
      read: (data) => ({
        total: data.totalCount,
        rows: objects(data.pageItems).map((row) => ({ ...row, namespace: query.namespaceId })),
      }),
    });
  });
  const sections = [servers(), agents()].map(({ label, route }) => ({
    label,
    href: href(route),
    isCurrent: route === kind.route,
  }));
  fill(page.body, tabs(t("MCP and agents"), sections), form, list.element);
}

/**
 * @param {Kind} kind
 * @param {{namespace: string, name: string}} entry
 * @param {string} version empty for all versions
 * @param {string} next the address to show afterward
 */
function deleteButton(kind, { namespace, name }, version, next) {
  const query = { namespaceId: namespace, [kind.parameter]: name, version: version || null };
  /** @type {import("../../lib/api.js").Call} */
  const request = { method: "DELETE", path: kind.path, query };
  return requestButton(version ? t("Delete") : t("Delete all versions"), request, () => ({
    title: `${version ? t("Delete") : t("Delete all versions")} · ${name} ${version}`,
    ...destructive(),
    namespace,
    about: paragraph(t("Clients will no longer find it in the registry.")),
    success: t("It was deleted from the registry."),
    onDone: () => location.replace(next),
  }));
}

/**
 * @param {Kind} kind
 * @param {{namespace: string, name: string}} entry
 */
function versionTable(kind, entry) {
  /** @type {import("../../lib/table.js").Column<Version & {isOnly: boolean}>[]} */
  const columns = [
    {
      title: t("Version"),
      cell: ({ version, isLatest }) =>
        inRow(
          anchor(href(kind.route, { ...entry, version }), text(version)),
          isLatest && badge(t("Latest version"), "good"),
        ),
    },
    { title: t("Registered"), cell: (row) => moment(row.date) },
    actionsColumn(
      ({ version, isOnly }) =>
        deleteButton(
          kind,
          entry,
          version,
          href(kind.route, isOnly ? { namespace: entry.namespace } : entry),
        ),
      "100px",
    ),
  ];
  const list = table({ label: t("Versions"), empty: "", columns });
  /** @param {unknown} all */
  const show = (all) =>
    list.show(
      objects(all)
        .reverse()
        .map((one, _, { length }) => ({
          version: plain(one.version),
          date: one.release_date ?? one.createdAt,
          isLatest: one.is_latest ?? one.latest,
          isOnly: length === 1,
        })),
    );
  return { element: card(t("Versions"), list.element), show };
}

/** @param {Kind} kind */
function detailTables(kind) {
  /** @type {import("../../lib/table.js").Column<any>[]} */
  const abilityColumns = [
    { title: t("Name"), cell: (row) => plain(row.name ?? row.id), width: "28%" },
    { title: t("Description"), cell: (row) => plain(row.description) },
    {
      title: kind.route === "ai" ? t("Parameters") : t("Tags"),
      cell: (row) =>
        [...Object.keys(row.inputSchema?.properties ?? {}), ...objects(row.tags)]
          .map(plain)
          .join(", "),
      width: "28%",
    },
  ];
  /** @type {import("../../lib/table.js").Column<{address: string, role: string}>[]} */
  const columns = [
    { title: t("Address"), cell: (row) => row.address },
    { title: t("Type"), cell: (row) => row.role, width: "28%" },
  ];
  const empty = t("This version has none.");
  return {
    abilities: table({
      label: kind.abilities,
      empty: t("This version has none."),
      columns: abilityColumns,
    }),
    endpoints: table({ label: t("Endpoints"), empty, columns }),
  };
}

/**
 * @param {Page} page
 * @param {Kind} kind
 */
function showEntry(page, kind) {
  const entry = { namespace: chosenSpace(page), name: page.param("name") };
  const named = { namespaceId: entry.namespace, [kind.parameter]: entry.name };
  const back = href(kind.route, { namespace: entry.namespace });
  const [summary, source] = [h("div", { class: "card stack" }), h("pre", { dir: "ltr" })];
  const { abilities, endpoints } = detailTables(kind);
  const versions = versionTable(kind, entry);
  const content = h(
    "div",
    { class: "stack", hidden: true },
    summary,
    card(kind.abilities, abilities.element),
    card(t("Endpoints"), endpoints.element),
    versions.element,
    h("details", { class: "card" }, h("summary", {}, t("Full definition")), source),
  );
  const trail = [anchor(back, kind.label), "›", spaceTag(entry.namespace)];
  page.head(
    text(entry.name),
    kind.route === "ai" && editButtons(page, entry),
    deleteButton(kind, entry, "", back),
  );
  fill(page.body, breadcrumb(trail), content);

  /** @param {any} found */
  function draw(found) {
    content.hidden = false;
    fill(
      summary,
      facts([
        [t("Version"), plain(found.version)],
        [kind.typeTitle, plain(kind.typeOf(found))],
      ]),
      found.enabled === false && warningNotice(t("This server is disabled.")),
      found.description && paragraph(text(plain(found.description))),
    );
    abilities.show(kind.abilitiesOf(found));
    endpoints.show(kind.endpointsOf(found));
    if (kind.route === "ai") versions.show(found.allVersions);
    fill(source, JSON.stringify(found, null, 2));
  }
  const query = { ...named, version: page.param("version") || null };
  page.watch({ path: kind.path, query }, draw, { onRefusal: () => void (content.hidden = true) });
  // The watch above reports the same errors.
  if (kind.route !== "ai")
    page.watch({ path: `${kind.path}/version/list`, query: named }, versions.show, {
      onRefusal: () => true,
    });
}

/** @param {Page} page */
export function show(page) {
  const kind = page.sub === "agents" ? agents() : servers();
  if (page.param("name")) showEntry(page, kind);
  else showList(page, kind);
}
