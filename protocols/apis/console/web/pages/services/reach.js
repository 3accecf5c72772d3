// Whether consumers get an instance, as the server explains it.
import { dimmed, warningNotice } from "../../lib/blocks.js";
import { badge, card, facts, fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { spanText } from "./parts.js";

/**
 * @typedef {{isListed: boolean, takesTraffic: boolean}} Standing
 * @typedef {object} Explanation
 * @property {string} [cluster]
 * @property {Standing} nacos
 * @property {Standing} [consul]
 * @property {{code: string, text: string}[]} findings
 * @property {{lapsesAfterSecondsAway: number}} [override]
 */

/** @param {Standing} [standing] */
function standingBadge(standing) {
  if (!standing?.isListed) return badge(t("Not listed"), "bad");
  return standing.takesTraffic
    ? badge(t("Takes traffic"), "good")
    : badge(t("Listed without traffic"), "warn");
}

/** @returns {Record<string, string>} */
const causes = () => ({
  override_disabled: t("An operator has taken it offline."),
  maintenance: t("It or its node is in maintenance."),
  disabled: t("It was registered as disabled."),
  lapsed: t("It has been critical for too long."),
  check_failed: t("Its health check has failed."),
  check_warning: t("One of its checks has a warning."),
  unhealthy_at_source: t("Its source reports it as unhealthy."),
  heartbeats_missed: t("Its heartbeats have stopped."),
  registered_unhealthy: t("It was registered as unhealthy."),
  duplicate: t("Another client has registered the same instance."),
  protected: t("The service's protection threshold shows it as healthy."),
  no_weight: t("Its weight is 0."),
});

/** @param {Explanation} found */
function viewOf({ nacos, consul, findings, override }) {
  const time = spanText(override?.lapsesAfterSecondsAway ?? 0);
  return card(
    t("Consumers"),
    facts([
      ["Nacos", standingBadge(nacos)],
      ["Consul", consul ? standingBadge(consul) : "–"],
    ]),
    findings.map(({ code, text }) => warningNotice(causes()[code] ?? text)),
    override &&
      dimmed(t("An operator's changes lapse once it has been away for {time}.", { time })),
  );
}

/**
 * @param {import("../../lib/page.js").Page} page
 * @param {import("./parts.js").Key} key
 * @param {string} address `IP:PORT`
 */
export function consumersCard(page, { namespaceId, groupName, serviceName }, address) {
  const element = h("div", { hidden: true });
  const colon = address.lastIndexOf(":");
  const query = {
    namespace: namespaceId,
    group: groupName,
    service: serviceName,
    ip: address.slice(0, colon).replace(/^\[|\]$/g, ""),
    port: address.slice(colon + 1),
  };
  /** @param {{instances: Explanation[]}} explained */
  const show = ({ instances }) => {
    const found = instances.find(({ cluster }) => cluster === page.param("cluster", cluster));
    fill(element, found && viewOf(found)).hidden = !found;
  };
  page.watch({ path: "/muster/v1/explain/instance", query }, show, { onRefusal: () => true });
  return element;
}
