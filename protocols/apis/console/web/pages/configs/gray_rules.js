// The three kinds of rules that select a gray version's clients.
import { t } from "../../lib/words.js";

/**
 * @typedef {import("./names.js").Config & {grayName: string, grayRule: string}} Gray
 * @typedef {{type: string, version: string, expr: string, priority: number}} Rule
 */

/**
 * @param {Gray} gray
 * @returns {Rule}
 */
export const ruleOf = (gray) => JSON.parse(gray.grayRule);

/** @returns {Record<string, {label: string, example: string}>} */
export const ruleKinds = () => ({
  beta: { label: t("By IP address"), example: "10.0.0.1,10.0.0.2" },
  tag: { label: t("By tag"), example: "blue" },
  tagv2: { label: t("By label"), example: "zone=a,b&&env=test||user=vip" },
});

/**
 * Returns the request's fields. Only label rules have their own name and
 * priority.
 * @param {Record<string, string>} entered
 */
export function ruleForm({ grayType, grayRuleExp, grayName, grayPriority }) {
  const rule = { grayType, grayRuleExp: grayRuleExp.trim() };
  if (grayType === "beta") return { ...rule, grayName: "beta" };
  if (grayType === "tag")
    return { ...rule, grayName: rule.grayRuleExp.replace(/^(tag_)?/, "tag_") };
  return { ...rule, grayName: grayName.trim(), grayPriority };
}
