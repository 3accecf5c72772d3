"""Finds the places where an answer differs from the one that is expected of Apollo's API.

What a recording calls `volatile` is not free: a time has to have the form of one, and an id,
a release key or a branch's name has to be the same wherever the recorded one is, and only there.
"""

import dataclasses
import json
import re
from collections.abc import Iterator
from typing import Any

from golden.consul_compare import ABSENT, Difference, Line
from harness.support.http_client import Response

TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+"
KEY = re.compile(r"\d{14}-[0-9a-f]{16}")
SOME_TEXT = re.compile(".+", re.DOTALL)
OWN_EXCEPTIONS = ("BadRequestException", "NotFoundException")


@dataclasses.dataclass(frozen=True)
class Expected:
    """`body` is JSON as values, or a text. A pattern in it stands for any text that it matches."""
    status: int
    content_type: str | None
    body: Any


def recorded(line: Line) -> Expected:
    content_type = line["answer_headers"].get("Content-Type")
    body = json.loads(line["answer"]) if "json" in (content_type or "") else line["answer"]
    if isinstance(body, dict) and "timestamp" in body:
        body["timestamp"] = re.compile(TIME if "exception" in body else TIME + r"\+0000")
        if not body.get("exception", OWN_EXCEPTIONS[0]).endswith(OWN_EXCEPTIONS):
            body |= {"exception": SOME_TEXT, "message": SOME_TEXT}  # Spring's words
    return Expected(line["status"], content_type, body)


class Judge:
    """Remembers Muster's value for each id and key of the recording."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._ours: dict[str, dict[Any, Any]] = {"id": {}, "notification": {}, "key": {}}

    def _stands_for(self, kind: str, theirs: Any, ours: Any) -> bool:
        known = self._ours[kind]
        if type(theirs) is not type(ours):
            return False
        if theirs in known:
            return bool(known[theirs] == ours)
        if ours in known.values() or (kind == "notification" and any(
                (one < theirs) != (other < ours) for one, other in known.items())):
            return False
        known[theirs] = ours
        return True

    def _are_keys_alike(self, theirs: str, ours: str) -> bool:
        left, right = theirs.split("+"), ours.split("+")
        return len(left) == len(right) and all(
            KEY.fullmatch(other) and self._stands_for("key", one, other)
            for one, other in zip(left, right, strict=True))

    def _is_alike(self, expected: Any, got: Any, path: str) -> bool:
        name = path.rpartition("/")[2]
        if type(got) is int and (name == "notificationId" or "/messages/details/" in path):
            return got > 0 and self._stands_for("notification", expected, got)
        if name == "id":
            return self._stands_for("id", expected, got)
        if isinstance(expected, re.Pattern):
            return isinstance(got, str) and got != ABSENT and bool(expected.fullmatch(got))
        if isinstance(expected, str) and isinstance(got, str):
            if re.fullmatch(TIME + r"\+0000", expected):
                return bool(re.fullmatch(TIME + r"\+0000", got))
            if KEY.match(expected):
                return self._are_keys_alike(expected, got)
            expected = KEY.sub(lambda key: self._ours["key"].get(key[0], key[0]), expected)
            expected = expected.replace("http://127.0.0.1:8080", self._url)
        return type(expected) is type(got) and expected == got

    def _values(self, expected: Any, got: Any, path: str) -> Iterator[Difference]:
        if isinstance(expected, dict) and isinstance(got, dict):
            for name in expected | got:
                yield from self._values(expected.get(name, ABSENT), got.get(name, ABSENT),
                                        f"{path}/{name}")
            if path.endswith("/configurations") and set(expected) == set(got):
                yield from self._values(" ".join(expected), " ".join(got), f"{path} in order")
        elif isinstance(expected, list) and isinstance(got, list):
            if all(isinstance(each, dict) and "notificationId" in each for each in expected + got):
                expected, got = (sorted(entries, key=lambda each: str(each.get("namespaceName")))
                                 for entries in (expected, got))
            yield from self._values(dict(enumerate(expected)), dict(enumerate(got)), path)
        elif not self._is_alike(expected, got, path):
            yield Difference(path or "body", _shown(expected), got)

    def compare(self, expected: Expected, answer: Response) -> list[Difference]:
        """Another status or type is one difference: all else follows from it."""
        if answer.status != expected.status:
            return [Difference("status", expected.status, f"{answer.status} {answer.text}")]
        if (content_type := answer.headers["Content-Type"]) != expected.content_type:
            return [Difference("Content-Type", expected.content_type,
                               f"{content_type} {answer.text}")]
        if "json" in (content_type or ""):
            return list(self._values(expected.body, answer.json, ""))
        # Java writes properties in the order of their hashes.
        return list(self._values(sorted(expected.body.split("\n")),
                                 sorted(answer.text.split("\n")), "lines"))


def _shown(value: Any) -> Any:
    return json.loads(json.dumps(value, default=lambda pattern: f"/{pattern.pattern}/"))
