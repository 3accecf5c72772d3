// Requests a change where a policy refuses a direct write.
import { Refusal, call } from "./api.js";
import { h, text } from "./dom.js";
import { href } from "./page.js";
import { t } from "./words.js";

/**
 * A config, as policies name it.
 * @typedef {{api: string, scope: string, config: string}} Target
 */

/**
 * The change that replaces a refused write.
 * @typedef {object} Wanted
 * @property {Target} target
 * @property {{note?: string} & Record<string, unknown>} request without a note, the dialog asks
 * @property {string | false} [omits] says which input the change cannot include
 */

export const changesPath = "/muster/v1/changes";

/** @param {string} id Conflux's proposal `prop-7` is the change `0-7` */
export const changeId = (id) => id.replace("prop", "0");

/** @param {string} id */
export const changeHref = (id) => href(`changes/${changeId(id)}`);

/**
 * The server starts the note of a revert with English words.
 * @param {{note: string, reverts?: string}} change
 */
export const noteOf = ({ note, reverts: id }) =>
  id ? note.replace(`Reverts ${id}`, t("Reverts {id}", { id })) : note;

/** @param {unknown} error */
export const needsChange = (error) =>
  error instanceof Refusal &&
  error.status === 400 &&
  error.message.includes("musterctl change create");

/**
 * Returns the change, which has no ID if there is nothing to change or in a dry run.
 * @type {(wanted: Wanted, note: string, dryRun?: true) => Promise<{id?: string, warnings?: string[]}>}
 */
export const requestChange = ({ target, request }, note, dryRun) =>
  call({
    method: "POST",
    path: changesPath,
    query: { ...target, dryRun },
    body: JSON.stringify({ note, ...request }),
  });

/**
 * The warnings of the changes that this browser has created, by ID. The server repeats them only
 * while a change is open, and one that needs no approval is completed at once.
 * @type {Map<string, string[] | undefined>}
 */
export const warningsOfCreated = new Map();

/** @param {string[]} [warnings] about content that clients would misread */
export const hazardNotice = (warnings = []) =>
  warnings.length > 0 &&
  h(
    "div",
    { class: "notice warn" },
    h("strong", {}, t("Clients may misread this content.")),
    warnings.map((warning) => h("p", {}, text(warning))),
  );
