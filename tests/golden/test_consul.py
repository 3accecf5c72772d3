"""Plays the recordings of a real Consul 1.20.1 to nodes that it starts, and compares.

consul-http.jsonl has one exchange a line; those of one `id` are a sequence. `<name>` stands for
what a `capture` has taken from an answer. A `background` request is answered by the line with
`join`. consul-dns.jsonl has one question a line, here named `dns:ID`. Neither is ever edited:
what differs on purpose stands in consul_differences.py. A selected exchange is played with its
whole sequence, and with the sequences whose data it needs.
"""

import concurrent.futures
import contextlib
import fnmatch
import itertools
import json
import re
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

import pytest

from golden.consul_compare import Difference, Line, compare
from golden.consul_differences import WANTED
from golden.consul_questions import ask
from golden.recordings import HERE, exchange_id, read_lines, selected_sequences
from harness.support.consul_api import MAX_WAIT_S, ConsulPorts, consul_node
from harness.support.http_client import Response
from harness.support.server import CLUSTER_OFFSET, Server, wait_until

# These mostly wait: each group has a node of its own. So has DNS, whose data stays.
APART = (("session-ttl",), ("block-wake-health", "event"), ("block-wake-*",),
         ("agent-check-*", "session-*check", "kv-lock-delay", "block-timeout"), ("dns*",))
# Who needs whose data.
NEEDS = {"dns:*": ["dns-setup"], "query-template": ["query-crud", "query-errors"],
         "query-crud": ["query-template", "query-errors"],
         "query-errors": ["query-crud", "query-template"]}
RECOVERY = "5b0c1a52-7e0f-4f43-9d0b-3c6f1e2a9d17"
ACL = {"consul.acl.enabled": "true", "consul.acl.default-policy": "deny",
       "consul.acl.tokens.agent-recovery": RECOVERY}
# How late the effect of a timer or of a change may show on a busy machine.
LATE_S = 10

Outcome = tuple[Line, list[Difference]]


def recordings() -> list[Line]:
    text = (HERE / "consul-http.jsonl").read_text()
    # Targets of checks that must never run; should they, no resolver is asked.
    text = text.replace("//example.invalid/", "//127.0.0.1:1/").replace('"x:1', '"127.0.0.1:1')
    return [*map(json.loads, text.strip().split("\n")),
            *({**line, "id": f"dns:{line['id']}", "step": 1, "server": "plain"}
              for line in read_lines("consul-dns.jsonl"))]


def target(line: Line) -> str:
    parts = [name if value is None else f"{name}={urllib.parse.quote(str(value), safe='')}"
             for name, values in line.get("query", {}).items()
             for value in (values if isinstance(values, list) else [values])]
    return line["path"] + ("?" + "&".join(parts) if parts else "")


def wait_s(line: Line) -> float | None:
    """Of a query that was recorded waiting to its end; None of one that was answered before."""
    text = line["query"]["wait"]
    seconds = int(text[:-2]) / 1000 if text.endswith("ms") else int(text[:-1])
    return seconds if line["took_ms"] >= seconds * 1000 else None


def unwanted(line: Line, differences: list[Difference]) -> list[Difference]:
    listed = [each for each in WANTED if each.sequence == line["id"] and line["step"] in each.steps]
    return [*(found for found in differences if not any(each.covers(found) for each in listed)),
            *(Difference(each.places, f"a listed difference ({each.reason})", "none such")
              for each in listed if not any(map(each.covers, differences)))]


class Player:
    def __init__(self, server: Server, consul: ConsulPorts, token: str) -> None:
        self.consul = consul
        self.ports = {"8300": str(server.port + CLUSTER_OFFSET), "8500": str(consul.api.port)}
        self.names = {"http-port": str(consul.api.port)}
        self.capture({"node-id": "/Config/NodeID"},
                     consul.api.but(token=token).call("GET", "/v1/agent/self"))

    def capture(self, places: dict[str, str], answer: Response) -> None:
        for name, place in places.items():
            self.names.pop(name, None)
            with contextlib.suppress(LookupError, TypeError, ValueError):  # shows as a difference
                header = place.partition("header:")[2]
                value: Any = answer.headers[header] if header else answer.json
                for part in place.split("/")[1:]:
                    value = value[int(part) if isinstance(value, list) else part]
                self.names[name] = str(value)

    def filled(self, line: Line) -> Any:
        answer = re.sub(r"(?<![\w-])8[35]00(?![\w-])", lambda found: self.ports[found[0]],
                        json.dumps(line["answer"]))
        return json.loads(re.sub(r"<([\w-]+)>", lambda found: self.names.get(found[1], found[0]),
                                 json.dumps({**line, "answer": json.loads(answer)})))

    def exchange(self, line: Line) -> tuple[Response | OSError, float]:
        """Also how long it took."""
        line = self.filled(line)
        if "took_ms" in line and wait_s(line) is None:
            line["query"]["wait"] = f"{LATE_S}s"  # tells a slow answer from a wait that ran out
        repeat = line.get("body_repeat")
        body = repeat["text"] * repeat["times"] if repeat else line.get("body")
        began = time.monotonic()
        try:
            answer = self.consul.api.but(timeout_s=2 * LATE_S).call(
                line["method"], target(line), body, line.get("headers"))
        except OSError as problem:
            return problem, 0
        return answer, time.monotonic() - began

    def judge(self, line: Line, answer: Response | OSError, took_s: float) -> list[Difference]:
        if isinstance(answer, OSError):
            return [Difference("exchange", line["status"], repr(answer))]
        self.capture(line.get("capture", {}), answer)
        found = compare(self.filled(line), answer)
        if "took_ms" in line:
            least = wait_s(line) or 0
            if not least * 0.98 <= took_s < least + LATE_S * 0.98:
                found.append(Difference("took", line["took_ms"], round(took_s * 1000)))
        return unwanted(line, found)

    def step(self, line: Line) -> list[Difference]:
        time.sleep(line.get("delay_ms", 0) / 1000)
        awaits_timer = "delay_ms" in line and line["method"] == "GET"
        end = time.monotonic() + (LATE_S if awaits_timer else 0)
        while (found := self.judge(line, *self.exchange(line))) and time.monotonic() < end:
            time.sleep(0.1)
        return found

    def play(self, lines: list[Line]) -> Iterator[Outcome]:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            held = []
            for line in lines:
                if line["step"] == 1:
                    self.names.pop("secret", None)  # in other sequences it stands for any
                if "transport" in line:
                    yield line, unwanted(line, list(ask(self.filled(line), self.consul.dns_port)))
                elif line.get("background"):
                    held.append((line, pool.submit(self.exchange, line)))
                else:
                    yield line, self.step(line)
                while line.get("join") and held:
                    earlier, exchange = held.pop()
                    yield earlier, self.judge(earlier, *exchange.result())


@contextlib.contextmanager
def played_on_new_node(lines: list[Line]) -> Iterator[list[Outcome]]:
    acl = lines[0]["server"] == "acl"
    settings = {"consul.node-name": "n1", **(ACL if acl else {})}
    with consul_node("golden-consul", settings) as (server, consul):
        if not acl:
            wait_until(lambda: consul.api.get("/v1/catalog/service/consul"), MAX_WAIT_S,
                       "the node is in the catalog")
        outcomes = Player(server, consul, RECOVERY if acl else "").play(lines)
        yield list(itertools.takewhile(lambda _: server.running(), outcomes))
        # Sanitizers report at the end.
        assert server.stop(MAX_WAIT_S) == 0, server.log_tail()


def with_needed(lines: list[Line], ids: set[str]) -> list[Line]:
    ids |= {name for each, needs in NEEDS.items() if fnmatch.filter(ids, each) for name in needs}
    if any(line["id"] in ids and line["server"] == "acl" for line in lines):
        ids.add("acl-bootstrap-setup")
    return [line for line in lines if line["id"] in ids]


def by_node(lines: list[Line]) -> list[list[Line]]:
    nodes: dict[object, list[Line]] = {}
    for line in lines:
        groups = (group for group in APART for each in group if fnmatch.fnmatch(line["id"], each))
        nodes.setdefault(next(groups, line["server"]), []).append(line)
    return list(nodes.values())


@pytest.fixture(scope="module")
def differences(request: pytest.FixtureRequest) -> Iterator[dict[str, list[Difference]]]:
    nodes = by_node(with_needed(recordings(), selected_sequences(request)))
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        played = pool.map(lambda lines: stack.enter_context(played_on_new_node(lines)), nodes)
        yield {exchange_id(line): found for outcomes in played for line, found in outcomes}


@pytest.mark.parametrize("line", recordings(), ids=exchange_id)
def test_exchange(differences: dict[str, list[Difference]], line: Line) -> None:
    assert exchange_id(line) in differences, "not played: the node has ended"
    found = [each.describe(300) for each in differences[exchange_id(line)]]
    asked = (line["type"], line["name"]) if "transport" in line else (line["method"], target(line))
    assert not found, "\n".join([" ".join(asked), *found])


def test_listed_differences_are_recorded() -> None:
    listed = {(each.sequence, step) for each in WANTED for step in each.steps}
    assert listed - {(line["id"], line["step"]) for line in recordings()} == set()
