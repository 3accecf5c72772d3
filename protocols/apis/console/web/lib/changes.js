// Requests a change where a policy refuses a direct write.
import { Refusal, call } from "./api.js";
import { href } from "./page.js";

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
export const changeHref = (id) => href(`changes/${id.replace("prop", "0")}`);

/** @param {unknown} error */
export const needsChange = (error) =>
  error instanceof Refusal &&
  error.status === 400 &&
  error.message.includes("musterctl change create");

/**
 * Returns the change, which has no ID if there is nothing to change.
 * @type {(wanted: Wanted, note: string) => Promise<{id?: string}>}
 */
export const requestChange = ({ target: query, request }, note) =>
  call({ method: "POST", path: changesPath, query, body: JSON.stringify({ note, ...request }) });
