// One key: its value and its lock holder.
import { dimmed, notice, stack, warningNotice } from "../../lib/blocks.js";
import { consulTokenBar } from "../../lib/consul.js";
import { anchor, button, card, facts, fill, h, text } from "../../lib/dom.js";
import { download } from "../../lib/download.js";
import { masked } from "../../lib/masks.js";
import { href, signalSequence } from "../../lib/page.js";
import { bytes, t } from "../../lib/words.js";
import { deleteButton, editButton } from "./actions.js";
import { isEncrypted, isReachable, pathOf, reachOf, targetOf, trail } from "./names.js";
import { bytesOf, textOf } from "./values.js";

/** @import { Page } from "../../lib/page.js" */
/** @import { Entry } from "./actions.js" */

/**
 * Shows the session that holds a lock, or only its ID if the user cannot read
 * it.
 * @param {Page} page
 */
function lockHolder(page) {
  const element = h("span", {}, t("Not locked"));
  let shown = "";
  const nextSignal = signalSequence();
  /** @param {string} id empty if there is none */
  function follow(id) {
    if (id === shown) return;
    shown = id;
    fill(element, id || t("Not locked"));
    /** @param {{Name: string, Node: string}[]} found */
    const name = ([one]) => {
      const link = one && anchor(href("sessions/one", { id }), text(one.Name || id));
      fill(element, link ? [link, " · ", text(one.Node)] : id);
    };
    const how = { signal: nextSignal(), onRefusal: () => true };
    if (id) page.watch({ path: `/v1/session/info/${id}` }, name, how);
  }
  return { element, follow };
}

/**
 * @param {string} key
 * @param {Uint8Array} value
 * @param {boolean} isHidden
 */
function valueView(key, value, isHidden) {
  const shown = textOf(value);
  if (isHidden) return dimmed(t("This value is hidden because it is encrypted."));
  if (shown === null) return dimmed(t("This value is binary. Download it to view it."));
  if (shown === "") return dimmed(t("This value is empty."));
  return masked([{ target: targetOf(key), texts: [shown] }], () =>
    h("pre", { dir: "auto", "data-value": true }, shown),
  );
}

/** @param {Page} page */
export function showKey(page) {
  const key = page.param("key");
  const canChange = isReachable(key);
  /** @type {Entry | undefined} */
  let entry;
  let isHidden = isEncrypted(key);
  const current = () => /** @type {Entry} */ (entry);
  // With the key's own extension, a spreadsheet or the system could execute
  // user content.
  const file = `${key.split("/").findLast(Boolean) ?? "value"}.bin`;
  const [reveal, save, edit, deletion] = [
    button(t("Show value"), () => ((isHidden = false), take(entry), page.focus())),
    button(t("Download"), () => download(file, new Blob([bytesOf(current().Value)]))),
    canChange && editButton(key, current),
    canChange && deleteButton(key, current),
  ].map((control) => h("span", { hidden: true }, control));
  const lock = lockHolder(page);
  const about = stack();

  /** @param {Entry | undefined} now */
  function take(now) {
    entry = now;
    const value = bytesOf(entry?.Value ?? null);
    reveal.hidden = !entry || !isHidden;
    save.hidden = !entry || isHidden;
    edit.hidden = !entry || isEncrypted(key) || textOf(value) === null;
    deletion.hidden = !entry;
    lock.follow(entry?.Session ?? "");
    if (!entry) return fill(about, warningNotice(t("This key does not exist.")));
    const all = facts([
      [t("Size"), bytes(value.length)],
      [t("Flags"), String(entry.Flags)],
      [t("Modify index"), String(entry.ModifyIndex)],
      [t("Lock held by"), lock.element],
    ]);
    fill(
      about,
      h("div", { class: "card" }, all),
      card(t("Value"), valueView(key, value, isHidden)),
    );
  }

  page.head(text(key), reveal, save, edit, deletion);
  const odd = t("This key cannot be addressed by a URL path. Use a transaction to change it.");
  fill(
    page.body,
    trail(key),
    consulTokenBar(t("Consul ACLs hide the keys that anonymous users cannot read.")),
    !canChange && notice(odd),
    about,
  );
  page.watch(
    { path: pathOf(reachOf(key)), query: { recurse: canChange ? null : true } },
    (/** @type {Entry[]} */ all) => take(all.find((one) => one.Key === key)),
    {
      onRefusal(why) {
        take(undefined);
        if (why.status !== 404) fill(about);
        return why.status === 404;
      },
    },
  );
}
