"""Formats the license notices of installed Debian packages as one text."""

import platform
import re
import sys
import textwrap
from collections.abc import Iterable
from itertools import groupby
from pathlib import Path

from .origins import Package, output_of

COMMON_LICENSES = Path("/usr/share/common-licenses")
LGPL = re.compile(r"\bLGPL|(Lesser|Library)\s+General\s+Public", re.IGNORECASE)
SOURCES = """\
The code comes unmodified from the following source packages of {system}. To download one, run
`apt-get source NAME=VERSION`. Debian's snapshot archive keeps versions that have been replaced.

"LGPL" marks a package whose notice names the GNU Lesser General Public License for some or all of
its files. If you distribute a library that is under the LGPL, you must include its notice, make
its source code available in exactly this version, and allow users to replace the library and to
reverse engineer the program to debug their changes."""
GCC = """\
The programs include headers of GCC {compiler}, and come with its libstdc++.so.6. The copyright is
held by the Free Software Foundation. The license is the GNU General Public License, version 3,
with the following exception. The source code is that of this GCC release."""


def section(title: str, text: str) -> str:
    return f"{'=' * 100}\n{title}\n{'=' * 100}\n\n{text.rstrip()}\n"


def _copyright(package: Package) -> str:
    file = Path("/usr/share/doc", package.name, "copyright")
    if not file.is_file():
        sys.exit(f"error: the license notice {file} is missing; reinstall {package.name} "
                 "with its documentation")
    return file.read_text(encoding="utf-8", errors="replace")


def _common_licenses(notices: str) -> list[str]:
    """Debian's notices refer to these files instead of quoting the licenses."""
    names = {name.rstrip(".") for name in re.findall(r"common-licenses/([\w.-]+)", notices)}
    return [section(str(file), file.read_text(encoding="utf-8"))
            for file in sorted(COMMON_LICENSES.iterdir()) if file.name in names]


def gcc_notice() -> str:
    """Covers the compiler's headers, and the libstdc++ that is installed with the programs."""
    compiler = output_of("g++", "--version").splitlines()[0].partition(" ")[2]
    # Not every GCC installs the text of the exception, but Debian's notice for its own quotes it.
    exception = re.search(r"^GCC RUNTIME LIBRARY EXCEPTION$.*?of the license of GCC\.$",
                          _copyright(Package("gcc", "", "libstdc++6")), re.MULTILINE | re.DOTALL)
    if not exception:
        sys.exit("error: the notice of libstdc++6 lacks the GCC Runtime Library Exception")
    return section("The GNU C++ library (libstdc++)", "\n\n".join([
        textwrap.fill(GCC.format(compiler=compiler), 100), exception[0],
        (COMMON_LICENSES / "GPL-3").read_text(encoding="utf-8")]))


def notices(title: str, introduction: str, packages: Iterable[Package]) -> str:
    """A table of the source packages, their copyright files, and the licenses that those name."""
    rows, sections = [f"{'Source package=version':<56} {'':<5} Binary packages"], []
    for source, group in groupby(sorted(set(packages)),
                                 lambda each: f"{each.source}={each.source_version}"):
        members = list(group)
        names = ", ".join(each.name for each in members)
        text = "\n".join(dict.fromkeys(map(_copyright, members)))
        rows.append(f"{source:<56} {'LGPL' if LGPL.search(text) else '':<5} {names}")
        sections.append(section(f"{source} ({names})", text))
    sources = SOURCES.format(system=platform.freedesktop_os_release()["PRETTY_NAME"])
    paragraphs = [textwrap.fill(each, 100) for each in (introduction, *sources.split("\n\n"))]
    summary = section(title, "\n\n".join([*paragraphs, "\n".join(rows)]))
    return "\n".join([summary, *sections, *_common_licenses("".join(sections))])
