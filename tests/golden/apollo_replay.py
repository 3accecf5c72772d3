#!/usr/bin/env python3
"""Plays the recording of a real Apollo 2.4.0 to a node that it starts, and compares.

apollo-http.jsonl has one exchange a line, and each builds on those before it. `<name>` stands
for what a `save` has taken from an answer. It is never edited: what is answered otherwise on
purpose stands in apollo_differences.py. With --no-holds it leaves out the two that take long.
"""

import base64
import concurrent.futures
import contextlib
import hmac
import json
import re
import sys
import time
import urllib.parse
from collections.abc import Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from golden.apollo_compare import Judge
from golden.apollo_differences import AWAITED, UNDO, mistakes_in_the_list, wanted
from golden.apollo_stage import Stage, stage
from golden.consul_compare import Difference, Line
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.apollo_api import held_polls
from harness.support.consul_api import Api
from harness.support.http_client import Response, receive
from harness.support.server import wait_until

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


def main() -> int:
    if sys.argv[1:] not in ([], ["--no-holds"]):
        sys.exit(__doc__)
    text = (HERE / "apollo-http.jsonl").read_text()
    lines = [json.loads(each) for each in text.strip().split("\n")]
    problems = list(mistakes_in_the_list(lines))
    lines = [line for line in lines if not (sys.argv[1:] and line["id"] in HOLDS_S)]
    passed = failed = 0
    with stage() as scene:
        for line, found in Player(scene).play(lines):
            passed, failed = passed + (not found), failed + bool(found)
            for difference in found:
                print(f"FAIL: {line['id']} {line['step']} {line['method']} {line['path'][-60:]} | "
                      f"{difference.describe(300)}", flush=True)
        # Sanitizers report at the end.
        if (code := scene.node.server.stop(MAX_WAIT_S)) != 0:
            problems.append(f"the node ended with {code}, see {scene.node.server.log_path}")
    if passed + failed != len(lines):
        problems.append(f"only {passed + failed} of {len(lines)} exchanges were compared")
    for problem in problems:
        print(f"FAIL: {problem}")
    print(f"{passed} passed, {failed + len(problems)} failed, 0 skipped")
    return 1 if failed or problems else 0


if __name__ == "__main__":
    sys.exit(main())
