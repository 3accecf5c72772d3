"""Reads Markdown pages: their code blocks, headings and links."""

import collections
import dataclasses
import functools
import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from urllib.parse import unquote

LINE_LENGTH_MAX = 120
FENCE = re.compile(r"( *)(```+)\s*(\S*)")
LINK = re.compile(r"\]\(([^)\s]+)[^)]*\)|^\[[^\]]+\]: +(\S+)|<(?:a href|img src)=\"([^\"]+)")


@dataclasses.dataclass(frozen=True)
class Block:
    """A fenced code block."""

    line: int
    language: str
    # The last line above the block that is not empty.
    preceded_by: str
    lines: list[str]


@dataclasses.dataclass(frozen=True)
class Link:
    """A link to a local file."""

    line: int
    text: str
    target: Path
    anchor: str


class Page:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.lines = path.read_text(encoding="utf-8").splitlines()
        self.blocks: list[Block] = []
        # The lines outside of code blocks, by their number.
        self.prose: dict[int, str] = {}
        fence, indent, previous = "", "", ""
        for number, line in enumerate(self.lines, 1):
            if fence and line.strip() == fence:
                fence = ""
            elif fence:
                self.blocks[-1].lines.append(line.removeprefix(indent))
            elif opening := FENCE.match(line):
                indent, fence, language = opening.groups()
                self.blocks.append(Block(number, language, previous, []))
            else:
                self.prose[number] = line
            previous = line.strip() or previous

    def anchors(self) -> set[str]:
        """The headings, as GitHub turns them into anchors."""
        counts = collections.Counter(
            re.sub(r"[^\w\- ]", "", re.sub(r"\]\([^)]*\)", "", heading[1]).lower())
            .replace(" ", "-")
            for line in self.prose.values() if (heading := re.match(r"#+ +(.*\S)", line)))
        return {f"{name}-{repeat}" if repeat else name
                for name, count in counts.items() for repeat in range(count)}

    def links(self) -> Iterator[Link]:
        for number, line in self.prose.items():
            for found in LINK.findall(re.sub(r"`[^`]*`", "", line)):
                text = "".join(found)
                if not re.match(r"[a-z]+:", text):
                    name, _, anchor = unquote(text).partition("#")
                    target = Path(os.path.normpath(self.path.parent / name)) if name else self.path
                    yield Link(number, text, target, anchor)

    def text(self) -> dict[int, str]:
        """The prose that a reader sees, without comments and the targets of links."""
        return {number: re.sub(r"<!--.*-->|\]\([^)]*\)", "", line)
                for number, line in self.prose.items()}

    def word_count(self) -> int:
        return len(re.findall(r"\w\S*", " ".join(self.text().values())))

    def long_lines(self) -> list[int]:
        return [number for number, line in enumerate(self.lines, 1) if len(line) > LINE_LENGTH_MAX
                and not self.prose.get(number, "").lstrip().startswith(("|", "<!--"))]


@functools.cache
def read(path: Path) -> Page:
    return Page(path)


def broken_links(paths: Iterable[Path]) -> Iterator[str]:
    for path in paths:
        for link in read(path).links():
            if not link.target.exists():
                yield f"{path}:{link.line}: {link.text}: no such file"
            elif link.anchor and (link.target.suffix != ".md"
                                  or link.anchor not in read(link.target).anchors()):
                yield f"{path}:{link.line}: {link.text}: no such heading"


def reachable(start: Path) -> set[Path]:
    """The files that a reader can get to by following links."""
    seen, pending = {start}, [start]
    while pending:
        new = {link.target for link in read(pending.pop()).links()} - seen
        seen |= new
        pending += [path for path in new if path.suffix == ".md" and path.is_file()]
    return seen
