"""The console's source files and their tools. As a program, it formats the named files or all."""

import functools
import json
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
if __name__ == "__main__":
    sys.path[0] = str(HERE.parents[1])

from clients.support import packages
from harness.support.commands import run

CONSOLE = HERE.parents[2] / "protocols/apis/console"
WEB = CONSOLE / "web"
BUILT = HERE.parents[2] / "build/release/protocols/apis/console/web"
BUNDLE = "editor/libraries.js"


@functools.cache
def node_modules() -> Path:
    return packages.node_modules("console", HERE)


@functools.cache
def libraries() -> Path:
    """The npm packages that the build bundles."""
    return packages.node_modules("console-libraries", CONSOLE)


def run_tool(name: str, *words: str | Path) -> None:
    run(node_modules() / ".bin" / name, *words, cwd=CONSOLE)


@functools.cache
def chinese() -> dict[Path, dict[str, str]]:
    """By folder."""
    files = sorted(WEB.rglob("zh.js"))
    script = "console.log(JSON.stringify([{}]))".format(",".join(
        file.read_text().partition("export default")[2].rstrip().rstrip(";") for file in files))
    printed = subprocess.check_output(["node", "-"], input=script, text=True)
    return dict(zip((file.parent for file in files), json.loads(printed), strict=True))


if __name__ == "__main__":
    run_tool("prettier", "--write", *(Path(word).resolve() for word in sys.argv[1:] or [str(WEB)]))
