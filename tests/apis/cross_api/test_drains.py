"""An instance's own drain wins over an operator's "online", and "offline" can last."""

import json
import subprocess
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlencode

import pytest

from apis.cross_api.test_visibility import INSTANCE, listed_ports, three_members
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import becomes
from harness.support.commands import attempt
from harness.support.consul_api import Api, ConsulPorts, consul_node
from harness.support.server import Server

IP, PORT = "127.0.0.2", 9000
NEVER_EXPIRES = json.dumps({"preserved.heart.beat.timeout": "600000",
                            "preserved.ip.delete.timeout": "600000"})
KINDS = ("ephemeral", "persistent", "consul")
type Members = Mapping[Server, ConsulPorts]


def instance_url(service: str, path: str = INSTANCE, **fields: object) -> str:
    return f"{path}?" + urlencode({"serviceName": service, "ip": IP, "port": PORT, **fields})


def musterctl(server: Server, command: str, service: str, *flags: str,
              code: int = 0) -> subprocess.CompletedProcess[str]:
    return attempt(Path(server.binary).with_name("musterctl"), "instance", command, service,
                   f"{IP}:{PORT}", *flags, "--node", server.address, code=code,
                   timeout_s=MAX_WAIT_S)


def expect_traffic(members: Members, service: str, takes_traffic: bool) -> None:
    def by_api(server: Server, ports: ConsulPorts) -> dict[str, list[int]]:
        passing = ports.api.get(f"/v1/health/service/{service}?passing")
        return {**listed_ports(server, ports, service),
                "Consul": [entry["Service"]["Port"] for entry in passing]}

    wanted = dict.fromkeys(("Consul", "Nacos", "Consul's DNS", "DNS"),
                           [PORT] if takes_traffic else [])
    becomes(lambda: [by_api(*member) for member in members.items()], [wanted] * len(members))


def register(server: Server, service: str, is_enabled: bool = True) -> None:
    Api(server.port).ok("POST", instance_url(
        service, enabled=str(is_enabled).lower(), ephemeral=str(service != "persistent").lower(),
        metadata=NEVER_EXPIRES))


def drain_despite_the_operator(members: Members, kind: str) -> None:
    (server, ports), *_ = members.items()
    operated = list(members)[-1]

    def set_drained(is_drained: bool) -> None:
        if kind == "consul":
            ports.api.put(f"/v1/agent/service/maintenance/{service}?enable={is_drained}")
        else:
            register(server, service, not is_drained)

    service = "catalog" if kind == "consul" else kind
    Api(server.port).ok(
        "PUT", "/nacos/v1/ns/operator/switches?entry=healthCheckEnabled&value=false")
    if kind == "consul":
        ports.api.put("/v1/agent/service/register", {"Name": service, "Address": IP, "Port": PORT})
    set_drained(False)
    expect_traffic(members, service, True)
    # Nacos' own console sends such updates, which always leave an override.
    for is_enabled in (False, True):
        Api(operated.port).ok("PUT", instance_url(service, enabled=str(is_enabled).lower()))
        expect_traffic(members, service, is_enabled)
    set_drained(True)
    expect_traffic(members, service, False)
    musterctl(operated, "set", service, "--enabled", "false")
    assert musterctl(operated, "explain", service).stdout.count("Because: ") == 2
    assert "only once it ends that" in musterctl(
        operated, "set", service, "--enabled", "true").stderr
    expect_traffic(members, service, False)
    set_drained(False)
    expect_traffic(members, service, True)


def outlast_the_default(members: Members) -> None:
    """The override that lapses shows that the default time has passed."""
    server = next(iter(members))
    for service, flags in (("kept", ("--keep-seconds", "3600")), ("lapsing", ())):
        register(server, service)
        musterctl(server, "set", service, "--enabled", "false", *flags)
        Api(server.port).ok("DELETE", instance_url(service))
    becomes(lambda: "Override" in musterctl(server, "explain", "lapsing").stdout, False)
    assert "away for 3600 s" in musterctl(server, "explain", "kept").stdout
    for service in ("kept", "lapsing"):
        register(server, service)
        expect_traffic(members, service, service == "lapsing")


def test_drains_and_overrides() -> None:
    settings = {"naming.clean.expired-metadata.expired-time": 100}
    with consul_node("drains", settings) as (server, ports):
        members = {server: ports}
        becomes(ports.api.has_leader, True)
        for kind in KINDS:
            drain_despite_the_operator(members, kind)
        outlast_the_default(members)
        musterctl(server, "set", "kept", "--enabled", "true")
        assert "Override" not in musterctl(server, "explain", "kept").stdout

        register(server, "tested-first", is_enabled=False)
        assert musterctl(server, "set", "tested-first", "--enabled", "true").stderr == ""
        expect_traffic(members, "tested-first", True)

        for enabled, seconds in (("true", 1), ("", 1), ("false", -1), ("false", 31_536_001)):
            refusal = Api(server.port).call("PUT", instance_url(
                "kept", "/nacos/v3/admin/ns/instance/partial", enabled=enabled,
                keepSeconds=seconds))
            assert (refusal.status, "keepSeconds" in refusal.text) == (400, True)


@pytest.mark.long
def test_all_members_agree_on_drains() -> None:
    with three_members() as (cluster, members):
        becomes(lambda: all(ports.api.has_leader() for ports in members.values()), True)
        for kind in KINDS:
            drain_despite_the_operator(members, kind)
        first = cluster.nodes[0]
        for service in ("ephemeral", "persistent"):
            register(first, service, is_enabled=False)
            expect_traffic(members, service, False)
        register(first, "kept")
        musterctl(first, "set", "kept", "--enabled", "false", "--keep-seconds", "3600")
        Api(first.port).ok("DELETE", instance_url("kept"))
        for server in cluster.nodes:
            cluster.kill9([server])
            cluster.start([server])
            cluster.wait_all_up()
        register(first, "kept")
        becomes(lambda: ["Nacos:    not listed" in musterctl(server, "explain", service).stdout
                         for server in cluster.nodes
                         for service in ("ephemeral", "persistent", "kept")], [True] * 9)
        assert "away for 3600 s" in musterctl(first, "explain", "kept").stdout
