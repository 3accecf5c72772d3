// Conflux configs, their releases and their proposals. These pages watch no Conflux route,
// because every such request counts against the quota that the tenant's applications need.
import { useStyle } from "../../lib/styles.js";
import { useWords } from "../../lib/words.js";
import { showConfig } from "./config.js";
import { showConfigs, showProposals } from "./lists.js";
import { forgetPermissions } from "./permissions.js";

/** @import { Page } from "../../lib/page.js" */

/** @param {Page} page */
export async function show(page) {
  // The diff view belongs to the Nacos config pages.
  await Promise.all([useWords("pages/configs"), useStyle("configs")]);
  if (page.signal.aborted) return;
  forgetPermissions();
  if (page.sub === "proposals") showProposals(page);
  else if (page.param("name")) await showConfig(page);
  else showConfigs(page);
}
