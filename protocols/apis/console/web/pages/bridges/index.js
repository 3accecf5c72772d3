// The progress of migrations from a running Nacos, Consul or Apollo.
import { notice, stack } from "../../lib/blocks.js";
import { fill, whenChanged } from "../../lib/dom.js";
import { filters, searchField } from "../../lib/form.js";
import { signalSequence } from "../../lib/page.js";
import { t } from "../../lib/words.js";
import { serviceCard } from "./services.js";
import { summaryCard } from "./summary.js";

/** @import { Bridge } from "./summary.js" */

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const [summaries, services] = [stack(), stack()];
  /** @type {ReturnType<typeof summaryCard>[][]} */
  let cards = [];
  // The cards are reused, so that their tables keep the focus and the sort order.
  const arrange = whenChanged((/** @type {string[]} */ names) => {
    cards = names.map((name) => [summaryCard(name), serviceCard(name)]);
    const none = notice(t("There are no bridges. Start with musterctl bridge add."));
    fill(summaries, names.length > 0 ? cards.map(([one]) => one.element) : none);
    fill(services, ...cards.map(([, one]) => one.element));
  });

  /** @param {{bridges: Bridge[]}} status */
  function draw({ bridges }) {
    arrange(bridges.map((one) => one.name));
    bridges.forEach((bridge, at) => cards[at].forEach((one) => one.show(bridge)));
    form.hidden = bridges.every((one) => one.system === "APOLLO");
  }

  const nextSignal = signalSequence();
  const form = filters(page, [searchField("filter", t("Filter services"))], ({ filter }) => {
    const request = { path: "/muster/v1/bridges/status", query: { filter: filter.trim() } };
    page.watch(request, draw, { signal: nextSignal() });
  });
  form.hidden = true;
  page.head(t("Bridges"));
  fill(page.body, summaries, form, services);
}
