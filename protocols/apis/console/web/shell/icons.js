// Line icons on a grid of 24 by 24. They are decoration, so each needs a label
// beside it.
import { svg } from "../lib/dom.js";

const circle = "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0";
const sheet = "M6 3h8l5 5v13H6zM14 3v5h5";

/** @type {Record<string, string>} */
const paths = {
  overview: "M4 4h6v8H4zM14 4h6v4h-6zM4 16h6v4H4zM14 12h6v8h-6z",
  configs: `${sheet}M9 13h7M9 17h5`,
  apollo: "M12 3l9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5",
  conflux: "M6 3v18M6 16c0-6 12-2 12-10M15 8l3-3 3 3",
  changes: `${sheet}M9 14l2 2 5-5`,
  kv: "M3 16a4 4 0 1 0 8 0 4 4 0 1 0-8 0M10 13l10-10M16 7l3 3",
  services: "M12 3l8 4v10l-8 4-8-4V7zM4 7l8 4 8-4M12 11v10",
  nodes: "M4 4h16v6H4zM4 14h16v6H4zM8 7h1M8 17h1",
  ai: "M11 4l2 6 6 2-6 2-2 6-2-6-6-2 6-2zM19 3v4M17 5h4",
  xds: "M4 8h16l-4-4M20 16H4l4 4",
  bridges: "M2 16h20M6 5v15M18 5v15M2 11l4-5q6 10 12 0l4 5M12 11v5",
  k8s: "M12 2l8 4 2 9-6 7H8l-6-7 2-9zM12 7v10M8 10l8 5M16 10l-8 5",
  locks: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  sessions: `${circle}M12 7v5l3 2`,
  memquorum: "M6 6h12v12H6zM10 2v4M14 2v4M10 18v4M14 18v4M2 10h4M2 14h4M18 10h4M18 14h4",
  accounts: "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 21c0-8 16-8 16 0",
  audit: "M9 6h11M9 12h11M9 18h11M4 6h1M4 12h1M4 18h1",
  exposure: "M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6zM12 8v4M12 16v.1",
  namespaces: "M3 5h7l2 3h9v11H3z",
  cluster: "M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3",
  datacenters: `${circle}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
  backup: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  search: "M4 11a7 7 0 1 0 14 0 7 7 0 1 0-14 0M16 16l5 5",
  menu: "M4 6h16M4 12h16M4 18h16",
  dark: "M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10z",
  logout: "M10 4H4v16h6M10 12h11M17 8l4 4-4 4",
};

/** @param {string} name */
export const icon = (name) =>
  svg(
    "svg",
    { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" },
    svg("path", { d: paths[name] }),
  );
