"""The protocol and the mapping, as a client with the official definitions sees them."""

import functools
from typing import Any

import grpc
from envoy.service.discovery.v3 import discovery_pb2
from google.protobuf import empty_pb2, unknown_fields

from apis.xds.nodes import Node, nodes, rule
from apis.xds.streams import CDS, EDS, LDS, RDS, Stream, endpoints_in, resources_in
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until


def test_instances_become_endpoints(node: Node) -> None:
    where: dict[str, Any] = {"namespaceId": "prod", "groupName": "G"}
    node.define("map", {"region": "eu"}, **where)
    node.register("map", 1, {"region": "us", "zone": "b", "v": "1"}, weight=0.5, **where)
    node.register("map", 2, {"priority": "7"}, weight=10000, healthy=False, **where)
    node.register("map", 3, weight=0, **where)
    node.register("map", 4, enabled=False, **where)
    node.register("map", 5, clusterName="zone-c", **where)
    names = ["prod/G@@map", "map.G.prod", "outbound|80||map.G.prod.nacos"]
    with Stream(node.xds_port) as stream:
        found = stream.until(EDS, names, lambda known: len(known) == 3
                             and 5 in endpoints_in(known[names[0]]))
        ports = endpoints_in(found[names[0]])
        assert all(found[name]["endpoints"] == found[names[0]]["endpoints"] for name in names)
        assert {port: (one["load_balancing_weight"], one.get("priority", 0), one["locality"])
                for port, one in ports.items()} == {
            1: (50, 0, {"region": "us", "zone": "b"}), 2: (1_000_000, 1, {}),
            5: (100, 0, {"region": "eu", "zone": "zone-c"})}, ports
        assert (ports[1]["health_status"], ports[2]["health_status"]) == ("HEALTHY", "UNHEALTHY")
        assert ports[1]["metadata"]["filter_metadata"]["envoy.lb"]["v"] == "1"
        node.call("PUT", "/nacos/v3/admin/ns/service", serviceName="map", protectThreshold=0.9,
                  **where)
        stream.until(EDS, names[:1],
                     lambda known: endpoints_in(known[names[0]])[2]["health_status"] == "HEALTHY")


def test_a_long_subscription_can_change_between_acks(node: Node) -> None:
    missing = [f"missing-{number}" for number in range(100)]
    for name in ("long-a", "long-b", "long-c"):
        node.define(name)
        node.register(name, 1)
    with Stream(node.xds_port) as stream:
        names = [*missing, "long-a"]
        nonce = stream.ask(EDS, names).nonce
        # The same names, then the same with one more, and then as many but another one.
        for port, wanted in enumerate((names, [*names, "long-b"], [*names, "long-c"]), start=2):
            for _ in range(2):
                stream.send(EDS, wanted, response_nonce=nonce)
            node.register(wanted[-1], port)
            while True:
                response = stream.receive()
                nonce = response.nonce
                if port in endpoints_in(resources_in(response).get(wanted[-1], {})):
                    break
                stream.send(EDS, wanted, response_nonce=nonce)
        # The same bytes for another type are that type's own subscription.
        assert "long-c" in resources_in(stream.ask(CDS, wanted, response_nonce="old"))


def test_metadata_and_rules_shape_the_cluster(node: Node) -> None:
    node.define("shape", {"lb_policy": "random", "max_connections": "7", "max_requests": "8",
                          "outlier_interval_ms": "1500", "protocol": "grpc",
                          "health_check": "true", "envoy.lb_subset_keys": "a,b;c"})
    node.put_rule("shape", rule("DestinationRule", host="shape", subsets=[
        {"name": "s", "trafficPolicy": {
            "connectionPool": {"http": {"http2MaxRequests": 9}},
            "loadBalancer": {"consistentHash": {"httpCookie": {"name": "c", "ttl": "1s"}}}}}]),
        rule("VirtualService", hosts=["shape"], http=[{
            "route": [{"destination": {"host": "shape", "subset": "s"}}], "timeout": "2s",
            "match": [{"queryParams": {"q": {"exact": "1"}}, "withoutHeaders": {"h": {}}}]}]))
    names = ["shape", "shape|s"]
    with Stream(node.xds_port) as envoy, Stream(
            node.xds_port, node={"user_agent_name": "gRPC Go"}) as library:
        whole, part = map(envoy.until(CDS, names, lambda known: len(known) == 2).get, names)
        assert whole and part
        assert (whole["lb_policy"], part["lb_policy"]) == ("RANDOM", "RING_HASH")
        assert part["circuit_breakers"]["thresholds"] == [
            {"max_connections": 7, "max_requests": 9, "max_retries": 2 ** 32 - 1}]
        assert whole["outlier_detection"] == {"interval": "1.500s", "enforcing_success_rate": 0}
        assert whole["lb_subset_config"]["subset_selectors"] == [{"keys": ["a", "b"]},
                                                                 {"keys": ["c"]}]
        assert whole["health_checks"][0]["http_health_check"]["codec_client_type"] == "HTTP2"
        envoy.until(LDS, [], lambda known: "muster_outbound" in known)
        table = envoy.until(RDS, ["muster_outbound"], bool)["muster_outbound"]
        host = next(one for one in table["virtual_hosts"] if one["name"] == "shape")
        assert host["routes"][0]["route"]["hash_policy"] == [{"cookie": {"name": "c", "ttl": "1s"}}]

        assert "lb_policy" not in library.until(CDS, names, bool)["shape"]
        assert list(library.until(LDS, ["shape", "missing"], bool)) == ["shape"]
        table = library.until(RDS, ["shape_route_config"], bool)["shape_route_config"]
        action = table["virtual_hosts"][0]["routes"][0]["route"]
        assert action["max_stream_duration"] == {"max_stream_duration": "2s"}


def test_a_nack_is_counted_and_not_repeated(node: Node) -> None:
    node.define("nack")
    series = 'muster_xds_nack_total{type="EDS"}'
    before = node.metric(series)
    with (Stream(node.xds_port, node={"id": "twin"}) as stream,
          Stream(node.xds_port, node={"id": "twin"}) as twin):
        first = stream.ask(EDS, ["nack"])
        twin.send(EDS, ["nack"], response_nonce=twin.ask(
            EDS, ["nack"], version_info=first.version_info, response_nonce="99").nonce)
        stream.send(EDS, ["nack"], response_nonce=first.nonce,
                    error_detail={"message": "bad\n\x1b[31m"})
        assert stream.is_silent()
        assert node.metric(series) == before + 1
        shown = node.musterctl("xds", "status", "--node", node.server.address, "--id", "twin")
        assert "Last NACK of twin for EDS: bad" in shown and "\x1b" not in shown, shown
        assert "rejected" in shown and "Clients: 2." in shown, shown
        node.register("nack", 1)
        assert all(resources_in(each.receive())["nack"]["endpoints"] for each in (stream, twin))


def test_a_delta_client_gets_only_differences(node: Node) -> None:
    scope = {"metadata": {"NAMESPACE": "delta"}}
    for name in ("a", "b"):
        node.define(name, namespaceId="delta")
    with Stream(node.xds_port, node=scope) as stream:
        stream.until(CDS, [], lambda known: set(known) == {"delta/a", "delta/b"})
    with Stream(node.xds_port, True, scope) as stream:
        known = {one.name: one.version for one in stream.ask(CDS).resources}
    with Stream(node.xds_port, True, scope) as stream:
        again = stream.ask(CDS, initial_resource_versions={**known, "delta/b": "0", "gone": "0"})
        assert (list(resources_in(again)), again.removed_resources) == (["delta/b"], ["gone"])
        last = stream.ask(EDS, ["delta/a", "missing"])
        assert (list(resources_in(last)), last.removed_resources) == (["delta/a"], ["missing"])
        stream.send(EDS, response_nonce=last.nonce, resource_names_unsubscribe=["delta/a"])
        assert stream.is_silent()
        assert list(resources_in(stream.ask(EDS, ["delta/a"]))) == ["delta/a"]
    with Stream(node.xds_port, True, scope) as stream:
        stream.send(CDS, response_nonce=stream.ask(CDS, initial_resource_versions=known).nonce)
        node.call("DELETE", "/nacos/v3/admin/ns/service", serviceName="b", namespaceId="delta")
        assert stream.receive().removed_resources == ["delta/b"]


def fields(message: bytes, *path: int) -> list[Any]:
    """The values at a path of field numbers, read without a definition."""
    def below(found: list[Any], number: int) -> list[Any]:
        return [field.data for one in found
                for field in unknown_fields.UnknownFieldSet(empty_pb2.Empty.FromString(one))
                if field.field_number == number]
    return functools.reduce(below, path, [message])


def test_fetch_and_health_are_unary(node: Node) -> None:
    node.define("fetch")
    with grpc.insecure_channel(f"127.0.0.1:{node.xds_port}") as channel:
        fetch = channel.unary_unary(
            "/envoy.service.cluster.v3.ClusterDiscoveryService/FetchClusters",
            discovery_pb2.DiscoveryRequest.SerializeToString,
            discovery_pb2.DiscoveryResponse.FromString)
        wait_until(lambda: "fetch" in resources_in(fetch(discovery_pb2.DiscoveryRequest())),
                   MAX_WAIT_S, "the cluster")
        assert channel.unary_unary("/grpc.health.v1.Health/Check")(b"") == b"\x08\x01"


def test_istio_gets_service_entries(node: Node) -> None:
    node.define("for_istio")
    node.register("for_istio", 8080, {"protocol": "tri", "App": "shop", "bad label": "x"})
    node.register("for_istio", 8079, healthy=False)
    url = "networking.istio.io/v1/ServiceEntry"
    name = b"public/for-istio.DEFAULT-GROUP.public"
    pilot = {"id": "sidecar~127.0.0.1~istiod~local", "metadata": {"NAMESPACE": "istio-system"}}
    with Stream(node.xds_port, node=pilot) as stream:
        # Istio puts the time into the nonce of its first requests, and acknowledges each response.
        now, other = "2030-01-02 03:04:05.678 +0000 UTC", "networking.istio.io/v1/Gateway"
        stream.send("core/v1alpha1/MeshConfig", response_nonce=now)
        empty = stream.ask(other, response_nonce=now)
        assert not empty.resources
        stream.send(other, response_nonce=empty.nonce)
        response = stream.ask(url, response_nonce=now)
        # The port shows that the entry is not from before the second registration.
        while not (found := [one for one in response.resources
                             if fields(one.value, 1, 1) == [name]
                             and fields(one.value, 2, 2, 3, 1) == [8079]]):
            response = stream.ask(url, response_nonce=response.nonce)
    assert found[0].type_url == "type.googleapis.com/istio.mcp.v1alpha1.Resource"
    entry = fields(found[0].value, 2, 2)[0]
    assert fields(entry, 1) == [b"for-istio.DEFAULT-GROUP.public.nacos"]
    assert [fields(entry, 3, number) for number in (1, 2, 3)] == [[8079], [b"GRPC"], [b"grpc"]]
    assert (fields(entry, 4), fields(entry, 5)) == ([1], [1])
    assert (fields(entry, 6, 1), fields(entry, 6, 2, 2)) == ([b"127.0.0.1"], [8080])
    assert fields(entry, 6, 3, 1) == [b"app", b"cluster", b"protocol"]
    node.wait_for_problem("service for_istio", "set the service metadata istio.port")


def test_limits_and_bad_requests_end_the_stream() -> None:
    with nodes(1, {"xds.streams-max": 1, "xds.ack-timeout-seconds": 1}) as (node,):
        def fails(code: grpc.StatusCode, words: str, url: str = CDS, **options: Any) -> None:
            wait_until(lambda: node.metric("muster_xds_streams") == 0, MAX_WAIT_S, "no streams")
            with Stream(node.xds_port, **options) as stream:
                stream.send(url)
                found = stream.failure()
                assert found[0] == code and words in found[1], found

        fails(grpc.StatusCode.UNAVAILABLE, "xds.ack-timeout-seconds")
        assert node.metric('muster_xds_streams_dropped_total{reason="ack_timeout"}') == 1
        fails(grpc.StatusCode.INVALID_ARGUMENT, "type_url is missing", url="")
        fails(grpc.StatusCode.INVALID_ARGUMENT, "not one of this service",
              method="/envoy.service.route.v3.RouteDiscoveryService/StreamRoutes")
        fails(grpc.StatusCode.INVALID_ARGUMENT, "LISTENER_PORT",
              node={"metadata": {"LISTENER_PORT": "http"}})
        with Stream(node.xds_port) as first:
            assert first.is_silent()
            with Stream(node.xds_port) as second:
                second.send(CDS)
                assert second.failure()[0] == grpc.StatusCode.RESOURCE_EXHAUSTED
            assert node.server.stop(MAX_WAIT_S) == 0
            assert first.failure()[0] == grpc.StatusCode.UNAVAILABLE
