"""The real caller of links and forwarded requests, in limits, spans and audit records."""

import json
import secrets
import subprocess
import uuid
from collections.abc import Iterator
from typing import Any

import pytest

from harness.support.assertions import in_parallel
from harness.support.consul_api import MAX_WAIT_S
from harness.support.http_client import log_in
from harness.support.server import wait_until
from system.cluster.network import SUBNET, run
from system.datacenters.world import Node, World, becomes, datacenters
from system.traces import scripted

CLIENT, BUSY_CLIENT = f"{SUBNET}.254", f"{SUBNET}.253"
FORGED = dict.fromkeys(("X-Forwarded-For", "X-Real-IP", "X-Muster-Client"), "127.0.0.1")


@pytest.fixture
def world(request: pytest.FixtureRequest) -> Iterator[World]:
    request.getfixturevalue("network_namespaces")
    with datacenters({"dc1": 1, "dc2": 1}, {"audit.enabled": "true"}) as linked:
        linked.link_all()
        for name in linked.sites:
            linked[name].federation("export", "--requests")
        wait_for_forwarding(linked)
        yield linked


def wait_for_forwarding(world: World) -> None:
    becomes(lambda: world["dc1"].consul.call("GET", "/v1/status/leader?dc=dc2").status, 200)


def restart(node: Node, *arguments: str) -> None:
    node.server.args += arguments
    node.server.restart()


def audit_records(node: Node, token: str = "", **fields: str) -> list[dict[str, Any]]:
    """Records are written in order, so all earlier ones precede that of a new write."""
    log, marker = node.server.data / "audit/audit.log", secrets.token_hex(8)
    node.consul.but(token=token).put(f"/v1/kv/{marker}", "")
    wait_until(lambda: log.exists() and marker in log.read_text(), MAX_WAIT_S, "the audit log")
    records = map(json.loads, log.read_text().split("\n")[:-1])
    return [record for record in records if fields.items() <= record.items()]


def test_audit_record_has_the_client_and_ignores_its_headers(world: World) -> None:
    world["dc1"].consul.call("PUT", "/v1/kv/far?dc=dc2", "", FORGED).ok()
    world["dc2"].consul.call("PUT", "/v1/kv/near", "", {**FORGED, "X-Muster-Forwarded": "dc1"}).ok()
    [near] = audit_records(world["dc2"], resource="/v1/kv/near")
    assert (near["address"], near["door"]) == (CLIENT, "http")
    [far] = audit_records(world["dc2"], resource="/v1/kv/far")
    assert "claimedAddress" not in far
    assert far["address"] == CLIENT
    assert (far["door"], far["detail"]) == ("federation", "datacenter=dc1")


@pytest.mark.usefixtures("network_namespaces")
@pytest.mark.parametrize("mode", ["compatible", "strict"])
def test_forwarding_node_audits_the_token_and_the_target(mode: str) -> None:
    secret = str(uuid.uuid4())
    settings = {"audit.enabled": "true", "security.mode": mode, "consul.acl.enabled": "true",
                "security.initial-admin-password": secret,
                "consul.acl.tokens.initial-management": secret}
    with datacenters({"dc1": 1, "dc2": 1}, settings) as world:
        origin, remote, env = world["dc1"], world["dc2"], {"CONSUL_HTTP_TOKEN": secret}
        for node in (origin, remote):
            node.token = log_in(node.server, "nacos", secret) if mode == "strict" else ""
        remote.federation("add", origin.federation("token", env=env).strip(), env=env)
        for node in (origin, remote):
            node.federation("export", "--requests", env=env)
        caller = origin.consul.but(token=secret)
        becomes(lambda: caller.call("GET", "/v1/kv/far?dc=dc2").status, 404)
        for target in ("near", "far?dc=dc2"):
            caller.put(f"/v1/kv/{target}", "")
        [near] = audit_records(origin, secret, resource="/v1/kv/near")
        [far] = audit_records(origin, secret, resource="/v1/kv/far")
        assert (far["user"], far["detail"]) == (near["user"], "forwarded-to=dc2")


def test_loopback_client_has_the_address_of_its_node(world: World) -> None:
    origin = world["dc1"]
    host, _, in_namespace = world.network.places[origin.place]
    subprocess.run([*in_namespace, "curl", "-fsS", "--noproxy", "*", "--interface", "127.0.0.1",
                    "-X", "PUT", f"http://{host}:8500/v1/kv/far?dc=dc2"],
                   check=True, timeout=MAX_WAIT_S)
    [record] = audit_records(world["dc2"], resource="/v1/kv/far")
    assert record["address"] == host


def test_forwarded_session_adds_no_node_for_its_client(world: World) -> None:
    created = world["dc1"].consul.ok("PUT", "/v1/session/create?dc=dc2", {})
    assert created.headers.get_all("Content-Type") == ["application/json"]
    [node] = world["dc2"].consul.get("/v1/catalog/nodes")
    [session] = world["dc2"].consul.get("/v1/session/list")
    assert session["Node"] == node["Node"]


def test_link_audits_changes_but_not_replication(world: World) -> None:
    home, follower = world["dc1"], world["dc2"]
    home.write("shop", "a", "1")
    home.federation("export", "--configs", "shop")
    becomes(lambda: follower.configs("shop"), {"a": "1"})
    follower.federation("promote", "shop")
    home.federation("remove", "dc2")
    becomes(lambda: "no link to this cluster" in json.dumps(follower.status()), True)
    records = audit_records(home, door="federation")
    assert [(record["request"], record.get("resource")) for record in records] == [
        ("federation add", None), ("federation promote", "shop")]
    assert {(record["user"], record["address"], record["outcome"]) for record in records} == {
        ("datacenter:dc2", follower.server.host, "ok")}


def test_limit_counts_each_client_and_spares_the_link(world: World) -> None:
    origin, remote = world["dc1"], world["dc2"]
    remote.write("shop", "a", "1")
    remote.federation("export", "--configs", "shop")
    restart(remote, "--limits.requests-per-address=1")
    remote.write("shop", "a", "2")
    becomes(lambda: origin.configs("shop"), {"a": "2"})
    wait_for_forwarding(world)
    others = [f"{SUBNET}.{number}" for number in range(100, 110)]
    for address in (BUSY_CLIENT, *others):
        run("ip", "address", "add", f"{address}/24", "dev", "hub")

    def status(source: str) -> int:
        return origin.consul.but(source=source).call("GET", "/v1/status/leader?dc=dc2").status

    assert set(in_parallel(status, [BUSY_CLIENT] * len(others), len(others))) - {200} == {429}
    assert set(in_parallel(status, others, len(others))) == {200}


def test_spans_continue_the_trace_with_the_client(world: World) -> None:
    trace_id = secrets.token_hex(16)
    with scripted.by_http(host=CLIENT) as collector:
        def spans(name: str) -> list[Any]:
            return [span for call in list(collector.calls) for span in call.spans
                    if span.name.startswith(name)]

        def client_of(span: Any) -> str:
            return next(attribute.value.string_value for attribute in span.attributes
                        if attribute.key == "client.address")

        restart(world["dc2"], f"--otel.exporter.otlp.endpoint=http://{CLIENT}:{collector.port}",
                "--otel.exporter.otlp.protocol=http/protobuf", "--otel.bsp.schedule.delay=20")
        wait_for_forwarding(world)
        world["dc1"].consul.call("PUT", "/v1/kv/far?dc=dc2", "", {
            **FORGED, "traceparent": f"00-{trace_id}-{secrets.token_hex(8)}-01"}).ok()
        becomes(lambda: len(spans("PUT /v1/kv/")), 1)
        [request] = spans("PUT /v1/kv/")
        assert (client_of(request), request.trace_id.hex()) == (CLIENT, trace_id)
        origin = world["dc1"].server.host
        becomes(lambda: [client_of(span) for span in spans("federation forward")
                         if span.span_id == request.parent_span_id], [origin])
        becomes(lambda: set(map(client_of, spans("federation follow"))), {origin})
        world["dc2"].server.stop()  # while its collector still listens
