// Translates the texts in which the server says why a rollout waits, pauses or ends.
import { h } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
import { language, t } from "../../lib/words.js";

/**
 * The server's wording, which test_sources.py compares with its sources. The first match wins.
 * `{reason}` and `{group}` are translated in turn, `{text}` is any text, and every other
 * placeholder is one word.
 */
const templates = [
  "emergency: {text}",
  "{reason}; resume to accept that",
  "{reason}; to roll out without this evidence, pass --timed-only to `musterctl policy update` if the policy has stages but no approvers, and otherwise to this change",
  "there is no evidence: {reason}",

  "stage {stage} ({text}) has {count} of {total} clients",
  "stage {stage} ({text}) has {count} of {total} clients; it is repeated, because a client that got the change has left",
  "stage {stage} ({text}) begins with {count} of {total} clients, to try the change on every service",
  "stage {stage} ({text}) has no healthy client",
  "stage {stage} ({text}) would reach {count} of {total} clients, as when they share an address",
  "stage {stage} ({text}) would reach all clients of {group}, of which none has run with the change for a bake time",
  "stage {stage} ({text}) would take the last client of {group}",
  "stage {stage} ({text}) would take the last client of {group}, after one that got the change has left",
  "no client of stage {stage} ({text}) has stayed for its bake time",

  "a service",
  "a program",
  "the clients are being counted",
  "clients may be reconnecting, because a member has failed, started or moved them",
  "a member has not reported its clients",
  "no client is listening to the config",
  "no client has a healthy instance of the named services",
  "no selected client is left",
  "no selected client has stayed for the bake time",
  "only {count} of {total} clients have healthy instances or listen to the config, and there is no query",
  "only {count} of {total} selected clients have fetched the change",
  "the client {address} has the change and may be gone",
  "the client {address} has the change, and an instance at its address is failing",
  "the client {address} keeps downloading the change",
  "the client {address} has not yet run for as long as one that left with the change",
  "the client {address} has started with the change, and is not listening yet",
  "{count} of {total} selected clients and {otherCount} of {otherTotal} others are unhealthy, gone or restarting, in {group}",
  "{count} of {total} clients of {group} that started with the change have downloaded it and disappeared",
  "the selected clients of {group} leave far more often than the others",
  "one selected client of {group} after another has left, and no other client has in that time",
  "{count} of {total} selected clients of {group} have crashed with the change",
  "in two stages in a row, a selected client of {group} has left, and no other client has",
  "{group} has only {count} of its {total} clients left",
  "{group} is unhealthy at the addresses of {count} of {total} selected clients and {otherCount} of {otherTotal} others",

  "query {number} returned {value}, above its limit of {limit}",
  "query {number} has no result: {reason}",
  "the queries have results again",
  "it has not run",
  "the leader has no rollouts.prometheus.url",
  "Prometheus returned HTTP {text}",
  "the result is neither a number nor a vector",
  "the result is empty",
  "the result is NaN",
  "a series is NaN",

  "the data was restored or recovered",
  "the config has changed since the request",
  "the policy's approvers or stages have changed since the request",
  "the config, or the policy's approvers or stages, have changed since the request",
  "the change {id} was completed first",
  "the emergency {id} has replaced it",
];

/** @type {Record<string, string>} */
const placeholderPatterns = { reason: ".+", text: ".+", group: "a \\w+" };

const matchers = templates.map((english) => {
  const pattern = english
    .replace(/[^\w {}]/g, "\\$&")
    .replace(/\{(\w+)\}/g, (_, name) => `(?<${name}>${placeholderPatterns[name] ?? "\\S+"})`);
  return { english, pattern: new RegExp(`^${pattern}$`, "s") };
});

/**
 * A text that matches no template stays as it is.
 * @param {string} reason
 * @returns {string}
 */
export function translateReason(reason) {
  if (language === "en") return reason;
  for (const { english, pattern } of matchers) {
    const match = pattern.exec(reason);
    if (!match) continue;
    const values = { ...match.groups };
    for (const name of ["reason", "group"]) values[name] &&= translateReason(values[name]);
    return t(english, values);
  }
  return reason;
}

/**
 * Never replaces what a user may have written. Without accounts no event names its author, and an
 * event that Muster has worded can name the user whose emergency caused it.
 * @param {import("./names.js").Step} step
 */
export function translateNote({ event, actor, note }) {
  if (!/^(stage_started|stale|failed|paused|resumed|rolled_back)$/.test(event)) return note;
  const translated = translateReason(note);
  const isByMuster = /^(stage_started|stale|failed)$/.test(event) || (!actor && session.asksWho);
  if (isByMuster || translated === note) return translated;
  return [h("p", {}, note), h("small", {}, translated)];
}
