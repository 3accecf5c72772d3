// The reason for an instance's health: Nacos' last probe, or Consul's checks
// with their output.
import { dimmed, inlineRow, notice, stack } from "../../lib/blocks.js";
import { consulTokenBar } from "../../lib/consul.js";
import { anchor, badge, card, facts, fill, h, text } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { moment, t } from "../../lib/words.js";
import { api, placeOf } from "./parts.js";

/** @import { Child } from "../../lib/dom.js" */
/** @import { Instance } from "./parts.js" */
/** @typedef {{time: number, type: string, port: number, passed: boolean, cause: string, number: number}} Probe */
/** @typedef {{Name: string, CheckID: string, Status: string, Type: string, Interval: string, Notes: string, Output: string, Node: string, ServiceID: string}} Check */

/** Consul's statuses, the worst first. */
export const severities = ["critical", "warning", "passing"];

/** @param {Probe} probe */
function causeOf(probe) {
  const number = String(probe.number);
  /** @type {Record<string, string>} */
  const known = {
    refused: t("The connection was refused: nothing is listening on that port."),
    timeout: t("No response within 3 seconds."),
    unreachable: t("The address cannot be reached (system error {number}).", { number }),
    closed: t("The connection was closed before a response arrived."),
    "not-http": t("The response is not valid HTTP."),
    status: t("The response has the unexpected status {number}.", { number }),
    mysql: t("The login or query failed with MySQL error {number}.", { number }),
    replica: t("The database is read-only."),
    "unknown-name": t("The host name does not resolve."),
    "slow-look-up": t("Not probed: the host name lookup timed out."),
    "not-allowed": t("Not probed: the address is outside of naming.healthcheck.networks."),
    shortage: t("Not probed: the node is short of sockets or memory."),
  };
  return known[probe.cause] ?? probe.cause;
}

/**
 * @param {{checker: string, last: Probe | null, silentMembers: string[]}} said
 * @returns {Child}
 */
function probeView({ checker, last, silentMembers }) {
  if (checker === "NONE")
    return dimmed(t("This instance is not probed. Its health is set manually."));
  if (!last && silentMembers.length > 0)
    return dimmed(
      t("No result: {members} did not respond.", { members: silentMembers.join(", ") }),
    );
  if (!last)
    return dimmed(
      t(
        "No probe has completed yet. Health checks may be disabled, or this address may not be allowed.",
      ),
    );
  return [
    facts([
      [t("Last probe"), last.passed ? badge(t("Passing"), "good") : badge(t("Not passing"), "bad")],
      [t("Check type"), last.type],
      [t("Port"), String(last.port)],
      [t("Time"), moment(last.time)],
    ]),
    !last.passed && notice(causeOf(last), "bad"),
  ];
}

/** @param {string} status as Consul reports it */
export const statusBadge = (status) =>
  status === "passing"
    ? badge(t("Passing"), "good")
    : status === "warning"
      ? badge(t("Warning"), "warn")
      : badge(t("Critical"), "bad");

/** @param {Check} check */
export function checkView(check) {
  const status = statusBadge(check.Status);
  const how = h("bdi", { class: "dim" }, `${check.ServiceID} ${check.Type} ${check.Interval}`);
  return h(
    "div",
    { class: "stack tight" },
    inlineRow(status, h("h3", {}, text(check.Name || check.CheckID)), how),
    check.Notes && dimmed(text(check.Notes)),
    check.Output ? h("pre", { dir: "auto" }, check.Output) : dimmed(t("No output.")),
  );
}

/**
 * @typedef {object} Entry
 * @property {{Node: string, Address: string}} Node
 * @property {{ID: string, Address: string, Port: number, Tags: string[] | null, Meta: Record<string, string> | null}} Service
 * @property {Check[]} Checks
 */

/** @param {Entry} entry */
export const entryView = ({ Node: { Node: name }, Checks }) => [
  facts([[t("Node"), anchor(href("nodes/one", { name }), text(name))]]),
  ...(Checks.length > 0
    ? Checks.map(checkView)
    : [dimmed(t("This instance has no health checks."))]),
];

/**
 * Quotes a string for a Consul filter, in which a backslash cannot escape a
 * quote.
 * @param {string} word
 */
function literal(word) {
  const escaped = (/** @type {string} */ sign) =>
    `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `"${word.replace(/[\0-\x1f"\\/]/g, escaped)}"`;
}

/**
 * Selects one instance among thousands. Both parts of `node/id` may contain
 * slashes.
 * @param {string} id
 */
const filterFor = (id) =>
  [...id.matchAll(/\//g)]
    .map(({ index }) => [literal(id.slice(0, index)), literal(id.slice(index + 1))])
    .map(([node, service]) => `(Node.Node == ${node} and Service.ID == ${service})`)
    .join(" or ");

/** @param {Instance} instance */
function whyNoChecks({ kind, door }) {
  if (door === "bridge")
    return t(
      "This instance is not probed. A bridge copies it and its health from another registry.",
    );
  if (kind === "beats")
    return t("This instance is not probed. It is healthy as long as it sends heartbeats.");
  if (kind === "connection")
    return t("This instance is not probed. It stays registered as long as its SDK is connected.");
  if (kind === "synced")
    return t(
      "This instance is not probed. It is healthy while Kubernetes reports it as ready, and only Kubernetes can remove it.",
    );
  return (
    !session.consul &&
    t(
      "This instance has Consul health checks, but the console on this node does not show Consul data.",
    )
  );
}

/** @param {Instance} one */
function whyUnlisted(one) {
  if (!one.enabled) return t("Consul does not list an instance that was taken offline.");
  if (one.weight === 0) return t("Consul does not list an instance with weight 0.");
  return session.consul?.hasAcl
    ? t("To see its checks, enter a Consul token with read access to this service and its node.")
    : t("Consul does not list this instance.");
}

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./parts.js").Key} key
 * @param {Instance} one
 * @param {AbortSignal} signal ends the watch
 */
export function checksCard(page, key, one, signal) {
  const body = stack(dimmed(t("Loading…")));
  /** @param {import("../../lib/api.js").Refusal} why */
  const onRefusal = (why) => {
    const lacksRight = why.status === 403 && one.door === "consul";
    const needed = t("To see its checks, your account needs read permission on consul/health.");
    fill(body, dimmed(lacksRight ? needed : why.message));
    return true;
  };
  const reason = whyNoChecks(one);
  if (one.kind === "persistent") {
    const probe = { path: `${api}/instance/probe`, query: placeOf(key, one) };
    page.watch(probe, (said) => fill(body, probeView(said)), { signal, onRefusal });
  } else if (reason) {
    fill(body, dimmed(reason));
  } else {
    const path = `/v1/health/service/${encodeURIComponent(one.consulService ?? "")}`;
    /** @param {Entry[]} found */
    const onData = ([entry]) => fill(body, entry ? entryView(entry) : dimmed(whyUnlisted(one)));
    page.watch({ path, query: { filter: filterFor(one.clientId) } }, onData, { signal, onRefusal });
  }
  return card(t("Checks"), one.door === "consul" && consulTokenBar(), body);
}
