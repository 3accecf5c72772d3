"""Static checks of the page's files: types, form, and that each text has its Chinese.

As a program it formats the files that it is given, and then checks all.
"""

import functools
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1]))

from clients.harness import packages
from harness.support.checks import run_checks

CONSOLE = HERE.parents[2] / "protocols/apis/console"
WEB = CONSOLE / "web"
BUILT = HERE.parents[2] / "build/release/protocols/apis/console/web"
BUNDLE = "editor/libraries.js"
SHARED = (WEB / "lib", WEB / "shell")
TEXT = re.compile(r'(?<![\w.])t\(\s*(?:"((?:[^"\\]|\\.)*)"|\'((?:[^\'\\]|\\.)*)\'|(?!english\b))')


@functools.cache
def node_modules() -> Path:
    return packages.node_modules("console", HERE)


@functools.cache
def libraries() -> Path:
    """The npm packages that the build bundles."""
    return packages.node_modules("console-libraries", CONSOLE)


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
    # TypeScript looks for packages only beside the sources, or above them.
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(WEB, Path(folder, "web"))
        Path(folder, "node_modules").symlink_to(libraries())
        run_tool("tsc", "--project", shutil.copy(CONSOLE / "jsconfig.json", folder))


def files_are_formatted() -> None:
    run_tool("prettier", "--check", "web", "build.cjs")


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


CHECKS = [types_hold, files_are_formatted, each_text_has_its_chinese]

if __name__ == "__main__":
    if named := [Path(word).resolve() for word in sys.argv[1:]]:
        run_tool("prettier", "--write", *named)
    del sys.argv[1:]
    sys.exit(run_checks(CHECKS))
