// Apollo's applications, and one of their namespaces.
import { showApp, showApps, showSource } from "./apps.js";
import { showGray } from "./gray.js";
import { showInstances } from "./instances.js";
import { showItems } from "./items.js";
import { showReleases } from "./releases.js";

const pages = new Map([
  ["app", showApp],
  ["source", showSource],
  ["items", showItems],
  ["releases", showReleases],
  ["gray", showGray],
  ["instances", showInstances],
]);

/** @param {import("../../lib/page.js").Page} page */
export const show = (page) => (pages.get(page.sub) ?? showApps)(page);
