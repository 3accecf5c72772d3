"""Sends the same requests to a real Consul and to Muster, and compares the answers."""

import collections
import contextlib
import dataclasses
import json
import os
import re
import time
from collections.abc import Iterator
from urllib.parse import quote

import pytest

from apis.consul import real
from apis.consul.dice import IDS, KEYS, SERVICES, THEMES, Dice, Request
from apis.consul.tolerated import TOLERATED
from golden.consul_compare import TRACKED, Difference, compare
from harness.support.assertions import becomes, same
from harness.support.consul_api import Api, consul_node
from harness.support.http_client import Response

pytestmark = pytest.mark.process("differential")

STEPS = 1000
# Consul's agent syncs all its checks at a random time up to 3 s after its first sync, and again
# after a minute or two. That rewrites checks whose service was renamed twice. It cannot be turned
# off, and no request shows when it happens, so the theme "agent" runs between these two syncs.
EARLY_SYNC_S, NEXT_SYNC_S = 3.5, 60
# Without the folder of Nacos' configs among the keys, and with the update interval of `real`.
SETTINGS = {"consul.node-name": real.NODE, "consul.config-prefix": "",
            "consul.check-update-interval": 0}
NO_SESSION = "00000000-0000-4000-8000-000000000000"
VOLATILE = ["CreateIndex", "ModifyIndex", "ContentHash", "header:X-Consul-Index",
            "header:X-Consul-Contenthash", r"re:(?<=current modify index )\d+ != \d+"]
UNORDERED = {
    # By random ids.
    "session/": ["order"],
    # As Go walks a map.
    "agent/health/": ["order", "order:/Checks", *(f"order:/{at}/Checks" for at in range(len(IDS)))],
    "catalog/services": [f"order:/{name}" for name in SERVICES],
    # Consul moves the last instance to the place of one that it drops.
    "health/service/.*passing=": ["order"],
}


class Side:
    """Fills in the marks of `dice`, and gives ids the names that they have on both sides."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self._sessions: list[str] = []
        self._seen: dict[str, int] = {}
        # Consul enters its node in two steps, some time after the election.
        becomes(lambda: len(api.get("/v1/health/service/consul?passing")), 1)
        becomes(lambda: bool(api.get("/v1/catalog/nodes")[0]["TaggedAddresses"]), True)
        self._names = {api.get("/v1/catalog/nodes")[0]["ID"]: "own-node"}

    def _index(self, mark: re.Match[str]) -> str:
        key = KEYS[int(mark[2])]
        if mark[1] == "index" and (found := self.api.call("GET", f"/v1/kv/{quote(key)}").json):
            self._seen[key] = found[0]["ModifyIndex"]
        return str(self._seen.get(key, 0))

    def _filled(self, text: str) -> str:
        latest = dict(enumerate(reversed(self._sessions), 1))
        text = re.sub(r"<session-(\d+)>", lambda mark: latest.get(int(mark[1]), NO_SESSION), text)
        return re.sub(r'"?<(index|seen):(\d+)>"?', self._index, text)

    def ask(self, request: Request) -> Response:
        body = request.body
        if isinstance(body, dict | list):
            body = self._filled(json.dumps(body))
        answer = self.api.call(request.method, self._filled(request.target), body)
        if request.target == "/v1/session/create" and answer.status == 200:
            self._sessions.append(answer.json["ID"])
            self._names[answer.json["ID"]] = f"session-{len(self._sessions)}"
        text = re.sub("[0-9a-f-]{36}", lambda found: self._names.get(found[0], found[0]),
                      answer.body.decode(errors="backslashreplace"))
        return dataclasses.replace(answer, body=text.encode())


@dataclasses.dataclass
class Pair:
    version: real.Version
    theirs: Side
    ours: Side
    tolerated: collections.Counter[str]

    def _is_tolerated(self, request: Request, difference: Difference) -> bool:
        for row in TOLERATED:
            if row.covers(self.version, request.target, difference):
                self.tolerated[row.reason] += 1
                return True
        return False

    def differences(self, request: Request) -> list[Difference]:
        expected, got = self.theirs.ask(request), self.ours.ask(request)
        orders = [mask for route, masks in UNORDERED.items() for mask in masks
                  if re.match(f"/v1/{route}", request.target)]
        headers = {name: value for name, value in expected.headers.items()
                   if name.lower().startswith(("x-consul-", *TRACKED))}
        line = {"status": expected.status, "answer": expected.text, "answer_headers": headers,
                "volatile": VOLATILE + orders}
        return [each for each in compare(line, got) if not self._is_tolerated(request, each)]


@contextlib.contextmanager
def _fresh_pair(program: real.Program, tolerated: collections.Counter[str]) -> Iterator[Pair]:
    with (real.server(program) as theirs,
          consul_node("differential", SETTINGS) as (_, ports)):
        yield Pair(program.version, Side(theirs), Side(ports.api), tolerated)


@pytest.fixture(scope="module")
def tolerated() -> Iterator[collections.Counter[str]]:
    reasons: collections.Counter[str] = collections.Counter()
    yield reasons
    for reason, count in reasons.most_common():
        print(f"{count:6} times tolerated: {reason}")


@pytest.mark.parametrize("seed", os.environ.get("SEEDS", "1 2 3").split())
@pytest.mark.parametrize("theme", THEMES)
def test_random_requests(program: real.Program, theme: str, seed: str,
                         tolerated: collections.Counter[str]) -> None:
    """Ends at the first difference: later ones may only follow from it."""
    dice = Dice(seed, program.version)
    requests = [dice.one(*THEMES[theme])(dice) for _ in range(STEPS)]
    began = time.monotonic()
    with _fresh_pair(program, tolerated) as pair:
        if theme == "agent":
            time.sleep(EARLY_SYNC_S)
        for step, request in enumerate(requests):
            found = pair.differences(request)
            if found and theme == "agent" and time.monotonic() - began > NEXT_SYNC_S:
                pytest.skip(f"only {step} steps were compared before Consul may have synced")
            writes = [each for each in requests[:step] if each.method != "GET"] if found else []
            assert not found, "\n  ".join([
                f"step {step}: {request}", *(each.describe(300) for each in found[:10]),
                "the last writes before it:", *map(str, writes[-10:])])


def test_planted_differences_are_found(program: real.Program) -> None:
    """Neither masks nor the table swallow what was sent to only one side."""
    node = {"Node": "n1", "Address": "127.0.9.1"}
    check = {"Name": "c1", "TTL": "1h"}
    with _fresh_pair(program, collections.Counter()) as pair:
        for write, common, planted, read, place in [
                ("kv/a", "one", "two", "kv/a", "/0/Value"),
                ("kv/a", b"\xfe", b"\xff", "kv/a?raw", "body"),
                ("catalog/register", node, node | {"NodeMeta": {"env": "prod"}},
                 "catalog/node/n1", "/Node/Meta"),
                ("agent/check/register", check, check | {"Notes": "n"},
                 "agent/checks", "/c1/Notes")]:
            same(pair.differences(Request("PUT", f"/v1/{write}", common)), [])
            pair.ours.api.put(f"/v1/{write}", planted)
            same([each.place for each in pair.differences(Request("GET", f"/v1/{read}"))], [place])
