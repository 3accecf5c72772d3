"""Whatever one tenant does, Envoy accepts the update and keeps the routes of the others."""

import json
import os
import random
from typing import Any

from apis.xds.nodes import Node, nodes, rule
from apis.xds.proxies import Backend, Envoy
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until

IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
# They imitate the victims' names, the default group and the domain suffix.
SPACES = ("dev", "Prod", "nacos")
GROUPS = ("DEFAULT_GROUP", "DEFAULT-GROUP", "SHOP", "prod", "public")
NAMES = ("web", "Web", "web.SHOP", "web.DEFAULT_GROUP", "web.service.consul", "xdstp:a", "muster",
         "web.prod.svc.cluster.local", "muster_outbound", "outbound|80||web", "*", "a/b", "é%")
TEXTS = ("", "a", "%", "%%", "%REQ(a)%", "%REQ()%", "%UNKNOWN%", "%START_TIME(%", "é", "/", "*")
NUMBERS = (0, 1, 100, 599, 65_536, 10 ** 9)
SPANS = ("1ms", "0s", "9h", "8760h")


def random_match(chance: random.Random) -> object:
    def condition() -> dict[str, str]:
        # Some of these are just below the limit for the size of an expression.
        unit = chance.choice(("a", "[a-z]", "[0-9a-f]", "(a|bc)", ".", r"\w", "(?i:k)"))
        return chance.choice(({}, {"exact": chance.choice(TEXTS)}, {"prefix": "/"},
                              {"regex": f"{unit}{{{chance.choice((2, 8, 11, 23, 30, 46, 92))}}}"}))

    return chance.choice((
        {"uri": condition(), "ignoreUriCase": True}, {"method": condition()},
        {"withoutHeaders": {"x": condition()}}, {"queryParams": {"q": condition()}},
        {"sourceLabels": {"app": chance.choice(TEXTS)}}))


def random_route(chance: random.Random) -> dict[str, object]:
    pick = chance.choice
    to = {"host": pick(("web", "web.SHOP", "missing", "muster"))}
    forward = {"route": [{"destination": to, "weight": pick(NUMBERS)},
                         {"destination": {"host": "web"}, "weight": 1}]}
    share = {"percentage": {"value": pick((0, 0.00001, 100))}}
    return {"match": [random_match(chance)], **pick((
        {"redirect": {"uri": pick(TEXTS), "authority": pick(("", "a:1")), "port": 1}},
        {"directResponse": {"status": 599, "body": {"string": pick(TEXTS) * 400}}},
        {**forward, "mirrors": [{"destination": to, **share}], "timeout": pick(SPANS)},
        {**forward, "fault": {"delay": {"fixedDelay": pick(SPANS), **share},
                              "abort": {"grpcStatus": "OK", **share}}},
        {**forward, "rewrite": {"uri": pick(TEXTS), "authority": pick(("", "[", "a"))}},
        {**forward, "retries": {"attempts": 100, "backoff": pick(SPANS), "retryOn": "100,5xx"}},
        {**forward, "headers": {"response": {"add": {"x": pick(TEXTS) + pick(TEXTS)}}}}))}


def random_policy(chance: random.Random) -> object:
    pick = chance.choice
    return pick((
        {"loadBalancer": {"simple": pick(("RANDOM", "LEAST_REQUEST", "ROUND_ROBIN")),
                          "warmup": {"duration": pick(SPANS), "aggression": 100}}},
        {"loadBalancer": {"consistentHash": {"httpCookie": {"name": "c", "path": pick(TEXTS)},
                                             "minimumRingSize": pick(NUMBERS)}}},
        {"loadBalancer": {"localityLbSetting": {"distribute": [{"from": "*", "to": {"*": 100}}]}}},
        {"connectionPool": {"tcp": {"maxConnectionDuration": pick(SPANS),
                                    "tcpKeepalive": {"time": pick(SPANS)}},
                            "http": {"maxConcurrentStreams": pick(NUMBERS),
                                     "idleTimeout": pick(SPANS), "h2UpgradePolicy": "UPGRADE",
                                     "useClientProtocol": pick((True, False))}}},
        {"outlierDetection": {"consecutiveErrors": pick(NUMBERS), "baseEjectionTime": pick(SPANS),
                              "minHealthPercent": pick(NUMBERS)}}))


def change(node: Node, chance: random.Random, port: int, defined: set[tuple[str, ...]]) -> None:
    space = chance.choice(SPACES)
    if chance.random() < 0.6:
        document = chance.choice((
            rule("VirtualService", hosts=[chance.choice(NAMES[:8])], http=[random_route(chance)]),
            rule("DestinationRule", host="web", trafficPolicy=random_policy(chance))))
        node.put_rule(chance.choice("ab"), document, tenant=space)
        return
    name, group = chance.choice(NAMES), chance.choice(GROUPS)
    where: dict[str, Any] = {"namespaceId": space, "groupName": group}
    if (name, group, space) not in defined:
        defined.add((name, group, space))
        node.define(name, **where)
    metadata = {"zone": chance.choice(TEXTS), "priority": str(chance.choice(NUMBERS))}
    address = chance.choice(("127.0.0.1", "::1", "localhost"))
    node.register(name, port, metadata, ip=address, **where)


def test_no_change_affects_another_namespace() -> None:
    def victims() -> list[Any]:
        dump = json.loads(envoy.admin("/config_dump?resource=dynamic_route_configs"))
        return [one for one in dump["configs"][0]["route_config"]["virtual_hosts"]
                if one["name"] in ("web", "SHOP@@web", "prod/web", "prod/SHOP@@web")]

    seed = random.randrange(10 ** 9) if IS_LONG else 1
    chance = random.Random(seed)
    defined: set[tuple[str, ...]] = set()
    with (nodes(1, {}) as (node,), Backend("own") as own, Backend("other") as other,
          Envoy(node, "--locality=eu") as envoy):
        for space, group in ((a, b) for a in ("public", "prod") for b in ("DEFAULT_GROUP", "SHOP")):
            node.define("web", namespaceId=space, groupName=group)
            node.register("web", own.port, namespaceId=space, groupName=group)
            envoy.wait_for(f"web.{group}.{space}", "own")
        before = victims()
        for space in SPACES:
            defined.add(("web", "DEFAULT_GROUP", space))
            node.define("web", namespaceId=space)
        for step in range(1500 if IS_LONG else 60):
            change(node, chance, other.port, defined)
            # Rules are read in order, so Envoy has the change once it has this marker.
            node.put_rule("marker", rule("VirtualService", hosts=["marker"], http=[
                {"directResponse": {"status": 200, "body": {"string": str(step)}}}]))
            wait_until(lambda step=step: envoy.get("marker") == str(step), MAX_WAIT_S,
                       lambda: f"seed {seed}: {node.status(envoy.id)['nodes']}")
            assert victims() == before, f"seed {seed}, step {step}: {victims()}"
        assert len(before) == 4 and envoy.get("web.SHOP.prod.nacos") == "own /"
        envoy.assert_accepted_all()
