// Shows the page that the URL names, and switches pages when it changes.
import { messageOf } from "./lib/api.js";
import { anchor, fill, h } from "./lib/dom.js";
import { confirmDiscard, hasDraft } from "./lib/drafts.js";
import { refresh } from "./lib/live.js";
import { Page } from "./lib/page.js";
import { may } from "./lib/permissions.js";
import { hasLoggedOut, loadSession, mustLogIn, session, sessionEvents } from "./lib/session.js";
import { loadSpaces, spacedAreas } from "./lib/spaces.js";
import { useStyle } from "./lib/styles.js";
import { t, useWords } from "./lib/words.js";
import { areas, drawFrame, main, markArea, revealArea } from "./shell/frame.js";

let leave = new AbortController();
/** @type {Page | null} */
let current = null;

/** A page needs the namespaces for their labels, but a slow cluster must not block it. */
const spacesInTime = () => Promise.race([loadSpaces(), new Promise((go) => setTimeout(go, 500))]);

/**
 * @param {string} title
 * @param {string} hint
 */
const deadEnd = (title, hint) => ({
  /** @param {Page} page */
  show(page) {
    page.head(title);
    const back = anchor("#/", t("Go to the start page"));
    fill(page.body, h("p", { class: "card empty" }, hint, " ", back));
  },
});

/**
 * @param {Page} page
 * @returns {Promise<{show: (page: Page) => unknown}>}
 */
async function moduleOf(page) {
  if (mustLogIn()) return import("./shell/login.js");
  const area = areas().find((one) => one.name === page.area && !one.isAbsent);
  if (!area)
    return deadEnd(
      t("Page not found"),
      t("The address may be wrong, or this feature is not enabled on this node."),
    );
  if (session.asksWho && area.need && !(await may(area.need))) {
    if (area.name === "overview") return { show: () => location.replace("#/configs") };
    return deadEnd(
      t("You do not have permission to do this."),
      t("Ask an administrator for access to this page."),
    );
  }
  const folder = `pages/${area.name}`;
  const style = area.hasStyle && useStyle(area.name);
  const code = import(`./${folder}/index.js`);
  const spaces = spacedAreas.includes(area.name) && spacesInTime();
  const [module] = await Promise.all([code, useWords(folder), style, spaces]);
  return module;
}

async function showPage() {
  const isFirst = current === null;
  leave.abort();
  leave = new AbortController();
  for (const open of document.querySelectorAll("dialog")) open.close();
  const page = (current = new Page(location.hash, leave.signal));
  markArea(page.area);
  try {
    const module = await moduleOf(page);
    if (page.signal.aborted) return;
    fill(main, page.element);
    await module.show(page);
    revealArea();
  } catch (error) {
    if (page.signal.aborted) return;
    page.head(t("This page cannot be shown"));
    fill(page.body, h("p", { class: "notice bad", role: "alert" }, messageOf(error)));
    fill(main, page.element);
  }
  // Move screen readers to the new heading, unless the user is already working.
  const isWorking = document.activeElement?.closest("main, .omnibox");
  if (!isFirst && !page.signal.aborted && !isWorking) page.focus();
}

addEventListener("hashchange", (event) => {
  if (hasDraft() && !confirmDiscard()) history.pushState(null, "", event.oldURL);
  else if (shownFor === identity()) showPage();
  else showSession();
});

const identity = () =>
  JSON.stringify([session.asksWho, session.user, session.hasAdmin, session.consul]);
let shownFor = "";
/** The session in which the page was opened. */
let owner = { ...session };

function showSession() {
  [shownFor, owner] = [identity(), { ...session }];
  drawFrame();
  showPage().then(refresh);
}

/**
 * A change of permissions alone does not reload the page; `gate` handles it.
 * A page with a draft stays, and is covered until its user is back.
 */
async function followSession() {
  if (identity() === shownFor) return;
  if (!hasDraft() || hasLoggedOut()) return showSession();
  const { coverPage } = await import("./shell/login.js");
  coverPage(owner, leave.signal, showSession);
}

// A dialog's draft may have postponed a change of the session.
addEventListener(
  "close",
  () => document.querySelector("dialog[open]:not(.cover)") || followSession(),
  true,
);

// If the node does not respond yet, the session arrives once the stream opens.
await Promise.all([useWords(), loadSession().catch(refresh)]);
sessionEvents.addEventListener("change", followSession);
if (session.address) followSession();
