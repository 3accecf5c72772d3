// Composes the resource of a permission from choices. It can also be typed.
import { call } from "../../lib/api.js";
import { stack } from "../../lib/blocks.js";
import { debounce, fill, h, optionElements } from "../../lib/dom.js";
import { field, valuesOf } from "../../lib/form.js";
import { loadSpaces, spaceOptions } from "../../lib/spaces.js";
import { t } from "../../lib/words.js";

/** @typedef {[value: string, label: string][]} Options */

/** @returns {Options} */
const namespacedKinds = () => [
  ["*", t("Everything in a namespace")],
  ["config", t("Configs")],
  ["naming", t("Services")],
  ["ai", t("MCP servers, agents, prompts and skills")],
  ["lock", t("Locks over HTTP")],
];

/** @returns {Options} */
const fixedResources = () => [
  ["nacos/metrics", t("Metrics and the overview")],
  ["nacos/admin", t("Server operations and connections")],
  ["muster/cluster", t("Cluster members")],
  ["nacos/prometheus", t("Prometheus service discovery")],
  ["grpc/lock", t("Locks over gRPC")],
  ["naming/switches", t("Naming switches")],
  ["/v3/admin/cs/capacity", t("Config quotas")],
  ["/v3/admin/cs/ops", t("Config maintenance")],
  ["consul/kv", t("Consul KV in this console")],
  ["consul/sessions", t("Consul sessions in this console")],
  ["consul/health", t("Consul nodes and health checks in this console")],
  ["consul/catalog", t("Deregistering Consul nodes in this console")],
  ["consul/acl", t("Consul tokens, roles and policies in this console")],
];

/** @param {string} kind */
const isNamespaced = (kind) => new Map(namespacedKinds()).has(kind);
/** @param {string} kind */
const hasGroups = (kind) => kind !== "ai" && kind !== "lock";

/** @param {Record<string, string>} chosen */
function resourceOf({ kind, namespace, group, entry }) {
  if (!isNamespaced(kind)) return kind;
  const last = `${kind}/${entry.trim() || "*"}`;
  return `${namespace}:${(hasGroups(kind) && group.trim()) || "*"}:${last === "*/*" ? "*" : last}`;
}

/**
 * Finds existing names to suggest. They can be typed if this fails.
 * @param {Record<string, string>} chosen
 * @returns {Promise<{rows: Record<string, string>[], isComplete: boolean}>}
 */
async function matching({ kind, namespace: namespaceId, group, entry }) {
  const lists = {
    config: { path: "cs/config", query: { groupName: `${group}*`, dataId: `${entry}*` } },
    naming: { path: "ns/service", query: { groupNameParam: group, serviceNameParam: entry } },
    ai: { path: "ai/mcp", query: { mcpName: entry } },
  };
  const pages = Object.entries(lists)
    .filter(([type]) => namespaceId !== "*" && [type, "*"].includes(kind))
    .map(([, { path, query }]) =>
      call({
        path: `/nacos/v3/console/${path}/list`,
        query: { ...query, namespaceId, search: "blur", pageNo: 1, pageSize: 50 },
      }).catch(() => null),
    );
  const results = await Promise.all(pages);
  return {
    rows: results.flatMap((page) => page?.pageItems ?? []),
    isComplete: results.length > 0 && results.every(Boolean),
  };
}

/** @param {Element} element */
const controlOf = (element) => /** @type {HTMLInputElement} */ (element.querySelector("[name]"));

/** @type {(name: string, label: string) => {element: HTMLElement, offer: (names: string[]) => void}} */
function patternField(name, label) {
  const list = h("datalist", { id: `suggested-${name}` });
  const element = field({
    name,
    label,
    attributes: { list: list.id, placeholder: "*", autocapitalize: "none" },
  });
  element.append(list);
  return {
    element,
    offer: (names) =>
      fill(
        list,
        [...new Set(names)].map((value) => value && h("option", { value })),
      ),
  };
}

/** The result is in the field `resource`. */
export function resourcePicker() {
  const kind = field({
    name: "kind",
    label: t("Applies to"),
    options: [...namespacedKinds(), ...fixedResources(), ["", t("A resource that I type")]],
  });
  const space = field({
    name: "namespace",
    label: t("Namespace"),
    options: [["public", "public"]],
  });
  const [group, entry] = [patternField("group", t("Group")), patternField("entry", t("Name"))];
  const scope = h("div", { class: "filters" }, space, group.element, entry.element);
  const choices = stack(kind, scope);
  const resource = field({
    name: "resource",
    label: t("Resource"),
    value: resourceOf(valuesOf(choices)),
    required: true,
    hint: t("The form is namespace:group:type/name, and * matches any text."),
    attributes: { autocapitalize: "none" },
  });
  const unmatched = h(
    "p",
    { class: "notice warn", role: "status", hidden: true },
    t("No config or service matches this yet. Check the spelling."),
  );
  let searches = 0;
  const suggest = debounce(200, async () => {
    const number = ++searches;
    const chosen = valuesOf(choices);
    const { rows, isComplete } = await matching(chosen);
    if (number !== searches) return;
    const isLiteral = hasGroups(chosen.kind) && /^[^*]+$/.test(chosen.group + chosen.entry);
    unmatched.hidden = !isComplete || !isLiteral || rows.some((row) => row.groupName);
    group.offer(rows.map((row) => row.groupName));
    entry.offer(rows.map((row) => row.dataId ?? row.name));
  });
  scope.addEventListener("focusin", suggest);
  choices.addEventListener("input", () => {
    const chosen = valuesOf(choices);
    scope.hidden = !isNamespaced(chosen.kind);
    group.element.hidden = !hasGroups(chosen.kind);
    if (chosen.kind) controlOf(resource).value = resourceOf(chosen);
    suggest();
  });
  resource.addEventListener("input", () => {
    controlOf(kind).value = "";
    scope.hidden = true;
    suggest();
  });
  loadSpaces().then(() => {
    const options = [...spaceOptions("public"), ["*", t("All namespaces")]];
    fill(controlOf(space), optionElements(options)).value = "public";
  });
  return [choices, resource, unmatched];
}
