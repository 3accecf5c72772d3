// The page says as JSON which request of the public APIs it wants made, and the
// server makes it in the name of who is logged in. So the command line that is
// shown for an action is the very request.
import { t } from "./words.js";

/** @typedef {Record<string, string | number | boolean | null | undefined>} Values */

/**
 * @typedef {object} Call
 * @property {"GET" | "POST" | "PUT" | "DELETE"} [method] GET, if it is left out
 * @property {string} path `/nacos/v3/…`, `/muster/v1/…`, Consul's `/v1/…` or Apollo's
 *   `/openapi/v1/…`; percent-encoded
 * @property {Values} [query] null and undefined are left out
 * @property {Values} [form]
 * @property {Values} [headers] `casMd5` and `betaIps`; the server refuses others
 * @property {string} [body] instead of a form
 * @property {{name: string, base64: string}} [upload] the field `file` of a multipart form
 * @property {string[]} [secrets] fields of the form that no command line shows
 * @property {string} [saveAs] the file that command lines write the answer to
 */

export class Refusal extends Error {
  /**
   * @param {number} status 0: there was no answer
   * @param {string} message
   * @param {any} [data] what came with it
   */
  constructor(status, message, data) {
    super(message);
    this.status = status;
    this.data = data;
  }
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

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
 * What an answer says, without Nacos' envelope. Throws a `Refusal`.
 * @param {number} status
 * @param {string} body
 * @returns {any}
 */
export function unwrap(status, body) {
  let said = /** @type {any} */ (body);
  try {
    // The flags of Consul's keys have 64 bits, which a number would round.
    said = JSON.parse(body.replace(/"Flags":(\d{16,})/g, '"Flags":"$1"'));
  } catch {
    // Consul refuses in plain text.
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
 * One of the page's own requests.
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
 * Makes the request, and gives its data. Throws a `Refusal`.
 * @param {Call} wanted
 * @param {AbortSignal} [signal]
 */
export const call = async (wanted, signal) =>
  read(await send("POST", "call", onTheWire(wanted), signal));

/**
 * The same for files: the answer as it came, and how far each direction is meanwhile.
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
