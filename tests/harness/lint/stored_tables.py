"""Every table declares how its rows end, and the manual says so too."""

import collections
import re
from collections.abc import Iterator

DECLARATION = "actors/core/model/stored_kinds.cpp"
MANUAL = "deploy/docs/reference/operations/retention.md"
NAMED_TABLES = "actors/core/model/state_view.hpp"
# These numbers only identify events about data in memory.
NOT_STORED = "actors/api/memory_rows.hpp"

KIND = re.compile(r'\{"([^"]+)",\s*\{([\d,\s]+)\},\s*(\w+),\s*"([^"]*)"\}')
NUMBERED = re.compile(r"\btable_id(?:\s+\w+)?\s*\{([1-9]\d*)\}")
ENUMERATOR = re.compile(r"^  \w+ = (\d+),$", re.M)


def tables_in(sources: dict[str, str]) -> dict[int, str]:
    """Maps the number of each table to the place that defines it."""
    return {int(match[1]): f"{name}:{text.count('\n', 0, match.start()) + 1}"
            for name, text in sources.items() if name != NOT_STORED
            for match in (ENUMERATOR if name == NAMED_TABLES else NUMBERED).finditer(text)}


def rows_in(manual: str) -> Iterator[str]:
    """Yields each row of the manual's tables, after the heading of its table."""
    for block in manual.split("\n\n"):
        heading, *rows = block.splitlines()
        if heading.startswith("|"):
            yield from (heading + row for row in rows)


def findings(sources: dict[str, str], manual: str) -> Iterator[str]:
    """`sources` maps the server's files to their text."""
    tables = tables_in(sources)
    kinds = {name: ([int(number) for number in numbers.split(",")], ending, how)
             for name, numbers, ending, how in KIND.findall(sources[DECLARATION])}
    declared = collections.Counter(number for numbers, _, _ in kinds.values() for number in numbers)
    for number, place in tables.items():
        if declared[number] != 1:
            yield f"{place}: declare once in {DECLARATION} how the rows of table {number} end"
    for number in declared.keys() - tables.keys():
        yield f"{DECLARATION}:1: there is no table {number}"
    for name, (_, ending, how) in kinds.items():
        if ending == "with_owner":
            if how not in kinds or kinds[how][1] not in ("command", "retention"):
                yield f"{DECLARATION}:1: the owner of {name} must end by a command or by retention"
        elif ending != "bounded" and not any(
                name.lower() in row.lower() and how.lower() in row.lower()
                for row in rows_in(manual)):
            yield f"{MANUAL}:1: no line says how {name} end: {how}"
