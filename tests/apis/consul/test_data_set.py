"""What is written through one API can be read through the other."""

import base64
import itertools
import time
from functools import partial

import pytest

from apis.consul.consul_cluster import addresses, passing
from apis.consul.data_set import CONFIGS, GROUP, Ends, instance
from clients.consul.programs import adapter
from clients.support.accounts import ask
from harness.support.assertions import at_once, becomes, same
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.consul_waiting import after, hold
from harness.support.http_client import Response, receive

pytestmark = pytest.mark.concurrent


def next_change(api: Api, target: str, known: Response) -> Response:
    """As a watch gets it: an answer with the index that it has is thrown away."""
    end = time.monotonic() + MAX_WAIT_S
    index = known.index
    while time.monotonic() < end:
        answer = api.ok("GET", after(target, index))
        if answer.index != index and answer.body != known.body:
            return answer
        index = answer.index
    raise AssertionError(f"nothing new of {target}")


def test_nacos_instance_in_health_and_dns(ends: Ends) -> None:
    ends.by_nacos("web", "127.0.1.1", weight=2.6, metadata={"zone": "a", "consul.tags": "x,y"})
    ends.both_list("web", "127.0.1.1")
    (entry,) = ends.in_consul("web")
    service = entry["Service"]
    same((entry["Node"]["Node"], service["ID"], service["Tags"], service["Weights"]["Passing"]),
         ("127-0-1-1", "nacos-web-80", ["x", "y"], 3))
    same((service["Meta"]["zone"], service["Meta"]["external-source"]), ("a", "nacos"))
    assert "service:nacos-web-80" in [check["CheckID"] for check in entry["Checks"]], entry
    becomes(lambda: len(ends.cluster.dig(2, "web.service.consul", "SRV")), 1)
    _, _, port, name = ends.cluster.dig(2, "web.service.consul", "SRV")[0].split()
    same((port, ends.cluster.dig(2, name)), ("80", ["127.0.1.1"]))


def test_consul_instance_is_pushed(ends: Ends) -> None:
    ends.nacos("subscribe", service="pushed", tag="pushed")
    ends.by_consul("pushed", "127.0.2.1", Tags=["blue", "v=2"], Meta={"zone": "a"})
    becomes(lambda: [(host["ip"], host["metadata"]) for host in ends.sdk.events("pushed")[-1]],
            [("127.0.2.1", {"zone": "a", "v": "2", "consul.tags": "blue,v=2",
                            "external-source": "consul"})])


def test_half_by_each_api(ends: Ends) -> None:
    ips = [f"127.0.3.{number}" for number in range(1, 5)]
    for ip in ips[:2]:
        ends.by_consul("halves", ip)
    ends.both_list("halves", *ips[:2])
    ends.nacos("batch", service="halves", instances=[instance(ip) for ip in ips[2:]])
    ends.both_list("halves", *ips)


def test_silent_nacos_client_turns_critical_and_goes(ends: Ends) -> None:
    api, target = ends.cluster.apis[2], "/v1/health/service/beating"
    with adapter("python-http", ends.cluster.nodes[0].address) as sdk:  # it never deregisters
        began = time.monotonic()
        sdk.call("register", service="beating", group=GROUP, instance=instance("127.0.4.1"))
        becomes(lambda: passing(api, "beating"), ["127.0.4.1"])
        answer = api.ok("GET", target)
    answer = next_change(api, target, answer)
    assert '"critical"' in answer.text and time.monotonic() - began > 14, answer
    same(next_change(api, target, answer).json, [])
    assert time.monotonic() - began > 29, "gone too early"


def test_failing_check_in_nacos(ends: Ends) -> None:
    ends.by_nacos("ailing", "127.0.5.1")  # with none healthy, Nacos shows all as healthy
    ends.by_consul("ailing", "127.0.5.2", Check={"TTL": "1h", "Status": "passing"})
    health = partial(ends.in_nacos, "ailing", "healthy")
    becomes(health, [True, True])
    began = time.monotonic()
    ends.consul("ttl", host="127.0.5.2", name="service:ailing", value="fail")
    becomes(health, [True, False])
    becomes(health, [True], 30 + MAX_WAIT_S)
    assert time.monotonic() - began > 29, "gone too early"
    ends.consul("ttl", host="127.0.5.2", name="service:ailing", value="pass")
    becomes(health, [True, True])


def test_disabled_and_in_maintenance(ends: Ends) -> None:
    ips = ["127.0.6.1", "127.0.6.2", "127.0.6.3"]
    ends.by_nacos("resting", ips[0])
    for ip in ips[1:]:
        ends.by_consul("resting", ip)
    ends.both_list("resting", *ips)
    becomes(lambda: ends.cluster.dig(2, "resting.service.consul"), ips)
    ends.by_nacos("resting", ips[0], enabled=False)
    ends.cluster.everywhere(lambda api: [each["ServiceAddress"] for each in
                                         api.get("/v1/catalog/service/resting")], ips[1:])
    becomes(lambda: ends.cluster.dig(2, "resting.service.consul"), ips[1:])
    ends.consul("maintenance", host=ips[1], name="resting")
    ends.both_list("resting", ips[2])


def test_one_address_by_both_apis(ends: Ends) -> None:
    ends.by_consul("twice", "127.0.7.1", Meta={"api": "consul"})
    ends.both_list("twice", "127.0.7.1")
    # The second instance shows that the first has arrived.
    ends.nacos("batch", service="twice", instances=[
        instance(ip, metadata={"api": "nacos"}) for ip in ("127.0.7.1", "127.0.7.2")])
    ends.both_list("twice", "127.0.7.1", "127.0.7.2")
    same(ends.in_nacos("twice", "metadata"), [{"api": "nacos"}] * 2)
    same(ends.in_consul("twice")[0]["Service"]["Meta"], {"api": "consul"})


def test_one_id_from_two_hosts(ends: Ends) -> None:
    for host in ("127.0.8.1", "127.0.8.2"):
        ends.by_consul("app", host, ID="app-8080")
    ends.both_list("app", "127.0.8.1", "127.0.8.2")
    ends.consul("deregister", host="127.0.8.1", name="app-8080")
    ends.both_list("app", "127.0.8.2")


def test_deregistered_at_another_node(ends: Ends) -> None:
    ends.by_consul("brief", "127.0.9.1")
    ends.both_list("brief", "127.0.9.1")
    ends.consul("deregister", 0, host="127.0.9.1", name="brief")
    ends.both_list("brief")


def test_without_an_address(ends: Ends) -> None:
    ends.by_consul("bare", "127.0.11.1", Address="")
    untrusted = ends.cluster.apis[1].but(source="127.0.11.2")
    same(untrusted.call("PUT", "/v1/agent/service/register", {"Name": "bare", "Port": 80},
                        {"X-Forwarded-For": "127.0.11.3"}).status, 200)
    ends.both_list("bare", "127.0.11.1", "127.0.11.2")


def test_watch_hops_between_nodes(ends: Ends) -> None:
    target, ips = "/v1/health/service/hopped", ["127.0.15.1", "127.0.15.2"]
    apis = itertools.cycle(ends.cluster.apis)
    known = next(apis).ok("GET", target)

    def watch() -> None:
        nonlocal known
        began, requests = time.monotonic(), 0
        while (took := time.monotonic() - began) < 5 or addresses(known.json) != ips:
            assert took < MAX_WAIT_S, f"the watch has {known}"
            answer = next(apis).ok("GET", after(target, known.index, "2s"))
            known = answer if answer.index != known.index else known
            requests += 1
        assert requests <= 2 * took, f"{requests} requests in {took:.1f} s"

    at_once([watch, partial(ends.by_nacos, "hopped", ips[0]),
             partial(ends.by_nacos, "hopped", ips[1], "second")])


def test_newest_instance_removed(ends: Ends) -> None:
    api, target = ends.cluster.apis[2], "/v1/health/service/shrinking"
    ends.by_nacos("shrinking", "127.0.16.1", "second")
    ends.by_nacos("shrinking", "127.0.16.2")
    ends.both_list("shrinking", "127.0.16.1", "127.0.16.2")
    before, waiting = api.ok("GET", target), hold(api, target)
    ends.nacos("deregister", service="shrinking", instance=instance("127.0.16.2"))
    answer = receive(waiting)
    same(addresses(answer.json), ["127.0.16.1"])
    assert before.index < answer.index < 10**14, (before.index, answer.index)


def test_index_of_another_server_ends_the_wait(ends: Ends) -> None:
    """As after a migration or a restore. Lua rounds the 16-digit index of an earlier version."""
    api = ends.cluster.apis[2]
    keys = ["/v1/kv/moved", f"/v1/kv/{CONFIGS}/moved"]
    for key in keys:
        api.put(key, "new")

    def expect_current(target: str, index: str) -> None:
        response = api.ok("GET", f"{target}?raw&wait=10m&index={index}")
        same((response.text, response.index), ("new", api.ok("GET", target).index))

    at_once([partial(expect_current, key, index) for key in keys
             for index in ("5000000000", "1.7989819828801e%2B15")])
    same(api.call("GET", f"{keys[0]}?index=1e3").status, 400)


def test_published_config_wakes_a_query(ends: Ends) -> None:
    for content in ("a: 1", "a: 二"):
        waiting = hold(ends.cluster.apis[2], f"/v1/kv/{CONFIGS}/app.yml?raw")
        same(ends.nacos("publish", dataId="app.yml", content=content), True)
        same(receive(waiting).text, content)
        pair = ends.consul("get", 2, name=f"{CONFIGS}/app.yml")
        same(base64.b64decode(pair["Value"]).decode(), content)


def test_config_written_with_cas(ends: Ends) -> None:
    key = f"{CONFIGS}/typed.txt"
    node = ends.cluster.nodes[0]
    ask(node, "POST", "/v1/cs/configs", dataId="typed.txt", group=GROUP, content="a: 1",
        type="yaml")
    ends.nacos("listen", dataId="typed.txt", tag="typed")
    becomes(lambda: bool(ends.consul("get", 2, name=key)), True)
    index = ends.consul("get", 2, name=key)["ModifyIndex"]
    same(ends.consul("cas", name=key, value="a: 2", index=index), True)
    becomes(lambda: ends.sdk.events("typed")[-1], "a: 2")
    same(ends.consul("cas", name=key, value="a: 3", index=index), False)
    stored = Api(node.port).ok("GET", f"/nacos/v1/cs/configs?dataId=typed.txt&group={GROUP}")
    same((stored.text, stored.headers["Config-Type"]), ("a: 2", "yaml"))


def test_import_is_exported_by_every_node(ends: Ends) -> None:
    entries = [{"Key": f"public/IMPORTED-{number}/app", "Flags": 0, "Value": "YTogMQ=="}
               for number in range(8)]
    same(ends.cluster.apis[0].put("/v1/kv/import?namespaceId=public", entries)["successCount"], 8)
    for node in ends.cluster.nodes:
        same(Api(node.port).get("/v1/kv/export?prefix=public/IMPORTED-"), entries)
