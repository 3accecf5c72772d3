// Creates and edits MCP servers and their versions.
import { actionButton, dialogButton } from "../../lib/action.js";
import { call, nullIfMissing } from "../../lib/api.js";
import { warningNotice } from "../../lib/blocks.js";
import { primary } from "../../lib/dom.js";
import { checkboxField, field } from "../../lib/form.js";
import { href } from "../../lib/page.js";
import { gate } from "../../lib/permissions.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";
import {
  formOf,
  format,
  loadServer,
  mcpPath,
  ownGroup,
  parse,
  readDefinition,
} from "./definition.js";
import { definitionFields } from "./fields.js";

/** @import { Base } from "./definition.js" */
/** @typedef {Partial<import("../../lib/text_action.js").TextEdit<Base>>} Overrides */

/**
 * @param {string} namespace
 * @param {string[]} fixed the members of the server that cannot be changed
 * @param {Overrides & {title: string, base: Base, notice?: HTMLElement | false}} edit
 * @returns {import("../../lib/action.js").Action}
 */
function serverAction(namespace, fixed, edit) {
  const { stored } = edit.base;
  const isEdit = fixed.includes("version");
  const action = textAction({
    namespace,
    confirm: isEdit ? t("Save") : t("Create"),
    label: t("Full definition"),
    format: "json",
    isStrict: true,
    parse: readDefinition,
    request(content, base, { latest = "false" }) {
      const definition = readDefinition(content);
      const name = fixed.find(
        (member) => definition.serverSpecification[member] !== stored[member],
      );
      if (name) throw new Error(t("The member {name} cannot be changed here.", { name }));
      return {
        method: stored ? "PUT" : "POST",
        path: mcpPath,
        form: { ...formOf(namespace, definition, base), latest },
      };
    },
    success: t("The MCP server was saved."),
    onDone() {
      const { name, version } = parse(action.editor.value).serverSpecification;
      if (!isEdit) location.assign(href("ai", { namespace, name, version }));
    },
    ...edit,
  });
  const offersLatest = stored && !(isEdit && stored.versionDetail?.is_latest);
  const latest =
    offersLatest &&
    field(checkboxField("latest", t("Make it the latest version"), String(!isEdit)));
  return { ...action, about: [edit.notice, definitionFields(action.editor, fixed, latest)] };
}

/**
 * @param {string} namespace
 * @param {string} name the current search, for users who can create only some servers
 */
export function createButton(namespace, name) {
  const protocol = "mcp-streamable";
  const content = format({
    serverSpecification: {
      name,
      version: "1.0.0",
      protocol,
      frontProtocol: protocol,
      enabled: true,
      remoteServerConfig: { exportPath: "/mcp" },
    },
    endpointSpecification: { type: "DIRECT", data: { transportProtocol: "http" } },
  });
  const title = t("New MCP server");
  return actionButton(
    title,
    { method: "POST", path: mcpPath, form: { namespaceId: namespace, mcpName: name } },
    () => serverAction(namespace, [], { title, base: { content: "" }, content }),
    primary,
  );
}

/** @param {Base} base */
function editVersion(base) {
  const { namespaceId, name, version } = base.stored;
  return serverAction(namespaceId, ["name", "version"], {
    title: t("Edit {name}", { name: `${name} ${version}` }),
    base,
    load: () => loadServer(namespaceId, name, version).catch(nullIfMissing),
  });
}

/** @param {Base} base the version to copy */
function addVersion(base) {
  const { namespaceId, name } = base.stored;
  const copy = parse(base.content);
  copy.serverSpecification.version = "";
  const { groupName, serviceName } = copy.endpointSpecification?.data ?? {};
  return serverAction(namespaceId, ["name"], {
    title: t("New version of {name}", { name }),
    base,
    content: format(copy),
    notice:
      groupName === ownGroup &&
      warningNotice(
        t("The endpoints of {name} are deleted together with that version.", { name: serviceName }),
      ),
    async perform(request, content) {
      const { version } = parse(content).serverSpecification;
      // The API would replace it.
      if (
        await call({ path: mcpPath, query: { namespaceId, mcpName: name, version } }).catch(
          nullIfMissing,
        )
      )
        throw new Error(t("Version {version} already exists.", { version }));
      return call(request);
    },
  });
}

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {{namespace: string, name: string}} server
 */
export function editButtons(page, { namespace, name }) {
  /** @type {(label: string, make: typeof editVersion) => HTMLElement} */
  const opener = (label, make) => {
    const load = () => loadServer(namespace, name, page.param("version")).then(make);
    return gate(dialogButton(label, load), {
      method: "PUT",
      path: mcpPath,
      form: { namespaceId: namespace, mcpName: name },
    });
  };
  return [opener(t("Edit"), editVersion), opener(t("New version"), addVersion)];
}
