// The actions on services and instances.
import { actionButton, destructive, requestButton } from "../../lib/action.js";
import { call, nullIfMissing } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { primary } from "../../lib/dom.js";
import { textAction } from "../../lib/text_action.js";
import { t } from "../../lib/words.js";
import { editable, metadataEditor, readMetadata } from "./metadata.js";
import {
  addressOf,
  api,
  defaultGroup,
  hrefOf,
  instanceRequest,
  listHref,
  placeOf,
  serviceRequest,
  spanText,
} from "./parts.js";

/** @import { Action } from "../../lib/action.js" */
/** @import { Call } from "../../lib/api.js" */
/** @import { Field } from "../../lib/form.js" */
/** @import { Definition, Instance, Key } from "./parts.js" */

/** @param {Key} key */
export const scopeOf = (key) => ({
  namespace: key.namespaceId,
  where: `› ${key.groupName} › ${key.serviceName}`,
});

/**
 * For a value that cannot be merged. Returns a function that takes its current
 * state, and throws once for each change that someone else has made.
 * @param {string} label
 * @param {unknown} known
 */
export const overwriteGuard = (label, known) => (/** @type {unknown} */ current) => {
  if (current === known) return;
  known = current;
  throw new Error(
    t("{label}: someone else has changed this. Confirm again to replace their change.", { label }),
  );
};

/** @type {(name: string, label: string, value: number, max: number) => Field} */
const numberField = (name, label, value, max) => ({
  name,
  label,
  type: "number",
  value: String(value),
  required: true,
  attributes: { min: 0, max, step: "any" },
});

/**
 * @param {number} threshold
 * @returns {Field}
 */
const thresholdField = (threshold) => ({
  ...numberField("protectThreshold", t("Protect threshold"), threshold, 1),
  hint: t(
    "0 to 1. If the share of healthy instances is at or below this value, clients receive all instances.",
  ),
});

/** @type {(protectThreshold: string | number, metadata: string) => import("../../lib/api.js").Values} */
const definitionForm = (protectThreshold, metadata) => ({
  protectThreshold,
  metadata: JSON.stringify(readMetadata(metadata)),
});

/**
 * @param {Key} begun the current search, as a starting point for users who can
 *   create only some services
 */
export function createButton(begun) {
  /** @type {Call} */
  const target = { method: "POST", path: `${api}/service` };
  /** @param {import("../../lib/action.js").Entered} entered */
  const keyIn = (entered) => ({
    namespaceId: begun.namespaceId,
    groupName: entered.groupName.trim(),
    serviceName: entered.serviceName.trim(),
  });
  const groupName = begun.groupName || defaultGroup;
  /** @returns {Action} */
  const action = () => ({
    title: t("New service"),
    namespace: begun.namespaceId,
    confirm: t("Create"),
    fields: [
      { name: "serviceName", label: t("Name"), value: begun.serviceName, required: true },
      { name: "groupName", label: t("Group"), value: groupName, required: true },
      {
        name: "ephemeral",
        label: t("Instance type"),
        options: [
          ["true", t("Ephemeral")],
          ["false", t("Persistent")],
        ],
        hint: t("SDKs register ephemeral instances by default."),
      },
      thresholdField(0),
      { ...metadataEditor(), name: "metadata", type: "editor" },
    ],
    request: (entered) => ({
      ...target,
      form: {
        ...keyIn(entered),
        ephemeral: entered.ephemeral,
        ...definitionForm(entered.protectThreshold, entered.metadata),
      },
    }),
    success: t("The service was created."),
    onDone: (_, entered) => location.assign(hrefOf("service", keyIn(entered))),
  });
  const form = { ...begun, groupName, serviceName: begun.serviceName || "*" };
  return actionButton(t("New service"), { ...target, form }, action, primary);
}

/**
 * @param {Key} key
 * @param {() => Definition} current
 */
export function editServiceButton(key, current) {
  /** @type {Call} */
  const need = { method: "PUT", path: `${api}/service`, form: key };
  return actionButton(t("Edit service"), need, () => {
    const service = current();
    const guard = overwriteGuard(t("Protect threshold"), service.protectThreshold);
    const isEdited = (/** @type {string} */ threshold) =>
      Number(threshold) !== service.protectThreshold;
    return textAction({
      title: t("Edit {name}", { name: key.serviceName }),
      ...scopeOf(key),
      ...metadataEditor(),
      confirm: t("Save"),
      fields: [thresholdField(service.protectThreshold)],
      base: editable(service),
      load: () => call(serviceRequest(key)).then(editable, nullIfMissing),
      request(content, base, { protectThreshold }) {
        // An update resets what it does not send.
        const selector = base.selector.type === "none" ? null : JSON.stringify(base.selector);
        const threshold = isEdited(protectThreshold) ? protectThreshold : base.protectThreshold;
        return { ...need, form: { ...key, ...definitionForm(threshold, content), selector } };
      },
      perform(request, _, base, { protectThreshold }) {
        if (isEdited(protectThreshold)) guard(base.protectThreshold);
        return call(request);
      },
      success: t("The service was changed."),
    });
  });
}

/**
 * @param {Key} key
 * @param {boolean} [isInList]
 */
export function deleteServiceButton(key, isInList) {
  /** @type {Call} */
  const request = { method: "DELETE", path: `${api}/service`, query: key };
  return requestButton(isInList ? t("Delete") : t("Delete service"), request, () => ({
    title: t("Delete {name}", { name: key.serviceName }),
    ...scopeOf(key),
    ...destructive(),
    about: paragraph(
      t("Its protect threshold, metadata and health check settings are also deleted."),
    ),
    success: t("The service was deleted."),
    onDone: () => isInList || location.assign(listHref(key)),
  }));
}

/** @typedef {{weight?: string, enabled?: string, keepSeconds?: string, metadata?: string}} Changes */

/**
 * Sends only the changed fields, because every sent field overrides the
 * client's registration from then on.
 * @param {Key} key
 * @param {Instance} instance
 * @param {Changes} changes
 */
const patchRequest = (key, instance, changes) => ({
  ...patchNeed(key),
  form: { ...placeOf(key, instance), ...changes },
});

/**
 * @param {Key} key
 * @param {Instance} instance
 * @param {Changes} changes
 */
function patchCommand(key, instance, changes) {
  const given = [
    key.serviceName,
    key.groupName,
    key.namespaceId,
    instance.clusterName,
    instance.ip,
  ];
  // musterctl would parse these as options, or drop the brackets.
  if (given.some((word) => /^[-[]/.test(word))) return undefined;
  const words = ["instance", "set", key.serviceName, addressOf(instance)];
  words.push("-g", key.groupName, "-n", key.namespaceId, "--cluster", instance.clusterName);
  for (const [name, value] of Object.entries(changes))
    words.push(`--${name.replace("S", "-s")}`, value);
  return { words };
}

/**
 * @param {Key} key
 * @returns {Call}
 */
const patchNeed = (key) => ({ method: "PUT", path: `${api}/instance/partial`, form: key });

/**
 * Returns the overrides that turn the registered metadata into `wanted`. An
 * override cannot remove a key.
 * @param {Instance} one
 * @param {import("./parts.js").Metadata} wanted
 */
function overlayFor({ registeredMetadata: registered }, wanted) {
  const name = Object.keys(registered).find((each) => !Object.hasOwn(wanted, each));
  if (name !== undefined)
    throw new Error(
      t("{name} was set by the instance itself. You can override it, but not remove it.", { name }),
    );
  return Object.fromEntries(
    Object.entries(wanted).filter(([each, value]) => registered[each] !== value),
  );
}

/**
 * @param {Key} key
 * @param {() => Instance} current
 */
export const editInstanceButton = (key, current) =>
  actionButton(t("Edit"), patchNeed(key), () => {
    const opened = editable(current());
    const guard = overwriteGuard(t("Weight"), opened.weight);
    /** @type {(content: string, base: typeof opened, entered: Record<string, string>) => Changes} */
    const changesOf = (content, base, { weight }) => {
      const edited = Number(weight) !== opened.weight && { weight };
      if (content === base.content) return edited || { weight: String(base.weight) };
      return { ...edited, metadata: JSON.stringify(overlayFor(base, readMetadata(content))) };
    };
    return textAction({
      title: t("Edit {name}", { name: addressOf(opened) }),
      ...scopeOf(key),
      ...metadataEditor(),
      confirm: t("Save"),
      fields: [numberField("weight", t("Weight"), opened.weight, 10000)],
      base: opened,
      load: () =>
        call(instanceRequest(key, opened.clusterName, addressOf(opened))).then(
          ({ pageItems: [found] }) => (found ? editable(found) : null),
          nullIfMissing,
        ),
      request: (...draft) => patchRequest(key, opened, changesOf(...draft)),
      musterctl: (...draft) => patchCommand(key, opened, changesOf(...draft)),
      perform(request, _, base, { weight }) {
        if (Number(weight) !== opened.weight) guard(base.weight);
        return call(request);
      },
      success: t("The instance was changed."),
    });
  });

/**
 * The server's default is not sent, so that it also works during an upgrade.
 * @param {Instance} instance
 * @returns {Field}
 */
const keepField = ({ keepSeconds }) => ({
  name: "keepSeconds",
  label: t("Keep it offline after it deregisters"),
  options: [
    ["", spanText(keepSeconds)],
    ...[12 * 3600, 7 * 86400, 365 * 86400]
      .filter((seconds) => seconds > keepSeconds)
      .map((seconds) => /** @type {[string, string]} */ ([String(seconds), spanText(seconds)])),
  ],
  hint: t("If it is away for longer, it gets traffic as soon as it registers again."),
});

/**
 * @param {Key} key
 * @param {() => Instance} current
 * @param {boolean} enables
 */
export function trafficButton(key, current, enables) {
  const label = enables ? t("Bring online") : t("Take offline");
  const about = enables
    ? t("Nacos, Consul and DNS clients will receive this instance again.")
    : t("Nacos, Consul and DNS clients will no longer receive this instance. It stays registered.");
  /** @type {(entered: Record<string, string>) => Changes} */
  const changesOf = ({ keepSeconds }) => ({
    enabled: String(enables),
    ...(keepSeconds && { keepSeconds }),
  });
  return actionButton(label, patchNeed(key), () => {
    const instance = current();
    return {
      title: `${label}: ${addressOf(instance)}`,
      ...scopeOf(key),
      confirm: label,
      about: paragraph(about),
      fields: enables ? [] : [keepField(instance)],
      request: (entered) => patchRequest(key, instance, changesOf(entered)),
      musterctl: (entered) => patchCommand(key, instance, changesOf(entered)),
      success: t("The instance was changed."),
    };
  });
}

/**
 * The server refuses to remove instances that belong to a connection, to Consul
 * or to Kubernetes.
 * @param {Instance} one
 */
export const isRemovable = (one) => one.kind === "persistent" || one.kind === "beats";

/**
 * @param {Key} key
 * @param {() => Instance} current
 */
export function removeButton(key, current) {
  /** @type {Call} */
  const need = { method: "DELETE", path: `${api}/instance`, query: key };
  return actionButton(t("Remove instance"), need, () => {
    const one = current();
    const ephemeral = one.kind === "beats";
    const about = ephemeral
      ? t("A client that still sends heartbeats will register it again.")
      : t("The instance will not reappear unless it is registered again.");
    return {
      title: t("Remove {address}", { address: addressOf(one) }),
      ...scopeOf(key),
      ...destructive(t("Remove")),
      about: paragraph(about),
      request: () => ({ ...need, query: { ...placeOf(key, one), ephemeral } }),
      success: t("The instance was removed."),
      onDone: () => location.assign(hrefOf("service", key)),
    };
  });
}
