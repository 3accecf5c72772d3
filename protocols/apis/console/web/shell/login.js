// The login page, the login over a page with a draft, and the creation of the
// first administrator.
import { dialog } from "../lib/action.js";
import { call, messageOf } from "../lib/api.js";
import { notice, paragraph, stack, warningNotice } from "../lib/blocks.js";
import { commandBox } from "../lib/commands.js";
import { consulTokenBar, lacksToken } from "../lib/consul.js";
import { button, fill, h } from "../lib/dom.js";
import { confirmDiscard } from "../lib/drafts.js";
import { field, onSubmit } from "../lib/form.js";
import { refresh } from "../lib/live.js";
import { may } from "../lib/permissions.js";
import {
  changeCookie,
  hasExpired,
  loadSession,
  mustLogIn,
  session,
  sessionEvents,
} from "../lib/session.js";
import { t } from "../lib/words.js";

/**
 * @param {string} label
 * @param {(entered: Record<string, string>) => Promise<unknown>} work
 * @param {import("../lib/dom.js").Child[]} parts
 */
function formFor(label, work, ...parts) {
  const problem = h("div", { role: "alert" });
  const send = h("button", { class: "primary" }, label);
  const form = h("form", { class: "stack login" }, ...parts, problem, send);
  onSubmit(form, (entered) => {
    fill(problem);
    work(entered).catch((error) => {
      const said = error.status === 403 ? t("Incorrect username or password.") : messageOf(error);
      fill(problem, notice(said, "bad"));
    });
  });
  return form;
}

/**
 * @param {string} name
 * @param {string} label
 * @param {string} autocomplete
 */
const password = (name, label, autocomplete) =>
  field({ name, label, type: "password", required: true, attributes: { autocomplete } });

/**
 * @param {string} chosen
 * @returns {import("../lib/api.js").Call}
 */
const firstAdmin = (chosen) => ({
  method: "POST",
  path: "/nacos/v3/auth/user/admin",
  form: { password: chosen },
  secrets: ["password"],
});

function firstAdminForm() {
  const commands = commandBox();
  commands.show(firstAdmin(""), { words: ["user", "add", "--first-admin", "--ask-password"] });
  return formFor(
    t("Create administrator"),
    async (entered) => {
      if (entered.password !== entered.again) throw new Error(t("The passwords do not match."));
      const { username } = await call(firstAdmin(entered.password));
      await changeCookie("POST", "session", { username, password: entered.password });
    },
    paragraph(t("There are no accounts yet. Choose a password for the administrator, nacos.")),
    password("password", t("Password"), "new-password"),
    password("again", t("Confirm password"), "new-password"),
    commands.element,
  );
}

/** @param {string} name */
function providerLabel(name) {
  const isGitHub = name === "github";
  if (name === "oidc" || (!isGitHub && session.providers?.length === 1))
    return t("Log in with single sign-on");
  return t("Log in with {provider}", { provider: isGitHub ? "GitHub" : name });
}

/** @param {string} [target] the window for single sign-on */
function loginForm(target) {
  const attributes = { autocomplete: "username", autocapitalize: "none", autofocus: true };
  const form = formFor(
    t("Log in"),
    (entered) => changeCookie("POST", "session", { ...entered, username: entered.username.trim() }),
    field({ name: "username", label: t("User"), required: true, attributes }),
    password("password", t("Password"), "current-password"),
  );
  for (const { name, url } of session.providers ?? [])
    form.append(h("a", { class: "button", href: url, target }, providerLabel(name)));
  return form;
}

const expiryNotice = () => hasExpired() && warningNotice(t("Your login has expired."));

/**
 * Hides the page until the same user has logged in again.
 * @param {import("../lib/session.js").Session} owner the session of the draft
 * @param {AbortSignal} signal aborts when the page is left
 * @param {() => void} discard
 */
export function coverPage(owner, signal, discard) {
  const isAway = () =>
    mustLogIn() || (session.asksWho && owner.asksWho && session.user !== owner.user);
  if (signal.aborted || document.querySelector("dialog.cover")) return;
  if (!isAway()) return refresh();
  const body = stack();
  const box = dialog(t("Log in"), body);
  box.classList.add("cover");
  const draw = () => {
    if (isAway()) {
      const kept = t("Your unsaved changes are kept. Log in as {user} to continue.", {
        user: owner.user || "…",
      });
      const leave = button(t("Discard my changes"), () => confirmDiscard() && discard());
      fill(body, expiryNotice(), paragraph(kept), loginForm("_blank"), leave);
    } else if (owner.consul?.token && lacksToken()) {
      // A login clears the Consul token, and the draft may need it.
      fill(
        body,
        consulTokenBar(),
        button(t("Continue without a token"), () => box.close()),
      );
    } else box.close();
    body.querySelector("input")?.focus();
  };
  // Single sign-on happens in another tab, which shares the cookie.
  const poll = setInterval(() => document.hidden || loadSession().catch(() => {}), 1000);
  sessionEvents.addEventListener("change", draw);
  box.addEventListener("keydown", (event) => event.key === "Escape" && event.preventDefault());
  box.addEventListener("close", () => {
    clearInterval(poll);
    sessionEvents.removeEventListener("change", draw);
    coverPage(owner, signal, discard);
  });
  draw();
}

/** @param {import("../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Log in"));
  page.element.classList.add("card");
  const logo = h("img", { src: "ui/icon.svg", alt: "" });
  const about = h("small", {}, t("Service registry and config center"));
  page.element.prepend(h("p", { class: "welcome" }, logo, h("strong", {}, "Muster"), about));
  if (session.hasAdmin) return fill(page.body, expiryNotice(), loginForm());
  // Strict mode lets no anonymous caller create the first administrator.
  const hint = t("There is no administrator. Set security.initial-admin-password and restart.");
  may(firstAdmin("")).then((allowed) =>
    allowed ? fill(page.body, firstAdminForm()) : fill(page.body, warningNotice(hint), loginForm()),
  );
  return page.body;
}
