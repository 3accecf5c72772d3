"""The exposure report lists exactly what a real node lets an anonymous caller read and write."""

import contextlib
import json
from typing import Any, NamedTuple

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_connection import GrpcConnection
from system.strict.fixtures import (
    MANAGEMENT,
    NAME,
    PASSWORD,
    FullNode,
    default_node,
    log_in,
    start,
    strict_node,
)
from system.strict.refusals import grpc_status, is_refusal

CONFIG = f"?dataId={NAME}&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP"
SERVICE = f"?serviceName={NAME}&groupName=DEFAULT_GROUP"
KEY = {"userId": "probe", "key": "k", "value": "v"}
ITEMS = "/openapi/v1/envs/DEV/apps/absent/clusters/default/namespaces/application"
BY_SETTING = " matching auth.anonymous.read"


class Probe(NamedTuple):
    """The report must list `subject` if the node admits one of the requests, and only then.

    Writes lack their arguments where possible, because only the admission matters.
    """

    line: str
    subject: str
    is_write: bool
    port: str  # "call" is the console's relay, and "sdk" and "grpc" take the names of methods
    requests: tuple[str, ...]
    body: Any = None


def both(line: str, subject: str, port: str, read: str, write: str) -> list[Probe]:
    return [Probe(line, subject, False, port, tuple(read.split("|"))),
            Probe(line, subject, True, port, tuple(write.split("|")))]


def on_nacos(verb: str, paths: str, query: str = "") -> str:
    return "|".join(f"{verb} /nacos/{path}{query}" for path in paths.split())


CONFIG_PATHS = "v1/cs/configs v3/admin/cs/config v3/console/cs/config"
SERVICE_PATHS = "v1/ns/service v3/admin/ns/service v3/console/ns/service"
SPACE_PATHS = "v3/admin/core/namespace v3/console/core/namespace"
PROBES = [
    *both("Nacos HTTP", "configs", "http", on_nacos("GET", CONFIG_PATHS, CONFIG),
          on_nacos("POST", CONFIG_PATHS)),
    *both("Nacos HTTP", "services", "http", on_nacos("GET", SERVICE_PATHS, SERVICE),
          on_nacos("POST", SERVICE_PATHS)),
    *both("Nacos HTTP", "namespaces", "http", on_nacos("GET", SPACE_PATHS),
          on_nacos("POST", SPACE_PATHS)),
    *both("Nacos HTTP", "accounts", "http", "GET /nacos/v3/auth/user/list",
          "POST /nacos/v3/auth/user"),
    *both("Nacos HTTP", "cluster members", "http", "GET /muster/v1/cluster/members",
          "POST /muster/v1/cluster/members"),
    *both("Nacos HTTP", "locks", "http", "GET /nacos/v3/client/lock?key=a",
          "PUT /nacos/v3/client/lock"),
    *both("Nacos HTTP", "the AI registry", "http",
          on_nacos("GET", "v3/admin/ai/mcp/list v3/console/ai/mcp/list v3/client/ai/mcp"),
          on_nacos("POST", "v3/admin/ai/mcp v3/console/ai/mcp v3/client/ai/mcp")),
    *both("Nacos HTTP", "federation", "http", "GET /muster/v1/federation/status",
          "POST /muster/v1/federation/exports"),
    *both("Nacos HTTP", "bridges", "http", "GET /muster/v1/bridges/status",
          "POST /muster/v1/bridges"),
    *both("Nacos HTTP", "config policies", "http", "GET /muster/v1/policies",
          "PUT /muster/v1/policies/policy"),
    *both("Nacos HTTP", "change requests", "http", "GET /muster/v1/changes",
          "POST /muster/v1/changes"),
    Probe("Nacos HTTP", "masking rules", False, "http", ("POST /muster/v1/masks",)),
    *both("Nacos HTTP", "webhooks", "http", "GET /muster/v1/webhooks", "POST /muster/v1/webhooks"),
    Probe("Nacos HTTP", "backups", False, "http", ("GET /muster/v1/backup/positions",)),
    *both("Nacos HTTP", "debug archives", "http", "GET /muster/v1/debug/members",
          "POST /muster/v1/debug/recording"),
    Probe("Nacos HTTP", "imports of all data", True, "http", ("POST /muster/v1/import",)),
    Probe("Nacos HTTP", "metrics", False, "http", ("GET /metrics",)),
    Probe("Nacos HTTP", "the list of namespaces", False, "http",
          ("GET /nacos/v1/console/namespaces",)),
    *both("Nacos gRPC", "configs", "sdk", "ConfigQueryRequest", "ConfigPublishRequest"),
    *both("Nacos gRPC", "services", "sdk", "ServiceQueryRequest", "InstanceRequest"),
    Probe("MCP registry", "MCP servers", False, "mcp", ("GET /v0/servers",)),
    *both("Console", "configs", "console", f"GET /nacos/v3/console/cs/config{CONFIG}",
          "POST /nacos/v3/console/cs/config"),
    *both("Console", "cluster members", "call", "GET /muster/v1/cluster/members",
          "POST /muster/v1/cluster/members"),
    *both("Console", "federation", "call", "GET /muster/v1/federation/status",
          "POST /muster/v1/federation/exports"),
    *both("Console", "Consul: keys", "call", "GET /v1/kv/probe", "PUT /v1/kv/probe"),
    *both("Console", "Apollo: items and releases", "call", "GET /openapi/v1/apps",
          f"POST {ITEMS}/items"),
    *both("Console", "Apollo: access keys", "call", "GET /openapi/v1/apps/a/envs/DEV/accesskeys",
          "POST /openapi/v1/apps/a/envs/DEV/accesskeys"),
    *both("Console", "Conflux: configs", "call", "GET /api/v1/mgt/configs",
          "POST /api/v1/configs/a/b/c/d/publish"),
    Probe("Console", "MemQuorum: keys", False, "call", ("POST /api/v1/memory/get",), KEY),
    Probe("Console", "MemQuorum: keys", True, "call", ("POST /api/v1/memory/set",), KEY),
    *both("Consul", "keys", "consul", f"GET /v1/kv/{NAME}", "PUT /v1/kv/probe"),
    *both("Consul (main port)", "keys", "http", f"GET /v1/kv/{NAME}", "PUT /v1/kv/probe"),
    Probe("Consul", "snapshots", False, "consul", ("GET /v1/snapshot",)),
    *both("Apollo", "Open API tokens", "apollo", "GET /openapi/v1/consumers",
          "POST /openapi/v1/consumers"),
    Probe("Apollo", "releases of apps without an access key", False, "apollo",
          ("GET /configs/absent/default/application",)),
    *both("Conflux HTTP", "configs", "conflux", "GET /api/v1/mgt/configs",
          "POST /api/v1/mgt/configs"),
    *both("Conflux HTTP", "tenants", "conflux", "GET /api/v1/sa/tenants",
          "POST /api/v1/sa/tenants"),
    *both("Conflux gRPC", "configs", "grpc", "conflux.v1.ConfigService/FetchConfig",
          "conflux.v1.ManagementService/PublishConfig"),
    Probe("MemQuorum HTTP", "keys", False, "memquorum", ("POST /api/v1/memory/get",), KEY),
    Probe("MemQuorum HTTP", "keys", True, "memquorum", ("POST /api/v1/memory/set",), KEY),
    *both("MemQuorum gRPC", "keys", "grpc", "com.github.sydowma.memquorum.MemQuorumService/Get",
          "com.github.sydowma.memquorum.MemQuorumService/Set"),
]


def is_admitted(node: FullNode, probe: Probe, request: str) -> bool:
    if probe.port == "grpc":
        return grpc_status(request, "", node) not in ("7", "16")
    if probe.port == "sdk":
        server = node.server
        with contextlib.closing(GrpcConnection(server.host, server.sdk_port, MAX_WAIT_S)) as client:
            body = {"dataId": NAME, "group": "DEFAULT_GROUP", "serviceName": NAME}
            return client.call(request, body)[1].get("errorCode") != 403
    method, target = request.split()
    if probe.port != "call":
        return not is_refusal(node.call(probe.port, request, probe.body))
    answer = node.call("console", "POST /ui/api/call", {
        "method": method, "target": target, "body": json.dumps(probe.body) if probe.body else ""})
    return not is_refusal(answer) and "not available through the console" not in answer.text


def differences(node: FullNode) -> list[str]:
    headers = {"Authorization": f"Bearer {log_in(node.server)}"}
    report = node.call("http", "GET /muster/v1/cluster/exposure", None, headers).json
    lines = {api["name"]: api for api in report["apis"]}
    found = []
    for probe in PROBES:
        listed = lines[probe.line]["anonymousWrite" if probe.is_write else "anonymousRead"]
        admitted = any(is_admitted(node, probe, each) for each in probe.requests)
        if admitted != (probe.subject in listed or probe.subject + BY_SETTING in listed):
            found.append(f"{probe.line}: {probe.requests} is "
                         f"{'admitted' if admitted else 'refused'}, but the report has {listed}")
    return found


def test_report_matches_the_access_of_anonymous_callers() -> None:
    accounts = {"security.initial-admin-password": PASSWORD}
    setups = {
        "default": default_node(),
        "strict": strict_node(),
        "anonymous reads": start({**accounts, "core.auth.enabled": "true",
                                  "auth.anonymous.read": "*:*:*"}),
        "open console": start({**accounts, "core.auth.enabled": "true",
                               "core.auth.console.enabled": "false"}),
        "tokens only": start({"apollo.admin-token": MANAGEMENT, "consul.acl.enabled": "true",
                              "consul.acl.default-policy": "deny",
                              "consul.acl.tokens.initial-management": MANAGEMENT})}
    wrong = [f"{name}: {each}" for name, node in setups.items() for each in differences(node)]
    assert not wrong, "\n  ".join(wrong)
