// With Consul ACLs enabled, Consul data needs a token in addition to the login.
import { messageOf } from "./api.js";
import { inlineRow, paragraph } from "./blocks.js";
import { anchor, badge, button, fill, h } from "./dom.js";
import { field, onSubmit } from "./form.js";
import { gate } from "./permissions.js";
import { changeCookie, session } from "./session.js";
import { t } from "./words.js";

const aclReader = { path: "/v1/acl/tokens", acl: { Resource: "acl", Access: "read" } };

/** Whether ACLs are enabled and requests are sent without a token. */
export const lacksToken = () => session.consul?.hasAcl === true && !session.consul.token;

/**
 * Consul's tags, each as a badge.
 * @param {string[] | null} tags
 */
export function tagBadges(tags) {
  if (!tags?.length) return null;
  const all = tags.map((tag) => Object.assign(badge(tag), { title: tag, dir: "auto" }));
  // A tag can be longer than the screen is wide.
  for (const one of all) one.style.cssText = "overflow: hidden; text-overflow: ellipsis";
  return inlineRow(all);
}

/**
 * Returns a bar for entering or clearing the token, after which the frame
 * reloads the page. Returns null without ACLs.
 * @param {string} [hidden] says what ACLs hide from a user without a token
 */
export function consulTokenBar(hidden) {
  if (!session.consul?.hasAcl) return null;
  if (session.consul.token) {
    const forget = button(t("Clear token"), () => changeCookie("DELETE", "consul-token"));
    return h(
      "p",
      { class: "notice row" },
      t("You see the Consul data that your token allows."),
      forget,
      !location.hash.startsWith("#/accounts") &&
        gate(anchor("#/accounts/tokens", "Consul ACL"), aclReader),
    );
  }
  const problem = h("span", { role: "alert" });
  const controls = h(
    "div",
    { class: "filters" },
    field({ name: "token", label: t("Consul token"), type: "password", required: true }),
    h("button", {}, t("Use this token")),
    problem,
  );
  const form = h("form", { class: "notice stack tight" }, hidden && paragraph(hidden), controls);
  onSubmit(form, ({ token }) => {
    changeCookie("POST", "consul-token", { token: token.trim() }).catch((error) =>
      fill(problem, messageOf(error)),
    );
  });
  return form;
}
