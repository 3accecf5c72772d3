// The frame around every page: navigation, language, theme and the logged-in
// user.
import { warningNotice } from "../lib/blocks.js";
import { anchor, button, fill, h, text } from "../lib/dom.js";
import { confirmDiscard, hasDraft } from "../lib/drafts.js";
import { connection } from "../lib/live.js";
import { gate } from "../lib/permissions.js";
import { logOut, mustLogIn, session } from "../lib/session.js";
import { language, t } from "../lib/words.js";
import { icon } from "./icons.js";
import { searchBox } from "./search.js";

/**
 * A folder of `pages`, with `index.js` and `zh.js`. It has an icon of the same
 * name.
 * @typedef {object} Area
 * @property {string} name
 * @property {string} label
 * @property {boolean} [hasStyle] whether it also has `style.css`
 * @property {boolean} [isAbsent] not available on this node
 * @property {import("../lib/permissions.js").Need} [need] the permission needed to
 *   see it
 */

/**
 * @param {string} name
 * @param {string} label
 * @param {string} [path] a GET that the user must be allowed to send
 * @param {Partial<Area>} [more]
 * @returns {Area}
 */
const area = (name, label, path, more) => ({
  name,
  label,
  need: path ? { path } : undefined,
  ...more,
});

/** @returns {[title: string, areas: Area[]][]} */
function groups() {
  const styled = { hasStyle: true };
  /** @param {unknown} feature */
  const only = (feature) => ({ isAbsent: !feature });
  const consul = only(session.consul);
  const [nacos, muster] = ["/nacos/v3/console", "/muster/v1"];
  const configuration = [
    area("configs", t("Configs"), "", styled),
    area("kv", t("Consul KV"), "/v1/kv/", consul),
    area("apollo", t("Apollo apps"), "", { ...styled, ...only(session.apolloPort) }),
    area("conflux", "Conflux", "", only(session.ports.conflux)),
    area("changes", t("Changes")),
  ];
  const discovery = [
    area("services", t("Services"), "", styled),
    area("nodes", t("Consul nodes"), "/v1/catalog/nodes", consul),
    area("ai", t("MCP and agents")),
    area("xds", t("xDS clients"), `${muster}/xds/status`, { ...styled, ...only(session.xdsPort) }),
    area("k8s", "Kubernetes", `${muster}/k8s/status`, {
      ...styled,
      ...only(session.hasKubernetes),
    }),
  ];
  const coordination = [
    area("locks", t("Locks"), "/nacos/v3/admin/core/lock/list"),
    area("sessions", t("Consul sessions"), "/v1/session/list", consul),
    area("memquorum", "MemQuorum", "", only(session.ports.memquorum)),
  ];
  const security = [
    area("accounts", t("Accounts")),
    area("audit", t("Audit log"), `${nacos}/audit/logs`, { ...styled, ...only(session.hasAudit) }),
    area("exposure", t("Exposure report"), `${muster}/cluster/exposure`),
  ];
  const administration = [
    area("namespaces", t("Namespaces"), `${nacos}/core/namespace`),
    area("cluster", t("Cluster"), `${muster}/cluster/members`, styled),
    area(
      "datacenters",
      t("Datacenters"),
      `${muster}/federation/status`,
      only(session.hasFederation),
    ),
    area("bridges", t("Bridges"), `${muster}/bridges/status`, only(session.hasBridges)),
    // The backup API is not relayed. Like this report, it is for administrators.
    area("backup", t("Backup"), `${muster}/cluster/exposure`),
  ];
  return [
    ["", [area("overview", t("Overview"), `${muster}/cluster/status`)]],
    [t("Configuration"), configuration],
    [t("Service discovery"), discovery],
    [t("Coordination"), coordination],
    [t("Security"), security],
    [t("Administration"), administration],
  ];
}

export const areas = () => groups().flatMap(([, members]) => members);

const root = document.documentElement;
const prefersDark = matchMedia("(prefers-color-scheme: dark)");

function paint() {
  root.dataset.theme =
    localStorage.getItem("muster-theme") ?? (prefersDark.matches ? "dark" : "light");
}
prefersDark.addEventListener("change", paint);
paint();

/**
 * @param {string} picture
 * @param {string} label
 * @param {() => unknown} onclick
 */
const iconButton = (picture, label, onclick) =>
  button(icon(picture), onclick, { class: "quiet", title: label, "aria-label": label });

function themeSwitch() {
  const isDark = () => root.dataset.theme === "dark";
  const toggle = iconButton("dark", t("Dark"), () => {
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
  return button(name, choose, { lang: other, class: "quiet" });
}

export const main = h("main", { tabindex: -1 });
const header = h("header");
const nav = h("nav", { class: "areas" });
const stale = h("div", { role: "alert", class: "stale" });
document.body.prepend(header, nav, stale, main);

connection.addEventListener("up", () => fill(stale));
connection.addEventListener("down", () => {
  const lost = t("The node is not responding. This page may be out of date. Retrying…");
  if (!stale.firstChild) fill(stale, warningNotice(lost));
});

/** On a narrow screen the navigation is one scrolling row, which this expands. */
function menuButton() {
  const toggle = iconButton("menu", t("Menu"), () => expand(!nav.classList.contains("expanded")));
  toggle.classList.add("menu");
  return toggle;
}

/** @param {boolean} isExpanded */
function expand(isExpanded) {
  nav.classList.toggle("expanded", isExpanded);
  nav.querySelector(".menu")?.setAttribute("aria-expanded", String(isExpanded));
}
nav.addEventListener("click", ({ target }) => {
  if (target instanceof Element && target.closest("a")) expand(false);
});

/** @param {Area} one */
function linkTo({ name, label, need }) {
  const link = anchor(`#/${name}`, icon(name), label);
  return need ? gate(link, need) : link;
}

export function drawFrame() {
  const leave = () => (!hasDraft() || confirmDiscard()) && logOut();
  const name = h("span", {}, "Muster");
  fill(
    header,
    button(t("Skip to content"), () => main.focus(), { class: "skip" }),
    h("a", { class: "brand", href: "#/" }, h("img", { src: "ui/icon.svg", alt: "" }), name),
    !mustLogIn() && searchBox(),
    h("span", { class: "dim node" }, session.address),
    session.user && h("span", { class: "user" }, text(session.user)),
    languageSwitch(),
    themeSwitch(),
    session.user && iconButton("logout", t("Log out"), leave),
  );
  nav.ariaLabel = t("Main navigation");
  nav.hidden = mustLogIn();
  document.body.classList.toggle("guest", mustLogIn());
  const sections = (mustLogIn() ? [] : groups()).map(([title, members]) =>
    h(
      "div",
      title ? { role: "group", "aria-label": title } : {},
      title && h("p", { class: "caption", "aria-hidden": "true" }, title),
      members.filter((one) => !one.isAbsent).map(linkTo),
    ),
  );
  fill(nav, menuButton(), h("div", { class: "groups" }, sections));
  expand(false);
}

/** @param {string} name */
export function markArea(name) {
  for (const link of nav.querySelectorAll("a"))
    link.ariaCurrent = link.hash === `#/${name}` ? "page" : null;
}

/** Scrolls a narrow screen's row of links to the current one. */
export function revealArea() {
  const link = nav.querySelector("[aria-current]");
  const row = nav.querySelector(".groups");
  if (link && row) row.scrollLeft += link.getBoundingClientRect().left - innerWidth / 3;
}
