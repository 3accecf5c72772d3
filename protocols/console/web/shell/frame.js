// The frame around every page: navigation, language, theme and the logged-in
// user.
import { button, fill, h, text } from "../lib/dom.js";
import { connection } from "../lib/live.js";
import { gate } from "../lib/rights.js";
import { changeCookie, mustLogIn, session } from "../lib/session.js";
import { language, t } from "../lib/words.js";

/**
 * A folder of `pages`, with `index.js` and `zh.js`.
 * @typedef {object} Area
 * @property {string} name
 * @property {string} label
 * @property {boolean} [hasStyle] whether it also has `style.css`
 * @property {boolean} [isAbsent] not available on this node
 * @property {import("../lib/rights.js").Need} [need] the permission needed to
 *   see it
 */

/** @returns {Area[]} */
export function areas() {
  const status = { path: "/muster/v1/cluster/status" };
  const members = { path: "/muster/v1/cluster/members" };
  const audit = { path: "/nacos/v3/console/audit/logs" };
  const spaces = { path: "/nacos/v3/console/core/namespace" };
  const xds = { path: "/muster/v1/xds/status" };
  const k8s = { path: "/muster/v1/k8s/status" };
  const isAbsent = !session.consul;
  return [
    { name: "overview", label: t("Overview"), need: status },
    { name: "configs", label: t("Configs"), hasStyle: true },
    { name: "services", label: t("Services") },
    { name: "namespaces", label: t("Namespaces"), need: spaces },
    { name: "kv", label: t("Consul KV"), isAbsent, need: { path: "/v1/kv/" } },
    { name: "sessions", label: t("Consul sessions"), isAbsent, need: { path: "/v1/session/list" } },
    { name: "nodes", label: t("Consul nodes"), isAbsent, need: { path: "/v1/catalog/nodes" } },
    { name: "conflux", label: "Conflux", isAbsent: !session.confluxPort },
    { name: "memquorum", label: "MemQuorum", isAbsent: !session.memquorumPort },
    { name: "locks", label: t("Locks") },
    { name: "ai", label: t("MCP and agents") },
    { name: "backup", label: t("Backup") },
    { name: "apollo", label: t("Apollo apps"), hasStyle: true, isAbsent: !session.apolloPort },
    { name: "xds", label: t("xDS clients"), hasStyle: true, isAbsent: !session.xdsPort, need: xds },
    {
      name: "k8s",
      label: "Kubernetes",
      hasStyle: true,
      isAbsent: !session.hasKubernetes,
      need: k8s,
    },
    {
      name: "datacenters",
      label: t("Datacenters"),
      isAbsent: !session.hasFederation,
      need: { path: "/muster/v1/federation/status" },
    },
    { name: "accounts", label: t("Accounts") },
    {
      name: "audit",
      label: t("Audit log"),
      hasStyle: true,
      isAbsent: !session.hasAudit,
      need: audit,
    },
    { name: "cluster", label: t("Cluster"), hasStyle: true, need: members },
  ];
}

const root = document.documentElement;
const prefersDark = matchMedia("(prefers-color-scheme: dark)");

function paint() {
  root.dataset.theme =
    localStorage.getItem("muster-theme") ?? (prefersDark.matches ? "dark" : "light");
}
prefersDark.addEventListener("change", paint);
paint();

function themeSwitch() {
  const isDark = () => root.dataset.theme === "dark";
  const toggle = button(t("Dark"), () => {
    localStorage.setItem("muster-theme", isDark() ? "light" : "dark");
    paint();
    toggle.ariaPressed = String(isDark());
  });
  toggle.ariaPressed = String(isDark());
  return toggle;
}

function languageSwitch() {
  const [other, name] = language === "zh" ? ["en", "English"] : ["zh", "中文"];
  const choose = () => {
    localStorage.setItem("muster-language", other);
    location.reload();
  };
  return button(name, choose, { lang: other });
}

export const main = h("main", { tabindex: -1 });
const header = h("header");
const nav = h("nav", { class: "areas" });
const stale = h("div", { role: "alert", class: "stale" });
document.body.prepend(header, nav, stale, main);

connection.addEventListener("up", () => fill(stale));
connection.addEventListener("down", () => {
  const lost = t("The node is not responding. This page may be out of date. Retrying…");
  if (!stale.firstChild) fill(stale, h("p", { class: "notice warn" }, lost));
});

export function drawFrame() {
  const logOut = () => changeCookie("DELETE", "session");
  fill(
    header,
    button(t("Skip to content"), () => main.focus(), { class: "skip" }),
    h("a", { class: "brand", href: "#/" }, h("img", { src: "ui/icon.svg", alt: "" }), "Muster"),
    h("span", { class: "dim node" }, session.address),
    session.user && h("span", { class: "user" }, text(session.user)),
    languageSwitch(),
    themeSwitch(),
    session.user && button(t("Log out"), logOut),
  );
  nav.ariaLabel = t("Main navigation");
  nav.hidden = mustLogIn();
  const offered = mustLogIn() ? [] : areas().filter((area) => !area.isAbsent);
  fill(
    nav,
    offered.map((area) => {
      const link = h("a", { href: `#/${area.name}` }, area.label);
      return area.need ? gate(link, area.need) : link;
    }),
  );
}

/** @param {string} name */
export function markArea(name) {
  for (const link of nav.querySelectorAll("a"))
    link.ariaCurrent = link.hash === `#/${name}` ? "page" : null;
}
