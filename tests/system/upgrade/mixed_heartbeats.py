"""Members keep the heartbeats of TTL checks in memory, so old and new ones must agree on which
member watches a check. Otherwise it would expire despite its heartbeats, or never."""

import contextlib
import time
from pathlib import Path

from harness.support.cluster import member_arguments
from harness.support.http_client import metric
from harness.support.server import Server, wait_until
from system.upgrade import fixtures, mixed_consul
from system.upgrade.exchanges import TIMEOUT_S, port

NODES = 3
TTL_S = 3
# With this many, every member has a share of the checks.
IDS = [f"beating-{number}" for number in range(15)]


def statuses(node: int) -> set[str]:
    return {check["Status"] for check in mixed_consul.ok(node, "GET", "/health/checks/web").json}


def beat_past_the_ttl() -> None:
    def beat_all() -> float:
        began = time.monotonic()
        for number, check in enumerate(IDS):
            mixed_consul.ok(number % NODES, "PUT", f"/agent/check/pass/{check}")
        return began

    last = beat_all()
    end = last + TTL_S + 2

    def is_over() -> bool:
        nonlocal last
        seen = statuses(0)
        assert seen == {"passing"} or time.monotonic() - last > TTL_S, seen
        last = beat_all()
        return last > end
    wait_until(is_over, 2 * TIMEOUT_S, "the heartbeats end", 0.5)


def unlogged(node: Server) -> float:
    return metric(node, "muster_consul_unlogged_heartbeats_total", 0)


def upgrade_and_go_back(old_server: Path) -> None:
    members = member_arguments(f"127.0.0.1:{port('nacos', n)}" for n in range(NODES))
    with contextlib.ExitStack() as stack:
        nodes = stack.enter_context(fixtures.serving([
            Server(port=port("nacos", n), data=stack.enter_context(fixtures.scratch()),
                   binary=old_server, ready_s=fixtures.READY_S, name=f"upgrade-heartbeats-{n}",
                   args=members, settings={"console.port": 0} | mixed_consul.settings(n))
            for n in range(NODES)]))
        mixed_consul.ok(0, "PUT", "/agent/service/register", {"Name": "web", "Port": 80, "Checks": [
            {"CheckID": check, "TTL": f"{TTL_S}s"} for check in IDS]})
        steps = [(node, fixtures.TODAY) for node in nodes] + [(nodes[0], old_server)]
        for node, binary in steps:
            fixtures.stop([node])
            node.binary = str(binary)
            node.start()
            beat_past_the_ttl()
            if node is nodes[-1]:
                assert all(unlogged(each) > 0 for each in nodes)
            wait_until(lambda: statuses(1) == {"critical"}, TIMEOUT_S, "all checks expire", 0.2)
