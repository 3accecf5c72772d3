// Configs that cannot be changed here, and links to where they can.
import { anchor, h } from "../../lib/dom.js";
import { href } from "../../lib/page.js";
import { gate } from "../../lib/permissions.js";
import { session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

export const federationStatus = { path: "/muster/v1/federation/status" };

/** @type {(words: string, link: HTMLElement | false) => HTMLElement} */
const readOnlyNotice = (words, link) =>
  h("p", { class: "notice warn row" }, h("strong", {}, t("Read-only")), h("span", {}, words), link);

/** @param {string} name of the namespace's home datacenter */
export const homeNotice = (name) =>
  readOnlyNotice(
    t("This namespace is a copy. Change its configs in the datacenter {name}.", { name }),
    session.hasFederation &&
      gate(anchor(href("datacenters"), t("Show the datacenters")), federationStatus),
  );

const bridgeNotice = () =>
  readOnlyNotice(
    t("A bridge copies this namespace from Nacos. Until its cutover, change the config there."),
    session.hasBridges &&
      gate(anchor(href("bridges"), t("Bridges")), { path: "/muster/v1/bridges/status" }),
  );

/**
 * @param {string} manager
 * @param {import("./names.js").Key} key
 */
function sourceLink(manager, { namespaceId, groupName, dataId }) {
  const link = (/** @type {string} */ to) => anchor(to, t("Open the source"));
  if (manager === "Kubernetes")
    return session.hasKubernetes && gate(link(href("k8s")), { path: "/muster/v1/k8s/status" });
  if (manager === "Apollo") {
    const [app, cluster] = groupName.split(":");
    const name = dataId.replace(/\.properties$/, "");
    const source = href("apollo/source", { copy: namespaceId, app, cluster, name });
    return session.apolloPort > 0 && link(source);
  }
  // The name of an application can contain dots, but not that of an environment.
  const [, app, env] = /(.*)\.(.*)/.exec(groupName) ?? [];
  return link(href("conflux", { tenant: namespaceId, app, env, name: dataId }));
}

/**
 * @param {import("./names.js").Key} key
 * @param {string} reason the server's text that would refuse a write
 */
export function sourceNotice(key, reason) {
  if (reason.startsWith("this namespace is a read-only copy from Nacos")) return bridgeNotice();
  const [, manager, owner] = /managed by (\w+): change (.*)/.exec(reason) ?? [];
  if (!manager) return homeNotice(/datacenter,? ([^:]+)/.exec(reason)?.[1] ?? "");
  const source = manager === "Kubernetes" ? `${manager} (${owner})` : manager;
  return readOnlyNotice(
    t("This config is a copy that {source} manages. Change it there.", { source }),
    sourceLink(manager, key),
  );
}
