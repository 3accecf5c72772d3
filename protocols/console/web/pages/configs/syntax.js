// Syntax highlighting by type. It is only a visual aid; the server decides
// whether content is valid.

/** @typedef {{kind: string, from: number, to: number}} Token */

const quoted = String.raw`"(?:[^"\\\n]|\\.)*"`;
const eitherQuoted = `${quoted}|'[^'\\n]*'`;
const number = String.raw`[-+]?\d[\d_]*(?:\.\d+)?(?:[eE][-+]?\d+)?`;

const markup = {
  comment: String.raw`<!--[^]*?(?:-->|(?![^]))`,
  string: String.raw`<!\[CDATA\[[^]*?(?:\]\]>|(?![^]))|(?<==)(?:"[^"<]*"|'[^'<]*')`,
  key: String.raw`<[/?!]?[\w:.-]+|[/?]?>`,
  value: String.raw`(?<=\s)[\w:.-]+(?==["'])|&#?\w+;`,
};

/**
 * Patterns by type and token kind. The first match wins.
 * @type {Record<string, Record<string, string>>}
 */
const rules = {
  json: {
    key: `${quoted}(?=[ \\t]*:)`,
    string: quoted,
    value: String.raw`${number}|\b(?:true|false|null)\b`,
  },
  yaml: {
    comment: String.raw`(?<!\S)#.*|^(?:---|\.\.\.)$`,
    key: String.raw`(?=[^\s#-])(?<=^[ -]*)(?:${eitherQuoted}|[^\s"'[{][^\n#]*?)(?=:(?:\s|$))`,
    string: String.raw`(?<![^\s[{,])(?:${eitherQuoted})`,
    value: String.raw`(?<=[:,-] |\[)(?:${number}|true|false|null|~)(?= *(?:$|[#,\]}]))|(?<!\S)[&*!][\w!-]+`,
  },
  properties: {
    comment: String.raw`^[ \t]*[#!].*`,
    key: String.raw`^(?<!\\\n)[ \t]*(?:[^\s=:\\]|\\.)+`,
    value: String.raw`\$\{[^}\n]*\}|(?<=[=:] ?)(?:${number}|true|false)$`,
  },
  toml: {
    comment: "#.*",
    key: String.raw`^[ \t]*(?:\[\[?[\w."' -]+\]\]?(?=[ \t]*(?:#|$))|(?:[\w.-]+|${eitherQuoted})(?=[ \t]*=))`,
    string: String.raw`"""[^]*?"""|'''[^]*?'''|${eitherQuoted}`,
    value: String.raw`[-+]?\b\d[\w:.+-]*|\b(?:true|false)\b`,
  },
  xml: markup,
  html: markup,
};

/**
 * Beyond these limits typing would lag, because some rules are quadratic in a
 * line's length.
 */
const lengthMax = 200000;
const longLine = /^.{2000}/m;

/**
 * Returns the tokens in order, or none for plain text and very large content.
 * @param {string} type
 * @param {string} content
 * @returns {Token[]}
 */
export function tokensOf(type, content) {
  if (!Object.hasOwn(rules, type) || content.length > lengthMax || longLine.test(content))
    return [];
  const kinds = Object.keys(rules[type]);
  const any = new RegExp(kinds.map((kind) => `(${rules[type][kind]})`).join("|"), "gm");
  return Array.from(content.matchAll(any), (match) => ({
    kind: kinds[match.indexOf(match[0], 1) - 1],
    from: match.index,
    to: match.index + match[0].length,
  }));
}
