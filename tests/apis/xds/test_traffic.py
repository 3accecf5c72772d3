"""Requests through a real Envoy."""

import contextlib
from typing import Any

import pytest

from apis.xds.nodes import REQUESTS, TENTH, Node, nodes, rule, split, versions
from apis.xds.proxies import Backend, Envoy, one_stream_per_type
from apis.xds.registration import NacosSdk, register_in_consul
from apis.xds.streams import CDS, EDS, Stream
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until


def follows_routes(node: Node, envoy: Envoy, web: str) -> None:
    def route_to(*routes: object) -> None:
        node.put_rule(web, versions(web), rule("VirtualService", hosts=[web], http=routes))

    with envoy.without_failures(web, "v1", "v2"):
        route_to({"route": split(web, v2=1)})
        envoy.wait_for(web, "v2")
        route_to({"match": [{"headers": {"X-User": {"regex": "a.*"}}}], "route": split(web, v2=1),
                  "headers": {"request": {"set": {"x-note": "100%"}}}},
                 {"match": [{"uri": {"prefix": "/old/"}}], "rewrite": {"uri": "/"},
                  "route": split(web, v1=1), "retries": {"attempts": 1, "retryOn": "500"}},
                 {"match": [{"uri": {"exact": "/hang"}}], "timeout": "50ms",
                  "route": split(web, v1=1)},
                 {"route": split(web, v1=90, v2=10)})
        wait_until(lambda: envoy.get(web, "/", {"x-user": "ann"}) == "v2 / 100%", MAX_WAIT_S, "ann")
        assert envoy.get(web, "/old/fail-once") == "v1 /fail-once"
        assert envoy.get(web, "/hang") == "504"
        counts = envoy.count(web, REQUESTS)
        assert counts["v2"] in TENTH and counts["v1"] == REQUESTS - counts["v2"], counts

        route_to({"match": [{"uri": {"regex": "("}}], "route": split(web, v2=1)})
        node.wait_for_problem(web, "invalid regular expression", "the last valid version stays")
        assert envoy.get(web, "/hang") == "504"
        node.remove_rule(web)
        wait_until(lambda: f"{web}|v1" not in envoy.admin("/clusters"), MAX_WAIT_S, "no subsets")


@pytest.mark.parametrize(("web", "flags"), [("web-sotw", []), ("web-delta", ["--delta"])],
                         ids=["state_of_the_world", "delta"])
def test_envoy_carries_traffic(node: Node, web: str, flags: list[str]) -> None:
    with (Backend("v1") as one, Backend("v2") as two, Envoy(node, *flags) as envoy,
          NacosSdk(node) as sdk):
        envoy.wait_for(web, "404")
        sdk.register(web, one.port, {"version": "v1", "zone": "a"})
        register_in_consul(node, web, "v2", two.port)
        envoy.wait_for(f"{web}.DEFAULT-GROUP.public.nacos:80", "v1", "v2")
        assert f"{web}::127.0.0.1:{one.port}::zone::a" in envoy.admin("/clusters")
        follows_routes(node, envoy, web)

        with contextlib.ExitStack() as third:
            port = third.enter_context(Backend("v3")).port
            third.enter_context(NacosSdk(node)).register(web, port, group="SHOP")
            envoy.wait_for(f"{web}.shop", "v3")
            sdk.register(web, port, weight=6)
            envoy.wait_for(web, "v1", "v2", "v3")
            assert 145 <= envoy.count(web, 200)["v3"] <= 155
            with envoy.without_failures(web, "v1", "v2", "v3"):
                sdk.deregister(web, port)
                envoy.wait_for(web, "v1", "v2")
                third.close()
                envoy.wait_for(f"{web}.shop", "503")
        envoy.assert_accepted_all()
        shown = node.musterctl("xds", "status", "--node", node.server.address, "--id", envoy.id)
        assert "Clients: 1." in shown and "envoy 1.40.2" in shown, shown


def test_envoy_works_without_an_aggregated_stream(node: Node) -> None:
    def for_one_service(file: Any) -> None:
        one_stream_per_type(file)
        file["node"]["metadata"]["CLUSTERS"] = ["single"]

    node.define("single")
    with Backend("one") as backend:
        node.register("single", backend.port)
        for flags in ((), ("--delta",)):
            with Envoy(node, *flags, edit=for_one_service) as envoy:
                envoy.wait_for("single", "one")
                envoy.assert_accepted_all()


def test_envoy_follows_consuls_config_entries(node: Node) -> None:
    def entry(kind: str, **fields: object) -> None:
        node.consul.put("/v1/config", {"Kind": f"service-{kind}", "Name": "pay", **fields})

    def check(status: str) -> None:
        register_in_consul(node, "pay", "v2", two.port, Check={
            "CheckID": "c", "Name": "c", "ServiceID": "pay", "Status": status})

    with Backend("v1") as one, Backend("v2") as two, Envoy(node) as envoy:
        register_in_consul(node, "pay", "v1", one.port)
        check("passing")
        envoy.wait_for("pay", "v1", "v2")
        with envoy.without_failures("pay", "v1", "v2"):
            entry("resolver", DefaultSubset="v1", Subsets={
                name: {"Filter": f"Service.Meta.version == {name}", "OnlyPassing": True}
                for name in ("v1", "v2")})
            envoy.wait_for("pay", "v1")
            entry("splitter", Splits=[{"Weight": 90, "ServiceSubset": "v1"},
                                      {"Weight": 10, "ServiceSubset": "v2"}])
            entry("router", Routes=[{
                "Match": {"HTTP": {"PathPrefix": "/new", "Methods": ["get"]}},
                "Destination": {"ServiceSubset": "v2", "PrefixRewrite": "/"}}, {
                "Match": {"HTTP": {"PathExact": "/ring", "Header": [
                    {"Name": "x-ring", "Exact": "stable", "Invert": True}]}},
                "Destination": {"PrefixRewrite": "/beta", "RequestTimeout": "-1s"}}])
            wait_until(lambda: envoy.get("pay", "/new/a") == "v2 /a", MAX_WAIT_S, "the router")
            assert envoy.get("pay", "/new") == "v2 /"
            assert [envoy.get("pay", "/ring", headers).split()[1] for headers in (
                {}, {"x-ring": "stable"}, {"x-ring": "beta"})] == ["/ring", "/ring", "/beta"]
            assert envoy.count("pay", REQUESTS)["v2"] in TENTH
            node.consul.put("/v1/config", {"Kind": "proxy-defaults", "Name": "global",
                                           "Config": {"protocol": "grpc"}})
            node.wait_for_problem("proxy-defaults/global", 'protocol "grpc" has no effect')
            node.consul.ok("DELETE", "/v1/config/proxy-defaults/global")
            entry("splitter", Splits=[{"Weight": 50}])
            node.wait_for_problem("service-splitter/pay", "add up to 100", "last valid version")
        check("warning")
        wait_until(lambda: envoy.get("pay", "/new/a") == "503", MAX_WAIT_S, "only passing")
        envoy.assert_accepted_all()


def test_no_value_makes_envoy_reject_an_update(node: Node) -> None:
    with Backend("good") as backend, Envoy(node) as envoy:
        for name in ("Odd", "odd", "*", "a/b|c", "providers:a.B::", "odd.DEFAULT_GROUP",
                     "xdstp:a"):
            node.define(name, {"lb_policy": "maglev", "health_check": "true",
                               "health_check_type": "grpc", "envoy.lb_subset_keys": "a,b;;c"})
        node.define("bad", {"lb_policy": "best", "connect_timeout_ms": "0", "max_requests": "-1",
                            "outlier_max_ejection_percent": "101", "health_check": "true",
                            "health_check_path": "no\nslash"})
        odd: list[dict[str, Any]] = [{"weight": 0.001}, {"weight": 10000}, {"ip": "::1"},
                                     {"ip": "127.0.0.256"}, {"ip": "0::1"}]
        for port, values in enumerate(odd, start=1):
            node.register("bad", port, {"priority": str(1000 ** port), "envoy.lb.": ""}, **values)
        node.define("good", {"lb_policy": "ring_hash", "lb_hash_header": "x-user",
                             "health_check": "true", "outlier_consecutive_5xx": "3"})
        node.register("good", backend.port, ip="localhost")
        envoy.wait_for("good", "good")
        envoy.assert_accepted_all()
        node.wait_for_problem("service bad", 'lb_policy="best" is ignored')
        node.wait_for_problem("service bad", '"127.0.0.256", port 4, is left out')


def test_a_killed_node_fails_no_request() -> None:
    def version_at(node: Node) -> list[str]:
        with Stream(node.xds_port, host=node.xds_host) as stream:
            return [stream.ask(CDS).version_info, stream.ask(EDS, ["web"]).version_info]

    def serving(asked: Node) -> list[Node]:
        rows = asked.status("envoy")["nodes"]
        return [node for node in trio for row in rows
                if row["clients"] and row["address"].endswith(f":{node.server.port}")]

    with nodes(3, {}) as trio, Backend("v1") as one, Backend("v2") as two:
        trio[0].define("web")
        trio[0].register("web", one.port, {"version": "v1"})
        trio[1].register("web", two.port, {"version": "v2"})
        trio[2].put_rule("web", versions("web"), rule(
            "VirtualService", hosts=["web"], http=[{"route": split("web", v1=1)}]))
        # The last valid text of the config has a misspelled subset.
        trio[2].put_rule("web", versions("web"), rule(
            "VirtualService", hosts=["web"], http=[{"route": split("web", vl=1)}]))
        trio[2].put_rule("web", "kind: [")
        for node in trio:
            node.wait_for_problem("invalid YAML", "the last valid version stays")
            node.wait_for_problem('subset "vl"', "the last valid routes stay")
        for flags in ((), ("--delta",)):
            with Envoy(trio[0], *flags) as envoy:
                envoy.wait_for("web", "v1")
                with envoy.without_failures("web", "v1"):
                    wait_until(lambda: len(serving(trio[0])) == 1, MAX_WAIT_S, "one stream")
                    killed = serving(trio[0])[0]
                    killed.server.kill9()
                    other = next(node for node in trio if node is not killed)
                    wait_until(lambda other=other: serving(other), MAX_WAIT_S, "another node")
                    killed.server.start()
                    # The restarted node finds the rule in force in the config's history.
                    killed.wait_for_problem("the last valid version stays")
                    wait_until(lambda: len({str(version_at(node)) for node in trio}) == 1,
                               MAX_WAIT_S, "equal versions")
                envoy.assert_accepted_all()
        before = version_at(trio[0])
        for node in trio[1:]:
            node.server.kill9()
        assert version_at(trio[0]) == before
