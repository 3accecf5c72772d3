"""Health checks that really run, against listeners of the test."""

import socket
import time

import pytest

from apis.consul.consul_cluster import (
    ConsulCluster,
    holder,
    locked,
    register,
    shows,
)
from harness.support.assertions import becomes, same
from harness.support.consul_target import Target

pytestmark = pytest.mark.concurrent


def test_http_check_follows_the_status(cluster: ConsulCluster) -> None:
    with Target() as target:
        began = time.monotonic()
        register(cluster.apis[0], "by-http", Check={
            "HTTP": f"http://{target.address}/health?deep=1", "Interval": "1s", "Method": "POST",
            "Header": {"X-Asked": ["yes"]}})
        for target.status, status in ((200, "passing"), (429, "warning"), (500, "critical")) * 2:
            shows(cluster, "by-http", status)
        method, path, headers = target.calls[0]
        same((method, path, headers["X-Asked"]), ("POST", "/health?deep=1", "yes"))
        confirmations = 2 * 2  # by both other members, of both failures
        calls_max = 1.5 * (time.monotonic() - began) + 3 + confirmations
        assert len(target.calls) <= calls_max, "several nodes check"
        cluster.apis[0].put("/v1/agent/service/deregister/by-http")


def test_http_check_times_out(cluster: ConsulCluster) -> None:
    with socket.create_server(("127.0.0.1", 0)) as mute:
        register(cluster.apis[1], "mute", Check={
            "HTTP": f"http://127.0.0.1:{mute.getsockname()[1]}/", "Interval": "1s",
            "Timeout": "500ms", "Status": "passing"})
        shows(cluster, "mute", "critical")
        cluster.apis[1].put("/v1/agent/service/deregister/mute")


def test_tcp_check_of_localhost_means_the_caller(cluster: ConsulCluster) -> None:
    with Target("127.0.20.1") as target:
        register(cluster.apis[1].but(source="127.0.20.1"), "by-tcp",
                 Check={"TCP": f"localhost:{target.port}", "Interval": "1s"})
        shows(cluster, "by-tcp", "passing")
    shows(cluster, "by-tcp", "critical")
    cluster.apis[1].but(source="127.0.20.1").put("/v1/agent/service/deregister/by-tcp")


def test_ttl_check_is_renewed_at_any_node(cluster: ConsulCluster) -> None:
    register(cluster.apis[0], "by-ttl", Check={"TTL": "6s"})
    shows(cluster, "by-ttl", "critical")
    for api in cluster.apis:
        for each in cluster.apis:
            each.put("/v1/agent/check/pass/service:by-ttl")
        shows(cluster, "by-ttl", "passing")
        time.sleep(1.5)  # so that a renewal which counts for nothing shows
        renewed = time.monotonic()
        api.put("/v1/agent/check/pass/service:by-ttl")
        shows(cluster, "by-ttl", "critical")
        assert time.monotonic() - renewed > 5.9, "expired too early"


def test_heartbeat_note_reaches_the_catalog_later(cluster: ConsulCluster) -> None:
    host, check = "127.0.20.3", "service:noted"
    api = cluster.apis[0].but(source=host)
    register(api, "noted", Check={"TTL": "1h", "Status": "passing"})
    api.put(f"/v1/agent/check/pass/{check}?note=first")
    for each in cluster.apis:
        same(each.but(source=host).get("/v1/agent/checks")[check]["Output"], "first")
    becomes(lambda: api.get("/v1/health/checks/noted")[0]["Output"], "first")


def test_ttl_expiry_quotes_the_last_note(cluster: ConsulCluster) -> None:
    api = cluster.apis[1].but(source="127.0.20.4")
    register(api, "quoted", Check={"TTL": "1s"})
    for note in ("first", "last"):
        api.put(f"/v1/agent/check/pass/service:quoted?note={note}")
    becomes(lambda: api.get("/v1/health/checks/quoted")[0]["Output"],
            "TTL expired (last output before timeout follows): last")


def test_critical_check_ends_session_and_service(cluster: ConsulCluster) -> None:
    api = cluster.apis[2].but(source="127.0.20.2")
    register(api, "reaped", Check={"TTL": "1h", "Status": "passing",
                                   "DeregisterCriticalServiceAfter": "2s"})
    locked(api, "reaped", ServiceChecks=[{"ID": "service:reaped"}])
    api.put("/v1/agent/check/fail/service:reaped")
    cluster.everywhere(lambda each: holder(each, "reaped"), None)
    cluster.everywhere(lambda each: each.get("/v1/catalog/service/reaped"), [])
