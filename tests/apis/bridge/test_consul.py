"""Services and keys across a bridge to a real Consul with ACLs."""

import base64
import contextlib
import dataclasses
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from apis.bridge.support import (
    BRIDGING,
    CONCURRENCY,
    MANAGEMENT,
    Bridge,
    Registry,
    eventually,
    findings,
)
from apis.consul import real
from harness.support.checks import SkipError, from_conda
from harness.support.consul_api import Api, consul_node
from harness.support.server import Server

pytestmark = [pytest.mark.concurrent(**CONCURRENCY), pytest.mark.process("consul")]
RULES = "".join(f'{kind}_prefix "" {{ policy = "write" }}\n' for kind in ("service", "node", "key"))
ACLS = ('-hcl=acl { enabled = true, default_policy = "deny", '
        f'tokens {{ master = "{MANAGEMENT}", agent = "{MANAGEMENT}" }} }}')


@dataclasses.dataclass(frozen=True)
class Sides:
    old: Api
    new: Api
    bridge: Bridge
    settings: dict[str, Any]
    policy: str
    server: Server


@contextlib.contextmanager
def consul_and_muster(binary: Path | None = None) -> Iterator[Sides]:
    if not (program := real.find()):
        raise SkipError(from_conda("consul"))
    with real.server(program, ACLS) as anonymous, consul_node("bridge", {
            **BRIDGING, "consul.acl.tokens.initial-management": MANAGEMENT,
            "consul.acl.tokens.dns": MANAGEMENT}, binary) as (server, ports):
        old = anonymous.but(token=MANAGEMENT)
        eventually(lambda: old.call("GET", "/v1/acl/policies").status, 200)
        eventually(lambda: len(old.get("/v1/health/service/consul")), 1)
        policy = old.put("/v1/acl/policy", {"Name": "bridge", "Rules": RULES})["ID"]
        token = old.put("/v1/acl/token", {"Policies": [{"ID": policy}]})["SecretID"]
        yield Sides(old, ports.api.but(token=MANAGEMENT), Bridge(Registry.log_in(server.address)),
                    {"system": "CONSUL", "connection": {"urls": [old.address], "secret": token}},
                    policy, server)


def register(side: Api, port: int, **fields: object) -> None:
    side.put("/v1/agent/service/register", {
        "Name": "web", "ID": f"web{port}", "Port": port,
        "Check": {"TTL": "10m", "Status": "passing"}, **fields})


def passing(side: Api, name: str = "web") -> list[dict[str, Any]]:
    return sorted((entry["Service"] for entry in side.get(f"/v1/health/service/{name}?passing")),
                  key=lambda service: service["Port"])


def ports_of(side: Api) -> list[int]:
    return [service["Port"] for service in passing(side)]


def keys(side: Api) -> dict[str, tuple[bytes, int]]:
    return {item["Key"]: (base64.b64decode(item["Value"] or ""), item["Flags"])
            for item in side.call("GET", "/v1/kv/?recurse").json or []}


@pytest.mark.parametrize("direction", ["import", "export"])
def test_services_follow(direction: str) -> None:
    with consul_and_muster() as sides:
        sides.bridge.add(sides.settings)
        source, target = (sides.old, sides.new) if direction == "import" else (sides.new, sides.old)
        register(source, 1, Tags=["a,b", "x.y=z"], Meta={"zone": "a"},
                 Weights={"Passing": 5, "Warning": 2})
        register(source, 2)
        register(source, 3, Check=None)
        eventually(lambda: ports_of(target), [1, 2, 3])
        copy = passing(target)[0]
        assert (copy["Address"], copy["Tags"], copy["Meta"]["zone"], copy["Weights"]["Passing"]
                ) == (passing(source)[0]["Address"], ["a,b", "x.y=z"], "a", 5)
        eventually(lambda: sides.bridge.muster.ports("web"), [1, 2, 3])
        assert sides.bridge.differences() == []
        register(source, 3, Check=None, Meta={"zone": "b"})
        eventually(lambda: passing(target)[2]["Meta"].get("zone"), "b")
        for change, expected in (("check/fail/service:web1", [2, 3]),
                                 ("service/maintenance/web2?enable=true", [3]),
                                 ("check/pass/service:web1", [1, 3]),
                                 ("service/maintenance/web2?enable=false", [1, 2, 3]),
                                 ("service/deregister/web3", [1, 2])):
            source.put(f"/v1/agent/{change}")
            eventually(lambda: ports_of(target), expected)
        register(target, 1)
        source.put("/v1/agent/service/deregister/web1")
        sides.bridge.wait_for(remoteProviders=1, musterProviders=1)
        eventually(lambda: (ports_of(source), ports_of(target)), ([1, 2], [1, 2]))


@pytest.mark.parametrize("direction", ["import", "export"])
def test_warnings_follow(direction: str) -> None:
    with consul_and_muster() as sides:
        sides.bridge.add(sides.settings)
        source, target = (sides.old, sides.new) if direction == "import" else (sides.new, sides.old)

        def warned() -> list[tuple[int, int]]:
            return sorted((entry["Service"]["Port"], entry["Service"]["Weights"]["Warning"])
                          for entry in target.get("/v1/health/service/web")
                          if any(check["Status"] == "warning" for check in entry["Checks"]))

        register(source, 1, Weights={"Passing": 5, "Warning": 2},
                 Check={"TTL": "10m", "Status": "warning"})
        # Its warning changes nothing that Nacos clients see.
        register(source, 2)
        eventually(lambda: (ports_of(target), warned()), ([2], [(1, 2)]))
        source.put("/v1/agent/check/warn/service:web2")
        eventually(lambda: (ports_of(target), warned()), ([], [(1, 2), (2, 1)]))
        assert len(target.get("/v1/health/state/warning")) == 2
        eventually(lambda: sides.bridge.muster.ports("web"), [1, 2])
        assert sides.bridge.differences() == []
        source.put("/v1/agent/check/fail/service:web1")
        source.put("/v1/agent/check/pass/service:web2")
        eventually(lambda: (ports_of(target), warned()), ([2], []))
        assert target.get("/v1/health/state/warning") == []


@pytest.mark.parametrize("direction", ["import", "export"])
def test_copies_keep_their_identity(direction: str) -> None:
    def listed(side: Api) -> list[tuple[object, ...]]:
        return sorted((entry["Service"]["ID"], entry["Node"]["Node"], entry["Node"]["Address"],
                       entry["Service"]["Address"], entry["Service"].get("Port", 0))
                      for entry in side.get("/v1/health/service/web?passing"))

    with consul_and_muster() as sides:
        sides.bridge.add(sides.settings)
        source, target = (sides.old, sides.new) if direction == "import" else (sides.new, sides.old)
        for service in ({"ID": "a", "Port": 1}, {"ID": "b", "Port": 1}, {"ID": "no-port"},
                        {"ID": "named", "Address": "web.invalid", "Port": 2}):
            source.put("/v1/catalog/register", {"Node": "host-1", "Address": "127.0.0.61",
                                                "Service": {"Service": "web", **service}})
        eventually(lambda: len(listed(source)), 4)
        eventually(lambda: listed(target), listed(source))
        assert sides.bridge.differences() == []
        sides.bridge.remove(force="true")
        assert listed(target) == []
        assert "host-1" not in [node["Node"] for node in target.get("/v1/catalog/nodes")]


def test_verification_sees_the_checks_of_the_node_of_a_copy() -> None:
    with consul_and_muster() as sides:
        sides.bridge.add(sides.settings)
        register(sides.old, 1, Address="127.0.0.60")
        eventually(lambda: ports_of(sides.new), [1])
        for status, expected in (
                ("critical", ["only the old system's clients use 127.0.0.60:1"]),
                ("warning", ["only one side has a warning for 127.0.0.60:1"]), ("passing", [])):
            sides.new.put("/v1/catalog/register", {
                "Node": real.NODE, "Address": "127.0.0.1",
                "Check": {"CheckID": "disk", "Name": "disk", "Status": status}})
            eventually(sides.bridge.differences,
                       [f"public/DEFAULT_GROUP/web: {each}" for each in expected])


def test_lost_permissions_and_removal() -> None:
    with consul_and_muster() as sides:
        old, bridge = sides.old, sides.bridge
        anonymous = {**sides.settings, "connection": {"urls": [old.address]}}
        assert "Consul hides data" in bridge.call("POST", "", anonymous).text
        bridge.add(sides.settings)
        register(old, 1)
        old.put("/v1/kv/a", "1")
        bridge.muster.register("PAY@@pay", 2, {"preserved.register.source": "SPRING_CLOUD"})
        eventually(lambda: (ports_of(sides.new), len(passing(old, "PAY--pay")), keys(sides.new)),
                   ([1], 1, {"a": (b"1", 0)}))
        assert "preserved.register.source=SPRING_CLOUD" in passing(old, "PAY--pay")[0]["Tags"]
        assert bridge.differences() == []

        old.put(f"/v1/acl/policy/{sides.policy}", {"Name": "bridge", "Rules": ""})
        register(old, 3)
        bridge.wait_for(state="failing", remoteProviders=1)
        assert (ports_of(sides.new), keys(sides.new)) == ([1], {"a": (b"1", 0)})
        old.put(f"/v1/acl/policy/{sides.policy}", {"Name": "bridge", "Rules": RULES})
        bridge.wait_for(state="running", remoteProviders=2)

        refusal = bridge.call("DELETE", consumersMoved="true").text
        assert "providers" in refusal and "consumers" not in refusal
        for port in (1, 3):
            old.put(f"/v1/agent/service/deregister/web{port}")
        bridge.call("POST", "/cutover").ok()
        bridge.wait_for(remoteProviders=0)
        assert "--consumers-moved" in bridge.call("DELETE").text
        bridge.remove(consumersMoved="true")
        assert [node["Node"] for node in old.get("/v1/catalog/nodes")] == [real.NODE]
        assert keys(sides.new) == {"a": (b"1", 0)}


def test_each_prefix_has_a_writable_side() -> None:
    with consul_and_muster() as sides:
        old, new, bridge = sides.old, sides.new, sides.bridge
        for key, value in (("a/", b""), (f"a/%E9%94%AE%20%3F?flags={2**64 - 1}", b"\0\xff"),
                           ("a/deep/x", b"1"), ("b/x", b"1"), ("b/y", b"1")):
            old.put(f"/v1/kv/{key}", value)
        expected = keys(old)
        session = old.put("/v1/session/create")["ID"]
        assert old.put(f"/v1/kv/a/leader?acquire={session}", "me")
        old.put("/v1/kv/other", "1")
        bridge.add({**sides.settings, "scopes": [{"name": "a/"}, {"name": "/b/"}]})
        eventually(lambda: keys(new), expected)
        assert findings(bridge.status()["skipped"]) == [
            "a/leader: it is a lock, so its users must move together"]

        bridge.call("POST", "/cutover", scope="b/").ok()
        old.put("/v1/kv/a/deep/x", "2")
        new.put("/v1/kv/b/x?flags=7", "3")
        new.ok("DELETE", "/v1/kv/b/y")
        eventually(lambda: (keys(new)["a/deep/x"], keys(old)["b/x"], "b/y" in keys(old)),
                   ((b"2", 0), (b"3", 7), False))
        assert bridge.differences() == []
        for method, path in (("PUT", "a/deep/x"), ("DELETE", "a/deep/x"), ("DELETE", "a/?recurse")):
            refused = new.call(method, f"/v1/kv/{path}")
            assert refused.status != 200 and "bridge cutover old" in refused.text
        bridge.call("POST", "/cutover", scope="a/deep/").ok()
        new.put("/v1/kv/a/deep/x", "4")
        eventually(lambda: keys(old)["a/deep/x"], (b"4", 0))
        assert new.call("PUT", "/v1/kv/a/").status != 200
        assert [(scope["name"], scope["entries"]) for scope in bridge.status()["scopes"]] == [
            ("a/", 3), ("a/deep/", 1), ("b/", 1)]

        old.put("/v1/kv/a/deep/x", "wrong side")
        bridge.wait_for(conflicts=1)
        eventually(lambda: keys(old)["a/deep/x"], (b"4", 0))
        bridge.call("POST", "/conflicts/apply", all="true").ok()
        eventually(lambda: keys(new)["a/deep/x"], (b"wrong side", 0))
