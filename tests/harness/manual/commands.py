"""Finds the commands of a page. README.md in this folder describes which code blocks are run."""

import dataclasses
import os
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness.manual.pages import Block, Page
from harness.support.server import ROOT

PROGRAMS = Path(os.environ.get("MUSTERD", ROOT / "build/release/musterd")).absolute().parent
SHELL_LANGUAGES = ("sh", "bash", "console")
NOT_RUN = re.compile(r"<!-- not run: \S.* -->")
ON_HOSTS = re.compile(r"<!-- on ([\d. ]+) -->")
FILE = re.compile(r"<!-- file: (\S+) -->")
SETUP = re.compile(r" *<!-- test setup: (.+) -->")
FAILURE = re.compile(r"error|denied|refused|forbidden|^musterctl: |curl: \(|\b[45]\d\d\b", re.I)


@dataclasses.dataclass
class Command:
    line: int
    text: str
    # None if the page does not show the output.
    output: list[str] | None
    # Empty for the reader's own machine.
    host: str = ""

    def may_fail(self) -> bool:
        return self.text.endswith("# fails") or any(map(FAILURE.search, self.output or []))


def is_complete(text: str) -> bool:
    """Whether a shell would run this text, or would prompt for another line."""
    if text.endswith("\\"):
        return False
    checked = subprocess.run(["bash", "-n", "-c", text], capture_output=True, check=False)
    return checked.returncode == 0 and not checked.stderr


def commands_of(block: Block) -> list[Command]:
    shows_output = block.language == "console"
    commands: list[Command] = []
    complete = True
    for number, line in enumerate(block.lines, block.line + 1):
        if not complete:
            commands[-1].text += f"\n{line}"
        elif shows_output and not line.startswith("$ "):
            assert commands and commands[-1].output is not None, f"line {number}: no `$ ` prompt"
            commands[-1].output.append(line)
            continue
        elif line.strip() and not line.startswith("#"):
            commands.append(Command(number, line.removeprefix("$ "), [] if shows_output else None))
        else:
            continue
        complete = is_complete(commands[-1].text)
    assert complete, f"line {commands[-1].line}: not a valid shell command: {commands[-1].text}"
    return commands


def _runnable_in(block: Block) -> Iterator[Command]:
    """Blocks that are marked as not run must still be valid shell code."""
    assert block.language, f"line {block.line}: the code block needs a language"
    if file := FILE.fullmatch(block.preceded_by):
        yield Command(block.line, f"mkdir -p {Path(file[1]).parent}; "
                      f"printf '%s\\n' {shlex.join(block.lines)} >{file[1]}", None)
    elif block.language in SHELL_LANGUAGES:
        commands = commands_of(block)
        if hosts := ON_HOSTS.fullmatch(block.preceded_by):
            yield from (dataclasses.replace(command, host=host)
                        for host in hosts[1].split() for command in commands)
        elif not NOT_RUN.fullmatch(block.preceded_by):
            yield from commands


def runnable_commands(page: Page) -> list[Command]:
    by_line = {block.line: list(_runnable_in(block)) for block in page.blocks}
    by_line |= {number: [Command(number, setup[1], None)]
                for number, line in page.prose.items() if (setup := SETUP.fullmatch(line))}
    return [command for number in sorted(by_line) for command in by_line[number]]


def output_matches(shown: list[str], actual: str) -> bool:
    """Ignores the amount of white space. In the page, `...` stands for any text."""
    parts = [" ".join(part.split()) for part in "\n".join(shown).split("...")]
    return bool(re.fullmatch(".*".join(map(re.escape, parts)), " ".join(actual.split())))
