"""The audit record of an allowed change, in every API that can change something."""

import contextlib
import dataclasses
import json
import re
import uuid

from apis.bridge.support import Bridge, Registry
from apis.conformance.admission import audit_records, span_collector
from apis.conformance.endpoints import (
    CONSUL_ACLS,
    HOST,
    PASSWORD,
    STRICT,
    Endpoint,
    Node,
    all_endpoints,
    assert_none,
    node_with,
    receive,
)
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import log_in
from harness.support.nacos_payload import field
from harness.support.server import Server, free_port

OLD_NACOS_PORT = free_port()
AGENT_IDENTITY = (field(1, b"audited") + field(2, b"5a2d7c0e-91b3-4f68-8c47-0e5a3b9d2f61")
                  + field(3, b"127.0.0.1")
                  + field(5, CONSUL_ACLS["consul.acl.tokens.initial-management"].encode()))


@dataclasses.dataclass(frozen=True)
class Change:
    """Valid arguments for the endpoints that match `pattern`. `resource` is part of the record."""

    pattern: str
    resource: str
    query: str = ""
    body: object = None
    message: bytes = b""


# The tables have no arguments, and some of their changes stop the node or contact other hosts.
# So each API needs an entry here. They run in this order.
CHANGES = [
    Change(r"nacos POST .*/cs/configs?", "audited",
           "?dataId=audited&group=G&groupName=G&content=text"),
    Change(r"nacos DELETE .*/cs/configs?", "audited", "?dataId=audited&group=G&groupName=G"),
    Change(r"nacos gRPC Config(Publish|Remove)Request", "audited",
           body={"dataId": "audited", "group": "G", "content": "text"}),
    Change(r"muster DELETE .*/backup/pins", "console/backup", "?backup=1"),
    Change(r"k8s POST .*/k8s/prune", "console/k8s", "?cluster=default"),
    Change(r"federation POST .*/federation/(token|exports)", "console/federation", "?services=a"),
    Change(r"bridge POST .*/bridges", "console/bridges", "?name=a",
           body={"system": "NACOS", "connection": {"urls": [f"127.0.0.1:{OLD_NACOS_PORT}"]},
                 "scopes": [{"name": "bridged"}]}),
    Change(r"bridge POST .*/bridges/(confirm|cutover)", "console/bridges", "?name=a"),
    Change(r"changes (PUT|DELETE) .*/policies/policy", "console/policies", "?api=nacos&scope=a"),
    Change(r"changes POST .*/changes", "nacos/a/G/a", "?api=nacos&scope=a&config=G/a",
           body={"content": "text"}),
    Change(r"consul (PUT|DELETE) /v1/kv/\{key...\}", "/v1/kv/a", body="text"),
    Change(r"agents gRPC .*/(Sync|Leave)", "consul/agents", message=field(1, AGENT_IDENTITY)),
    Change(r"apollo POST /openapi/v1/apps", "apollo",
           body={"app": {"appId": "a", "name": "a", "orgId": "o", "orgName": "o",
                         "ownerName": "nacos", "ownerEmail": "a@example.com"}}),
    Change(r"apollo POST .*/apps/\{appId\}.*/accesskeys", "apollo/a"),
    Change(r"conflux PUT .*/envs/\{env\}/configs/\{name\}", "tenants/a", body={"content": "text"}),
    Change(r"conflux POST .*/\{name\}/(versions|publish)", "tenants/a", body={"content": "new"}),
    Change(r"conflux gRPC .*/PublishConfig", "tenants/a",
           message=field(1, field(1, b"a") + field(2, b"a") + field(3, b"DEV") + field(4, b"a"))
           + field(2, b"newer")),
    Change(r"memquorum (POST|DELETE) .*/memory/(set|delete|users/.*)", "users:a",
           body={"userId": "a", "key": "a", "value": "text"}),
    Change(r"memquorum gRPC .*/(Set|Delete)", "users:a", message=field(1, b"a") + field(2, b"a")),
]


def can_change(endpoint: Endpoint) -> bool:
    """A product with its own authenticator states no action."""
    return endpoint.action == "write" or (
        endpoint.action == "none" and endpoint.needs_credentials and endpoint.method != "GET")


def make(node: Node, to: Endpoint, change: Change, token: str) -> str:
    """Returns the trace ID of the successful request."""
    trace = uuid.uuid4().hex
    headers = {"traceparent": f"00-{trace}-00f067aa0ba902b7-01", "authorization": f"Bearer {token}",
               "x-consul-token": CONSUL_ACLS["consul.acl.tokens.initial-management"]}
    if to.is_http:
        link = node.connect(to.listener)
        link.request(to.method, to.target + change.query, json.dumps(change.body or {}),
                     {"Content-Type": "application/json", **headers})
        response = receive(link)
        assert response.code in (200, 201), f"{to}: {response}"
    elif to.listener == "sdk":
        with contextlib.closing(GrpcConnection(HOST, node.ports["sdk"], MAX_WAIT_S)) as client:
            client.shown = {**headers, "accessToken": token}
            body = client.call(to.path, change.body)[1]
        assert body["resultCode"] == 200, f"{to}: {body}"
    else:
        response = node.call_grpc(to, headers, message=change.message)[0]
        assert response.code == 0, f"{to}: {response}"
    return trace


def test_allowed_changes_are_recorded() -> None:
    changing = [each for each in all_endpoints() if can_change(each)]
    chosen = {each: change for change in CHANGES for each in changing
              if re.fullmatch(change.pattern, str(each))}
    assert_none([f"no entry in CHANGES for {api}"
                 for api in {each.api for each in changing} - {each.api for each in chosen}])
    assert_none([f"nothing matches {each}" for each in CHANGES if each not in chosen.values()])
    # The traceparent of a Nacos message is read only if tracing is enabled.
    with span_collector() as (port, _), Server(port=OLD_NACOS_PORT), node_with({
            **STRICT, "otel.exporter.otlp.endpoint": f"http://127.0.0.1:{port}/v1/traces",
            # Pruning fails while an import cannot reach Kubernetes.
            "k8s.sync.services": "false", "k8s.sync.export": "public",
            "otel.exporter.otlp.protocol": "http/protobuf"}) as node:
        token = log_in(node.server, "nacos", PASSWORD)
        traces = {}
        for each, change in chosen.items():
            if each.target.endswith("/bridges/confirm"):
                Bridge(Registry(node.server.address, token), "a").wait_for(state="running")
            traces[each] = make(node, each, change, token)
        assert node.server.stop(MAX_WAIT_S) == 0
        records = audit_records(node)
    faults = []
    for each, change in chosen.items():
        record = records.get(traces[each], {})
        wanted = {"outcome": "ok", "address": HOST, "door": "http" if each.is_http else "grpc"}
        if each.product not in ("consul", "agents"):  # Their callers have ACL tokens.
            wanted["user"] = "nacos"
        if not (wanted.items() <= record.items() and record.get("user")
                and record["operation"] in ("create", "update", "delete")
                and change.resource in str(record["resource"])):
            faults.append(f"{each}: audit record {record}")
    assert_none(faults)


def test_conflux_routes_are_guarded() -> None:
    """Every account passes their row, so the handler must check. GraphQL guards each field."""
    assert_none([str(each) for each in all_endpoints()
                 if each.product == "conflux" and each.scope == "accounts"
                 and not each.has("checked-in-handler") and "/graphql" not in each.path])
