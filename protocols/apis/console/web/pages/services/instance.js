// One instance: its state, the reason for it, and its metadata.
import { warningNotice } from "../../lib/blocks.js";
import { facts, fill, h, text } from "../../lib/dom.js";
import { signalSequence } from "../../lib/page.js";
import { t } from "../../lib/words.js";
import { editInstanceButton, isRemovable, removeButton, trafficButton } from "./actions.js";
import { checksCard } from "./checks.js";
import { metadataCard } from "./metadata.js";
import { doorBadges, instanceRequest, keyOf, kindOf, stateBadges, trail } from "./parts.js";
import { consumersCard } from "./reach.js";

/** @import { Instance } from "./parts.js" */

/** @param {Instance} one */
function summary(one) {
  /** @type {[string, import("../../lib/dom.js").Child][]} */
  const all = [
    [t("State"), stateBadges(one)],
    [t("Weight"), String(one.weight)],
    [t("Cluster"), one.clusterName],
    [t("Source"), doorBadges([one.door])],
    [t("Type"), kindOf(one)],
  ];
  if (one.kind === "catalog") all.push([t("Node and service ID"), one.clientId]);
  if (one.kind === "connection") all.push([t("Client"), one.clientId]);
  if (one.door === "k8s") {
    const [, cluster, ...object] = one.clientId.split("/");
    all.push([t("Kubernetes cluster"), cluster], [t("Kubernetes object"), object.join("/")]);
  }
  return h("div", { class: "card" }, facts(all));
}

/** @param {import("../../lib/page.js").Page} page */
export function showInstance(page) {
  const key = keyOf(page);
  const address = page.param("address");
  /** @type {Instance | undefined} */
  let one;
  const current = () => /** @type {Instance} */ (one);
  // Create the buttons once, so that new data does not take their focus.
  const [edit, disable, enable, remove] = [
    editInstanceButton(key, current),
    trafficButton(key, current, false),
    trafficButton(key, current, true),
    removeButton(key, current),
  ].map((button) => h("span", { hidden: true }, button));
  const [about, checks, metadata] = [h("div"), h("div"), h("div")];
  let checked = "";
  const nextSignal = signalSequence();

  /** @param {Instance | undefined} now */
  function take(now) {
    one = now;
    edit.hidden = !one;
    disable.hidden = one?.enabled !== true;
    enable.hidden = one?.enabled !== false || one.inMaintenance === true;
    remove.hidden = !one || !isRemovable(one);
    fill(about, one ? summary(one) : warningNotice(t("This instance does not exist.")));
    fill(metadata, one && metadataCard(one.metadata));
    const of = one ? `${one.kind} ${one.clientId} ${one.enabled} ${one.weight === 0}` : "";
    if (of === checked) return;
    checked = of;
    const signal = nextSignal();
    fill(checks, one && checksCard(page, key, one, signal));
  }

  page.head(text(address), edit, disable, enable, remove);
  fill(page.body, trail(key, true), about, consumersCard(page, key, address), checks, metadata);
  page.watch(
    instanceRequest(key, page.param("cluster"), address),
    (data) => take(data.pageItems[0]),
    {
      onRefusal(why) {
        take(undefined);
        if (why.status !== 404) fill(about);
        return why.status === 404;
      },
    },
  );
}
