"""Static checks of the page's files: types, form, and that each text has its Chinese.

As a program it formats the files that it is given, and then checks all.
"""

import functools
import json
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from clients.harness import packages
from support.checks import run_checks

CONSOLE = HERE.parents[1] / "protocols/console"
WEB = CONSOLE / "web"
SHARED = (WEB / "lib", WEB / "shell")
TEXT = re.compile(r'(?<![\w.])t\(\s*(?:"((?:[^"\\]|\\.)*)"|\'((?:[^\'\\]|\\.)*)\'|(?!english\b))')
BLOCK_LINES = r"^ */\*(?:(?!\*/)[\s\S])*\*/(?=\n)"
# Reads {name: [source, served]} and prints the names whose code or strings differ. A real parser
# finds the comments and strings of scripts.
COMPARE_CODE = r"""
const { parse } = require("prettier/plugins/babel").parsers.babel;
const blank = (comment) => comment.replace(/[^\n]/g, " ");
function code(name, text) {
  const strings = [];
  if (name.endsWith(".css")) {
    text = text.replace(/"(\\.|[^"])*"|\/\*.*?\*\//gs,
                        (one) => (one[0] === "/" ? blank(one) : strings.push(one) && one));
  } else {
    const tree = parse(text, {});
    JSON.stringify(tree, (key, value) => (key === "raw" && strings.push(value), value));
    for (const { start, end } of tree.comments)
      text = text.slice(0, start) + blank(text.slice(start, end)) + text.slice(end);
  }
  return JSON.stringify([text.replace(/^ +| +$/gm, ""), strings]);
}
const isDamaged = ([name, [source, served]]) => {
  try { return code(name, source) !== code(name, served); } catch { return true; }
};
const pairs = Object.entries(JSON.parse(require("fs").readFileSync(0, "utf8")));
console.log(JSON.stringify(pairs.filter(isDamaged).map(([name]) => name)));
"""


@functools.cache
def node_modules() -> Path:
    return packages.node_modules("console", HERE)


def run_tool(name: str, *words: str | Path) -> None:
    done = subprocess.run([node_modules() / ".bin" / name, *words], cwd=CONSOLE,
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{name}:\n{done.stdout}{done.stderr}"


@functools.cache
def chinese() -> dict[Path, dict[str, str]]:
    """By folder."""
    files = sorted(WEB.rglob("zh.js"))
    script = "console.log(JSON.stringify([{}]))".format(",".join(
        file.read_text().partition("export default")[2].rstrip().rstrip(";") for file in files))
    printed = subprocess.check_output(["node", "-"], input=script, text=True)
    return dict(zip((file.parent for file in files), json.loads(printed), strict=True))


def texts_in(folder: Path) -> set[str]:
    files = [*folder.glob("*.js"), *(WEB.glob("*.js") if folder.name == "shell" else ())]
    found = set()
    for file in files:
        for match in TEXT.finditer(file.read_text()):
            assert match[1] or match[2], f"{file.relative_to(WEB)}: t() without a literal"
            found.add(re.sub(r"\\(.)", r"\1", match[1] or match[2]))
    return found


def types_hold() -> None:
    run_tool("tsc", "--project", "jsconfig.json")


def files_are_formatted() -> None:
    run_tool("prettier", "--check", "web")


def each_text_has_its_chinese() -> None:
    shared = {english: words for folder in SHARED for english, words in chinese()[folder].items()}
    first: dict[str, str] = {}
    wrong = []
    for folder, own in chinese().items():
        used = texts_in(folder)
        wrong += [f"{folder.name} lacks {each!r}" for each in sorted(used - {*own, *shared})]
        wrong += [f"{folder.name} does not use {each!r}" for each in sorted(set(own) - used)]
        for english, words in own.items():
            if set(re.findall(r"{\w+}", english)) != set(re.findall(r"{\w+}", words)):
                wrong.append(f"{folder.name}: {english!r} has other values in Chinese")
            # The page has one dictionary for all folders that it has loaded.
            if first.setdefault(english, words) != words:
                wrong.append(f"{folder.name}: {english!r} is {first[english]!r} elsewhere")
    assert not wrong, "\n".join(wrong)


def as_served(name: str, source: str) -> str:
    """Without indentation and with the comment lines emptied, as files.cpp does it."""
    if not name.endswith((".js", ".css")):
        return source
    pattern = BLOCK_LINES + ("|^ *//.*" if name.endswith(".js") else "")
    code = re.sub(pattern, lambda found: "\n" * found[0].count("\n"), source, flags=re.MULTILINE)
    return re.sub("^ +", "", code, flags=re.MULTILINE)


def damaged_by_serving(files: dict[str, str]) -> list[str]:
    """The names of the files that would lose more than comments and indentation."""
    pairs = {name: [source, as_served(name, source)] for name, source in files.items()}
    return json.loads(subprocess.check_output(
        ["node", "-e", COMPARE_CODE], cwd=node_modules().parent, input=json.dumps(pairs),
        text=True))


def serving_changes_no_code() -> None:
    bad = {"template.js": "f(`\n// text\n`);\n", "string.js": 'f("a\\\n// text");\n',
           "block.js": "f(`\n/* a\nb */\n`);\n", "nested.css": "a {} /* a\n/* b */\nb {}\n",
           "indented.js": "f(`\n  text`);\n"}
    files = {str(file.relative_to(WEB)): file.read_text() for file in WEB.rglob("*")
             if file.suffix in (".js", ".css")}
    damaged = damaged_by_serving({**bad, **files})
    assert damaged[:len(bad)] == list(bad), f"the check misses damage: {damaged}"
    assert not damaged[len(bad):], (
        f"a line in a string is indented or looks like a comment: {damaged[len(bad):]}")


CHECKS = [types_hold, files_are_formatted, each_text_has_its_chinese, serving_changes_no_code]

if __name__ == "__main__":
    if named := [Path(word).resolve() for word in sys.argv[1:]]:
        run_tool("prettier", "--write", *named)
    del sys.argv[1:]
    sys.exit(run_checks(CHECKS))
