"""Finds the places where an answer differs from a recorded one of Consul.

A place is `status`, `header:Name`, `took`, `body` (a text, or JSON as a whole) or a path in the
JSON such as `/0/Node/Meta`. What a recording calls `volatile` has to be there, but may differ:
a member's name, a path with `*`, `header:Name`, `re:PATTERN` in the text, `body`; `order` and
`order:/path` free the order of a list.
"""

import dataclasses
import json
import os
import re
from collections.abc import Iterator, Sequence
from typing import Any

from harness.support.http_client import Response

Line = dict[str, Any]
ABSENT = "<absent>"
# Beside X-Consul-*: where a recording lacks one of these, it was not sent.
TRACKED = ("content-type", "allow", "location", "x-cache", "connection", "content-encoding")


@dataclasses.dataclass(frozen=True)
class Difference:
    place: str
    expected: Any
    got: Any

    def describe(self, width: int) -> str:
        expected, got = (json.dumps(value, ensure_ascii=False, separators=(",", ":"))
                         for value in (self.expected, self.got))
        if (alike := len(os.path.commonprefix([expected, got]))) > max(20, width // 2):
            expected, got = (f"…{text[alike - 20:]}" for text in (expected, got))
        return f"{self.place}: expected {expected[:width]}, got {got[:width]}"


@dataclasses.dataclass(frozen=True)
class Wanted:
    """A difference on purpose. It has to show in each of its steps.

    sequence  its id; a question of DNS is the sequence `dns:ID` with the one step 1
    places    separated by blanks; a path covers what is below it, `*` stands for one of its parts
              and `**` for any number; `body` covers all paths, and `**` alone the whole answer
    instead   a pattern that the beginning of what is answered there has to match
    """

    sequence: str
    steps: Sequence[int]
    places: str
    reason: str
    instead: str

    def covers(self, difference: Difference) -> bool:
        got = difference.got if isinstance(difference.got, str) else json.dumps(difference.got)
        return bool(re.match(self.instead, got)) and any(
            _is_within(difference.place, place) for place in self.places.split())


def _is_within(place: str, pattern: str) -> bool:
    if pattern == "body" and place.startswith("/"):
        return True
    form = re.escape(pattern).replace(r"\*\*", ".*").replace(r"\*", "[^/]*")
    return bool(re.fullmatch(f"{form}(/.*)?", place, re.IGNORECASE))


def _paired(expected: list[Any], got: list[Any], path: str, volatile: list[str]) -> list[Any]:
    """`got` in the order in which it is most like `expected`."""
    distances = sorted(
        (len(list(compare_json(one, other, f"{path}/{left}", volatile))), left, right)
        for left, one in enumerate(expected) for right, other in enumerate(got))
    partners: dict[int, int] = {}
    for _, left, right in distances:
        if left not in partners and right not in partners.values():
            partners[left] = right
    return [got[partners[left]] for left in range(len(expected))]


def _is_free(expected: Any, got: Any, path: str, volatile: list[str]) -> bool:
    if ABSENT in (expected, got):
        return False
    if expected == "<secret>":
        return bool(re.fullmatch("[0-9a-f-]{36}", str(got)))
    named = path.rpartition("/")[2] in volatile or any(
        _is_within(path, mask) for mask in volatile if mask.startswith("/"))
    return expected == "<cut>" or (named and type(expected) is type(got))


def compare_json(expected: Any, got: Any, path: str, volatile: list[str]) -> Iterator[Difference]:
    if _is_free(expected, got, path, volatile):
        return
    if isinstance(expected, dict) and isinstance(got, dict):
        for name in expected | got:
            yield from compare_json(expected.get(name, ABSENT), got.get(name, ABSENT),
                                    f"{path}/{name}", volatile)
    elif isinstance(expected, list) and isinstance(got, list):
        if len(expected) == len(got) and f"order:{path}".removesuffix(":") in volatile:
            got = _paired(expected, got, path, volatile)
        yield from compare_json(dict(enumerate(expected)), dict(enumerate(got)), path, volatile)
    elif expected != got or isinstance(expected, bool) != isinstance(got, bool):
        yield Difference(path or "body", expected, got)


def _compare_headers(line: Line, answer: Response) -> Iterator[Difference]:
    recorded = line["answer_headers"]
    for name, expected in recorded.items():
        got = ", ".join(answer.headers.get_all(name, [ABSENT]))
        if got != expected and (got == ABSENT or f"header:{name}" not in line.get("volatile", [])):
            yield Difference(f"header:{name}", expected, got)
    for name, got in answer.headers.items():
        tracked = name.lower() in TRACKED or name.lower().startswith("x-consul-")
        if tracked and name.lower() not in map(str.lower, recorded):
            yield Difference(f"header:{name}", ABSENT, got)


def _compare_body(line: Line, answer: Response) -> Iterator[Difference]:
    volatile = line.get("volatile", [])
    if not answer.body.hex().startswith(line.get("answer_begins_hex", "")):
        yield Difference("body", line["answer_begins_hex"], answer.body[:8].hex())
    if "body" in volatile:
        return
    expected, got = line["answer"], answer.text
    for mask in volatile:
        if mask.startswith("re:"):
            expected, got = (re.sub(mask[3:], "<masked>", text) for text in (expected, got))
    try:
        values = json.loads(expected), json.loads(got)
    except ValueError:
        if expected != got:
            yield Difference("body", expected, got)
        return
    yield from compare_json(*values, "", volatile)
    if ("\n " in expected) != ("\n " in got):
        yield Difference("indented", "\n " in expected, "\n " in got)


def compare(line: Line, answer: Response) -> list[Difference]:
    """Another status is one difference: all else follows from it."""
    if answer.status != line["status"]:
        return [Difference("status", f"{line['status']} {line['answer']}",
                           f"{answer.status} {answer.text}")]
    return [*_compare_headers(line, answer), *_compare_body(line, answer)]
