// Builds the bash and zsh commands that are equivalent to a request.
import { given, targetOf } from "./api.js";
import { button, fill, h, toast } from "./dom.js";
import { session } from "./session.js";
import { t } from "./words.js";

/** @import { Call } from "./api.js" */
/**
 * A shell word. `{shell}` is written unquoted, for a variable or a pipe. False
 * is omitted.
 * @typedef {string | {shell: string} | false} Word
 */

/**
 * Longer texts are passed as a file, because Linux limits an argument to 128
 * KiB.
 */
const inlineMax = 20000;
/**
 * Characters that would be lost in copying, control a terminal, or reverse the
 * text direction.
 */
const unseen = /[\0-\x1f\x7f-\x9f\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

/** @param {string} sign */
const escaped = (sign) =>
  ({ "\n": "\\n", "\r": "\\r", "\t": "\\t" })[sign] ??
  [...new TextEncoder().encode(sign)]
    .map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`)
    .join("");

/** @param {Exclude<Word, false>} word */
function quote(word) {
  if (typeof word !== "string") return word.shell;
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word;
  if (word.search(unseen) < 0) return `'${word.replaceAll("'", "'\\''")}'`;
  return `$'${word.replace(/[\\']/g, "\\$&").replace(unseen, escaped)}'`;
}

/** @param {Word[]} words */
const line = (words) => words.flatMap((word) => (word === false ? [] : quote(word))).join(" ");

/** @param {Call} call */
const isConsuls = (call) => call.path.startsWith("/v1/");
/** @param {Call} call */
const isApollos = (call) => call.path.startsWith("/openapi/");

/**
 * The node's origin as this browser reaches it.
 * @param {Call} call
 */
function originOf(call) {
  const other = isConsuls(call) ? session.consul?.port : isApollos(call) && session.apolloPort;
  const isMemory = call.path.startsWith("/api/v1/memory/");
  const shared =
    call.path.startsWith("/api/") && (isMemory ? session.ports.memquorum : session.ports.conflux);
  const port = other || shared || session.address.split(":").pop();
  return `${session.isTls ? "https" : "http"}://${location.hostname}:${port}`;
}

/** @param {Call} call */
const publicTarget = (call) => targetOf(call).replace(/^\/nacos/, () => session.contextPath);

/**
 * @param {Call} call
 * @returns {Word[]}
 */
function headersOf(call) {
  const words = given(call.headers).flatMap(([name, value]) => ["-H", `${name}: ${value}`]);
  if (isApollos(call) && !session.asksWho)
    return [...words, "-H", { shell: '"Authorization: $APOLLO_TOKEN"' }];
  if (!isConsuls(call) || !session.consul?.token) return words;
  return [...words, "-H", { shell: '"X-Consul-Token: $CONSUL_HTTP_TOKEN"' }];
}

/**
 * Uses curl's field syntax, which `musterctl api` also accepts.
 * @param {Call} call
 * @param {string} flag
 * @returns {Word[]}
 */
const fieldsOf = (call, flag) =>
  given(call.form).flatMap(([name, value]) => {
    if (call.secrets?.includes(name)) return [flag, { shell: `"${name}=$${name.toUpperCase()}"` }];
    return [flag, value.length > inlineMax ? `${name}@FILE` : `${name}=${value}`];
  });

/** @param {Call} call */
const needsFile = ({ body = "", isBodySecret }) => isBodySecret || body.length > inlineMax;

/** @param {Call} call */
function curlLine(call) {
  const { method = "GET", body, upload, saveAs } = call;
  const file = upload?.name.replace(/[\\"]/g, "\\$&");
  return line([
    "curl",
    ...(method === "GET" ? [] : ["-X", method]),
    originOf(call) + publicTarget(call),
    ...(session.asksWho && !isConsuls(call)
      ? ["-H", { shell: '"Authorization: Bearer $MUSTER_TOKEN"' }]
      : []),
    ...headersOf(call),
    ...fieldsOf(call, "--data-urlencode"),
    ...(!body ? [] : needsFile(call) ? ["--data-binary", "@FILE"] : ["--data-raw", body]),
    ...(file ? ["-F", `file=@"${file}"`] : []),
    ...(saveAs ? ["-o", saveAs] : []),
  ]);
}

/**
 * @param {Call} call
 * @returns {Word[]}
 */
function apiWords(call) {
  const { method = "GET", body, saveAs } = call;
  return [
    ...["api", method, publicTarget(call), ...headersOf(call), ...fieldsOf(call, "-d")],
    ...(!body ? [] : needsFile(call) ? ["--body-file", "FILE"] : ["--body", body]),
    ...(saveAs ? [{ shell: ">" }, saveAs] : []),
  ];
}

/**
 * The dedicated musterctl command for a request, and its standard input.
 * @typedef {{words: Word[], input?: Exclude<Word, false>}} Command
 */

/**
 * @param {Call} call
 * @param {Command} [command] by default `musterctl api`
 */
export function musterctlLine(call, command) {
  const { words, input } = command ?? { words: apiWords(call) };
  const node = ["--node", originOf(call).replace(/^http:\/\//, "")];
  const whole = ["musterctl", ...words, ...node];
  if (input === undefined) return line(whole);
  if (typeof input === "string" && input.length > inlineMax) return `${line(whole)} < FILE`;
  return `${line(whole)} < <(${line(["printf", "%s", input])})`;
}

/** @param {HTMLElement} source */
export async function copy(source) {
  getSelection()?.selectAllChildren(source);
  // The clipboard API exists only on pages served over TLS or from loopback.
  if (navigator.clipboard) await navigator.clipboard.writeText(source.textContent ?? "");
  else document.execCommand("copy");
  toast(t("Copied."));
}

/**
 * A command with its copy button.
 * @param {string | undefined} command
 * @param {string} label of the button, for screen readers
 * @param {string} [tool]
 */
export function copyable(command, label, tool) {
  const code = h("pre", { tabindex: 0, dir: "ltr", "data-tool": tool }, command);
  const copyButton = button(t("Copy"), () => copy(code), { "aria-label": label });
  return { code, row: h("div", {}, code, copyButton) };
}

/** @param {string} tool */
const toolCommand = (tool) => copyable("", t("Copy the {tool} command", { tool }), tool);

/** Both commands, each with a copy button. It is collapsed at first. */
export function commandBox() {
  const [musterctl, curl] = [toolCommand("musterctl"), toolCommand("curl")];
  const title = h("summary", {}, t("Equivalent commands"));
  return {
    element: h("details", { class: "commands" }, title, musterctl.row, curl.row),
    /**
     * @param {Call} call
     * @param {Command} [command]
     */
    show(call, command) {
      // `musterctl api` does not support the Apollo port.
      musterctl.row.hidden = isApollos(call);
      fill(musterctl.code, musterctlLine(call, command));
      fill(curl.code, curlLine(call));
    },
  };
}
