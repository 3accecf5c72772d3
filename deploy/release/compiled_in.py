"""compiled_in BUILD PROGRAM...: prints the license notices of the code inside the programs.

It asks ninja which static libraries and headers the build used, so a new dependency needs no
entry here.
"""

import re
import sys
from pathlib import Path

from .notices import gcc_notice, notices, section
from .origins import output_of, packages_of

TITLE = "Third-party code that is compiled into Muster's programs"
INTRODUCTION = ("This part covers every static library that the programs are linked with, and "
                "every library whose headers they include.")


def system_files(build: Path, programs: list[str]) -> set[Path]:
    commands = output_of("ninja", "-C", build, "-t", "commands", *programs)
    # The dependencies of an object omit the headers that its precompiled header contains.
    objects = re.findall(r" -o (\S+\.(?:o|gch|pch))(?= )", commands)
    dependencies = output_of("ninja", "-C", build, "-t", "deps", *objects)
    headers = set(re.findall(r"^ +(\S.*)$", dependencies, re.MULTILINE))
    archives = set(re.findall(r" (/\S+\.a)(?= )", commands))
    if not headers or not archives:
        sys.exit(f"error: ninja lists no headers or no static libraries in {build}")
    # GCC may come from no Debian package, so it has a notice of its own.
    gcc_headers = [Path(header).resolve().parent for header in headers
                   if re.search(r"/c\+\+/(\d[\d.]*/)?vector$", header)]
    gcc = Path(output_of("g++", "-print-libgcc-file-name").strip()).resolve().parent
    own = (build, Path(__file__).resolve().parents[2], gcc, *gcc_headers)
    files = {(build / name).resolve() for name in headers | archives}
    return {file for file in files if not any(map(file.is_relative_to, own))}


if __name__ == "__main__":
    used = system_files(Path(sys.argv[1]).resolve(), sys.argv[2:])
    bundled = Path(sys.argv[1], "protocols/apis/console/licenses.txt").read_text(encoding="utf-8")
    parts = [notices(TITLE, INTRODUCTION, packages_of(used).values()), gcc_notice(),
             section("npm packages in the web console's editor", bundled)]
    sys.stdout.buffer.write("\n".join(parts).encode())
