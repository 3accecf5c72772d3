"""Every route that the server lists, called with each kind of token.

Everything that exists is named NAME, which requests say, and holds MARK, which they never do: an
answer with it has leaked. A new route has to refuse unauthorized callers, unless it is listed here.
"""

import base64
import contextlib
import re
import uuid
from collections.abc import Iterator
from typing import Any

import pytest

from apis.consul.acls import MANAGEMENT, SETTINGS, Issuer, known
from apis.consul.consul_cluster import (
    ConsulCluster,
    passing,
    register,
    three_nodes,
)
from clients.support.accounts import ask
from harness.interfaces.check import printed_by
from harness.support.consul_api import Api

pytestmark = pytest.mark.process("access control")

NAME, MARK, HOST = "canary", "confidential", "127.0.50.1"
MARKS = (MARK, base64.b64encode(MARK.encode()).decode())
# Patterns over "METHOD path", the path without /v1/.
# Answered to anybody, as by Consul.
OPEN = (r"GET (status/|(catalog|coordinate)/datacenters|agent/version|acl/replication"
        r"|(agent/)?connect/ca/roots)|OPTIONS ")
# Answered without a token, too, with what that may see.
FILTERED = (r"GET (catalog/|health/|session/|coordinate/|event/list|query|internal/ui/|config"
            r"|kv/.*(keys|recurse)|agent/(services|checks|members)|connect/intentions$)"
            r"|POST internal/acl/authorize")
READS = r"GET |POST (internal/acl/authorize|discovery-chain|acl/templated-policy/preview)"
READS_FOR_WRITERS = r"GET (snapshot|agent/connect/ca/leaf|connect/ca/configuration)"
NOT_BY_MANAGEMENT = r"PUT acl/bootstrap|POST acl/log(in|out)"
ENDLESS = r"GET agent/(monitor|metrics/stream)"
STATE = ("kv/?recurse&consistent", "kv/nacos/public/G/?recurse", "catalog/nodes",
         "catalog/services", f"health/service/{NAME}", "health/state/any", "agent/services",
         "session/list", "query", "event/list", "config/service-defaults", "connect/intentions",
         "coordinate/nodes", "acl/tokens", "acl/policies", "acl/roles", "acl/auth-methods",
         "acl/binding-rules", "operator/autopilot/configuration", "status/peers")

Request = tuple[str, str, Any]


def _plant(cluster: ConsulCluster, api: Api, method: dict[str, Any]) -> dict[str, list[str]]:
    """What stands for the variable part of a path, by the path's beginning; else NAME."""
    for name in (NAME, MARK):
        api.put(f"/v1/kv/{name}", MARK)
        ask(cluster.nodes[0], "POST", "/v1/cs/configs", dataId=name, group="G", content=MARK)
        register(api, name, Tags=[MARK],
                 Check={"CheckID": name, "TTL": "1h", "Notes": MARK, "Status": "passing"})
    api.put("/v1/catalog/register", {
        "Node": NAME, "Address": "127.0.50.2", "NodeMeta": {"is": MARK},
        "Service": {"ID": "other", "Service": NAME, "Tags": [MARK]}, "Check": {"Name": MARK}})
    cluster.nacos_register(0, f"{MARK}-nacos", "127.0.50.3")
    cluster.everywhere(lambda each: passing(each, f"{MARK}-nacos"), ["127.0.50.3"])
    api.put(f"/v1/event/fire/{NAME}", MARK)
    api.put("/v1/config", {"Kind": "service-defaults", "Name": NAME, "Meta": {"is": MARK}})
    described = {"Description": MARK}
    api.put(f"/v1/connect/intentions/exact?source={NAME}&destination={NAME}",
            {"Action": "allow", **described})
    api.put("/v1/acl/auth-method", method | described)
    rule = {"AuthMethod": NAME, "BindType": "service", "BindName": MARK}
    asked = {"Service": NAME, "IgnoreCheckIDs": [MARK]}
    query = api.ok("POST", "/v1/query", {"Name": NAME, "Service": asked}).json["ID"]
    session = {"Name": MARK, "Node": NAME, "Checks": []}
    return {
        "kv/": [NAME, "?recurse", f"{NAME[0]}?keys", f"nacos/public/G/{NAME}",
                "nacos/public/G/?recurse"],
        "(acl/(policy|role)/name|session/node)/": [NAME],
        "session/": [api.put("/v1/session/create", session)["ID"]],
        "query/": [query],
        "connect/intentions/": [api.ok("POST", "/v1/connect/intentions", {
            "SourceName": MARK, "DestinationName": MARK, "Action": "allow"}).json["ID"]],
        "acl/token/": [api.put("/v1/acl/token", described)["AccessorID"]],
        "acl/policy/": [api.put("/v1/acl/policy", {"Name": NAME, **described})["ID"]],
        "acl/role/": [api.put("/v1/acl/role", {"Name": NAME, **described})["ID"]],
        "acl/binding-rule/": [api.put("/v1/acl/binding-rule", rule)["ID"]],
        "acl/templated-policy/": ["builtin/service"],
        "config/": ["service-defaults", f"service-defaults/{NAME}"],
        "health/state/": ["any"], "agent/token/": ["replication"], "agent/join/": ["127.0.0.1:1"]}


QUERIES = {"agent/(service/)?maintenance": "?enable=true",
           "connect/intentions/(exact|check)": f"?source={NAME}&destination={NAME}",
           "connect/intentions/match": f"?by=destination&name={NAME}",
           "operator/raft/peer": "?address=127.0.0.1:1"}
# Such that only the right is missing.
BODIES: dict[str, Any] = {
    "kv/|event/": "changed",
    "txn": [{"KV": {"Verb": "get", "Key": NAME}}, {"KV": {"Verb": "set", "Key": NAME}}],
    "agent/service/register|acl/(policy|role)$|acl/templated-policy": {"Name": "added"},
    "acl/(policy|role)/": {"Name": NAME},
    "agent/check/register": {"Name": "added", "TTL": "1h"},
    "agent/check/update": {"Status": "warning"},
    "agent/token": {"Token": "changed"},
    "agent/connect/authorize": {
        "Target": NAME, "ClientCertURI": "spiffe://x.consul/ns/default/dc/dc1/svc/added"},
    "catalog/register": {"Node": "added", "Address": "127.0.50.4"},
    "catalog/deregister": {"Node": NAME},
    "query$": {"Name": "added", "Service": {"Service": NAME}},
    "query/": {"Name": NAME, "Service": {"Service": NAME}},
    "config": {"Kind": "service-defaults", "Name": NAME},
    "coordinate/update": {"Node": NAME, "Coord": {"Vec": [1] * 8, "Error": 1, "Height": 1}},
    "connect/intentions/exact": {"Action": "deny"},
    "connect/intentions": {"SourceName": "added", "DestinationName": "added", "Action": "deny"},
    "acl/binding-rule": {"AuthMethod": NAME, "BindType": "service", "BindName": "added"},
    "acl/login": {"AuthMethod": NAME, "BearerToken": "a.b.c"},
    "internal/acl/authorize": [{"Resource": "acl", "Access": "write"}],
    "internal/service-virtual-ip": {"Service": NAME, "ManualVIPs": []},
    "operator/autopilot": {"MaxTrailingLogs": 7},
    "peering/": {"PeerName": "added"},
}


def _chosen(table: dict[str, Any], path: str, otherwise: Any) -> Any:
    return next((value for start, value in table.items() if re.match(start, path)), otherwise)


def _requests(cluster: ConsulCluster, api: Api) -> list[Request]:
    auth_method = {"Name": NAME, "Type": "jwt", "Config": Issuer().config}
    bodies = {**BODIES, "acl/auth-method": auth_method,
              "snapshot": api.ok("GET", "/v1/snapshot").body}
    names = _plant(cluster, api, auth_method)
    routes = [found.groups() for line in printed_by(cluster.nodes[0].binary)
              if (found := re.match(r"consul (\w+) /v1/(\S+)", line))]
    assert len(routes) > 100, f"only {len(routes)} routes are listed"
    targets = {(method, re.sub(r"\{.*\}", name, path) + _chosen(QUERIES, path, ""))
               for method, path in routes for name in _chosen(names, path, [NAME])}
    targets |= {("GET", f"query/{NAME}/{verb}") for verb in ("execute", "explain")}

    def order(target: tuple[str, str]) -> tuple[object, ...]:
        """What takes things away comes late, for the one who may."""
        ends = ("transfer-leader", "PUT snapshot", "leave", "DELETE acl/auth-method",
                "catalog/deregister", "DELETE|deregister|destroy", "PUT|POST")
        return *(bool(re.search(end, " ".join(target))) for end in ends), target

    return [(method, path, _chosen(bodies, path, {}) if method in ("PUT", "POST") else None)
            for method, path in sorted(targets, key=order)]


def _ask(api: Api, request: Request) -> tuple[int, str]:
    method, path, body = request
    with contextlib.closing(api.send(method, f"/v1/{path}", body)) as connection:
        response = connection.getresponse()
        endless = response.status == 200 and re.match(ENDLESS, f"{method} {path}")
        return response.status, "" if endless else response.read().decode(errors="replace")


def _is_refusal(status: int, text: str) -> bool:
    return status in (401, 403) or (status == 409 and "Permission denied" in text)


def _faults(who: str, route: str, got: tuple[int, str], full: tuple[int, str]) -> Iterator[str]:
    """`full` is what management got: what fails for it alike needs no refusal."""
    if who == "management":
        if _is_refusal(*got) and not re.match(NOT_BY_MANAGEMENT, route):
            yield "is refused"
        return
    if MANAGEMENT in got[1] or (who != "read-only" and any(mark in got[1] for mark in MARKS)):
        yield "leaks"
    if who == "read-only" and re.match(READS, route) and not re.match(READS_FOR_WRITERS, route):
        if "kv/nacos/" in route:  # its rule is for all keys, which opens no config
            if any(mark in got[1] for mark in MARKS):
                yield "leaks"
        elif _is_refusal(*got):
            yield "is refused"
    elif not (_is_refusal(*got) or re.match(OPEN, route) or (got[0] == full[0] >= 400)
              or (who == "no" and re.match(FILTERED, route))):
        yield "is not refused"


@pytest.fixture(scope="module")
def cluster() -> Iterator[ConsulCluster]:
    with three_nodes("matrix", SETTINGS, MANAGEMENT) as running:
        yield running


def test_every_route_with_every_token(cluster: ConsulCluster) -> None:
    admin = cluster.apis[1].but(source=HOST)
    reader, deleted = (admin.put("/v1/acl/token", {"Policies": [{"Name": policy}]})
                       for policy in ("builtin/global-read-only", "global-management"))
    known(cluster, deleted, True)
    cluster.apis[0].ok("DELETE", f"/v1/acl/token/{deleted['AccessorID']}")
    known(cluster, deleted, False)
    tokens = {"no": "", "bad": str(uuid.uuid4()), "deleted": deleted["SecretID"],
              "read-only": reader["SecretID"]}
    requests = _requests(cluster, admin)
    state = {path: admin.get(f"/v1/{path}") for path in STATE}
    wrong, answers = [], []
    for request in requests:
        answers.append({who: _ask(admin.but(token=each), request) for who, each in tokens.items()})
        if request[0] != "GET":
            before, state = state, {path: admin.call("GET", f"/v1/{path}").json for path in STATE}
            wrong += [f"{request[0]} {request[1]} without the right changes {path}"
                      for path in STATE if before[path] != state[path]]
    marked = 0
    for request, got in zip(requests, answers, strict=True):
        route, full = f"{request[0]} {request[1]}", _ask(admin, request)
        marked += any(mark in full[1] for mark in MARKS)
        wrong += [f"{route} with {who} token {fault}: {answer!r:.140}"
                  for who, answer in {**got, "management": full}.items()
                  for fault in _faults(who, route, answer, full)]
    assert not wrong, "\n  ".join([f"{len(wrong)} faults in {len(requests)} requests", *wrong])
    assert marked > 30, f"only {marked} requests meet something that could leak"
