// The history of a config. An `I` row holds the created version; `U` and `D`
// rows hold the previous one.
import { inform } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { badge, facts, fill, h, text } from "../../lib/dom.js";
import { LongTable } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { changes } from "./changes.js";
import { configCommand, keyOf, writing } from "./names.js";
import { callGuarded, nobodysMd5 } from "./publish.js";
import { around, formalOf, grayOf, lateAction, lateButton } from "./subject.js";

/** @typedef {import("./names.js").Key} Key */
/**
 * @typedef {object} Row
 * @property {string} id
 * @property {string} opType
 * @property {string} publishType
 * @property {number} modifyTime
 * @property {string | null} srcUser
 * @property {string} srcIp
 * @typedef {import("./names.js").Version & {grayName: string, extInfo: string}} Held
 */

const path = "/nacos/v3/console/cs/history";
const pageMax = 500;

/** @type {(key: Key, row: Row) => Promise<Held>} */
const heldBy = (key, row) => call({ path, query: { ...key, nid: row.id } });

/** @type {(key: Key, held: Held) => Promise<import("./names.js").Config | null>} */
const presentOf = (key, { grayName }) => call(grayName ? grayOf(key, grayName) : formalOf(key));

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
      path: `${path}/list`,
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
    [t("Version"), held.grayName ? t("Gray {name}", { name: held.grayName }) : t("Formal")],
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
  return () =>
    inform(t("Change to {name}", { name: key.dataId }), factsOf(row, held), shown).classList.add(
      "wide",
    );
}

/**
 * @param {Key} key
 * @param {Row} row
 * @returns {Promise<import("../../lib/action.js").Action>}
 */
async function rollingBack(key, row) {
  const held = await heldBy(key, row);
  const present = await presentOf(key, held);
  const which =
    opOf(row) === "I"
      ? t("The version that was created here is published again.")
      : t("The version from before this change is published again.");
  const withIt = held.grayName
    ? t("Its gray rule is also restored.")
    : t("Its format, description, tags and application are also restored.");
  return {
    title: t("Roll back {name}", { name: key.dataId }),
    confirm: t("Roll back"),
    isWide: true,
    about: [
      factsOf(row, held),
      h("p", {}, which, " ", withIt),
      changes(key, t("Current version → restored version"), present, held),
    ],
    request: () => ({
      method: "POST",
      path: `${path}/rollback`,
      form: { ...key, nid: row.id },
      // Gray versions do not support this check, and neither does musterctl's
      // own command.
      headers: { casMd5: held.grayName ? null : (present?.md5 ?? nobodysMd5) },
    }),
    musterctl: () =>
      held.grayName ? configCommand("rollback", key, "--version", row.id) : undefined,
    perform: callGuarded,
    success: t("Rolled back."),
  };
}

/** @param {Row} row */
function kindOf(row) {
  const op = opOf(row);
  if (row.publishType === "gray")
    return badge(
      op === "I" ? t("Gray started") : op === "D" ? t("Gray stopped") : t("Gray updated"),
      "warn",
    );
  if (op === "I") return badge(t("First published"), "good");
  return op === "D" ? badge(t("Config deleted"), "bad") : badge(t("Updated"));
}

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const key = keyOf(page);
  const buttonsOf = (/** @type {Row} */ row) =>
    h(
      "div",
      { class: "row" },
      lateButton(t("Compare"), () => comparison(key, row)),
      lateAction(t("Roll back"), writing(key), () => rollingBack(key, row)),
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
      { title: t("Actions"), cell: buttonsOf, width: "204px" },
    ],
  });
  page.head(text(key.dataId));
  fill(page.body, around(key, "history"), rows.element);
  rows.load({
    request: (pageNo, pageSize) => ({ path: `${path}/list`, query: { ...key, pageNo, pageSize } }),
  });
}
