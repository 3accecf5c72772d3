"""Frozen nodes and a lost majority. This is a suite of its own, because it mostly waits."""

import contextlib
import subprocess

from apis.xds.nodes import nodes
from apis.xds.proxies import Backend, Envoy
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import SDK_OFFSET, wait_until

WAIT_S = MAX_WAIT_S + 60
# The second is longer than a node needs to notice the loss of its majority.
TIMEOUTS = {"preserved.heart.beat.interval": "1000", "preserved.heart.beat.timeout": "10000",
            "preserved.ip.delete.timeout": "11000"}


def test_envoy_leaves_a_frozen_node() -> None:
    with (nodes(3, {}) as trio, Backend("old") as old, Backend("new") as new,
          Envoy(trio[0]) as envoy, contextlib.ExitStack() as frozen):
        trio[0].define("web")
        trio[0].register("web", old.port)
        envoy.wait_for("web", "old")
        own, other, _ = sorted(trio, key=lambda node: -node.metric("muster_xds_streams"))
        with envoy.without_failures("web", "old", "new", pause_s=0.05):
            frozen.enter_context(own.server.paused())
            wait_until(lambda: any(node.metric("muster_xds_streams") for node in trio
                                   if node is not own), WAIT_S, "a stream at another node", 0.2)
            other.register("web", new.port)
            envoy.wait_for("web", "old", "new")


def test_a_node_without_a_majority_removes_nothing() -> None:
    def addresses() -> list[str]:
        listed = last.call("GET", "/nacos/v1/ns/instance/list", serviceName="web")["hosts"]
        in_consul = last.consul.get("/v1/health/service/web?stale&passing")
        in_dns = subprocess.run(
            ["dig", "@127.0.0.1", "-p", str(last.consul.port + SDK_OFFSET), "+short",
             "web.service.consul"], capture_output=True, text=True, check=True).stdout
        return [*(one["ip"] for one in listed if one["healthy"]),
                *(one["Service"]["Address"] for one in in_consul), *in_dns.split()]

    with nodes(3, {}) as (last, *others), Backend("web") as backend:
        last.all_xds_hosts = [last.xds_host]
        with Envoy(last) as envoy, contextlib.ExitStack() as frozen:
            envoy.wait_for("web", "404")
            # The node cannot know whether the silent instance sends heartbeats to the others.
            last.register("web", backend.port, TIMEOUTS, ephemeral=True)
            for node in others:
                frozen.enter_context(node.server.paused())
            envoy.wait_for("web", "web")
            # The second stream began after the registration, and has lasted 15 seconds.
            series = 'muster_xds_streams_dropped_total{reason="no_majority"}'
            with envoy.without_failures("web", "web", pause_s=0.05):
                wait_until(lambda: last.metric(series) >= 2, WAIT_S, "Envoy is sent away", 0.2)
            assert addresses() == ["127.0.0.1"] * 3, addresses()
        wait_until(lambda: not addresses(), WAIT_S, "the instance expires after all", 0.2)
