"""Finds the messages in C++ sources, and checks the commands and flags that they name."""

import functools
import re
from collections.abc import Iterator

from harness.support.commands import run
from system.operations.command_line import MUSTERCTL, MUSTERD

# Stands for a part of a message that is computed.
VALUE = "§"
TOKEN = re.compile(r'//[^\n]*|/\*.*?\*/|R"(?P<mark>\w*)\(.*?\)(?P=mark)"'
                   r'''|(?P<literal>"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])+')''', re.DOTALL)
FLAG = re.compile(r"(?<![\w-])--[a-z][a-z0-9]*(?:[._-][a-z0-9]+)*")


def messages_in(source: str) -> Iterator[str]:
    """Joins the literals that are adjacent, or added to each other."""
    text, end = "", 0
    for token in TOKEN.finditer(source + ';""'):
        if token["literal"] is None:
            continue
        gap, end = source[end:token.start()].strip(), token.end()
        if gap.startswith("+") and gap != "+":
            text += VALUE
        if gap and not (gap[0] == gap[-1] == "+" and ";" not in gap):
            yield text
            text = ""
        text += re.sub(r"\{\d*\}", VALUE, token["literal"][1:-1]).replace("\\n", "\n")
    yield text


@functools.cache
def interfaces() -> frozenset[str]:
    return frozenset(line for program in (MUSTERCTL, MUSTERD)
                     for line in run(program, "--list-interfaces").splitlines())


@functools.cache
def all_flags() -> frozenset[str]:
    """musterd takes every setting as a flag, also with the prefix `muster.`."""
    return frozenset(line.split()[-1] if line.startswith("flag ") else "--" + line.split()[1]
                     for line in interfaces() if line.startswith(("flag ", "setting ")))


@functools.cache
def requirements(command: str) -> tuple[list[str], list[str]]:
    """The required arguments and flags, from the command's help."""
    page = run(MUSTERCTL, *command.split()[1:], "--help")
    usage = page.partition(f"Usage: {command}")[2].partition("[")[0]
    return usage.split(), [FLAG.findall(entry)[0] for entry in re.split(r"\n(?=  -)", page)
                           if "(required)" in entry]


def command_problems(line: str, must_be_complete: bool) -> Iterator[str]:
    command, *words = line.split()
    while words and f"command {command} {words[0]}" in interfaces():
        command += " " + words.pop(0)
    path = command.split()
    for flag in FLAG.findall(line):
        if not any(f"flag {' '.join(path[:depth + 1])} {flag}" in interfaces()
                   for depth in range(len(path))):
            yield f"{command} has no flag {flag}"
    if path[0] == "musterd":
        return
    arguments, flags = requirements(command)
    if arguments == ["COMMAND"] and words and not words[0].startswith((VALUE, "--help")):
        yield f"{command} has no command {words[0]}"
    elif must_be_complete and VALUE not in line and "--help" not in words:
        given = re.sub(r"--\S+( [^-]\S*)?", "", " ".join(words)).split()
        for missing in (*arguments[len(given):], *(flag for flag in flags if flag not in words)):
            yield f"{command} needs {missing}"


def problems_in(message: str) -> Iterator[str]:
    for flag in FLAG.findall(message):
        if flag.replace("--muster.", "--") not in all_flags():
            yield f"no program has the flag {flag}"
    for found in re.finditer(r"muster(?:ctl |d (?=--))[^`'\n;,()]*", message):
        before, after = message[:found.start()], message[found.end():]
        if before.endswith(("`", "'")):
            # Without the closing quote, the rest of the command is added elsewhere.
            yield from command_problems(found[0], after.startswith(before[-1]))
        elif re.search(r"\b(?:use|run|see|with):? $", before, re.IGNORECASE):
            yield from command_problems(found[0], bool(after) or not message.endswith(" "))
