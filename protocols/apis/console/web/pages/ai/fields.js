// Fields for the common members of an MCP server. They edit the text of its
// definition, so the diff and the merge cover them, and other members stay.
import { button, h } from "../../lib/dom.js";
import { duplicateKey } from "../../lib/duplicates.js";
import { field } from "../../lib/form.js";
import { t } from "../../lib/words.js";
import { commandPath, joinArguments, splitArguments } from "./command.js";
import { format, isLocal, parse } from "./definition.js";

/** @import { Definition } from "./definition.js" */
/**
 * `name` is the path of the member. Without a dot, it is below `commandPath`.
 * @typedef {import("../../lib/form.js").Field & {isShown?: (definition: Definition) => boolean}} Member
 */

const [server, endpoint] = ["serverSpecification", "endpointSpecification"];
const protocols = ["mcp-streamable", "mcp-sse", "stdio", "http", "dubbo"];

/** @param {Definition} definition */
const hasCommand = (definition) => isLocal(definition.serverSpecification);
/** @param {Definition} definition */
const isRemote = (definition) => !hasCommand(definition);
/** @type {(type: string) => (definition: Definition) => boolean} */
const hasEndpoint = (type) => (definition) =>
  isRemote(definition) && definition.endpointSpecification?.type === type;

/** @type {(type: string, name: string, label: string) => Member} */
const endpointMember = (type, name, label) => ({
  name: `${endpoint}.data.${name}`,
  label,
  required: true,
  isShown: hasEndpoint(type),
});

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
  endpointMember("DIRECT", "address", t("Address")),
  endpointMember("DIRECT", "port", t("Port")),
  {
    name: `${endpoint}.data.groupName`,
    label: t("Group"),
    attributes: { placeholder: "DEFAULT_GROUP" },
    isShown: hasEndpoint("REF"),
  },
  endpointMember("REF", "serviceName", t("Service")),
  { name: `${server}.remoteServerConfig.exportPath`, label: t("Path"), isShown: isRemote },
  { name: "command", label: t("Command"), attributes: { placeholder: "npx" }, isShown: hasCommand },
  {
    name: "args",
    label: t("Arguments"),
    attributes: { placeholder: '-y package "two words"' },
    isShown: hasCommand,
  },
];

/** @type {(definition: Definition, name: string) => string[]} */
const pathOf = (definition, name) =>
  name.includes(".") ? name.split(".") : [...commandPath(definition.serverSpecification), name];

/** @type {(root: any, path: string[], value: unknown) => any} */
const withMember = (root, [name, ...rest], value) =>
  name !== undefined ? { ...root, [name]: withMember(root?.[name], rest, value) } : value;

/** @type {(definition: Definition, path: string, value: string) => Definition} */
function withField(definition, path, value) {
  const { serverSpecification: spec, endpointSpecification: target } = definition;
  // Gateways translate the other protocols, which keep their front protocol.
  if (path === `${server}.protocol` && spec?.frontProtocol && /^mcp-|^stdio/.test(value))
    spec.frontProtocol = value;
  if (path === `${endpoint}.type` && target?.data)
    target.data = { transportProtocol: target.data.transportProtocol };
  const local = spec?.localServerConfig;
  const [first, second] = Object.entries(local?.mcpServers ?? {});
  if (path === `${server}.name` && first && !second && first[0] === spec.name)
    local.mcpServers = { [value]: first[1] };
  return withMember(
    definition,
    pathOf(definition, path),
    path === "args" ? splitArguments(value) : value,
  );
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
      // A field would rewrite the text with only one value of a repeated key.
      if (!duplicateKey("json", editor.value)) definition = parse(editor.value);
    } catch {
      // The fields are disabled until the text is valid again.
    }
    addTool.disabled = !definition;
    for (const { name, isShown, isFixed, element, control } of inputs) {
      if (definition) {
        element.hidden = isShown?.(definition) === false;
        const value = pathOf(definition, name).reduce(
          (parent, member) => parent?.[member],
          definition,
        );
        const shown = Array.isArray(value)
          ? joinArguments(value)
          : typeof value === "object"
            ? ""
            : String(value ?? "");
        const typed =
          name === "args" ? joinArguments(splitArguments(control.value)) : control.value;
        if (typed !== shown) control.value = shown;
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
