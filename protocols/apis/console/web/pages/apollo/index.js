// Apollo's applications, and one of their namespaces.
import { showAccessKeys } from "./access_keys.js";
import { showApp, showApps, showSource } from "./apps.js";
import { showComparison } from "./compare.js";
import { showGray } from "./gray.js";
import { showHistory } from "./history.js";
import { showInstances } from "./instances.js";
import { showItems } from "./items.js";
import { showReleases } from "./releases.js";
import { showClientView } from "./sources.js";

const pages = new Map([
  ["app", showApp],
  ["source", showSource],
  ["items", showItems],
  ["releases", showReleases],
  ["gray", showGray],
  ["instances", showInstances],
  ["history", showHistory],
  ["client", showClientView],
  ["compare", showComparison],
  ["keys", showAccessKeys],
]);

/** @param {import("../../lib/page.js").Page} page */
export const show = (page) => (pages.get(page.sub) ?? showApps)(page);
