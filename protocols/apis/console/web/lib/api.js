// The page describes a public API request as JSON, and the server executes it
// as the logged-in user. The command shown for an action is therefore exactly
// the same request.
import { t } from "./words.js";

/** @typedef {Record<string, string | number | boolean | null | undefined>} Values */

/**
 * @typedef {object} Call
 * @property {"GET" | "POST" | "PUT" | "DELETE"} [method] GET by default
 * @property {string} path `/nacos/v3/…`, `/muster/v1/…`, Consul's `/v1/…` or Apollo's
 *   `/openapi/v1/…`; percent-encoded
 * @property {Values} [query] null and undefined are left out
 * @property {Values} [form]
 * @property {Values} [headers] `casMd5` and `betaIps`; the server refuses others
 * @property {string} [body] instead of a form
 * @property {{name: string, base64: string}} [upload] the field `file` of a multipart form
 * @property {string[]} [secrets] form fields that commands never show
 * @property {boolean} [isBodySecret] commands read the body from a file
 * @property {string} [saveAs] the file that commands write the response to
 */

export class Refusal extends Error {
  /**
   * @param {number} status 0 if there was no response
   * @param {string} message
   * @param {any} [data] the response's data
   */
  constructor(status, message, data) {
    super(message);
    this.status = status;
    this.data = data;
  }
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {Refusal} refusal is thrown again unless it is a 404 */
export function nullIfMissing(refusal) {
  if (refusal.status !== 404) throw refusal;
  return null;
}

/**
 * @param {Values} [values]
 * @returns {[string, string][]}
 */
export const given = (values = {}) =>
  Object.entries(values).flatMap(([name, value]) => (value == null ? [] : [[name, String(value)]]));

/** @param {Call} call */
export function targetOf(call) {
  const query = new URLSearchParams(given(call.query)).toString();
  return query ? `${call.path}?${query}` : call.path;
}

/** @param {Call} call */
export const onTheWire = (call) => ({
  method: call.method ?? "GET",
  target: targetOf(call),
  form: call.form && Object.fromEntries(given(call.form)),
  headers: call.headers && Object.fromEntries(given(call.headers)),
  body: call.body,
  upload: call.upload?.base64,
});

/**
 * Returns a response's data without Nacos' envelope. Throws a `Refusal`.
 * @param {number} status
 * @param {string} body
 * @returns {any}
 */
export function unwrap(status, body) {
  let said = /** @type {any} */ (body);
  try {
    // Consul's key flags have 64 bits, which a JavaScript number would round.
    said = JSON.parse(body.replace(/"Flags":(\d{16,})/g, '"Flags":"$1"'));
  } catch {
    // Consul's errors are plain text.
  }
  const isWrapped = typeof said?.code === "number" && "data" in said;
  if (status < 400 && !isWrapped) return said;
  if (status < 400 && (said.code === 0 || said.code === 200)) return said.data;
  if (/authorization failed/.test(body))
    throw new Refusal(403, t("You do not have permission to do this."));
  const detail = typeof said?.data === "string" && said.data;
  throw new Refusal(status, detail || said?.message || body || `HTTP ${status}`, said?.data);
}

/**
 * Sends a request to the console's own API.
 * @param {string} method
 * @param {string} name
 * @param {unknown} [json]
 * @param {AbortSignal} [signal]
 */
export async function send(method, name, json, signal) {
  const headers = method === "GET" ? undefined : { "Content-Type": "application/json" };
  try {
    return await fetch(`ui/api/${name}`, { method, headers, body: JSON.stringify(json), signal });
  } catch {
    throw new Refusal(0, t("The node is not responding."));
  }
}

/** @param {Response} answer */
export const read = async (answer) => unwrap(answer.status, await answer.text());

/**
 * Sends the request and returns its data. Throws a `Refusal`.
 * @param {Call} wanted
 * @param {AbortSignal} [signal]
 */
export const call = async (wanted, signal) =>
  read(await send("POST", "call", onTheWire(wanted), signal));

/**
 * The same for files: returns the raw response, and reports upload and download
 * progress.
 * @param {Call} wanted
 * @param {(direction: "up" | "down", done: number, total: number) => void} onProgress
 * @returns {Promise<{status: number, content: Blob}>}
 */
export function transfer(wanted, onProgress) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open("POST", "ui/api/call");
    request.setRequestHeader("Content-Type", "application/json");
    request.responseType = "blob";
    request.upload.onprogress = (event) => onProgress("up", event.loaded, event.total);
    request.onprogress = (event) => onProgress("down", event.loaded, event.total);
    request.onload = () => resolve({ status: request.status, content: request.response });
    request.onerror = () => reject(new Refusal(0, t("The node is not responding.")));
    request.send(JSON.stringify(onTheWire(wanted)));
  });
}
