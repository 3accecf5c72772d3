"""Consul's libraries, unmodified, on one node with ACLs."""

from collections.abc import Callable, Iterator
from functools import partial

import pytest

from apis.consul import acls
from apis.consul.consul_cluster import SETTINGS
from clients.consul import programs
from clients.consul.programs import (
    HERE,
    adapter,
    succeeds,
)
from clients.support.adapter import Adapter
from harness.support.assertions import at_once, becomes, same
from harness.support.consul_api import MAX_WAIT_S, Api, consul_node

pytestmark = pytest.mark.process("libraries")

CLIENTS, ROUNDS = 16, 5
NAMES = sorted(f"busy-{client}-{turn}" for client in range(CLIENTS) for turn in range(ROUNDS))
GO_CASES = ["kv", "cas", "lock", "semaphore", "sessions", "transactions", "catalog", "filters",
            "blocking", "agent_checks", "prepared_queries", "events", "acl", "operator",
            "config_entries", "watch_keys", "watch_catalog", "watch_events"]


@pytest.fixture(scope="module")
def api() -> Iterator[Api]:
    with consul_node("clients-consul", {**SETTINGS, **acls.SETTINGS}) as (server, ports):
        admin = ports.api.but(token=acls.MANAGEMENT)
        becomes(lambda: len(admin.get("/v1/health/service/consul")), 1)
        yield admin
        same(server.stop(MAX_WAIT_S), 0)


@pytest.fixture(scope="module")
def go(api: Api) -> Iterator[Adapter]:
    with adapter("consul/api", api.address) as started:
        assert set(started.call("cases")) == {*GO_CASES, "snapshot"}
        yield started


@pytest.mark.concurrent("scripts")
def test_py_consul(api: Api) -> None:
    succeeds(programs.python(), HERE / "py_consul.py", str(api.port), api.token)


@pytest.mark.concurrent("scripts")
def test_npm_consul(api: Api) -> None:
    succeeds("node", HERE / "node/cases.js", str(api.port), api.token,
             NODE_PATH=programs.node_modules())


@pytest.mark.concurrent
@pytest.mark.parametrize("case", GO_CASES)
def test_go_api(api: Api, go: Adapter, case: str) -> None:
    go.call("case", name=case, token=api.token)


def test_go_api_snapshot(api: Api, go: Adapter) -> None:
    go.call("case", name="snapshot", token=api.token)


def test_concurrent_writes(api: Api) -> None:
    """Writes that Consul never refuses because of each other."""
    def for_all_names(write: Callable[[str], object]) -> None:
        def client(number: int) -> None:
            for name in NAMES[number::CLIENTS]:
                write(name)

        at_once([partial(client, number) for number in range(CLIENTS)])

    sidecar = {"SidecarService": {"Check": {"TTL": "1h"}}}
    for_all_names(lambda name: api.put("/v1/agent/service/register",
                                       {"Name": name, "Port": 80, "Connect": sidecar}))
    proxies = [api.get(f"/v1/health/connect/{name}")[0]["Service"] for name in NAMES]
    same(len({each["TaggedAddresses"]["consul-virtual"]["Address"] for each in proxies}),
         len(NAMES))
    # Instances of one service need no new virtual IP, so only their ports can collide.
    for_all_names(lambda name: api.put(
        "/v1/agent/service/register",
        {"Name": "busy", "ID": f"one-{name}", "Port": 80, "Connect": sidecar}))
    proxies += [each["Service"] for each in api.get("/v1/health/connect/busy")]
    same(len({each["Port"] for each in proxies}), 2 * len(NAMES))

    for_all_names(lambda name: api.put("/v1/acl/policy", {"Name": name}))
    same(sorted(at_once([lambda: api.call("PUT", "/v1/acl/role", {"Name": "busy"}).status]
                        * CLIENTS)), [200] + [500] * (CLIENTS - 1))

    for_all_names(lambda name: api.put(
        f"/v1/connect/intentions/exact?source={name}&destination=busy", {"Action": "allow"}))
    sources = api.get("/v1/config/service-intentions/busy")["Sources"]
    same(sorted(each["Name"] for each in sources), NAMES)

    def write_token_or_delete_method(name: str) -> None:
        if name not in NAMES[::CLIENTS]:
            api.put("/v1/acl/token", {"Description": name})
            return
        api.put("/v1/acl/auth-method",
                {"Name": name, "Type": "jwt", "Config": {"JWKSURL": "https://127.0.0.1:1/keys"}})
        api.ok("DELETE", f"/v1/acl/auth-method/{name}")

    for_all_names(write_token_or_delete_method)
