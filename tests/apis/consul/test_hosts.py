"""Callers on several hosts, named ports, and the size of DNS responses."""

import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from apis.consul.consul_cluster import ConsulCluster, passing, register, three_nodes
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S, consul_node

pytestmark = pytest.mark.concurrent


def test_heartbeats_follow_a_registration_from_a_second_address(cluster: ConsulCluster) -> None:
    own, second = "127.0.62.1", "127.0.62.2"
    for api, source in zip(cluster.apis, (own, second), strict=False):
        register(api.but(source=source), "two-ways", Address=own, Check={"TTL": "1h"})
    cluster.apis[2].but(source=second).put("/v1/agent/check/pass/service:two-ways")
    cluster.everywhere(lambda api: passing(api, "two-ways"), [own])


def test_srv_records_have_the_named_port(cluster: ConsulCluster) -> None:
    def ports(name: str) -> list[str]:
        return [line.split()[2] for line in cluster.dig(1, f"{name}.consul", "SRV")]

    register(cluster.apis[0], "ported", ID="ported-1", Address="127.0.62.3", Port=0, Ports=[
        {"Name": "http", "Port": 8080, "Default": True}, {"Name": "metrics", "Port": 9090}])
    register(cluster.apis[0], "ported", ID="ported-2", Address="127.0.62.4", Ports=None)
    becomes(lambda: ports("ported.service"), ["80", "8080"])
    for name in ("ported.service.metrics.port", "_ported._tcp.service.METRICS.port",
                 "ported.service.dc1.dc.metrics.port", "ported.service.metrics.port.dc1.dc"):
        same(ports(name), ["9090"])
    assert "NXDOMAIN" in cluster.dig_as(1, "ported.service.none.port.consul", "SRV")


def test_one_node_with_a_shared_agent_and_large_datagrams() -> None:
    def srv_records(accepted_bytes: int) -> int:
        return len(subprocess.run(
            ["dig", "@127.0.0.1", "-p", str(ports.dns_port), "+short", "+ignore",
             f"+bufsize={accepted_bytes}", "_many._tcp.svc.muster.local", "SRV"],
            capture_output=True, text=True, timeout=MAX_WAIT_S, check=True).stdout.splitlines())

    settings = {"consul.shared-agent": "true", "dns.max-udp-size": 8192}
    with consul_node("consul-shared-agent", settings) as (_, ports):
        for number in range(30):
            host = f"127.0.63.{number + 1}"
            register(ports.api.but(source=host), "many", ID=f"many-{number}", Address=host)
        same(len(ports.api.get("/v1/agent/services")), 30)
        becomes(lambda: srv_records(8192), 30)
        assert 0 < srv_records(1232) < 30


@pytest.mark.long
def test_a_shared_id_has_one_instance_after_concurrent_registrations() -> None:
    with three_nodes("shared-agent", {"consul.shared-agent": "true"}) as cluster:
        def take(number: int) -> None:
            host = f"127.0.64.{number % 6 + 1}"
            register(cluster.apis[number % 3].but(source=host), "raced",
                     ID=f"raced-{number // 6}", Address=host)

        with ThreadPoolExecutor(6) as pool:
            list(pool.map(take, range(6 * 20)))
        cluster.everywhere(lambda api: len(passing(api, "raced")), 20)
        same(len(cluster.apis[0].get("/v1/agent/services")), 20)
