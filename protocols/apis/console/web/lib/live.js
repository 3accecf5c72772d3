// All of a page's data arrives through one stream of server-sent events,
// because browsers open only six connections per host.
import { Refusal, onTheWire, read, send, unwrap } from "./api.js";
import { debounce } from "./dom.js";
import { loadSession, mustLogIn, takeSession } from "./session.js";

/**
 * @typedef {object} Watcher
 * @property {string} key
 * @property {import("./api.js").Call} call
 * @property {(data: any) => void} onData
 * @property {(why: Refusal) => void} onRefusal
 * @property {string} [last]
 */

/** @type {Set<Watcher>} */
const watchers = new Set();
/** The server sends an event at least every 5 s. */
const silenceMaxMs = 20000;
const retryMs = 1000;
let stream = new AbortController();

/** Fires `up` when events come, and `down` when the stream is lost. */
export const connection = new EventTarget();

/**
 * @param {string} key
 * @param {{status: number, body: string}} answer
 */
function deliver(key, { status, body }) {
  for (const one of [...watchers]) {
    if (one.key !== key || one.last === status + body || !watchers.has(one)) continue;
    one.last = status + body;
    try {
      one.onData(unwrap(status, body));
    } catch (error) {
      if (error instanceof Refusal) one.onRefusal(error);
      else reportError(error);
    }
  }
}

/**
 * `EventSource` cannot send the list of calls.
 * @param {ReadableStream<Uint8Array<ArrayBuffer>>} body
 * @param {(name: string, data: any) => void} onEvent
 */
async function readEvents(body, onEvent) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ""; ;) {
    const silence = setTimeout(() => reader.cancel(), silenceMaxMs);
    const { value } = await reader.read().finally(() => clearTimeout(silence));
    if (value === undefined) return;
    const events = (rest + value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) {
      const [name, data] = event.split("\n").map((line) => line.slice(line.indexOf(":") + 2));
      onEvent(name, JSON.parse(data));
    }
  }
}

async function connect() {
  stream.abort();
  const { signal } = (stream = new AbortController());
  if (document.hidden || mustLogIn()) return;
  const calls = new Map([...watchers].map((one) => [one.key, onTheWire(one.call)]));
  const keys = [...calls.keys()];
  try {
    const answer = await send("POST", "watch", { calls: [...calls.values()] }, signal);
    if (!answer.ok || !answer.body) await read(answer);
    else
      await readEvents(answer.body, (name, data) => {
        if (signal.aborted) return;
        connection.dispatchEvent(new Event("up"));
        if (name === "session") takeSession(data);
        if (name === "answer") deliver(keys[data.call], data);
      });
  } catch {
    // Whatever the cause, the frame shows that the page is not live.
  }
  // The server also ends or refuses the stream when the login has expired.
  if (!signal.aborted && !mustLogIn())
    await loadSession(AbortSignal.timeout(retryMs)).catch(() => {});
  if (signal.aborted) return;
  connection.dispatchEvent(new Event(mustLogIn() ? "up" : "down"));
  setTimeout(() => signal.aborted || connect(), retryMs);
}

/** Requests all watched data again immediately. */
export const refresh = debounce(0, connect);
document.addEventListener("visibilitychange", refresh);

/**
 * Delivers the data of a GET, and again whenever it changes, until `signal`
 * aborts.
 * @param {import("./api.js").Call} call
 * @param {AbortSignal} signal
 * @param {Watcher["onData"]} onData
 * @param {Watcher["onRefusal"]} onRefusal
 */
export function watch(call, signal, onData, onRefusal) {
  if (signal.aborted) return;
  const one = { key: JSON.stringify(onTheWire(call)), call, onData, onRefusal };
  watchers.add(one);
  signal.addEventListener("abort", () => {
    watchers.delete(one);
    refresh();
  });
  refresh();
}
