"""Plays the recording of a real Apollo 2.4.0 to a node that it starts, and compares.

apollo-http.jsonl has one exchange a line, and each builds on those before it. `<name>` stands
for what a `save` has taken from an answer. It is never edited: what is answered otherwise on
purpose stands in apollo_differences.py. The two long holds are played only if selected.
"""

import base64
import concurrent.futures
import contextlib
import hmac
import re
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

import pytest

from apis.apollo.shared import ADMIN_TOKEN
from golden.apollo_compare import Judge
from golden.apollo_differences import AWAITED, UNDO, mistakes_in_the_list, wanted
from golden.apollo_stage import Stage
from golden.consul_compare import Difference, Line
from golden.recordings import exchange_id, read_lines, selected_sequences
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.apollo_api import held_polls
from harness.support.consul_api import Api
from harness.support.http_client import Response, receive
from harness.support.server import wait_until

LINES = read_lines("apollo-http.jsonl")
HOLDS_S = {"notifications-hold": 60, "notifications-v1-hold": 30}
Outcome = tuple[Line, list[Difference]]


def value_at(value: Any, way: str) -> str:
    for part in way.split("/"):
        if part.startswith("="):
            value = [each for each in value if each["namespaceName"] == part[1:]][0]
        else:
            value = value[int(part) if isinstance(value, list) else part]
    return str(value)


class Player:
    def __init__(self, scene: Stage) -> None:
        self._scene = scene
        self._api = Api(scene.node.http_port, timeout_s=max(HOLDS_S.values()) + MAX_WAIT_S)
        self._judge = Judge(scene.node.url)
        self._names = {"20001 x v": "v" * 20001, **scene.tokens}

    def _filled(self, text: str) -> str:
        return re.sub(r"<([\w +-]+)>", lambda found: self._names.get(found[1], found[0]), text)

    def _request(self, line: Line) -> tuple[str, str, str | None, dict[str, str]]:
        target = self._filled(line["path"] + ("?" + line["query"] if line["query"] else ""))
        now = round(time.time() * 1000)
        self._names |= {"now": str(now), "now-120000": str(now - 120000),
                        "now+120000": str(now + 120000)}
        signed = f"{self._filled(line['headers'].get('Timestamp', ''))}\n{target}".encode()
        for name, secret in (("signature", self._scene.secret),
                             ("signature with another secret", "another")):
            digest = hmac.digest(secret.encode(), signed, "sha1")
            self._names[name] = base64.b64encode(digest).decode()
        return (line["method"], target, line["body"] and self._filled(line["body"]),
                {name: self._filled(value) for name, value in line["headers"].items()})

    def _exchange(self, line: Line) -> tuple[Response, float]:
        """Also how long it took."""
        request = self._request(line)
        began = time.monotonic()
        return receive(self._api.send(*request)), time.monotonic() - began

    def _outcome(self, line: Line, answer: Response, took_s: float) -> Outcome:
        for name, way in line.get("save", {}).items():
            with contextlib.suppress(LookupError, TypeError, ValueError):  # shows as a difference
                self._names[name] = value_at(answer.json, way)
                self._names[f"{name}q"] = urllib.parse.quote(self._names[name])
        found = self._judge.compare(wanted(line), answer)
        if took_s < HOLDS_S.get(line["id"], 0) * 0.99:
            found.append(Difference("held for ms", line["took_ms"], round(took_s * 1000)))
        return line, found

    def _step(self, line: Line) -> Outcome:
        name = line["id"], line["step"]
        end = time.monotonic() + (MAX_WAIT_S if name in AWAITED else 0)
        while (outcome := self._outcome(line, *self._exchange(line)))[1] and time.monotonic() < end:
            time.sleep(0.1)
        if name in UNDO:
            self._scene.portal.ask("DELETE", UNDO[name])
        return outcome

    def play(self, lines: list[Line]) -> Iterator[Outcome]:
        with concurrent.futures.ThreadPoolExecutor(len(HOLDS_S) + 1) as pool:
            holds, to_wake = [], None
            for line in lines:
                if "before" in line:
                    self._scene.prepare(line["id"])
                if line.get("start") != "background":
                    yield self._step(line)
                    if to_wake and re.search("/(releases|rollback)$", line["path"]):
                        yield self._outcome(to_wake[0], *to_wake[1].result())
                        to_wake = None
                    continue
                poll = pool.submit(self._exchange, line)
                if line["id"] in HOLDS_S:
                    holds.append((line, poll))
                else:
                    to_wake = line, poll
                # A poll that is woken gets another answer than one that comes late.
                polls = [poll] if to_wake else []
                polls += [each for _, each in holds]
                wait_until(lambda polls=polls: held_polls(self._scene.node) == sum(
                    not each.done() for each in polls), MAX_WAIT_S, "the poll is held")
            for line, poll in holds:
                yield self._outcome(line, *poll.result())


@pytest.fixture(scope="module")
def differences(request: pytest.FixtureRequest) -> Iterator[dict[str, list[Difference]]]:
    unselected = HOLDS_S.keys() - selected_sequences(request)
    lines = [line for line in LINES if line["id"] not in unselected]
    settings = {"apollo.enabled": "true", "apollo.admin-token": ADMIN_TOKEN}
    with nodes(1, settings, name="golden-apollo") as (node,):
        yield {exchange_id(line): found for line, found in Player(Stage(node)).play(lines)}
        # Sanitizers report at the end.
        assert node.server.stop(MAX_WAIT_S) == 0, node.server.log_tail()


@pytest.mark.parametrize("line", LINES, ids=exchange_id)
def test_exchange(differences: dict[str, list[Difference]], line: Line) -> None:
    found = [each.describe(300) for each in differences[exchange_id(line)]]
    assert not found, "\n".join([f"{line['method']} {line['path']}", *found])


def test_listed_differences_match_the_recording() -> None:
    assert list(mistakes_in_the_list(LINES)) == []
