// Shows what a write of one or many configs will change.
import { call } from "../../lib/api.js";
import { dimmed, errorNotice, stack, warningNotice } from "../../lib/blocks.js";
import { badge, fill, h } from "../../lib/dom.js";
import { count, t } from "../../lib/words.js";
import { changes } from "./changes.js";
import { fullName, isEncrypted } from "./names.js";
import { changedRemarks, remarksOf } from "./publish.js";
import { formalOf } from "./subject.js";

/**
 * @typedef {object} Write
 * @property {import("./names.js").Key} key in the target namespace
 * @property {"absent" | "different" | "same" | "unreadable"} target
 * @property {() => Promise<import("./names.js").Version & Partial<import("./publish.js").Remarks>>} load
 *   returns the version to write
 */

/** For each effect. The filter finds the others. */
const listedMax = 500;

/**
 * Groups the writes by their effect, the most serious first.
 * @param {Write[]} writes
 * @param {string} policy for configs that exist
 */
function byEffect(writes, policy) {
  const stop = policy === "ABORT" ? writes.findIndex(({ target }) => target !== "absent") : -1;
  const effectOf = (/** @type {Write} */ { target }, /** @type {number} */ at) => {
    if (stop >= 0 && at >= stop) return at === stop ? "stop" : "skip";
    if (target === "absent") return "create";
    return policy === "SKIP" ? "skip" : target === "same" ? "same" : "overwrite";
  };
  /** @type {[string, string, "good" | "warn" | "bad" | "plain"][]} */
  const effects = [
    ["stop", t("Already exists, so writing stops"), "warn"],
    ["overwrite", t("Will be overwritten"), "bad"],
    ["create", t("Will be created"), "good"],
    ["same", t("Content stays the same"), "plain"],
    ["skip", t("Will be skipped"), "plain"],
  ];
  return effects.flatMap(([effect, label, tone]) => {
    const members = writes.filter((write, at) => effectOf(write, at) === effect);
    return members.length > 0 ? { label, tone, members } : [];
  });
}

/** @param {Write} write */
async function changesOf({ key, target, load }) {
  const hasCurrent = target === "different" || target === "same";
  const [before, after] = await Promise.all([hasCurrent ? call(formalOf(key)) : null, load()]);
  const warning =
    target === "unreadable"
      ? t("You are not allowed to read the current version.")
      : before?.readOnlyReason ||
        (isEncrypted(key, before) &&
          before &&
          before.encryptedDataKey !== after.encryptedDataKey &&
          t("The encrypted data key is different."));
  const title = t("{name}: current version → new version", { name: fullName(key) });
  return [
    warning && warningNotice(warning),
    changes(key, title, before, after),
    before && changedRemarks(remarksOf(before), remarksOf({ ...before, ...after })),
  ];
}

/**
 * Lists the writes, and loads the differences of the chosen one. It resolves
 * once the first have been loaded.
 * @param {Write[]} writes
 * @param {string} [policy]
 */
export async function reviewOf(writes, policy = "OVERWRITE") {
  const groups = byEffect(writes, policy);
  const list = h("select", { size: 10, "aria-label": t("Configs to review") });
  const label = t("Filter these configs");
  const filter = h("input", { type: "search", placeholder: label, "aria-label": label });
  const pane = stack();
  /** @type {Write[]} */
  let listed = [];
  const showChosen = async () => {
    const write = listed[list.selectedIndex];
    fill(pane, dimmed(write ? t("Loading…") : t("No configs found.")));
    if (!write) return;
    const parts = await changesOf(write).catch(errorNotice);
    if (write === listed[list.selectedIndex]) fill(pane, parts);
  };
  const showList = () => {
    const wanted = filter.value.trim().toLowerCase();
    listed = [];
    const options = groups.map(({ label, members }) => {
      const matches = members.filter(({ key }) => fullName(key).toLowerCase().includes(wanted));
      const shown = matches.slice(0, listedMax);
      listed.push(...shown);
      const share = matches.length > listedMax ? ` (${listedMax} / ${count(matches.length)})` : "";
      const names = shown.map(({ key }) => h("option", { title: fullName(key) }, fullName(key)));
      return shown.length > 0 && h("optgroup", { label: label + share }, names);
    });
    fill(list, options).selectedIndex = 0;
    return showChosen();
  };
  const chooser = h("div", { class: "stack tight" }, filter, list);
  chooser.addEventListener("input", (event) => {
    event.stopPropagation();
    return event.target === list ? showChosen() : showList();
  });
  // Enter would confirm the dialog.
  chooser.addEventListener("keydown", (event) => event.key === "Enter" && event.preventDefault());
  await showList();
  const sums = groups.map(({ label, tone, members }) =>
    badge(`${label}: ${count(members.length)}`, tone),
  );
  return [
    h("div", { class: "row sums" }, sums),
    h("div", { class: "config-review" }, writes.length > 1 && chooser, pane),
  ];
}

/**
 * `casMd5` covers neither gray versions, nor deletions, nor fields other than
 * the content. This reads the version again just before it is replaced.
 * @param {import("../../lib/api.js").Call} reading
 * @param {unknown} reviewed its earlier result
 */
export async function checkUnchanged(reading, reviewed) {
  if (JSON.stringify(await call(reading)) !== JSON.stringify(reviewed))
    throw new Error(t("Someone else has changed this config. Nothing was overwritten."));
}
