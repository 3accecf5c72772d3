// The login page, and the creation of the first administrator.
import { call, messageOf } from "../lib/api.js";
import { commandBox } from "../lib/commands.js";
import { fill, h } from "../lib/dom.js";
import { field, valuesOf } from "../lib/form.js";
import { may } from "../lib/rights.js";
import { changeCookie, session } from "../lib/session.js";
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
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    fill(problem);
    work(valuesOf(form)).catch((error) => {
      const said = error.status === 403 ? t("Incorrect username or password.") : messageOf(error);
      fill(problem, h("p", { class: "notice bad" }, said));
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
    h("p", {}, t("There are no accounts yet. Choose a password for the administrator, nacos.")),
    password("password", t("Password"), "new-password"),
    password("again", t("Confirm password"), "new-password"),
    commands.element,
  );
}

function loginForm() {
  const attributes = { autocomplete: "username", autocapitalize: "none", autofocus: true };
  const form = formFor(
    t("Log in"),
    (entered) => changeCookie("POST", "session", { ...entered, username: entered.username.trim() }),
    field({ name: "username", label: t("User"), required: true, attributes }),
    password("password", t("Password"), "current-password"),
  );
  if (session.providerUrl)
    form.append(
      h("a", { class: "button", href: session.providerUrl }, t("Log in with single sign-on")),
    );
  return form;
}

/** @param {import("../lib/page.js").Page} page */
export function show(page) {
  page.head(t("Log in"));
  page.element.classList.add("card");
  const logo = h("img", { src: "ui/icon.svg", alt: "" });
  const about = h("small", {}, t("Service registry and config center"));
  page.element.prepend(h("p", { class: "welcome" }, logo, h("strong", {}, "Muster"), about));
  if (session.hasAdmin) return fill(page.body, loginForm());
  // Strict mode lets no anonymous caller create the first administrator.
  const hint = t("There is no administrator. Set security.initial-admin-password and restart.");
  may(firstAdmin("")).then((allowed) =>
    allowed
      ? fill(page.body, firstAdminForm())
      : fill(page.body, h("p", { class: "notice warn" }, hint), loginForm()),
  );
  return page.body;
}
