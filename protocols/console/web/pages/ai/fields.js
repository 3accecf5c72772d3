// Fields for the common members of an MCP server. They edit the text of its
// definition, so the diff and the merge cover them, and other members stay.
import { button, h } from "../../lib/dom.js";
import { field } from "../../lib/form.js";
import { t } from "../../lib/words.js";
import { format, isLocal, parse } from "./definition.js";

/** @typedef {import("./definition.js").Definition} Definition */
/**
 * `name` is the path of the member.
 * @typedef {import("../../lib/form.js").Field & {isShown?: (definition: Definition) => boolean}} Member
 */

const [server, endpoint] = ["serverSpecification", "endpointSpecification"];
const protocols = ["mcp-streamable", "mcp-sse", "stdio", "http", "dubbo"];

/** @param {Definition} definition */
const isRemote = (definition) => !isLocal(definition.serverSpecification);
/** @type {(type: string) => (definition: Definition) => boolean} */
const hasEndpoint = (type) => (definition) =>
  isRemote(definition) && definition.endpointSpecification?.type === type;

/** @returns {Member[]} */
const members = () => [
  { name: `${server}.name`, label: t("Name"), required: true },
  { name: `${server}.version`, label: t("Version"), required: true },
  { name: `${server}.description`, label: t("Description") },
  {
    name: `${server}.protocol`,
    label: t("Protocol"),
    options: protocols.map((name) => [name, name]),
  },
  {
    name: `${endpoint}.type`,
    label: t("Endpoints"),
    options: [
      ["DIRECT", t("Fixed address")],
      ["REF", t("From a service")],
      ["", t("From SDKs")],
    ],
    isShown: isRemote,
  },
  {
    name: `${endpoint}.data.address`,
    label: t("Address"),
    required: true,
    isShown: hasEndpoint("DIRECT"),
  },
  {
    name: `${endpoint}.data.port`,
    label: t("Port"),
    required: true,
    isShown: hasEndpoint("DIRECT"),
  },
  {
    name: `${endpoint}.data.groupName`,
    label: t("Group"),
    attributes: { placeholder: "DEFAULT_GROUP" },
    isShown: hasEndpoint("REF"),
  },
  {
    name: `${endpoint}.data.serviceName`,
    label: t("Service"),
    required: true,
    isShown: hasEndpoint("REF"),
  },
  { name: `${server}.remoteServerConfig.exportPath`, label: t("Path"), isShown: isRemote },
];

/** @type {(root: any, path: string[], value: unknown) => any} */
const withMember = (root, [name, ...rest], value) =>
  name ? { ...root, [name]: withMember(root?.[name], rest, value) } : value;

/** @type {(definition: Definition, path: string, value: string) => Definition} */
function withField(definition, path, value) {
  const { serverSpecification: spec, endpointSpecification: target } = definition;
  // Gateways translate the other protocols, which keep their front protocol.
  if (path === `${server}.protocol` && spec?.frontProtocol && /^mcp-|^stdio/.test(value))
    spec.frontProtocol = value;
  if (path === `${endpoint}.type` && target?.data)
    target.data = { transportProtocol: target.data.transportProtocol };
  return withMember(definition, path.split("."), value);
}

/**
 * @param {import("../../lib/editor.js").Editor} editor
 * @param {string[]} fixed the members of the server that cannot be changed
 * @param {import("../../lib/dom.js").Child} more is placed beside the button
 */
export function definitionFields(editor, fixed, more) {
  /** @param {Definition} definition */
  const write = (definition) => {
    editor.value = format(definition);
    editor.dispatchEvent(new Event("input", { bubbles: true }));
  };
  const inputs = members().map((member) => {
    const element = field(member);
    const control = /** @type {HTMLInputElement} */ (element.querySelector("[name]"));
    control.addEventListener("input", () =>
      write(withField(parse(editor.value), member.name, control.value)),
    );
    return {
      ...member,
      element,
      control,
      isFixed: fixed.some((name) => member.name === `${server}.${name}`),
    };
  });
  const addTool = button(t("Add a tool"), () => {
    const definition = parse(editor.value);
    const blank = { name: "", description: "", inputSchema: { type: "object", properties: {} } };
    write(
      withMember(
        definition,
        ["toolSpecification", "tools"],
        [definition.toolSpecification?.tools ?? [], blank].flat(),
      ),
    );
    editor.goTo(editor.value.slice(0, editor.value.lastIndexOf('"name": ""')).split("\n").length);
  });
  function follow() {
    let definition;
    try {
      definition = parse(editor.value);
    } catch {
      // The fields are disabled until the text is valid again.
    }
    addTool.disabled = !definition;
    for (const { name, isShown, isFixed, element, control } of inputs) {
      if (definition) {
        element.hidden = isShown?.(definition) === false;
        const value = name.split(".").reduce((parent, member) => parent?.[member], definition);
        const shown = typeof value === "object" ? "" : String(value ?? "");
        if (control.value !== shown) control.value = shown;
      }
      control.disabled = !definition || isFixed || Boolean(element.hidden);
    }
  }
  editor.addEventListener("input", follow);
  follow();
  inputs[fixed.length].control.autofocus = true;
  const elements = inputs.map(({ element }) => element);
  return [
    h("div", { class: "filters" }, elements.slice(0, 4), more),
    h("div", { class: "filters" }, elements.slice(4), addTool),
  ];
}
