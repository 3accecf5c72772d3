"""`ns` selects a namespace of Nacos."""

from functools import partial

import pytest

from apis.consul.consul_cluster import addresses
from apis.consul.data_set import Ends, instance
from clients.support.accounts import ask
from harness.support.assertions import becomes, same
from harness.support.consul_api import consul_node
from harness.support.consul_waiting import hold
from harness.support.http_client import Response, receive

pytestmark = pytest.mark.concurrent

HEADER = "X-Consul-Namespace"


def _refused(answer: Response, why: str) -> None:
    assert answer.status == 400 and why in answer.text, answer


def test_each_namespace_has_its_own_catalog(ends: Ends) -> None:
    api, target = ends.cluster.apis[2], "/v1/health/service/spaced"
    ends.add_client("dev", 0, "dev")
    ends.by_nacos("spaced", "127.0.50.1", "dev")
    ends.by_consul("spaced", "127.0.50.2")

    def found(name: str) -> list[str]:
        return addresses(ends.consul("health", 2, name="spaced", namespace=name))

    becomes(lambda: [found(name) for name in ("dev", "unused", "", "default", "public")],
            [["127.0.50.1"], [], *[["127.0.50.2"]] * 3])
    for query, ip in (("", "127.0.50.1"), ("?ns=", "127.0.50.1"), ("?ns=default", "127.0.50.2")):
        same(addresses(api.call("GET", target + query, None, {HEADER: "dev"}).json), [ip])
    same(api.get("/v1/catalog/services?ns=dev"), {"spaced": []})
    node = "127-0-50-1"
    for path in ("catalog/nodes", "catalog/service/spaced", f"catalog/node/{node}",
                 f"catalog/node-services/{node}", "health/checks/spaced", f"health/node/{node}",
                 "health/state/any"):
        there, here = (api.ok("GET", f"/v1/{path}?ns={name}").text for name in ("dev", ""))
        assert node in there and "127-0-50-2" not in there and node not in here, path
    same(ends.cluster.dig(2, "spaced.service.consul"), ["127.0.50.2"])


def test_queries_wait_within_their_namespace(ends: Ends) -> None:
    api, target = ends.cluster.apis[2], "/v1/health/service/staged?ns=stage"
    ends.add_client("stage", 0, "stage")
    waiting, listing = hold(api, target), hold(api, "/v1/catalog/services?ns=stage")
    ends.by_nacos("staged", "127.0.51.1")
    ends.both_list("staged", "127.0.51.1")
    ends.by_nacos("staged", "127.0.51.2", "stage")
    same(addresses(receive(waiting).json), ["127.0.51.2"])
    same(receive(listing).json, {"staged": []})
    waiting = hold(api, target)
    ends.nacos("deregister", client="stage", service="staged", instance=instance("127.0.51.2"))
    same(receive(waiting).json, [])


def test_nothing_falls_to_the_default_namespace(ends: Ends) -> None:
    api, only = ends.cluster.apis[1], "default namespace only"
    write, node = {"Verb": "set", "Key": "stray"}, {"Node": "stray", "Address": "127.0.52.1"}
    for method, path, body in (
            ("PUT", "kv/stray", "x"), ("GET", "kv/stray", None), ("PUT", "txn", [{"KV": write}]),
            ("PUT", "catalog/register", node), ("GET", "health/connect/stray", None),
            ("PUT", "agent/service/register", {"Name": "stray"}),
            ("GET", "query/stray/execute", None), ("GET", "internal/ui/services", None)):
        _refused(api.call(method, f"/v1/{path}?ns=dev", body), only)
        _refused(api.call(method, f"/v1/{path}", body, {HEADER: "dev"}), only)
    named = {"Namespace": "dev"}
    service = {"Service": {"Service": "stray", **named}}
    bodies: list[tuple[str, object]] = [
        ("txn", [{"KV": {**write, **named}}]), ("session/create", named),
        ("txn", [{"Service": {"Verb": "set", "Node": "stray", **service}}]),
        ("catalog/register", {**node, **service}),
        ("catalog/register", {**node, "Check": {"Name": "stray", **named}}),
        ("config", {"Kind": "service-defaults", "Name": "stray", **named})]
    for path, naming in bodies:
        answer = api.call("PUT", f"/v1/{path}", naming)
        assert answer.status == (409 if path == "txn" else 400) and only in answer.text, answer
    same((api.call("GET", "/v1/kv/stray").status, api.get("/v1/catalog/node/stray"),
          api.get("/v1/catalog/service/stray")), (404, None, []))
    _refused(api.call("GET", "/v1/catalog/services?ns=hidden"), "consul.namespaces")
    _refused(api.call("GET", "/v1/catalog/services?ns=*"), "wildcard")
    same(api.get("/v1/agent/self?ns=dev")["Config"]["Datacenter"], "dc1")


def test_the_setting_opens_all_namespaces_or_none() -> None:
    target = "/v1/catalog/services?ns=any"
    for value in ("true", "*", "false"):
        with consul_node("consul-namespaces", {"consul.namespaces": value}) as (server, ports):
            ask(server, "POST", "/v1/ns/instance", serviceName="web", namespaceId="any",
                ip="127.0.53.1", port="80")
            if value == "false":
                _refused(ports.api.call("GET", target), "Enterprise")
            else:
                becomes(partial(ports.api.get, target), {"web": []})
