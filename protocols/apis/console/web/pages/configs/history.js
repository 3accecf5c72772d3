// The history of a config. An `I` row holds the created version; `U` and `D`
// rows hold the previous one. The page hides this: a row stands for the version
// that its change produced.
import { inform, lateButton } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { completedChanges } from "../../lib/config_changes.js";
import { badge, facts, fill, h, text } from "../../lib/dom.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { changes } from "./changes.js";
import { configCommand, keyOf, targetOf, writing } from "./names.js";
import {
  asChangeOf,
  callGuarded,
  changedRemarks,
  hasVersion,
  nobodysMd5,
  remarksOf,
  unlessStored,
} from "./publish.js";
import { checkUnchanged } from "./review.js";
import { around, formalOf, grayOf, lateAction } from "./subject.js";

/** @import { Key } from "./names.js" */
/**
 * @typedef {object} Row
 * @property {string} id
 * @property {string} opType
 * @property {string} publishType
 * @property {number} modifyTime
 * @property {string | null} srcUser
 * @property {string} srcIp
 * @property {string} md5 of the version that the row holds
 * @property {boolean} [isCurrent]
 * @property {boolean} [isRollback]
 * @typedef {import("./names.js").Version & Row & {grayName: string, appName: string, extInfo: string}} Held
 */

export const historyPath = "/nacos/v3/console/cs/history";
const pageMax = 500;

/** @type {(key: Key, row: Row) => Promise<Held>} */
export const heldBy = (key, row) => call({ path: historyPath, query: { ...key, nid: row.id } });

/** @type {(key: Key, nid: string, casMd5: string | null) => import("../../lib/api.js").Call} */
export const rollbackOf = (key, nid, casMd5) => ({
  method: "POST",
  path: `${historyPath}/rollback`,
  form: { ...key, nid },
  headers: { casMd5 },
});

/** @param {Held} held */
function remarksIn({ appName, extInfo }) {
  const { type = "text", c_desc: desc = "", config_tags: configTags = "" } = JSON.parse(extInfo);
  return { type, desc, configTags, appName };
}

/** @type {(key: Key, held: Held) => import("../../lib/api.js").Call} */
const readingOf = (key, { grayName }) => (grayName ? grayOf(key, grayName) : formalOf(key));

/** @type {(key: Key, held: Held) => Promise<import("./names.js").Config | null>} */
const presentOf = (key, held) => call(readingOf(key, held));

/** @param {Row} row */
const opOf = (row) => row.opType.trim();

/**
 * Finds the version that an update produced: it is in the next row for the same
 * formal or gray version, or it is still current.
 * @param {Key} key
 * @param {Row} row
 * @param {Held} held
 */
async function madeBy(key, row, held) {
  // Fetch this first, so that a change in between shows up as a row.
  const present = await presentOf(key, held);
  /** @type {Row[]} */
  const newer = [];
  for (let pageNo = 1; newer.length === (pageNo - 1) * pageMax; pageNo++) {
    const { pageItems } = await call({
      path: `${historyPath}/list`,
      query: { ...key, pageNo, pageSize: pageMax },
    });
    newer.push(...pageItems.filter((/** @type {Row} */ one) => BigInt(one.id) > BigInt(row.id)));
  }
  for (const one of newer.reverse()) {
    if (one.publishType !== row.publishType) continue;
    const next = await heldBy(key, one);
    if (next.grayName === held.grayName) return next;
  }
  return present;
}

/**
 * @param {Row} row
 * @param {Held} held
 */
const factsOf = (row, held) =>
  facts([
    [t("Time"), moment(row.modifyTime)],
    [t("Changed by"), row.srcUser ?? "–"],
    [t("Source address"), row.srcIp],
    [t("Version"), held.grayName ? t("Gray {name}", { name: held.grayName }) : t("Main version")],
  ]);

/**
 * @param {Key} key
 * @param {Row} row
 */
async function comparison(key, row) {
  const held = await heldBy(key, row);
  const op = opOf(row);
  const after = op === "I" ? held : op === "U" ? await madeBy(key, row, held) : null;
  const shown = changes(key, t("Before this change → after it"), op === "I" ? null : held, after);
  // This is the only way to a version whose own row has expired.
  const undo = lateAction(t("Undo this change"), writing(key), () => republishing(key, row, held), {
    class: "writes",
  });
  return () => {
    const title = t("Change to {name}", { name: key.dataId });
    const tools = op === "U" && inRow(undo);
    const box = inform(title, factsOf(row, held), shown, tools);
    box.classList.add("wide");
    undo.addEventListener("click", () => box.close());
  };
}

/**
 * Restores the version that the row's change produced, or that it deleted.
 * @param {Key} key
 * @param {Row} row
 */
export async function rollingBack(key, row) {
  const held = await heldBy(key, row);
  const version = opOf(held) === "U" ? await madeBy(key, row, held) : held;
  if (!version || !("opType" in version)) throw new Error(t("This version is already in effect."));
  return republishing(key, row, version);
}

/**
 * @param {Key} key
 * @param {Row} row the change that the user chose
 * @param {Held} held the version to publish
 * @returns {Promise<import("../../lib/action.js").Action>}
 */
async function republishing(key, row, held) {
  const present = await presentOf(key, held);
  const name = key.dataId;
  /** @type {(current: any) => boolean} */
  const isRestored = held.grayName
    ? (gray) =>
        gray.content === held.content &&
        gray.grayRule === JSON.parse(held.extInfo || "{}").gray_rule
    : hasVersion(held, remarksIn(held));
  const withIt = held.grayName
    ? t("Its gray rule is also restored.")
    : t("Its format, description, tags and application are also restored.");
  return {
    title: present ? t("Roll back {name}", { name }) : t("Restore {name}", { name }),
    confirm: present ? t("Roll back") : t("Restore"),
    namespace: key.namespaceId,
    isWide: true,
    about: [
      factsOf(row, held),
      paragraph(t("The version below is published again."), " ", withIt),
      present && !held.grayName && changedRemarks(remarksOf(present), remarksIn(held)),
      changes(key, t("Current version → restored version"), present, held),
    ],
    // Gray versions do not support `casMd5`, and neither does musterctl's own
    // command.
    request: () => rollbackOf(key, held.id, held.grayName ? null : (present?.md5 ?? nobodysMd5)),
    musterctl: () =>
      held.grayName ? configCommand("rollback", key, "--version", held.id) : undefined,
    perform: (request) =>
      checkUnchanged(readingOf(key, held), present)
        .then(() => callGuarded(request))
        .catch(unlessStored(readingOf(key, held), isRestored)),
    asChange: held.grayName ? undefined : asChangeOf(key, present, held, remarksIn(held)),
    success: present ? t("Rolled back.") : t("Restored."),
  };
}

/**
 * Marks the current version and the rollbacks. The server stores a rollback as
 * a publish, so it is recognized by having the content of an earlier version on
 * the same page.
 * @param {{pageNumber: number, pageItems: Row[]}} data
 * @param {string} currentMd5
 */
function marked({ pageNumber, pageItems }, currentMd5) {
  const formal = pageItems.filter((row) => row.publishType !== "gray");
  formal.forEach((row, at) => {
    if (opOf(row) === "D") return;
    row.isCurrent = pageNumber === 1 && at === 0;
    const next = row.isCurrent ? currentMd5 : formal[at - 1]?.md5;
    const made = opOf(row) === "I" ? row.md5 : next !== row.md5 && next;
    row.isRollback = formal.some((older, place) => place > at && older.md5 === made);
  });
  return pageItems;
}

/** @param {Row} row */
function kindOf(row) {
  const op = opOf(row);
  if (row.publishType === "gray")
    return badge(
      op === "I" ? t("Gray started") : op === "D" ? t("Gray stopped") : t("Gray updated"),
      "warn",
    );
  if (row.isRollback) return badge(op === "I" ? t("Config restored") : t("Rollback"), "warn");
  if (op === "I") return badge(t("First published"), "good");
  return op === "D" ? badge(t("Config deleted"), "bad") : badge(t("Updated"));
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const key = keyOf(page);
  const buttonsOf = (/** @type {Row} */ row) =>
    inRow(
      lateButton(t("Compare"), () => comparison(key, row)),
      row.isCurrent
        ? badge(t("In effect"), "good")
        : lateAction(
            opOf(row) === "D" ? t("Restore") : t("Roll back to this"),
            writing(key),
            () => rollingBack(key, row),
            { class: "writes" },
          ),
    );
  /** @type {LongTable<Row>} */
  const rows = new LongTable(page, {
    label: t("History"),
    empty: t("No history found."),
    columns: [
      {
        title: t("Time"),
        cell: (row) => h("div", { class: "when" }, text(moment(row.modifyTime)), kindOf(row)),
      },
      { title: t("Changed by"), cell: (row) => row.srcUser ?? "–", width: "20%", isMinor: true },
      { title: t("Source address"), cell: (row) => row.srcIp, width: "20%", isMinor: true },
      actionsColumn(buttonsOf, "236px"),
    ],
  });
  page.head(text(key.dataId));
  fill(
    page.body,
    around(page, key, "history"),
    rows.element,
    completedChanges(page, targetOf(key)),
  );
  /** @type {string | undefined} */
  let shownFor;
  page.watch(formalOf(key), (config) => {
    const md5 = config?.md5 ?? "";
    if (md5 === shownFor) return;
    shownFor = md5;
    rows.load({
      request: (pageNo, pageSize) => ({
        path: `${historyPath}/list`,
        query: { ...key, pageNo, pageSize, withMd5: true },
      }),
      read: (data) => ({ total: data.totalCount, rows: marked(data, md5) }),
    });
  });
}
