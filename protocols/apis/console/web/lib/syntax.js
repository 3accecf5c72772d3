// Checks an editor's text while the user types.
import { call, messageOf } from "./api.js";
import { notice, warningNotice } from "./blocks.js";
import { button, debounce, fill, h } from "./dom.js";
import { duplicateKey } from "./duplicates.js";
import { t } from "./words.js";

/**
 * Without `valid`, the text was not checked, and `cause` can say why. Unless the
 * text is invalid, a `line` and its `cause` are a warning.
 * @typedef {{valid?: boolean, line?: number, cause?: string}} Verdict
 */

/**
 * @param {string} type
 * @param {string} content
 * @param {import("./api.js").Values} key the server checks only for users who can read this config
 * @returns {Promise<Verdict>}
 */
export async function checkSyntax(
  type,
  content,
  key = { dataId: "value", groupName: "DEFAULT_GROUP" },
) {
  if (!["json", "yaml", "xml", "toml", "properties"].includes(type) || !content.trim()) return {};
  const verdict = await validate({ ...key, type, content });
  return verdict.valid === false ? verdict : { ...verdict, ...duplicateKey(type, content) };
}

/**
 * @param {{type: string, content: string}} form
 * @returns {Promise<Verdict>}
 */
async function validate(form) {
  const { type, content } = form;
  try {
    return await call({ method: "POST", path: "/nacos/v3/console/cs/config/validate", form });
  } catch (refusal) {
    if (type !== "json") return { cause: messageOf(refusal) };
  }
  try {
    JSON.parse(content.replace(/^\ufeff/, ""));
    return { valid: true };
  } catch (error) {
    return { valid: false, cause: messageOf(error) };
  }
}

/** @param {Verdict} verdict */
export function noticeOf({ valid, line, cause = "" }) {
  if (line && valid !== false) return h("p", { class: "notice warn row" }, h("span", {}, cause));
  if (valid) return notice(t("The syntax is valid."), "good");
  if (valid === undefined)
    return cause
      ? warningNotice(t("The syntax was not checked: {problem}", { problem: cause }))
      : null;
  const words = line
    ? t("Syntax error in line {line}: {cause}", { line: String(line), cause })
    : t("Syntax error: {cause}", { cause });
  return h("p", { class: "notice bad row" }, h("span", {}, words));
}

/**
 * Shows the result of `check` below the editor, and marks the line in it.
 * @param {import("./editor.js").Editor} editor
 * @param {(content: string) => Promise<Verdict>} check
 */
export function syntaxStatus(editor, check) {
  const element = h("div", { role: "status", class: "verdict" });
  let checks = 0;
  async function checkNow() {
    const [number, content] = [++checks, editor.value];
    const verdict = await check(content);
    if (number !== checks || content !== editor.value) return verdict;
    const { line } = verdict;
    const message = noticeOf(verdict);
    if (line) message?.append(button(t("Go to line"), () => editor.goTo(line)));
    editor.markError(verdict);
    if (message?.textContent !== element.textContent) fill(element, message);
    return verdict;
  }
  const checkSoon = debounce(400, () => element.isConnected && checkNow());
  editor.addEventListener("input", checkSoon);
  return { element, checkNow, checkSoon };
}
