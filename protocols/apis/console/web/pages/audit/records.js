// Queries and displays audit records.
import { inform } from "../../lib/action.js";
import { warningNotice } from "../../lib/blocks.js";
import { badge, facts } from "../../lib/dom.js";
import { count, moment, t } from "../../lib/words.js";

/** @typedef {Record<string, any>} Entry an API record */

export const path = "/nacos/v3/console/audit/logs";

/** @returns {[string, string][]} */
export const operations = () => [
  ["CREATE", t("Create")],
  ["UPDATE", t("Update")],
  ["DELETE", t("Delete")],
  ["LOGIN", t("Login")],
  ["READ", t("Read")],
];

/** @param {Entry} record */
export const operationOf = (record) =>
  new Map(operations()).get(record.operationType) ?? record.operationType;

/**
 * The API's time is in UTC but has no zone suffix.
 * @param {Entry} record
 */
export const isoTimeOf = (record) => `${record.createdTime.replace(" ", "T")}Z`;

/** @param {Entry} record */
export function outcomeOf({ result }) {
  if (result === "SUCCESS") return badge(t("Succeeded"), "good");
  return result === "DENIED" ? badge(t("Denied"), "bad") : badge(t("Failed"), "warn");
}

/** @typedef {{address: string, reason: string, message: string}} MissingMember */

/** @param {MissingMember} member */
export function missingNotice({ address, reason, message }) {
  const cause = {
    down: t("The member is down."),
    disabled: t("The member keeps no audit log (audit.enabled)."),
    "no-response": t("The member did not respond, or its release is too old for this search."),
  }[reason];
  return warningNotice([
    t("The records of {address} are missing.", { address }),
    " ",
    cause ?? message,
  ]);
}

/** @param {Entry} record */
export function showRecord(record) {
  /** @type {[string, import("../../lib/dom.js").Child][]} */
  const all = [
    [t("Time"), moment(isoTimeOf(record))],
    [t("Received by"), record.member],
    [t("Operation"), operationOf(record)],
    [t("Outcome"), outcomeOf(record)],
    [t("Status code"), String(record.code)],
    [t("Occurrences"), record.count > 1 && count(record.count)],
    [t("User"), record.operator],
    [t("Connected from"), record.operatorIp],
    [t("Claimed address"), record.claimedAddress],
    [t("Resource"), record.resourceName],
    [t("Request"), record.request],
    [t("Details"), record.detail],
    [t("Request ID"), record.requestId],
    [t("Trace ID"), record.traceId],
  ];
  inform(t("Audit record"), facts(all.filter(([, value]) => value)));
}
