// Requests a change where a policy refuses a direct write.
import { Refusal, call } from "./api.js";
import { href } from "./page.js";

/**
 * A config, as policies name it.
 * @typedef {{api: string, scope: string, config: string}} Target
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
 * @type {(target: Target, request: object) => Promise<{id?: string}>}
 */
export const requestChange = (query, request) =>
  call({ method: "POST", path: changesPath, query, body: JSON.stringify(request) });
