"""TTL heartbeats that change nothing stay out of the Raft log."""

import time

import pytest

from apis.consul.consul_cluster import (
    ConsulCluster,
    register,
    shows,
    statuses,
)
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.http_client import metric
from harness.support.server import wait_until

pytestmark = pytest.mark.process("leader faults")


def beat(api: Api, service: str, verb: str = "pass") -> None:
    api.put(f"/v1/agent/check/{verb}/service:{service}")


def log_entries(cluster: ConsulCluster) -> float:
    """Those of all nodes together."""
    return sum(metric(node, "muster_log_entries_total", 0) for node in cluster.nodes)


def test_unchanged_heartbeats_are_not_logged(cluster: ConsulCluster) -> None:
    register(cluster.apis[0], "quiet", Check={"TTL": "1h", "Status": "passing"})
    shows(cluster, "quiet", "passing")

    def entries_for_heartbeats() -> float:
        before = log_entries(cluster)
        assert before > 0
        for number in range(99):
            beat(cluster.apis[number % 3], "quiet")
        return log_entries(cluster) - before

    # An election or a background job adds entries to some rounds.
    becomes(entries_for_heartbeats, 0)


def test_a_change_through_another_node_is_never_skipped(cluster: ConsulCluster) -> None:
    """The second node may not have applied the first change yet."""
    register(cluster.apis[0], "flipping", Check={"TTL": "1h", "Status": "passing"})
    shows(cluster, "flipping", "passing")
    for number in range(30):
        first, second = cluster.apis[number % 3], cluster.apis[(number + 1 + number % 2) % 3]
        beat(first, "flipping", "fail")
        beat(second, "flipping")
        same(statuses(first, "flipping"), ["passing"])


def test_heartbeats_keep_a_check_passing_through_failovers(cluster: ConsulCluster) -> None:
    """The log has no renewal for longer than the TTL, so a new leader cannot count from it."""
    ttl_s = 4
    register(cluster.apis[0], "beating", Check={"TTL": f"{ttl_s}s", "Status": "passing"})
    shows(cluster, "beating", "passing")
    acknowledged = time.monotonic()

    def beat_for(seconds: float) -> None:
        end = time.monotonic() + seconds

        def is_over() -> bool:
            nonlocal acknowledged
            for api in cluster.living():
                seen = [each["Status"] for each in api.get("/v1/health/checks/beating?stale")]
                assert seen == ["passing"] or time.monotonic() - acknowledged > ttl_s, seen
                sent = time.monotonic()
                if api.call("PUT", "/v1/agent/check/pass/service:beating").status == 200:
                    shows(cluster, "beating", "passing")
                    acknowledged = sent
            return time.monotonic() > end

        wait_until(is_over, seconds + 2 * MAX_WAIT_S, "the heartbeats end", 0.3)

    beat_for(ttl_s + 1)
    with cluster.without(cluster.leader()):
        beat_for(ttl_s - 1)
        shows(cluster, "beating", "critical")
        assert time.monotonic() - acknowledged > ttl_s
        beat(cluster.living()[0], "beating")
        shows(cluster, "beating", "passing")
    cluster.apis[0].put("/v1/agent/service/deregister/beating")
