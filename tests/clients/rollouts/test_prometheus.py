"""A real Prometheus scrapes the applications' error ratios, and a rollout queries them."""

import contextlib
import dataclasses
import functools
import json
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from apis.changes.support import Policy
from clients.rollouts.applications import Application, Listener
from clients.rollouts.changes import HOUR_S, Config, nacos_config, only
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.assertions import becomes
from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import answers, free_port, wait_until
from system.monitoring.scraping import PROGRAMS, finds

CHECKS = [{"query": 'max(error_ratio{ip=~"$selected"})', "max": 0.01}]
INTERVAL_MS = 500
# Shorter than the 24 samples after which a rollout pauses, so a wrong promotion would come first.
BAKE_S = 10
PASSWORD = "made-up:1"
PASSWORD_HASH = "$2b$04$pmu0h9vcmx4Y5s0UeAoN3eEzp3IO5Eenic7oWE..FD.pYs5VquPPC"


@dataclasses.dataclass(frozen=True)
class Site:
    config: Config
    canary: Listener
    other: Listener
    prometheus: subprocess.Popen[bytes]
    start_prometheus: Callable[[], contextlib.AbstractContextManager[subprocess.Popen[bytes]]]


def exporter(listeners: list[Listener]) -> MockServer:
    class Metrics(MockHandler):
        def do_GET(self) -> None:
            ratios = {each.address: int(each.received()[-1] == "wrong") for each in listeners}
            # These always fail. They are no clients, and differ from one by a single character.
            first = listeners[0].address
            ratios |= {f"{first}0": 1, first.replace(".", "-", 1): 1}
            lines = (f'error_ratio{{ip="{ip}"}} {ratio}\n' for ip, ratio in ratios.items())
            self.respond(200, "".join(lines).encode(), **{"Content-Type": "text/plain"})

    return MockServer(Metrics)


@contextlib.contextmanager
def prometheus(port: int, target: str, log: Path) -> Iterator[subprocess.Popen[bytes]]:
    with tempfile.TemporaryDirectory() as folder, log.open("w") as output:
        Path(folder, "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "200ms"},
            "scrape_configs": [{"job_name": "shop", "static_configs": [{"targets": [target]}]}]}))
        with spawned([PROGRAMS / "prometheus", f"--config.file={folder}/prometheus.yml",
                      f"--storage.tsdb.path={folder}/data",
                      f"--web.listen-address=127.0.0.1:{port}"], stderr=output) as process:
            wait_until(lambda: answers(f"http://127.0.0.1:{port}/-/ready")
                       and finds(port, "error_ratio"), MAX_WAIT_S, log.read_text, pause_s=0.2)
            yield process


@pytest.fixture
def site(clean_up_on_sigterm: None) -> Iterator[Site]:
    port = free_port()
    settings = {"storage.partitions": 2, "rollouts.sample-interval-ms": INTERVAL_MS,
                "rollouts.prometheus.url": f"http://127.0.0.1:{port}"}
    with (nodes(1, settings, name="rollouts-prometheus") as (node,),
          contextlib.ExitStack() as stack):
        config = nacos_config(node.server)
        canary, other = (Application(stack, "go", [node.server]).listen(config) for _ in range(2))
        target = stack.enter_context(exporter([canary, other]))
        log = node.server.log_path.with_suffix(".prometheus.log")
        start = functools.partial(prometheus, port, target.address, log)
        yield Site(config, canary, other, stack.enter_context(start()), start)


@pytest.mark.process("violated query")
def test_a_violated_query_rolls_back_and_a_good_one_completes(site: Site) -> None:
    with pytest.raises(AssertionError, match="a query is invalid.*parse error"):
        site.config.roll_out("wrong", only(site.canary.address, 1), checks=[{"query": "max(("}])
    change = site.config.roll_out("wrong", only(site.canary.address, HOUR_S), checks=CHECKS)
    rollout = change.becomes("ROLLED_BACK")["rollout"]
    assert (rollout["checks"][0]["result"], rollout["evidence"]["selectedBad"]) == ("1", 0)
    site.canary.has_received("old", "wrong", "old")

    change = site.config.roll_out("new", only(site.canary.address, 1), checks=CHECKS)
    assert change.becomes("COMPLETED")["rollout"]["checks"][0]["result"] == "0"
    site.canary.has_received("old", "wrong", "old", "new")
    site.other.has_received("old", "new")


@pytest.mark.process("Prometheus with a login")
def test_queries_use_basic_authentication(clean_up_on_sigterm: None, tmp_path: Path) -> None:
    port = free_port()
    settings = {"storage.partitions": 2, "rollouts.prometheus.url": f"http://127.0.0.1:{port}",
                "rollouts.prometheus.user": "muster", "rollouts.prometheus.password": PASSWORD}
    (tmp_path / "prometheus.yml").write_text("{}")
    (tmp_path / "web.yml").write_text(json.dumps({"basic_auth_users": {"muster": PASSWORD_HASH}}))
    with (nodes(1, settings, name="rollouts-login") as (node,),
          spawned([PROGRAMS / "prometheus", "--config.file=prometheus.yml",
                   "--web.config.file=web.yml", "--storage.tsdb.path=data", "--log.level=error",
                   f"--web.listen-address=127.0.0.1:{port}"], cwd=tmp_path)):
        # Only a server that has accepted the login parses the query.
        policy = Policy(node.server, "public")
        rules = {"rollout": {"stages": [{"percent": 100, "bakeSeconds": 1}],
                             "checks": [{"query": "max(("}]}}
        becomes(lambda: "parse error" in policy.call("POST", "/check", rules).text, True)
        assert fetch("GET", f"http://127.0.0.1:{port}/api/v1/query?query=1").status == 401


@pytest.mark.process("stopped Prometheus")
def test_a_rollout_pauses_until_prometheus_is_back(site: Site) -> None:
    change = site.config.roll_out("new", only(site.canary.address, BAKE_S), checks=CHECKS)
    change.bakes(1)
    site.prometheus.kill()
    site.prometheus.wait()
    shown = change.becomes("PAUSED")
    assert shown["stage"] == 1 and "query 1 has no result" in shown["history"][-1]["note"], shown
    site.other.has_received("old")
    with site.start_prometheus():
        events = [step["event"] for step in change.becomes("COMPLETED")["history"]]
    assert events[1:4] == ["stage_started", "paused", "resumed"]
    site.other.has_received("old", "new")
