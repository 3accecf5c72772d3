"""Answers that the recordings of a real Consul do not reach."""

import re
from functools import partial

import pytest

from apis.consul.consul_cluster import ConsulCluster, register
from harness.support.assertions import becomes, same
from harness.support.consul_api import Api

pytestmark = pytest.mark.concurrent


def test_dns_puts_the_nearest_first(cluster: ConsulCluster) -> None:
    api, name = cluster.apis[0], "nearby.query.consul"
    hosts = ["127.60.1.0", "127.60.2.0", "127.60.3.0", "fd00:60::"]
    ips = [f"127.0.60.{number}" for number in range(1, 5)]
    for number, (host, ip) in enumerate(zip(hosts, ips, strict=True)):
        api.put("/v1/catalog/register", {"Node": f"near-{number}", "Address": host,
                                         "Service": {"Service": "nearby", "Address": ip}})
    for number in range(3):  # the last one has no coordinates
        api.put("/v1/coordinate/update", {"Node": f"near-{number}", "Coord": {
            "Vec": [number, *[0] * 7], "Error": 1, "Adjustment": 0, "Height": 0}})
    api.ok("POST", "/v1/query", {"Name": "nearby", "Service": {"Service": "nearby", "Near": "_ip"}})
    becomes(lambda: cluster.dig(2, name), ips)
    for transport in ("+notcp", "+tcp"):
        asked = partial(cluster.dig_as, 2, name, "+short", transport, "-b", hosts[0])
        same(asked().split(), ips)
        same(asked("+subnet=0").split(), ips)
        same(asked("+subnet=127.60.3.0/24").split(), [*ips[2::-1], ips[3]])
        same(asked("+subnet=fd00:60::/56").split()[0], ips[3])
    for each, scope in ((name, 24), ("nearby.service.consul", 0), ("none.query.consul", 0)):
        same(re.findall(r"CLIENT-SUBNET: (\S+)", cluster.dig_as(2, each, "+subnet=127.60.3.0/24")),
             [f"127.60.3.0/24/{scope}"])


def test_empty_meta_is_not_none(cluster: ConsulCluster) -> None:
    api = cluster.apis[0]
    for meta in ({}, None, {"a": "b"}, {}):
        api.put("/v1/catalog/register", {"Node": "plain", "Address": "127.0.61.1", "NodeMeta": meta,
                                         "Service": {"Service": "plain", "Meta": meta}})
        register(api, "plain-agent", Meta=meta)
        entry, flat, of_agent = (cluster.apis[2].get(f"/v1/{path}")[0] for path in (
            "health/service/plain", "catalog/service/plain", "health/service/plain-agent"))
        same([entry["Node"]["Meta"], entry["Service"]["Meta"], flat["NodeMeta"],
              of_agent["Service"]["Meta"]], [meta] * 4)


def test_servers_report_their_last_index(cluster: ConsulCluster) -> None:
    def indexes(api: Api, path: str) -> list[int]:
        """The leader's first."""
        servers = api.get(f"/v1/operator/{path}")["Servers"]
        return [each["LastIndex"] for each in sorted(servers, key=lambda each: not each["Leader"])]

    for api in cluster.apis:  # a follower has applied it before the leader tells of it
        api.put("/v1/kv/far", api.address)
        reported = indexes(api, "raft/configuration")
        assert reported[0] == max(reported) > 0, reported
    written = cluster.apis[0].ok("GET", "/v1/kv/far").index
    cluster.everywhere(lambda api: [each >= written for each in indexes(api, "autopilot/health")],
                       [True] * 3)


def test_entries_are_checked_within(cluster: ConsulCluster) -> None:
    faults: list[tuple[str, dict[str, object], int, str]] = [
        ("defaults", {"mesh_gateway": {"foo": 1}, "Expose": {"paths": [{"x": None}]}}, 400,
         '2 errors occurred:\n\t* invalid config key "MeshGateway.foo"\n'
         '\t* invalid config key "Expose.Paths[0].x"\n\n'),
        ("defaults", {"MeshGateway": "local"}, 400, '"MeshGateway" must be'),
        ("resolver", {"Subsets": {"v1": {"x": 1}}}, 400, 'key "Subsets[v1].x"'),
        ("resolver", {"ConnectTimeout": "soon"}, 400, '"ConnectTimeout" must be'),
        ("router", {"Routes": [{}, {"Destination": {"NumRetries": -1}}]}, 400,
         '"Routes[1].Destination.NumRetries" must be'),
        ("splitter", {"Splits": [{"Weight": "nan"}]}, 400, '"Splits[0].Weight" must be'),
        ("intentions", {"Sources": [{"Name": "a", "Permissions": [{"Action": "x"}]}]}, 500,
         "Sources[0].Permissions[0].Action must be set"),
        ("intentions", {"Sources": [{"Name": "a", "Action": "deny", "Permissions": [{}]}]}, 500,
         "Sources[0].Action must be omitted")]
    api = cluster.apis[0]
    for kind, fields, status, text in faults:
        answer = api.call("PUT", "/v1/config", {"Kind": f"service-{kind}", "Name": "bad", **fields})
        assert answer.status == status and text in answer.text, answer
        same(api.call("GET", f"/v1/config/service-{kind}/bad").status, 404)
    same(api.call("PUT", "/v1/connect/intentions/exact?source=a&destination=bad",
                  {"Permissions": [{"Action": "allow", "HTTP": 1}]}).status, 400)


def test_entries_come_back_as_clients_read_them(cluster: ConsulCluster) -> None:
    cluster.apis[0].put("/v1/config", {
        "kind": "service-resolver", "name": "loose", "connect_timeout": 5 * 10**9,
        "subsets": {"v_1": [{"only_passing": "true"}]},
        "load_balancer": [{"hash_policies": {"source_ip": True, "cookie_config": {"ttl": "2s"}}}]})
    entry = cluster.apis[2].get("/v1/config/service-resolver/loose")
    same([entry[key] for key in ("ConnectTimeout", "Subsets", "LoadBalancer")],
         ["5s", {"v_1": {"OnlyPassing": True}},
          {"HashPolicies": [{"SourceIP": True, "CookieConfig": {"TTL": 2 * 10**9}}]}])
