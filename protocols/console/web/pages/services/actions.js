// The actions on services and instances.
import { actionButton } from "../../lib/action.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { linesOf, metadataField, readMetadata } from "./metadata.js";
import { addressOf, api, defaultGroup, hrefOf, listHref, placeOf } from "./parts.js";

/** @typedef {import("../../lib/api.js").Call} Call */
/** @typedef {import("../../lib/action.js").Action} Action */
/** @typedef {import("../../lib/form.js").Field} Field */
/** @typedef {import("./parts.js").Key} Key */
/** @typedef {import("./parts.js").Instance} Instance */
/** @typedef {import("./parts.js").Definition} Definition */

/** @param {Key} key */
const scopeOf = (key) => ({
  namespace: key.namespaceId,
  where: `› ${key.groupName} › ${key.serviceName}`,
});

/**
 * @param {Pick<Definition, "protectThreshold" | "metadata">} service
 * @returns {Field[]}
 */
const definitionFields = (service) => [
  {
    name: "protectThreshold",
    label: t("Protect threshold"),
    type: "number",
    value: String(service.protectThreshold),
    required: true,
    attributes: { min: 0, max: 1, step: "any" },
    hint: t(
      "0 to 1. If the share of healthy instances is at or below this value, clients receive all instances.",
    ),
  },
  metadataField(service.metadata),
];

/** @param {import("../../lib/action.js").Entered} entered */
const definitionForm = (entered) => ({
  protectThreshold: entered.protectThreshold,
  metadata: JSON.stringify(readMetadata(entered.metadata)),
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
      ...definitionFields({ protectThreshold: 0, metadata: {} }),
    ],
    request: (entered) => ({
      ...target,
      form: { ...keyIn(entered), ephemeral: entered.ephemeral, ...definitionForm(entered) },
    }),
    success: t("The service was created."),
    onDone: (_, entered) => location.assign(hrefOf("service", keyIn(entered))),
  });
  const form = { ...begun, groupName, serviceName: begun.serviceName || "*" };
  return actionButton(t("New service"), { ...target, form }, action, { class: "primary" });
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
    // An update resets what it does not send.
    const selector = service.selector.type === "none" ? null : JSON.stringify(service.selector);
    return {
      title: t("Edit {name}", { name: key.serviceName }),
      ...scopeOf(key),
      confirm: t("Save"),
      fields: definitionFields(service),
      request: (entered) => ({ ...need, form: { ...key, ...definitionForm(entered), selector } }),
      success: t("The service was changed."),
    };
  });
}

/**
 * @param {Key} key
 * @param {boolean} [isInList]
 */
export function deleteServiceButton(key, isInList) {
  /** @type {Call} */
  const request = { method: "DELETE", path: `${api}/service`, query: key };
  return actionButton(isInList ? t("Delete") : t("Delete service"), request, () => ({
    title: t("Delete {name}", { name: key.serviceName }),
    ...scopeOf(key),
    confirm: t("Delete"),
    isDangerous: true,
    about: h(
      "p",
      {},
      t("Its protect threshold, metadata and health check settings are also deleted."),
    ),
    request: () => request,
    success: t("The service was deleted."),
    onDone: () => isInList || location.assign(listHref(key)),
  }));
}

/** @typedef {{weight?: string, enabled?: string, metadata?: string}} Changes */

/**
 * Sends only the changed fields, because every sent field overrides the
 * client's registration from then on.
 * @param {Key} key
 * @param {Instance} one
 * @param {(entered: import("../../lib/action.js").Entered) => Changes} changesIn
 * @returns {Pick<Action, "namespace" | "where" | "request" | "musterctl">}
 */
const patch = (key, one, changesIn) => ({
  ...scopeOf(key),
  request: (entered) => ({
    ...patchNeed(key),
    form: { ...placeOf(key, one), ...changesIn(entered) },
  }),
  musterctl(entered) {
    const given = [key.serviceName, key.groupName, key.namespaceId, one.clusterName, one.ip];
    // musterctl would parse these as options, or drop the brackets.
    if (given.some((word) => /^[-[]/.test(word))) return undefined;
    const words = ["instance", "set", key.serviceName, addressOf(one)];
    words.push("-g", key.groupName, "-n", key.namespaceId, "--cluster", one.clusterName);
    for (const [name, value] of Object.entries(changesIn(entered))) words.push(`--${name}`, value);
    return { words };
  },
});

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
    const one = current();
    return {
      title: t("Edit {name}", { name: addressOf(one) }),
      confirm: t("Save"),
      fields: [
        {
          name: "weight",
          label: t("Weight"),
          type: "number",
          value: String(one.weight),
          required: true,
          attributes: { min: 0, max: 10000, step: "any" },
        },
        metadataField(one.metadata),
      ],
      ...patch(key, one, ({ weight, metadata }) => {
        if (metadata === linesOf(one.metadata)) return { weight };
        const overlay = JSON.stringify(overlayFor(one, readMetadata(metadata)));
        return { ...(Number(weight) !== one.weight && { weight }), metadata: overlay };
      }),
      success: t("The instance was changed."),
    };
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
  return actionButton(label, patchNeed(key), () => ({
    title: `${label}: ${addressOf(current())}`,
    confirm: label,
    about: h("p", {}, about),
    ...patch(key, current(), () => ({ enabled: String(enables) })),
    success: t("The instance was changed."),
  }));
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
      confirm: t("Remove"),
      isDangerous: true,
      about: h("p", {}, about),
      request: () => ({ ...need, query: { ...placeOf(key, one), ephemeral } }),
      success: t("The instance was removed."),
      onDone: () => location.assign(hrefOf("service", key)),
    };
  });
}
