"""The bridge reads what real Nacos servers have responded, for data that we made.

Each line of nacos-responses.jsonl has a server's version, the request and the response. The
servers ran standalone, with authentication.
"""

import json
import urllib.parse
from pathlib import Path
from typing import Any

import pytest

from apis.bridge.support import (
    BRIDGING,
    CONCURRENCY,
    Bridge,
    eventually,
    findings,
    logged_in,
    nacos_at,
)
from harness.support.mock_http import MockHandler, MockServer

pytestmark = [pytest.mark.concurrent(**CONCURRENCY), pytest.mark.process("recorded")]
RECORDED = [json.loads(line) for line in
            Path(__file__).with_name("nacos-responses.jsonl").read_text().splitlines()]


def route_of(target: str) -> tuple[object, ...]:
    path, _, query = target.partition("?")
    fields = dict(urllib.parse.parse_qsl(query))
    if "beta" in target:
        return (path, "beta")
    return (path, fields.get("withInstances"), "listener" in path or fields.get("dataId"),
            "tenant" in fields, "group" in fields)


class Replay(MockHandler):
    server: RecordedNacos

    def do_GET(self) -> None:
        self.read_body()
        body = self.server.responses.get(route_of(self.path))
        if body is None:
            self.respond(404)
        elif "withInstances" in self.path and self.server.other_catalog:
            self.respond(200, self.server.other_catalog)
        else:
            self.respond(200, json.dumps(body).encode())

    do_POST = do_GET

    def do_PUT(self) -> None:
        self.respond(403)


class RecordedNacos(MockServer):
    def __init__(self, version: str) -> None:
        self.responses: dict[object, Any] = {route_of(line["target"]): line["body"]
                                             for line in RECORDED if line["version"] == version}
        self.other_catalog = b""
        # The bridge also tries the gRPC port, which no other test has at this address.
        super().__init__(Replay, "127.0.0.54")


@pytest.mark.parametrize("version", ["1.4.8", "2.5.1", "3.0.3"])
def test_recorded_nacos(version: str) -> None:
    with RecordedNacos(version) as old, logged_in(BRIDGING) as (_, muster):
        bridge, new = Bridge(muster), muster.within("shop")
        bridge.add(nacos_at(old.address, "shop"))
        bridge.wait_for(version=version, remoteProviders=7, remoteConsumers=3, scopes=[{
            "name": "shop", "writable": "REMOTE", "entries": 2, "differences": 1,
            "remoteListeners": 2}])
        assert new.config("app.yaml", "DEFAULT_GROUP") == "a: 1\n"
        # Only one config was recorded, and the other's 404 is not Nacos' own.
        assert "shop/DEFAULT_GROUP/b.txt" in str(bridge.status()["problems"])
        assert new.ports("PAY@@billing") == [9006]
        assert [(host["port"], host["healthy"], host["weight"], host["clusterName"],
                 host["metadata"].get("zone")) for host in new.hosts("orders")] == [
            (9001, True, 1, "DEFAULT", "a"), (9002, False, 1, "DEFAULT", None),
            (9004, True, 0, "DEFAULT", None), (9005, True, 2.5, "east", None)]
        report = bridge.call("GET", "/verify").ok().json
        assert {"shop/DEFAULT_GROUP/app.yaml: only the old system has a beta release of it",
                "shop/DEFAULT_GROUP/orders: only the old system's clients use 127.0.0.1:9002, "
                "which is unhealthy; check the service's protection threshold",
                } <= set(findings(report["problems"]))
        assert "orders: its protection threshold is 1.0;" in str(findings(report["skipped"]))
        for old.other_catalog, message in (
                (b"<html>Sign in</html>", "the response is not JSON; check the URL"),
                (b'{"code":500,"data":null}', "the response of Nacos has no list"),
                (b'{"totalCount":3,"pageItems":[]}',
                 "the response of Nacos has no complete list of services")):
            eventually(lambda: bridge.status()["error"], message)
            assert bridge.status()["remoteProviders"] == 7


@pytest.mark.parametrize("version", ["1.4.8", "2.5.1"])
def test_namespace_that_was_never_created_is_found(version: str) -> None:
    with RecordedNacos(version) as old, logged_in(BRIDGING) as (_, muster):
        bridge = Bridge(muster)
        bridge.add(nacos_at(old.address, skipsConfigs=True))
        assert {service["namespace"] for service in bridge.status()["services"]} == {
            "public", "lab", "shop", "unlisted"}


def test_blocked_list_of_used_namespaces_leaves_the_created_ones() -> None:
    with RecordedNacos("2.5.1") as old, logged_in(BRIDGING) as (_, muster):
        del old.responses[route_of("/nacos/v1/ns/service/names")]
        bridge = Bridge(muster)
        bridge.add(nacos_at(old.address, skipsConfigs=True))
        assert {service["namespace"] for service in bridge.status()["services"]} == {
            "public", "lab", "shop"}


def test_refused_heartbeats_are_reported() -> None:
    with RecordedNacos("1.4.8") as old, logged_in(BRIDGING) as (_, muster):
        bridge = Bridge(muster)
        muster.within("shop").register("G@@web", 1)
        bridge.add(nacos_at(old.address, "shop"))
        copy = {"ip": "127.0.0.1", "port": 1, "valid": True,
                "metadata": {"muster-bridge": bridge.status()["id"]}}
        old.other_catalog = json.dumps([{"serviceName": "web", "groupName": "G",
                                         "clusterMap": {"DEFAULT": {"hosts": [copy]}}}]).encode()
        eventually(lambda: "copies will expire" in str(bridge.status()["problems"]), True)
