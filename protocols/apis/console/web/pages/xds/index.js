// The xDS clients of all nodes, and the rules that are not in force.
import { dimmed, paragraph, scrollBox, warningNotice } from "../../lib/blocks.js";
import { copyable, musterctlLine } from "../../lib/commands.js";
import { badge, card, facts, fill, h, whenChanged } from "../../lib/dom.js";
import { filters, searchField } from "../../lib/form.js";
import { signalSequence } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { table } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { clientTable, isRejecting, rowsOf } from "./clients.js";

/** @typedef {{source: string, message: string}} Problem */

/**
 * @typedef {object} Status
 * @property {boolean} ready
 * @property {number} services
 * @property {Problem[]} problems the first of `problemCount`
 * @property {number} problemCount
 * @property {import("./clients.js").NodeReport[]} nodes
 * @property {string[]} silentNodes
 */

const path = "/muster/v1/xds/status";
const defaultPort = 15010;

/** @param {Status} status */
const clientCountOf = ({ nodes }) => nodes.reduce((sum, node) => sum + node.clientCount, 0);

/**
 * A node lists its rejecting clients first, so their number is exact unless
 * they fill a list that was truncated.
 * @param {Status} status
 */
function rejectingOf({ nodes }) {
  const listed = nodes.flatMap((node) => node.clients).filter(isRejecting).length;
  const mayBeMore = nodes.some(
    (node) => node.clientCount > node.clients.length && node.clients.every(isRejecting),
  );
  return h("strong", { class: listed > 0 && "rejecting" }, count(listed), mayBeMore && "+");
}

/**
 * @param {Status} status
 * @param {boolean} isFiltered
 */
function summaryOf(status, isFiltered) {
  const number = (/** @type {number} */ value) => h("strong", {}, count(value));
  return facts([
    [t("This node"), status.ready ? badge(t("Ready"), "good") : badge(t("Not ready"), "warn")],
    [t("Services"), number(status.services)],
    [isFiltered ? t("Matching clients") : t("Clients"), number(clientCountOf(status))],
    [isFiltered ? t("Matching clients rejecting") : t("Clients rejecting"), rejectingOf(status)],
    [t("Problems"), number(status.problemCount)],
  ]);
}

/** @param {Status} status */
const warningsOf = ({ ready, silentNodes }) => [
  ...(ready ? [] : [t("This node has not loaded its services and rules yet.")]),
  ...silentNodes.map((node) => t("{node} did not respond. Its clients are not shown.", { node })),
];

/** Stays hidden while there are no problems. */
function problemCard() {
  const label = t("Rules and metadata that are not in force");
  /** @type {import("../../lib/table.js").Column<Problem>[]} */
  const columns = [
    { title: t("Source"), width: "30%", cell: (row) => row.source },
    { title: t("Problem"), cell: (row) => row.message },
  ];
  const list = table({ label, empty: "", columns });
  const limit = dimmed();
  // A long list scrolls, so that it does not push the clients out of sight.
  const element = card(label, scrollBox("problems", label, list.element), limit);
  element.hidden = true;
  return {
    element,
    /** @param {Status} status */
    show({ problems, problemCount: total }) {
      const shown = problems.length;
      list.show(problems);
      fill(limit, t("Showing {shown} of {total} problems.", { shown, total }));
      limit.hidden = shown >= total;
      element.hidden = total === 0;
    },
  };
}

/**
 * @param {string} name
 * @param {"envoy" | "grpc"} client
 * @param {string} file
 */
function bootstrapCommand(name, client, file) {
  const words = [
    ...["xds", "bootstrap", client],
    ...(session.xdsPort === defaultPort ? [] : ["--xds-port", String(session.xdsPort)]),
    ...(session.isTls ? ["--ca", "ca.crt"] : []),
  ];
  const line = `${musterctlLine({ path }, { words })} > ${file}`;
  return copyable(line, t("Copy the {tool} command", { tool: name }), client).row;
}

const connectCard = () =>
  card(
    t("No xDS clients are connected"),
    h(
      "div",
      { class: "commands" },
      paragraph(t("For Envoy, create a bootstrap file and run envoy -c envoy.json:")),
      bootstrapCommand("Envoy", "envoy", "envoy.json"),
    ),
    h(
      "div",
      { class: "commands" },
      paragraph(t("For gRPC, create a bootstrap file and set GRPC_XDS_BOOTSTRAP to its path:")),
      bootstrapCommand("gRPC", "grpc", "xds.json"),
    ),
    session.asksWho && dimmed(t("With core.auth.enabled, add --user and the client's account.")),
  );

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const warnings = h("div", { class: "stack tight", role: "status" });
  const summary = h("div", { class: "card holdings", hidden: true });
  const problems = problemCard();
  const clients = clientTable();
  const limit = h("p", { class: "notice", hidden: true });
  const connect = connectCard();
  connect.hidden = true;
  const showWarnings = whenChanged((/** @type {string[]} */ lines) =>
    fill(warnings, lines.map(warningNotice)),
  );

  /**
   * @param {Status} status
   * @param {boolean} isFiltered
   */
  function draw(status, isFiltered) {
    showWarnings(warningsOf(status));
    fill(summary, summaryOf(status, isFiltered)).hidden = false;
    problems.show(status);
    const rows = rowsOf(status.nodes);
    const total = clientCountOf(status);
    clients.show(rows);
    fill(
      limit,
      t("Showing {shown} of {total} clients. Filter by client ID to find the others.", {
        shown: rows.length,
        total,
      }),
    ).hidden = rows.length >= total;
    // A node that did not respond may have clients.
    const hasNone = total === 0 && !isFiltered && status.silentNodes.length === 0;
    connect.hidden = !hasNone;
    clients.element.hidden = hasNone;
  }

  const nextSignal = signalSequence();
  const search = searchField("id", t("Client ID"), t("Part of the ID"));
  const form = filters(page, [search], (entered) => {
    const id = entered.id.trim();
    const signal = nextSignal();
    page.watch({ path, query: { id: id || null } }, (status) => draw(status, id !== ""), {
      signal,
    });
  });
  page.head(t("xDS clients"));
  page.body.classList.add("xds");
  fill(page.body, warnings, summary, problems.element, form, limit, clients.element, connect);
}
