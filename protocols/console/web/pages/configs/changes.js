// Shows how two versions differ.
import { badge, button, fill, h } from "../../lib/dom.js";
import { t } from "../../lib/words.js";
import { diff, linesOf } from "./diff.js";
import { isEncrypted } from "./names.js";

/** @typedef {import("./diff.js").Step} Step */
/** @typedef {import("./names.js").Version} Version */

const context = 3;
const rowsAtOnce = 1000;

/** @param {string} line */
const endOf = (line) =>
  line.endsWith("\r\n") ? "CRLF" : { "\r": "CR", "\n": "LF" }[line.slice(-1)];

/**
 * Keeps the changes and their context. A number stands for that many omitted
 * lines.
 * @param {Step[]} steps
 */
function abridged(steps) {
  const isNear = new Uint8Array(steps.length);
  steps.forEach(({ sign }, at) => {
    if (sign !== " ") isNear.fill(1, Math.max(0, at - context), at + context + 1);
  });
  /** @type {(Step | number)[]} */
  const rows = [];
  steps.forEach((step, at) => {
    const last = rows.at(-1);
    if (isNear[at]) rows.push(step);
    else if (typeof last === "number") rows[rows.length - 1] = last + 1;
    else rows.push(1);
  });
  return rows;
}

/**
 * Labels invisible parts of a line where they may be the difference.
 * @param {string[]} a
 * @param {string[]} b
 * @returns {(line: string) => (string | false)[]}
 */
function marksFor(a, b) {
  const areEndsMixed = new Set([...a, ...b].flatMap((line) => endOf(line) ?? [])).size > 1;
  const [endsA, endsB] = [a, b].map((lines) => endOf(lines.at(-1) ?? "") !== undefined);
  const isOneOpen = endsA !== endsB && a.length > 0 && b.length > 0;
  return (line) => {
    const end = endOf(line);
    return [
      line.startsWith("\ufeff") && "BOM",
      end ? areEndsMixed && end : isOneOpen && t("no newline at end of file"),
    ];
  };
}

/**
 * @param {string} before
 * @param {string} after
 */
function differences(before, after) {
  if (before === after) return h("p", { class: "notice" }, t("The contents are the same."));
  const [a, b] = [linesOf(before), linesOf(after)];
  const { steps, isShortest } = diff(a, b);
  const marksOf = marksFor(a, b);
  const rowOf = (/** @type {Step | number} */ step) => {
    if (typeof step === "number")
      return h("div", { class: "gap" }, t("Unchanged lines: {count}", { count: step }));
    const { sign } = step;
    const line = sign === "+" ? b[step.after] : a[step.before];
    const marks = sign === " " ? [] : marksOf(line).map((mark) => mark && h("small", {}, mark));
    return h(
      sign === "+" ? "ins" : sign === "-" ? "del" : "div",
      {},
      h("span", {}, sign !== "+" && step.before + 1),
      h("span", {}, sign !== "-" && step.after + 1),
      h("span", {}, sign),
      h("code", {}, line.replace(/[\r\n]+$/, ""), marks),
    );
  };
  const rows = abridged(steps);
  const box = h("div", {
    class: "diff",
    dir: "ltr",
    tabindex: 0,
    role: "group",
    "aria-label": t("Differences"),
  });
  const showMore = () => {
    box.append(...rows.splice(0, rowsAtOnce).map(rowOf));
    more.hidden = rows.length === 0;
  };
  const more = button(t("Show more lines"), showMore);
  showMore();
  const sum = (/** @type {string} */ sign) => steps.filter((step) => step.sign === sign).length;
  const summary = h(
    "div",
    { class: "row" },
    badge(t("Lines added: {count}", { count: sum("+") }), "good"),
    badge(t("Lines removed: {count}", { count: sum("-") }), "bad"),
    !isShortest && h("small", {}, t("The versions differ too much for a line-by-line comparison.")),
    more,
  );
  return h("div", { class: "stack tight" }, summary, box);
}

/**
 * A placeholder for an encrypted value, which is added to the document only on
 * request.
 * @param {() => void} reveal
 */
export const veil = (reveal) =>
  h(
    "div",
    { class: "notice row veil" },
    h("span", {}, t("This content is hidden because it is encrypted.")),
    button(t("Show content"), reveal),
  );

/**
 * @param {import("./names.js").Key} key
 * @param {string} title names the two versions
 * @param {Version | null} before
 * @param {Version | null} after
 */
export function changes(key, title, before, after) {
  const heading = h("h3", { tabindex: -1 }, title);
  const section = h("section", { class: "stack tight" });
  const show = () =>
    fill(section, heading, differences(before?.content ?? "", after?.content ?? ""));
  if (!isEncrypted(key, before, after)) return show();
  const reveal = () => {
    show();
    heading.focus();
  };
  return fill(section, heading, veil(reveal));
}
