#!/usr/bin/env python3
"""Checks the manual: its links, its line lengths and the commands of its first pages.

The arguments name the checks to run; the default is all of them.
Environment: MUSTERD = the server, with musterctl beside it (default build/release/musterd).
"""

import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))

from manual.commands import (
    PROGRAMS,
    SHELL_LANGUAGES,
    Command,
    Terminal,
    ports_in_use,
    runnable_commands,
)
from manual.pages import LINE_LENGTH_MAX, broken_links, reachable, read
from support.checks import run_checks
from support.source_files import source_files

README = ROOT / "README.md"
DOCS = ROOT / "deploy/docs"
PAGES = [README, *sorted(DOCS.rglob("*.md"))]
# The package installs these files of the manual (tools/cmake/MusterPackage.cmake).
INSTALLED = {*PAGES[1:], *DOCS.rglob("*.png")}
ORIGINALS = {DOCS / "zh/README.md": README,
             DOCS / "zh/quick-start.md": DOCS / "getting-started/quick-start.md"}
TUTORIALS = [README, *sorted(DOCS.glob("getting-started/*.md")), *sorted(DOCS.glob("zh/*.md"))]
# These pages count as if each of their blocks were marked as not run.
NOT_RUN = {DOCS / "getting-started/three-machines.md": "needs three hosts with systemd",
           DOCS / "getting-started/containers.md": "needs Docker",
           DOCS / "getting-started/kubernetes.md": "needs a Kubernetes cluster",
           DOCS / "getting-started/operator.md": "needs a Kubernetes cluster"}


def expect_none(problems: Iterable[str]) -> None:
    found = [problem.replace(f"{ROOT}/", "") for problem in problems]
    assert not found, "\n  ".join([f"{len(found)} found:", *found])


def links_resolve() -> None:
    """This includes the README files of the source folders, which link to the manual."""
    tracked = (ROOT / name for name in source_files(ROOT) if name.endswith(".md"))
    expect_none(broken_links(sorted({*PAGES, *tracked})))


def links_work_in_the_package() -> None:
    """There, the README and the license lie beside the pages, and the sources are missing."""
    expect_none(f"{path}:{link.line}: {link.text}: the package has no file at this path"
                for path in PAGES for link in read(path).links()
                if link.target not in INSTALLED
                and not (path == README and link.target in (README, ROOT / "LICENSE")))


def every_file_is_reachable() -> None:
    expect_none(f"{path}: no chain of links leads here from the README"
                for path in sorted(INSTALLED - reachable(README)))


def lines_are_short() -> None:
    expect_none(f"{path}:{line}: longer than {LINE_LENGTH_MAX} characters"
                for path in PAGES for line in read(path).long_lines())


def translations_show_the_same_commands() -> None:
    def commands(path: Path) -> list[tuple[list[str], list[str] | None]]:
        return [(shlex.split(command.text, comments=True), command.output)
                for command in runnable_commands(read(path))]
    for translation, original in ORIGINALS.items():
        assert commands(original), f"{original} has no commands"
        assert commands(translation) == commands(original), f"{translation} differs from {original}"


def needs_subcommand(command: list[str]) -> bool:
    page = subprocess.run([PROGRAMS / "musterctl", *command[1:], "--help"], capture_output=True,
                          text=True, check=True).stdout
    return " [COMMAND] " not in page


def unknown_musterctl_words(text: str, known: set[str]) -> Iterator[str]:
    """The commands and flags in this text that `musterctl --list-interfaces` does not list."""
    for arguments in re.findall(r"(?:^|[ /(])musterctl ([^\n|;&#)]*)", text.replace("\\\n", " ")):
        command, words = ["musterctl"], re.sub(r"'[^']*'|\"[^\"]*\"", "VALUE", arguments).split()
        for word in words:
            if f"command {' '.join(command)} {word}" in known:
                command.append(word)
            elif re.match(r"--?[a-z]", word) and not any(
                    f"flag {' '.join(command[:depth + 1])} {word.partition('=')[0]}" in known
                    for depth in range(len(command))):
                yield f"{' '.join(command)} has no flag {word}"
        if any(line.startswith(f"command {' '.join(command)} ") for line in known) and (
                not {"--help", "--version"} & set(words)) and needs_subcommand(command):
            yield f"musterctl {arguments.strip()} names no complete command"


def musterctl_examples_are_valid() -> None:
    """This covers the shell blocks of all pages, including those that are not run."""
    known = set(subprocess.run([PROGRAMS / "musterctl", "--list-interfaces"], capture_output=True,
                               text=True, check=True).stdout.splitlines())
    for mistake in ("musterctl config put a --no-such-flag", "musterctl config no-such-command"):
        assert list(unknown_musterctl_words(mistake, known)), f"this counts as valid: {mistake}"
    expect_none(f"{path}:{block.line}: {problem}"
                for path in PAGES for block in read(path).blocks
                if block.language in SHELL_LANGUAGES
                for problem in unknown_musterctl_words("\n".join(block.lines), known))


def mistakes_in_a_page_are_found() -> None:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "page.md"
        path.write_text("\n".join([
            "# A `title`", "[good](#a-title) [bad](#comment) [bad](missing.md)",
            "x" * (LINE_LENGTH_MAX + 1), "|" * (LINE_LENGTH_MAX + 1), "<!-- not run: slow -->",
            "```sh", "# comment", "first", "```", "```sh", "second \\", "  argument", "```"]))
        assert len(list(broken_links([path]))) == 2
        assert read(path).long_lines() == [3]
        assert [each.text for each in runnable_commands(read(path))] == ["second \\\n  argument"]


def failing_commands_are_found() -> None:
    with Terminal("failing-commands") as terminal:
        for text, output in (("curl http://127.0.0.1:8500/v1/kv/missing", None),
                             ("false | true", None), ("echo one two", ["one"]),
                             ("echo one two", ["... three"]), ("echo /etc/muster", None)):
            try:
                terminal.run(Command(1, text, output))
            except AssertionError as problem:
                assert str(problem).startswith("line 1: "), problem
            else:
                raise AssertionError(f"this counts as a success: {text}")


def commands_check(path: Path) -> Callable[[], None]:
    name = path.relative_to(DOCS if path != README else ROOT).with_suffix("").as_posix()

    def check() -> None:
        commands = list(runnable_commands(read(path)))
        if path not in NOT_RUN:
            with Terminal(name.replace("/", "-")) as terminal:
                for command in commands:
                    terminal.run(command)
    check.__name__ = f"{'syntax' if path in NOT_RUN else 'commands'}:{name}"
    return check


def main() -> int:
    offline = [links_resolve, links_work_in_the_package, every_file_is_reachable, lines_are_short,
               translations_show_the_same_commands, musterctl_examples_are_valid,
               mistakes_in_a_page_are_found]
    online = [failing_commands_are_found,
              *(commands_check(path) for path in TUTORIALS if read(path).blocks)]
    if taken := ports_in_use():
        # The commands would change the data of whatever listens there.
        print(f"SKIP: the manual's commands need the default ports, and these are in use: {taken}")
        return run_checks(offline, skipped=len(online))
    return run_checks([*offline, *online])


if __name__ == "__main__":
    sys.exit(main())
