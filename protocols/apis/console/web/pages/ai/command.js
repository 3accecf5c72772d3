// The command that starts a stdio server, in the server's `localServerConfig`.

/**
 * The path of the object that has `command` and `args`. Nacos' MCP router looks
 * for it under the server's name in `mcpServers`, but existing layouts stay.
 * @param {any} server
 */
export function commandPath(server) {
  const local = server?.localServerConfig;
  const name = server?.name ?? "";
  const wrapper =
    local?.mcpServers || !(local?.[name] || local?.command !== undefined) ? ["mcpServers"] : [];
  const names = Object.keys((wrapper.length > 0 ? local?.mcpServers : local) ?? {});
  const entry = names.includes(name) ? [name] : names.includes("command") ? [] : [names[0] ?? name];
  return ["serverSpecification", "localServerConfig", ...wrapper, ...entry];
}

/**
 * Double quotes keep spaces, and a doubled quote inside them is a quote.
 * Backslashes are ordinary characters, for Windows paths.
 * @param {string} text
 */
export const splitArguments = (text) =>
  (text.match(/(?:"[^"]*"|\S)+/g) ?? []).map((word) =>
    word.replace(/"((?:[^"]|"")*)"/g, (_, quoted) => quoted.replaceAll('""', '"')),
  );

/** @param {unknown[]} words */
export const joinArguments = (words) =>
  words
    .map(String)
    .map((word) => (/^[^\s"]+$/.test(word) ? word : `"${word.replaceAll('"', '""')}"`))
    .join(" ");
