// A version of an MCP server as one JSON text, with the four parts that the
// API takes.
import { call, messageOf, nullIfMissing, onTheWire, send, unwrap } from "../../lib/api.js";
import { duplicateKey } from "../../lib/duplicates.js";
import { may } from "../../lib/permissions.js";
import { t } from "../../lib/words.js";

/** @typedef {{serverSpecification: any, endpointSpecification?: any, toolSpecification?: any, resourceSpecification?: any}} Definition */
/** @typedef {{content: string, stored?: any}} Base `stored` is the server's response */

export const mcpPath = "/nacos/v3/console/ai/mcp";
export const ownGroup = "mcp-endpoints";
const parts = [
  "serverSpecification",
  "endpointSpecification",
  "toolSpecification",
  "resourceSpecification",
];
const derived = [
  "id",
  "allVersions",
  "backendEndpoints",
  "frontendEndpoints",
  "capabilities",
  "namespaceId",
  "resourceSpec",
  "toolSpec",
  "versionDetail",
];

/**
 * Keeps 64-bit integers exact, which schemas use as limits.
 * @param {string} content
 */
export const parse = (content) =>
  JSON.parse(content, (_, value, /** @type {any} */ context = undefined) =>
    context && typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER
      ? /** @type {any} */ (JSON).rawJSON(context.source)
      : value,
  );

/** @param {Definition} definition */
export const format = (definition) => `${JSON.stringify(definition, null, 2)}\n`;

/** @param {any} server */
export const isLocal = (server) => /^stdio$/i.test(server?.protocol);

/** @type {(namespaceId: string, server: any) => Record<string, string>} */
const ownService = (namespaceId, { name, version }) => ({
  namespaceId,
  groupName: ownGroup,
  serviceName: `${name}::${version}`,
});

/**
 * The registry stores every endpoint as a reference to a service. Only the
 * instances of that service show whether it stands for a fixed address.
 * @param {any} stored
 */
async function endpointOf(stored) {
  const data = stored.remoteServerConfig?.serviceRef;
  if (!data) return {};
  const own = ownService(stored.namespaceId, stored);
  const request = { path: "/nacos/v3/console/ns/instance/list", query: { ...own, pageSize: 2 } };
  const reference = { type: "REF", data };
  if (Object.keys(own).some((name) => own[name] !== data[name]) || !(await may(request)))
    return reference;
  const [first, second] = (await call(request).catch(nullIfMissing))?.pageItems ?? [];
  const { transportProtocol } = data;
  if (!first || first.ephemeral) return { data: { transportProtocol } };
  return second
    ? reference
    : { type: "DIRECT", data: { address: first.ip, port: String(first.port), transportProtocol } };
}

/**
 * @param {string} namespaceId
 * @param {string} mcpName
 * @param {string} version empty for the latest
 * @returns {Promise<Base>}
 */
export async function loadServer(namespaceId, mcpName, version) {
  const response = await send(
    "POST",
    "call",
    onTheWire({ path: mcpPath, query: { namespaceId, mcpName, version } }),
  );
  const body = await response.text();
  const stored = unwrap(response.status, body);
  const exact = parse(body).data;
  // The server reorders these members, which would look like an edit.
  const names = ["name", "version", ...Object.keys(exact).sort()].filter(
    (name) => !derived.includes(name),
  );
  const server = Object.fromEntries(names.map((name) => [name, exact[name]]));
  if (!isLocal(server)) delete server.remoteServerConfig?.serviceRef;
  const content = format({
    serverSpecification: server,
    endpointSpecification: isLocal(server) ? undefined : await endpointOf(stored),
    toolSpecification: exact.toolSpec,
    resourceSpecification: exact.resourceSpec,
  });
  return { content, stored };
}

/**
 * Rejects the mistakes that the server would accept.
 * @param {string} content
 * @returns {Definition}
 */
export function readDefinition(content) {
  let definition;
  try {
    definition = parse(content);
  } catch (error) {
    throw new Error(t("Syntax error: {cause}", { cause: messageOf(error) }));
  }
  const duplicate = duplicateKey("json", content);
  if (duplicate) throw new Error(duplicate.cause);
  if (
    !definition?.serverSpecification ||
    Object.keys(definition).some((name) => !parts.includes(name))
  )
    throw new Error(
      t("The definition must be an object with only these members: {names}", {
        names: parts.join(", "),
      }),
    );
  const tools = definition.toolSpecification?.tools;
  const names = Array.isArray(tools) ? tools.map((tool) => tool?.name) : [];
  const wrong = names.findIndex((name, at) => !name || names.indexOf(name) < at);
  if (wrong >= 0)
    throw new Error(t("Tool {number} needs a name that no other tool has.", { number: wrong + 1 }));
  return definition;
}

/**
 * The parameters that write a definition.
 * @param {string} namespaceId
 * @param {Definition} definition
 * @param {Base} base
 */
export function formOf(namespaceId, definition, { content, stored }) {
  const { serverSpecification: server, toolSpecification: tools } = definition;
  const isEdit = server.version === stored?.version;
  let endpoint = definition.endpointSpecification;
  // Registering an unchanged address again would reset its weight and metadata.
  const isKept =
    isEdit &&
    endpoint?.type === "DIRECT" &&
    JSON.stringify(endpoint) === JSON.stringify(parse(content).endpointSpecification);
  if (isKept || !endpoint?.type)
    endpoint = { type: "REF", data: { ...endpoint?.data, ...ownService(namespaceId, server) } };
  const versionDetail = {
    ...(isEdit && stored?.versionDetail),
    version: server.version,
    is_latest: undefined,
  };
  return {
    namespaceId,
    serverSpecification: JSON.stringify({ ...server, id: stored?.id ?? server.id, versionDetail }),
    endpointSpecification: isLocal(server) ? null : JSON.stringify(endpoint),
    toolSpecification: tools && JSON.stringify(tools),
    // Without this parameter, the server would keep resources that were removed.
    resourceSpecification: JSON.stringify(definition.resourceSpecification ?? {}),
    overrideExisting: true,
  };
}
