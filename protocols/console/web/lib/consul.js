// With Consul ACLs enabled, Consul data needs a token in addition to the login.
import { messageOf } from "./api.js";
import { button, fill, h } from "./dom.js";
import { field, valuesOf } from "./form.js";
import { changeCookie, session } from "./session.js";
import { t } from "./words.js";

/**
 * Returns a bar for entering or clearing the token, after which the frame
 * reloads the page. Returns null without ACLs.
 */
export function consulTokenBar() {
  if (!session.consul?.hasAcl) return null;
  if (session.consul.token) {
    const forget = button(t("Clear token"), () => changeCookie("DELETE", "consul-token"));
    return h(
      "p",
      { class: "notice row" },
      t("You see the Consul data that your token allows."),
      forget,
    );
  }
  const problem = h("span", { role: "alert" });
  const form = h(
    "form",
    { class: "notice filters" },
    field({ name: "token", label: t("Consul token"), type: "password", required: true }),
    h("button", {}, t("Use this token")),
    problem,
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    changeCookie("POST", "consul-token", { token: valuesOf(form).token.trim() }).catch((error) =>
      fill(problem, messageOf(error)),
    );
  });
  return form;
}
