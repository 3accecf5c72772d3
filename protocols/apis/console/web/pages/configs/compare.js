// Compares a config, or all configs of a namespace, with another namespace.
import { inform } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { dimmed, errorNotice, inRow, notice, stack, warningNotice } from "../../lib/blocks.js";
import { badge, button, fill, h } from "../../lib/dom.js";
import { field, filters, valuesOf } from "../../lib/form.js";
import { chosenSpace, loadSpaces, spaceField, spaceLabel, spaceOptions } from "../../lib/spaces.js";
import { LongTable, actionsColumn } from "../../lib/table.js";
import { count, t } from "../../lib/words.js";
import { changes } from "./changes.js";
import { cloning } from "./manage.js";
import { anywhere, configPath, keyIn, linkTo, writing, targetOf } from "./names.js";
import { nameColumns } from "./rows.js";
import { allOf, covers, finds, scopesOf } from "./scopes.js";
import { backToList, formalOf, lateAction, nameFilters } from "./subject.js";

/** @import { Config, Key } from "./names.js" */
/**
 * @typedef {Config & {state: number, here: string, there: string}} Row `state`
 *   is an index into `statesOf`
 */

/** The most rows that the server returns at once. */
const configsMax = 10000;
const [differs, onlyHere, onlyThere, same] = [0, 1, 2, 3];

/** @type {(here: string, there: string) => [string, "warn" | "plain" | "good"][]} */
const statesOf = (here, there) => [
  [t("Different"), "warn"],
  [t("Only in {name}", { name: spaceLabel(here) }), "plain"],
  [t("Only in {name}", { name: spaceLabel(there) }), "plain"],
  [t("Identical"), "good"],
];

/** @type {(own: string, value?: string) => import("../../lib/form.js").Field} */
const otherField = (own, value = spaceOptions().find(([id]) => id !== own)?.[0] ?? own) => ({
  name: "with",
  label: t("Compare with"),
  options: spaceOptions(value),
  value,
});

/**
 * @param {Key} key
 * @param {string} [other] a namespace
 */
export function openComparison(key, other) {
  const choice = field(otherField(key.namespaceId, other));
  const shown = stack();
  const draw = async () => {
    const there = valuesOf(choice).with;
    const spaces = [key.namespaceId, there];
    const keys = spaces.map((namespaceId) => ({ ...key, namespaceId }));
    const parts = await Promise.all(keys.map((one) => call(formalOf(one)))).then(
      (both) => [
        ...spaces.map((id, at) => {
          const absent = t("This config does not exist in {name}.", { name: spaceLabel(id) });
          return !both[at] && warningNotice(absent);
        }),
        changes(key, spaces.map(spaceLabel).join(" → "), both[0], both[1], keys.map(targetOf)),
      ],
      errorNotice,
    );
    if (there === valuesOf(choice).with) fill(shown, parts);
  };
  choice.addEventListener("input", draw);
  inform(t("Compare {name}", { name: key.dataId }), choice, shown).classList.add("wide");
  draw();
}

/**
 * Lists names and MD5s. No content is transferred.
 * @param {Key} wanted
 */
async function sideOf(wanted) {
  const scopes = await scopesOf(wanted, "GET");
  /** @type {Map<string, Config>} */
  const configs = new Map();
  for (const scope of scopes) {
    const query = { ...scope, ignoreCase: true, pageSize: configsMax };
    const { totalCount, pageItems } = await call({ path: `${configPath}/list`, query });
    if (totalCount > configsMax)
      throw new Error(
        t("Up to {count} configs can be compared. Narrow the search.", { count: configsMax }),
      );
    for (const one of pageItems)
      if (finds(wanted, one)) configs.set(`${one.groupName}/${one.dataId}`, one);
  }
  // The search ignores case, but permissions do not.
  const granted = await scopesOf(allOf(wanted.namespaceId), "GET");
  const mayRead = (/** @type {Key} */ key) => granted.some((scope) => covers(scope, key));
  return { configs, mayRead, isWhole: mayRead(wanted) };
}

/** @param {Record<string, string>} typed */
async function compared({ namespace: here, with: there, group, dataId }) {
  const wanted = { groupName: anywhere(group.trim()), dataId: anywhere(dataId.trim()) };
  const [a, b] = await Promise.all(
    [here, there].map((namespaceId) => sideOf({ namespaceId, ...wanted })),
  );
  /** @type {Row[]} */
  const rows = [...new Map([...b.configs, ...a.configs])].flatMap(([name, config]) => {
    // A config that cannot be read must not be reported as missing.
    if (!a.mayRead(config) || !b.mayRead(config)) return [];
    const [mine, theirs] = [a, b].map((side) => side.configs.get(name)?.md5);
    const state = !theirs ? onlyHere : !mine ? onlyThere : mine === theirs ? same : differs;
    return { ...config, state, here, there };
  });
  return { rows: rows.sort((x, y) => x.state - y.state), isPartial: !a.isWhole || !b.isWhole };
}

/**
 * @param {() => void} onCloned
 * @returns {import("../../lib/table.js").Column<Row>[]}
 */
function columnsOf(onCloned) {
  const actionsOf = (/** @type {Row} */ row) =>
    inRow(
      button(t("Compare"), () =>
        openComparison({ ...keyIn(row), namespaceId: row.here }, row.there),
      ),
      row.state <= onlyHere &&
        lateAction(
          t("Clone"),
          writing({ ...keyIn(row), namespaceId: row.there }),
          async () => ({ ...(await cloning([row], row.there)), onDone: onCloned }),
          { class: "minor" },
        ),
    );
  const [name, group] = nameColumns((row) => linkTo("edit", row));
  return [
    name,
    { ...group, isMinor: true },
    {
      title: t("Result"),
      cell: (row) => badge(...statesOf(row.here, row.there)[row.state]),
      sortBy: (row) => row.state,
      width: "32%",
    },
    actionsColumn(actionsOf, "var(--actions)"),
  ];
}

/** @param {import("../../lib/page.js").Page} page */
export async function show(page) {
  const again = button(t("Compare again"), () => load(valuesOf(form)));
  page.head(t("Compare namespaces"), again, backToList());
  const namespace = chosenSpace(page);
  await loadSpaces();
  const summary = h("div", { class: "row sums", role: "status" });
  const list = new LongTable(page, {
    label: t("Compare namespaces"),
    empty: t("No configs found."),
    columns: columnsOf(() => again.click()),
  });
  let turn = 0;
  /** @param {Record<string, string>} typed */
  async function load(typed) {
    const own = ++turn;
    fill(summary, h("span", { class: "dim" }, t("Loading…")));
    const found = await compared(typed).catch(messageOf);
    if (own !== turn) return;
    const isFailed = typeof found === "string";
    list.show(isFailed ? [] : found.rows);
    if (isFailed) return fill(summary, notice(found, "bad"));
    const sums = statesOf(typed.namespace, typed.with).map(([label, tone], state) =>
      badge(`${label}: ${count(found.rows.filter((row) => row.state === state).length)}`, tone),
    );
    const partial = t("Only configs that you can read in both namespaces are compared.");
    return fill(summary, sums, found.isPartial && h("small", {}, partial));
  }
  const other = otherField(namespace, page.param("with") || undefined);
  const form = filters(page, [spaceField(namespace), other, ...nameFilters()], load);
  const hint = t("The main versions are compared by the MD5 of their content.");
  const parts = [form, dimmed(hint), summary, list.element];
  fill(page.body, h("div", { class: "stack lists" }, parts));
}
