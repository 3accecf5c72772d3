#!/usr/bin/env python3
"""Plays the recordings of a real Consul 1.20.1 to nodes that it starts, and compares.

consul-http.jsonl has one exchange a line; those of one `id` are a sequence. `<name>` stands for
what a `capture` has taken from an answer. A `background` request is answered by the line with
`join`. consul-dns.jsonl has one question a line, here named `dns:ID`. Neither is ever edited:
what differs on purpose stands in consul_differences.py.
"""

import argparse
import concurrent.futures
import contextlib
import fnmatch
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

from golden.consul_compare import Difference, Line, compare
from golden.consul_differences import WANTED
from golden.consul_questions import ask
from harness.support.consul_api import ConsulPorts, consul_node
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
    questions = map(json.loads, (HERE / "consul-dns.jsonl").read_text().splitlines())
    return [*map(json.loads, text.strip().split("\n")),
            *({**line, "id": f"dns:{line['id']}", "step": 1, "server": "plain"}
              for line in questions)]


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

    def step(self, line: Line, late_s: float) -> list[Difference]:
        time.sleep(line.get("delay_ms", 0) / 1000)
        awaits_timer = "delay_ms" in line and line["method"] == "GET"
        end = time.monotonic() + (late_s if awaits_timer else 0)
        while (found := self.judge(line, *self.exchange(line))) and time.monotonic() < end:
            time.sleep(0.1)
        return found

    def play(self, lines: list[Line], late_s: float) -> Iterator[Outcome]:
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
                    yield line, self.step(line, late_s)
                while line.get("join") and held:
                    earlier, exchange = held.pop()
                    yield earlier, self.judge(earlier, *exchange.result())


def play_on_new_node(lines: list[Line], late_s: float) -> list[Outcome]:
    acl = lines[0]["server"] == "acl"
    settings = {"consul.node-name": "n1", **(ACL if acl else {})}
    with consul_node("golden-consul", settings) as (server, consul):
        if not acl:
            with contextlib.suppress(AssertionError):  # shows as differences
                wait_until(lambda: consul.api.get("/v1/catalog/service/consul"), late_s, "")
        outcomes = []
        for line, found in Player(server, consul, RECOVERY if acl else "").play(lines, late_s):
            outcomes.append((line, found))
            if not server.running():
                break
        # Sanitizers report at the end.
        if (code := server.stop(6 * LATE_S)) != 0 or len(outcomes) < len(lines):
            outcomes[-1][1].append(Difference("exit", 0, f"{code}, see {server.log_path}"))
        return outcomes


def chosen(lines: list[Line], patterns: list[str]) -> list[Line]:
    ids = {name for each in patterns for name in fnmatch.filter((x["id"] for x in lines), each)}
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


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", default="*", metavar="ID,...",
                        help="such as kv-cas,acl-*,dns:svc-a; what they need is played too")
    parser.add_argument("--width", type=int, default=160, help="of a value that is shown")
    parser.add_argument("--late", type=float, default=LATE_S, metavar="SECONDS",
                        help="how long a read after a pause is repeated while it differs")
    options = parser.parse_args()
    everything = recordings()
    nodes = by_node(chosen(everything, options.only.split(",")))
    if not nodes:
        parser.error("no such sequence")
    strays = ({(each.sequence, step) for each in WANTED for step in each.steps}
              - {(line["id"], line["step"]) for line in everything})
    for sequence, step in sorted(strays):
        print(f"FAIL: {sequence} {step}: is listed as different, but not recorded")
    passed, failed = 0, len(strays)
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        for outcomes in pool.map(lambda lines: play_on_new_node(lines, options.late), nodes):
            for line, found in outcomes:
                passed, failed = passed + (not found), failed + bool(found)
                request = (f"{line['type']} {line['name']}" if "transport" in line
                           else f"{line['method']} {urllib.parse.unquote(target(line))}")
                for difference in found:
                    print(f"FAIL: {line['id']} {line['step']} {repr(request)[1:-1][:90]} | "
                          f"{difference.describe(options.width)}", flush=True)
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
