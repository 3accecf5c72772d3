// One service: its definition, its instances and its subscribers.
import { inlineRow, stack, warningNotice } from "../../lib/blocks.js";
import { tagBadges } from "../../lib/consul.js";
import { anchor, facts, fill, h, text } from "../../lib/dom.js";
import { checkboxField, filters, searchField } from "../../lib/form.js";
import { href, tabs } from "../../lib/page.js";
import { LongTable, actionsColumn, pagedRequest } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import {
  deleteServiceButton,
  editInstanceButton,
  editServiceButton,
  trafficButton,
} from "./actions.js";
import { unsharedSection } from "./catalog.js";
import { clusterCard } from "./clusters.js";
import { linesOf, metadataCard, splitTags } from "./metadata.js";
import {
  addressOf,
  api,
  doorBadges,
  healthBadges,
  hrefOf,
  keyInNacos,
  keyOf,
  kindOf,
  serviceRequest,
  stateBadges,
  trail,
} from "./parts.js";

/** @import { Page } from "../../lib/page.js" */
/** @import { Key } from "./parts.js" */
/** @typedef {import("./parts.js").Summary & import("./parts.js").Definition} Service */

/**
 * @param {Key} key
 * @returns {import("../../lib/table.js").Column<import("./parts.js").Instance>[]}
 */
const instanceColumns = (key) => [
  {
    title: t("Address"),
    cell(one) {
      const place = { cluster: one.clusterName, address: addressOf(one) };
      return anchor(hrefOf("instance", key, place), text(place.address));
    },
    sortBy: addressOf,
  },
  {
    title: t("State"),
    cell: stateBadges,
    sortBy: (one) => 2 * Number(one.healthy) + Number(one.enabled && !one.warning),
    width: "150px",
  },
  {
    title: t("Weight"),
    cell: (one) => String(one.weight),
    sortBy: (one) => one.weight,
    width: "88px",
    isMinor: true,
  },
  { title: t("Cluster"), cell: (one) => one.clusterName, width: "8vw", isMinor: true },
  { title: t("Source"), cell: (one) => doorBadges([one.door]), width: "clamp(72px, 7vw, 90px)" },
  { title: t("Type"), cell: kindOf, width: "10vw", isMinor: true },
  {
    title: t("Tags, metadata"),
    cell(one) {
      const { tags, rest } = splitTags(one.metadata);
      const badges = tagBadges(tags);
      badges?.style.setProperty("display", "inline-flex");
      return [badges, " ", text(linesOf(rest).replaceAll("\n", ", "))];
    },
    isMinor: true,
  },
  {
    ...actionsColumn(
      (one) =>
        inlineRow(
          editInstanceButton(key, () => one),
          (one.enabled || !one.inMaintenance) && trafficButton(key, () => one, !one.enabled),
        ),
      "176px",
    ),
    isMinor: true,
  },
];

/**
 * @param {Page} page
 * @param {Key} key
 */
function instances(page, key) {
  const what = { label: t("Instances"), empty: t("No instances found.") };
  const list = new LongTable(page, { ...what, columns: instanceColumns(key) });
  const fields = [
    searchField("search", t("Address or cluster")),
    checkboxField("unhealthy", t("Unhealthy only")),
  ];
  const form = filters(page, fields, ({ search, unhealthy }) =>
    list.load({
      request: pagedRequest(`${api}/instance/list`, {
        ...key,
        search,
        unhealthyOnly: unhealthy,
        withWarnings: true,
        overview: true,
      }),
      // The watch on the service itself reports these errors.
      onRefusal: (why) => [400, 403, 404].includes(why.status),
    }),
  );
  return [form, list.element];
}

/**
 * @param {Page} page
 * @param {Key} key
 */
function subscribers(page, key) {
  /** @type {LongTable<{ip: string, port: number, appName: string, agent: string}>} */
  const list = new LongTable(page, {
    label: t("Subscribers"),
    empty: t("No subscribers. Clients that only poll are not listed."),
    columns: [
      { title: t("Address"), cell: (one) => (one.port ? addressOf(one) : one.ip) },
      { title: t("Application"), cell: (one) => one.appName, sortBy: (one) => one.appName },
      { title: t("Client"), cell: (one) => one.agent },
    ],
  });
  list.load({
    request: pagedRequest(`${api}/service/subscribers`, key),
    onRefusal: (why) => [400, 403].includes(why.status),
  });
  return [list.element];
}

/** @param {Service} service */
function summary(service) {
  const protects = t(
    "The protect threshold has been reached, so clients also receive unhealthy instances.",
  );
  const all = facts([
    [t("Healthy"), inlineRow(healthBadges(service))],
    [t("Source"), doorBadges(service.doors)],
    [t("Instance type"), service.ephemeral ? t("Ephemeral") : t("Persistent")],
    [t("Protect threshold"), String(service.protectThreshold)],
  ]);
  return [
    service.triggerFlag === "true" && warningNotice(protects),
    h("div", { class: "card" }, all),
  ];
}

/** @param {Page} page */
export function showService(page) {
  const key = keyOf(page);
  /** @type {Service} */
  let service;
  const deletion = h("span", {}, deleteServiceButton(key));
  const edit = editServiceButton(key, () => service);
  const tools = h("span", { class: "row", hidden: true }, edit, deletion);
  const about = stack();
  const metadata = h("div");
  const clusters = clusterCard(key);
  const unshared = unsharedSection(page);
  unshared.select(
    key.namespaceId,
    ({ Name }) => hrefOf("service", keyInNacos(Name)) === hrefOf("service", key),
  );
  const ofInstances = page.sub === "service";
  const links = tabs(t("Service pages"), [
    { label: t("Instances"), href: hrefOf("service", key), isCurrent: ofInstances },
    { label: t("Subscribers"), href: hrefOf("subscribers", key), isCurrent: !ofInstances },
    {
      label: t("Dependency graph"),
      href: href("services/graph", { namespace: key.namespaceId, search: key.serviceName }),
      isCurrent: false,
    },
  ]);
  const lists = stack(
    links,
    (ofInstances ? instances : subscribers)(page, key),
    ofInstances && clusters.element,
  );
  page.head(text(key.serviceName), tools);
  fill(page.body, trail(key, false), about, lists, unshared.element, metadata);
  page.watch(
    serviceRequest(key),
    (data) => {
      service = data;
      tools.hidden = lists.hidden = false;
      deletion.hidden = service.ipCount > 0;
      clusters.show(data.clusters);
      fill(about, summary(service));
      fill(metadata, metadataCard(service.metadata));
    },
    {
      onRefusal(why) {
        const isGone = why.status === 404;
        tools.hidden = true;
        fill(metadata);
        // Clients can subscribe to a service before it exists.
        lists.hidden = ofInstances || !isGone;
        fill(about, isGone && warningNotice(t("This service does not exist.")));
        return isGone;
      },
    },
  );
}
