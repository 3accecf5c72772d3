"""What a restarted node must still know: who had a host first, and the last valid rules."""

import gzip
import json

from apis.xds.nodes import Node, nodes, rule, split, versions
from apis.xds.proxies import Backend, Envoy
from apis.xds.streams import RDS, Stream
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import wait_equal
from harness.support.server import wait_until

# Requests that reach the backend v1 only by what is no longer in the current data.
HOSTS = ("Shop", "cart", "till", "pay", "bank", "dock", "gate", "yard")
RECORDS = 10  # the ages of four services, and versions of six rules
HISTORY_ROWS = 16


def entry(node: Node, kind: str, name: str, **fields: object) -> None:
    node.consul.put("/v1/config", {"Kind": f"service-{kind}", "Name": name, **fields})


def put_split(node: Node, name: str, subset: str) -> None:
    node.put_rule(name, versions(name), rule("VirtualService", hosts=[name], http=[
        {"route": split(name, **{subset: 1})}]))


def publish_valid_data(node: Node, v1: int, v2: int) -> None:
    # Without a record of their ages, both would lose to their namesakes.
    node.define("Shop")
    node.register("Shop", v1)
    node.define("store")
    node.register("store", v1)
    node.put_rule("cart", rule("VirtualService", hosts=["cart"], http=[
        {"route": [{"destination": {"host": "store.public"}}]}]))
    for name in HOSTS[2:]:
        node.two_versions(name, v1, v2)
    for name in ("gate", "yard"):
        put_split(node, name, "v1")
    node.put_rule("till-subsets", versions("till"))
    node.put_rule("till", rule("VirtualService", hosts=["till"], http=[
        {"route": split("till", v1=1)}]))
    subsets = {name: {"Filter": f"Service.Meta.version == {name}"} for name in ("v1", "v2")}
    for name in ("pay", "bank"):
        entry(node, "resolver", name, Subsets=subsets)
        entry(node, "splitter", name, Splits=[{"Weight": 100, "ServiceSubset": "v1"}])
    entry(node, "resolver", "dock", Subsets=subsets, DefaultSubset="v1")


def break_everything(node: Node, v2: int) -> None:
    for name in ("shop", "store.public"):
        node.define(name)
        node.register(name, v2)
    node.remove_rule("till-subsets")
    for number in range(HISTORY_ROWS + 2):
        put_split(node, "gate", f"typo{number}")
        node.put_rule("yard", f"kind: [{number}")
    entry(node, "splitter", "pay", Splits=[{"Weight": 50}])
    node.consul.ok("DELETE", "/v1/config/service-resolver/bank")
    entry(node, "router", "dock", Routes=[{"Destination": {"ServiceSubset": "v3"}}])


def wait_for_records(node: Node, count: int) -> None:
    wait_equal(lambda: node.metric("muster_xds_records"), count)


def routes_at(node: Node) -> str:
    with Stream(node.xds_port, host=node.xds_host) as stream:
        return str(stream.ask(RDS, ["muster_outbound"]).version_info)


def test_all_routes_survive_a_restart_of_all_nodes() -> None:
    with nodes(3, {}) as trio, Backend("v1") as one, Backend("v2") as two:
        publish_valid_data(trio[0], one.port, two.port)
        with Envoy(trio[0]) as envoy:
            for host in HOSTS:
                envoy.wait_for(host, "v1")
        wait_until(lambda: len({routes_at(node) for node in trio}) == 1, MAX_WAIT_S, "equal routes")
        break_everything(trio[1], two.port)
        for node in trio:
            wait_for_records(node, RECORDS)

        saved = trio[0].consul.ok("GET", "/v1/snapshot").body
        assert b"service-splitter" in gzip.decompress(saved)
        assert b"internal-" not in gzip.decompress(saved)
        for node in trio:
            node.server.kill9()
        for node in trio:
            node.server.start(wait=False)
        for node in trio:
            node.server.wait_ready()
        assert len({routes_at(node) for node in trio}) == 1
        # A restore writes every entry again, and must leave the records as they are.
        trio[0].consul.ok("PUT", "/v1/snapshot", saved)
        trio[2].server.kill9()
        trio[2].server.start()
        trio[2].all_xds_hosts = [trio[2].xds_host]
        with Envoy(trio[2]) as envoy:
            for host in HOSTS:
                envoy.wait_for(host, "v1")
            problems = json.dumps(trio[2].status()["problems"])
            assert "not in force" not in problems and "shop leads to Shop" in problems, problems
            entry(trio[2], "splitter", "pay", Splits=[{"Weight": 100, "ServiceSubset": "v2"}])
            trio[2].remove_rule("till")
            envoy.wait_for("pay", "v2")
            envoy.wait_for("till", "v1", "v2")
