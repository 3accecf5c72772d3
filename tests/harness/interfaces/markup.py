"""Formats text from the programs as Markdown."""

import re
import textwrap
from collections.abc import Iterable, Sequence

from harness.manual.pages import LINE_LENGTH_MAX


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def prose(text: str) -> str:
    """Escapes what Markdown would take for emphasis, HTML or a link, except in code spans."""
    return re.sub(r"(`[^`]*`)|([*<\[\\])", lambda found: found[1] or f"\\{found[2]}", text)


def paragraph(text: str) -> str:
    return textwrap.fill(prose(text), LINE_LENGTH_MAX, break_long_words=False,
                         break_on_hyphens=False) + "\n"


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    def line(cells: Sequence[str]) -> str:
        return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |\n"

    body = "".join(map(line, rows))
    assert body, f"the table with the columns {', '.join(header)} has no rows"
    return line(header) + "|---" * len(header) + "|\n" + body


def help_block(text: str) -> str:
    """A line that is too long breaks after a space or comma, below its last column."""
    lines = []
    for line in text.strip().splitlines():
        column = re.match(r".*  (?=\S)", line[:LINE_LENGTH_MAX // 2])
        indent = " " * (column.end() if column else 4)
        while len(line) > LINE_LENGTH_MAX:
            start = len(indent) + 1
            end = max(line.rfind(each, start, LINE_LENGTH_MAX) for each in " ,") + 1
            lines.append(line[:end or LINE_LENGTH_MAX].rstrip())
            line = indent + line[end or LINE_LENGTH_MAX:]
        lines.append(line.rstrip())
    return "```text\n" + "\n".join(lines) + "\n```\n"
