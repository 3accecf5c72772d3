"""Istio's rules through a real Envoy, and the commands that check and explain them."""

import json
from typing import Any

from apis.xds.nodes import Node, rule, split, versions
from apis.xds.proxies import Backend, Envoy
from apis.xds.streams import CDS, RDS, Stream
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until

ALWAYS = {"percentage": {"value": 100}}
POLICY = {
    "tls": {"mode": "DISABLE"},
    "loadBalancer": {"localityLbSetting": {"failover": [{"from": "eu", "to": "us"}]},
                     "warmup": {"duration": "1s", "aggression": 2, "minimumPercent": 5}},
    "connectionPool": {
        "tcp": {"maxConnectionDuration": "1h", "tcpKeepalive": {"time": "1m", "probes": 3}},
        "http": {"maxRequestsPerConnection": 9, "idleTimeout": "5s", "maxConcurrentStreams": 8,
                 "useClientProtocol": True, "http2KeepAlive": {"interval": "9s", "timeout": "3s"}}},
    "outlierDetection": {"consecutive5xxErrors": 0, "consecutiveGatewayErrors": 70,
                         "splitExternalLocalOriginErrors": True, "minHealthPercent": 1,
                         "consecutiveLocalOriginFailures": 60}}


def at(path: str, **more: object) -> list[dict[str, object]]:
    return [{"uri": {"prefix": path}, **more}]


def test_envoy_follows_istios_fields(node: Node) -> None:
    def for_shop(file: Any) -> None:
        file["node"]["metadata"]["CLUSTERS"] = "shop"

    host = "shop.store.svc.cluster.local"
    where: dict[str, Any] = {"namespaceId": "store"}
    own = [{"destination": {"host": "shop.store"}}]
    routes = [
        {"match": at("/abort"), "route": own, "fault": {"abort": {"httpStatus": 418, **ALWAYS}}},
        {"match": at("/delay"), "route": own, "fault": {"delay": {"fixedDelay": "1ms", **ALWAYS}}},
        {"match": at("/mirror"), "route": own, "mirror": {"host": "copy"}},
        {"match": at("/moved"), "redirect": {"uri": "/", "redirectCode": 308}},
        {"match": at("/direct"), "directResponse": {"status": 200, "body": {"string": "5%"}}},
        {"match": at("/app", sourceLabels={"app": "till"}), "route": split(host, v2=1)},
        {"route": own, "rewrite": {"authority": "inner"},
         "retries": {"attempts": 1, "backoff": "9ms", "retryRemoteLocalities": True},
         "headers": {"request": {"set": {"x-note": "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"}}}}]
    subsets: Any = versions(host)
    subsets["spec"]["trafficPolicy"] = POLICY
    with (Backend("v1") as one, Backend("v2") as two, Backend("copy") as copy,
          Envoy(node, "--namespace=store", "--locality=eu/a", "--label=app=till",
                edit=for_shop) as till,
          Envoy(node, "--namespace=store", "--locality=us/a") as other):
        node.define("shop", **where)
        node.register("shop", one.port, {"version": "v1", "region": "eu"}, **where)
        node.register("shop", two.port, {"version": "v2", "region": "us"}, **where)
        till.wait_for("shop", "v1", "v2")
        node.put_rule("shop", {"apiVersion": "v1", "kind": "List", "items": [
            {"apiVersion": "v1", "kind": "Service"}, subsets,
            rule("VirtualService", hosts=[host], http=routes)]}, tenant="store")
        node.wait_for_problem("store/ISTIO/shop", "store/copy does not exist")
        # gRPC would hold back all calls until it has this cluster.
        with Stream(node.xds_port) as stream:
            stream.until(CDS, ["store/copy"], bool)
        node.define("copy", **where)
        node.register("copy", copy.port, **where)
        till.wait_for_body("shop", "/", "v1 / 127.0.0.1")
        other.wait_for_body(host, "/", "v2 / 127.0.0.1")
        till.wait_for("shop", "v1")
        other.wait_for("shop", "v2")
        assert [till.get("shop", f"/{path}") for path in (
            "abort", "delay", "moved", "direct", "app")] == [
                "418", "v1 /delay", "308", "5%", "v2 /app"]
        assert other.get("shop", "/app") == "v2 /app 127.0.0.1"
        assert "delays_injected: 1" in till.admin("/stats?filter=fault")
        wait_until(lambda: till.get("shop", "/mirror") and copy.paths, MAX_WAIT_S, "a copy")
        assert till.get("copy") == "404"
        assert "store/ISTIO/shop" not in str(node.status()["problems"])
        till.assert_accepted_all()
    # The stream compares every field with the official definitions.
    with Stream(node.xds_port, node={"metadata": {"NAMESPACE": "store"}}) as stream:
        cluster = stream.until(CDS, ["store/shop"], bool)["store/shop"]
        stream.until(RDS, ["muster_outbound"], bool)
    assert cluster["upstream_connection_options"] == {
        "tcp_keepalive": {"keepalive_probes": 3, "keepalive_time": 60}}
    assert cluster["outlier_detection"]["consecutive_gateway_failure"] == 70


def test_musterctl_checks_and_explains_rules(node: Node) -> None:
    def run(*words: str, typed: str = "") -> tuple[int, str]:
        done = node.try_musterctl(*words, "--node", node.server.address, typed=typed)
        return done.returncode, done.stdout + done.stderr

    def text(subset: str) -> str:
        return json.dumps(versions("bill")) + "\n---\n" + json.dumps(rule(
            "VirtualService", hosts=["bill"], http=[
                {"match": [{"headers": {"x-user": {"exact": "ann"}}}], "rewrite": {"uri": "/"},
                 "route": split("bill", **{subset: 1})},
                {"match": at("/a"), "route": split("bill", v1=75, v2=25)}]))

    node.two_versions("bill", 1, 2)
    put = ("config", "put", "bill.yaml", "--group", "ISTIO")
    status, shown = run("xds", "check", "-", typed=text("v2"))
    assert status == 0 and "rules for: bill" in shown and "ignore: rewrites" in shown, shown
    for command in (("xds", "check", "-"), (*put, "--validate")):
        status, shown = run(*command, typed=text("v3"))
        assert status == 1 and 'no rule defines the subset "v3"' in shown, shown
    assert "No rule has routes" in run("xds", "explain", "bill")[1]
    status, shown = run(*put, typed="kind: [")
    assert status == 0 and "invalid YAML" in shown and "not in force" in shown, shown

    assert run(*put, typed=text("v2"))[0] == 0
    wait_until(lambda: "bill.yaml" in run("xds", "explain", "bill")[1], MAX_WAIT_S, "the rule")
    status, shown = run("xds", "check", "-", "--data-id", "a.yaml", typed=text("v1"))
    assert status == 1 and "bill.yaml: another rule already defines the routes" in shown, shown
    for words, wanted in (
            (("http://bill:80/a?b",), 'the header x-user must be "ann"'),
            (("bill/b",), "No route matches, so Envoy responds with 404"),
            (("xds:///bill", "-H", "X-User: ann"), "spec.http[0] matches"),
            (("missing",), '"missing" leads to no service')):
        assert wanted in run("xds", "explain", *words)[1], run("xds", "explain", *words)
    found = json.loads(run("xds", "explain", "bill/a", "--output", "json")[1])["destinations"]
    assert found == [{"cluster": f"bill|{name}", "share": share, "instances": 1, "healthy": 1}
                     for name, share in (("v1", "75%"), ("v2", "25%"))], found


def test_explanations_agree_with_envoy(node: Node) -> None:
    matches: list[dict[str, object]] = [
        {"uri": {"exact": "/e"}}, {"uri": {"prefix": "/P"}, "ignoreUriCase": True},
        {"uri": {"regex": "/r/[0-9]+"}}, {"queryParams": {"q": {"exact": "a b"}}},
        {"queryParams": {"n": {"regex": "[0-9]"}}}, {"headers": {"x-a": {"prefix": "on"}}},
        {"headers": {"x-b": {}}}, {"authority": {"exact": "map:81"}},
        {"uri": {"prefix": "/w"}, "withoutHeaders": {"x-c": {"exact": "no"}}}]
    paths = ("/", "/e", "/e?x", "/e/", "/E", "/pa", "/r/12", "/r/12?x", "/r/12x", "/?q=a%20b",
             "/?q=a+b", "/?n=1", "/?n=12", "/?n=x&n=1", "/w")
    headers = ({"x-a": "one"}, {"x-a": "On"}, {"X-B": "1"}, {"x-c": "no"}, {"x-c": "yes"})
    requests = [*(("map", path, {}) for path in paths),
                *(("map", path, one) for one in headers for path in ("/", "/w")),
                *((host, "/", {}) for host in ("map:81", "MAP", "map.", "map.:82", "map.."))]
    with Backend("v1") as one, Backend("v2") as two, Envoy(node) as envoy:
        node.two_versions("map", one.port, two.port)
        subsets: Any = versions("map")
        subsets["spec"]["subsets"].append({"name": "v3", "labels": {"vresion": "v1"}})
        node.put_rule("map", subsets, rule("VirtualService", hosts=["map"], http=[
            {"match": matches, "route": split("map", v2=1)}, {"route": split("map", v1=1)}]))
        envoy.wait_for("map", "v1")
        differences = []
        for host, path, sent in requests:
            found = json.loads(node.musterctl(
                "xds", "explain", f"http://{host}{path}", "--node", node.server.address,
                "--output=json", *(f"--header={name}: {text}" for name, text in sent.items())))
            explained = [each["cluster"][-2:] for each in found["destinations"]] or ["404"]
            if explained != envoy.get(host, path, sent).split()[:1]:
                differences.append((host, path, sent, explained))
        assert not differences, differences
        assert envoy.get("map.") == "v1 /"
        assert "no instance belongs to the subset v3" in node.musterctl(
            "xds", "status", "--node", node.server.address)
        done = node.try_musterctl(
            "xds", "check", "-", "--node", node.server.address, typed=json.dumps(rule(
                "VirtualService", hosts=["atlas"], http=[{"route": split("map", v3=1)}])))
        assert "subset map|v3, so its routes fail" in done.stdout + done.stderr, done
