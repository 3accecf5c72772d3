// The keys with which an application's clients sign their requests.
import { destructive, dialogButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { copy } from "../../lib/commands.js";
import { anchor, badge, button, fill, h, primary, text } from "../../lib/dom.js";
import { href, tabs } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { actionsColumn, table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { reviewed } from "./changes.js";
import { missingKeyNotice } from "./parts.js";
import { pathOf, placeOf, trail, whereOf, write } from "./place.js";

/** @typedef {{id: number, secret: string, enabled: boolean, mode: number, dataChangeCreatedTime: string}} Key */
/** @typedef {{app: string, env: string}} Owner */

/** @type {(owner: Owner, ...below: (string | number)[]) => string} */
const keysAt = ({ app, env }, ...below) => pathOf("apps", app, "envs", env, "accesskeys", ...below);

/** @param {Key} key */
const stateOf = ({ enabled, mode }) => (!enabled ? "disabled" : mode ? "observed" : "enforced");

/** @returns {Record<string, string>} */
const stateLabels = () => ({
  disabled: t("Disabled"),
  observed: session.apolloRequiresKey ? t("Observed (strict mode)") : t("Observed only"),
  enforced: t("Enforced"),
});

/**
 * The diff lists all keys, because the effect depends on the others.
 * @param {Owner} owner
 * @param {Key} key
 * @param {Omit<import("./changes.js").Review<Key[]>, "diffs">} review without
 *   a field `state`, it deletes the key
 */
async function changeKey(owner, key, review) {
  /** @returns {Promise<Key[]>} */
  const load = () => call({ path: keysAt(owner) });
  /** @type {(id: number, state?: string) => string} */
  const lineOf = (id, state) => (state ? `${id}: ${stateLabels()[state]}\n` : "");
  return reviewed(await load(), load, {
    ...whereOf(owner),
    ...review,
    isWide: false,
    diffs: (keys, { state }) => [
      {
        before: keys.map((other) => lineOf(other.id, stateOf(other))).join(""),
        after: keys
          .map((other) => lineOf(other.id, other.id === key.id ? state : stateOf(other)))
          .join(""),
      },
    ],
  });
}

/** @type {(owner: Owner, key: Key) => HTMLElement} */
function actionsOf(owner, key) {
  const title = t("Access key {id}", { id: String(key.id) });
  const hint = session.apolloRequiresKey
    ? t(
        "Strict mode rejects all clients without an enabled key. An observed key is accepted only while no key is enforced.",
      )
    : t(
        "While any key is enforced, clients without an enforced key are rejected. An observed key only logs them.",
      );
  const options = Object.entries(stateLabels());
  const edit = () =>
    changeKey(owner, key, {
      title,
      confirm: t("Save"),
      fields: [{ name: "state", label: t("State"), value: stateOf(key), options, hint }],
      request: (_, { state }) =>
        state === "disabled"
          ? write("PUT", keysAt(owner, key.id, "deactivation"))
          : write("PUT", keysAt(owner, key.id, "activation"), undefined, {
              mode: Number(state === "observed"),
            }),
      success: t("Saved."),
    });
  const remove = () =>
    changeKey(owner, key, {
      title,
      ...destructive(),
      request: () => write("DELETE", keysAt(owner, key.id)),
      success: t("Deleted."),
    });
  return inRow(dialogButton(t("Edit"), edit), !key.enabled && dialogButton(t("Delete"), remove));
}

/** @param {Key} key */
function secretOf({ secret }) {
  const code = h("code", {}, secret);
  const copyButton = button(t("Copy"), () => copy(code));
  const cell = inRow(
    button(t("Show secret"), () => {
      fill(cell, code, copyButton);
      copyButton.focus();
    }),
  );
  return cell;
}

/** @param {import("../../lib/page.js").Page} page */
export function showAccessKeys(page) {
  const { app, env } = placeOf(page);
  const owner = { app, env };
  /** @param {Key} key */
  const stateCell = (key) =>
    badge(stateLabels()[stateOf(key)], !key.enabled ? "plain" : key.mode ? "warn" : "good");
  const list = table({
    label: t("Access keys"),
    empty: t("This application has no access keys in this environment."),
    columns: [
      { title: "ID", cell: (key) => key.id, width: "10%" },
      { title: t("Secret"), cell: secretOf, width: "38%" },
      { title: t("State"), cell: stateCell },
      { title: t("Created"), cell: (key) => moment(key.dataChangeCreatedTime), isMinor: true },
      actionsColumn((key) => actionsOf(owner, key)),
    ],
  });
  const createKey = () => ({
    ...whereOf(owner),
    title: t("Create access key"),
    confirm: t("Create"),
    about: paragraph(
      session.apolloRequiresKey
        ? t("A new key is disabled. Enforce it before clients use it.")
        : t("A new key is disabled. Give it to all clients before you enforce it."),
    ),
    request: () => write("POST", keysAt(owner)),
    success: t("Created."),
  });
  const create = dialogButton(t("Create access key"), createKey, primary);
  const [envTabs, notice] = [h("div"), h("div", { hidden: true })];
  create.hidden = list.element.hidden = true;
  page.head(t("Access keys"), create);
  fill(
    page.body,
    trail(anchor(href("apollo/app", owner), text(app))),
    envTabs,
    notice,
    list.element,
  );
  page.watch({ path: keysAt(owner) }, (/** @type {Key[]} */ keys) => {
    notice.hidden = !fill(notice, missingKeyNotice(keys.some((key) => key.enabled))).firstChild;
    create.hidden = list.element.hidden = false;
    list.show(keys);
  });
  page.watch({ path: pathOf("apps", app, "envclusters") }, (/** @type {Owner[]} */ envs) => {
    const links = envs.map(({ env: label }) => ({
      label,
      href: href("apollo/keys", { app, env: label }),
      isCurrent: label === env,
    }));
    fill(envTabs, tabs(t("Environments"), links));
  });
}
