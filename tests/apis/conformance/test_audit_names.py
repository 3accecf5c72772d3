"""Audit records name what was changed, also if the request has only IDs, an archive or a body."""

import base64
import contextlib
import json
from typing import Any

from apis.conformance.endpoints import CONSUL_ACLS, HOST, PASSWORD, STRICT, Node, node_with
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import same
from harness.support.consul_api import Api
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import Response, log_in
from harness.support.nacos_payload import field
from harness.support.server import wait_until

CONFIG = "/nacos/v3/console/cs/config"
# An `ImportBatch` with one namespace.
NAMESPACE_BATCH = field(1, field(2, b"imported") + field(13, field(1, b"Imported")))


class Operator:
    """An administrator who makes changes, and reads their records through the API."""

    def __init__(self, node: Node) -> None:
        self.node, self.token = node, log_in(node.server, "nacos", PASSWORD)
        self.seen = 0
        self.next_record("/login")

    def call(self, listener: str, request: str, body: Any = None) -> Response:
        method, target = request.split()
        answer = Api(self.node.ports[listener], host=HOST).call(method, target, body, {
            "Authorization": f"Bearer {self.token}", "Content-Type": "application/json",
            "X-Consul-Token": CONSUL_ACLS["consul.acl.tokens.initial-management"]})
        assert answer.status in (200, 201), f"{request}: {answer}"
        return answer

    def next_record(self, request: str) -> dict[str, Any]:
        """Waits for the next record whose request contains that text."""
        def arrived() -> list[dict[str, Any]]:
            page = self.call("main", "GET /nacos/v3/console/audit/logs?pageSize=5").json
            return [one for one in page["data"]["pageItems"]
                    if one["id"] > self.seen and request in one["request"]]

        record = wait_until(arrived, MAX_WAIT_S, f"a record of {request}")[0]
        self.seen = record["id"]
        return record

    def record_of(self, listener: str, request: str, body: Any = None) -> tuple[str, ...]:
        """The operation, type, resource and detail."""
        self.call(listener, request, body)
        one = self.next_record(request.split()[0] + " ")
        return one["operationType"], one["resourceType"], one["resourceName"], one["detail"]

    def publish(self, name: str) -> str:
        """Returns the config's ID."""
        query = f"?groupName=G&dataId={name}"
        self.record_of("main", f"POST {CONFIG}{query}&content=text")
        return self.call("main", f"GET {CONFIG}{query}").json["data"]["id"]


def check_nacos(admin: Operator) -> None:
    spaces = "/nacos/v3/admin/core/namespace?namespaceId=dev"
    same(admin.record_of("main", f"POST {spaces}&namespaceName=dev"),
         ("CREATE", "other", "console/namespaces", "namespaceId=dev"))
    first, second = admin.publish("a"), admin.publish("b")
    archive = admin.call("main", f"GET {CONFIG}/export2?ids={first},{second}").body
    same(admin.record_of("main", f"POST {CONFIG}/clone?targetNamespaceId=dev",
                         [{"cfgId": first, "dataId": "b"}]),
         ("CREATE", "config", "dev:G:config/b", "from=public:G:config/a, written=1"))
    same(admin.record_of("main", f"POST {CONFIG}/import?namespaceId=dev&policy=SKIP", archive),
         ("CREATE", "config", "dev:G:config/a", "written=1"))
    same(admin.record_of("main", f"DELETE {CONFIG}/batchDelete?ids={first},{second}")[:3],
         ("DELETE", "config", "public:G:config/a, public:G:config/b"))
    third = admin.publish("c")
    same(admin.record_of("main", f"DELETE /nacos/v1/cs/configs?delType=ids&ids={third}")[2],
         "public:G:config/c")
    same(admin.record_of("main", f"DELETE {spaces}"),
         ("DELETE", "other", "console/namespaces", "namespaceId=dev"))
    generated = admin.record_of("main", "POST /nacos/v3/console/core/namespace?namespaceName=n")[3]
    assert generated.partition("generatedId=")[2] in admin.call(
        "main", "GET /nacos/v3/admin/core/namespace/list").text and "generatedId=" in generated
    same(admin.record_of("main", "POST /nacos/v1/ns/instance?serviceName=s&ip=127.0.0.1&port=9"),
         ("CREATE", "naming", "public:DEFAULT_GROUP:naming/s", "ip=127.0.0.1 port=9"))
    # A heartbeat on the route for registrations leaves no record.
    instance = "POST /nacos/v3/client/ns/instance?serviceName=s&ip=127.0.0.1&port="
    admin.call("main", f"{instance}9&heartBeat=true")
    same(admin.record_of("main", f"{instance}8")[3], "ip=127.0.0.1 port=8")
    assert "heartbeat" not in admin.call("main", "GET /nacos/v3/console/audit/logs").text
    with contextlib.closing(GrpcConnection(HOST, admin.node.ports["sdk"], MAX_WAIT_S)) as client:
        client.shown = {"accessToken": admin.token}
        client.call("InstanceRequest", {"serviceName": "s", "type": "registerInstance",
                                        "instance": {"ip": "127.0.0.1", "port": 7}})
    same(admin.next_record("InstanceRequest")["detail"], "ip=127.0.0.1 port=7")
    same(admin.record_of("main", "DELETE /muster/v1/backup/pins?backup=1")[1], "other")


def check_updates(admin: Operator) -> None:
    config = {"dataId": "sdk", "group": "G", "content": "text"}
    with contextlib.closing(GrpcConnection(HOST, admin.node.ports["sdk"], MAX_WAIT_S)) as client:
        client.shown = {"accessToken": admin.token}
        for operation in ("CREATE", "UPDATE"):
            same(admin.record_of("main", f"POST {CONFIG}?groupName=G&dataId=u&content=text")[0],
                 operation)
            client.call("ConfigPublishRequest", config)
            same(admin.next_record("ConfigPublishRequest")["operationType"], operation)
    same(admin.record_of("main", f"POST {CONFIG}/clone?targetNamespaceId=public&policy=OVERWRITE",
                         [{"cfgId": admin.publish("u"), "dataId": "sdk"}])[0], "UPDATE")
    admin.call("shared", "POST /api/v1/mgt/configs?tenant=t&app=a&env=e&name=n", {"content": "x"})
    same(admin.next_record("conflux write")["operationType"], "CREATE")


def check_consul(admin: Operator) -> None:
    value = base64.b64encode(b"content").decode()
    operations = [{"KV": {"Verb": verb, "Key": key, "Value": value}}
                  for verb, key in (("set", "a"), ("get", "a"), ("delete-tree", "b/"))]
    same(admin.record_of("consul", "PUT /v1/txn", operations),
         ("UPDATE", "other", "/v1/txn", "key=a, prefix=b/"))
    same(admin.record_of("consul", "DELETE /v1/kv/a?recurse")[2:], ("/v1/kv/a", "recurse"))
    for target, name in (("kv", "key=x"), ("config", "config=public/DEFAULT_GROUP/x")):
        same(admin.record_of("consul", f"PUT /v1/kv/import?target={target}",
                             [{"Key": "x", "Value": value}])[3], name)
    node = {"Node": "n", "Address": "127.0.0.1", "Service": {"Service": "s"}}
    same(admin.record_of("consul", "PUT /v1/catalog/register", node),
         ("UPDATE", "naming", "/v1/catalog/register", "node=n, service=s"))
    same(admin.record_of("consul", "PUT /v1/catalog/deregister", {"Node": "n", "ServiceID": "s"}),
         ("DELETE", "naming", "/v1/catalog/deregister", "node=n, service=s"))
    token = admin.call("consul", "PUT /v1/acl/token", {}).json
    record = admin.next_record("/v1/acl/token")
    same((record["resourceType"], record["detail"]),
         ("auth", f"acl-token={token['AccessorID'][:8]}***"))


def check_other_apis(admin: Operator) -> None:
    key = {"userId": "ann", "key": "cart", "value": "content"}
    for verb, operation in (("set", "UPDATE"), ("delete", "DELETE")):
        same(admin.record_of("shared", f"POST /api/v1/memory/{verb}", key),
             (operation, "other", "memquorum:users:ann", "key=cart"))
    same(admin.record_of("shared", "POST /api/v1/sa/tenants", {"name": "acme"})[3], "name=acme")
    user = {"username": "bob", "password": PASSWORD, "role": "viewer"}
    same(admin.record_of("shared", "POST /api/v1/tenants/acme/users", user)[1:],
         ("auth", "/api/v1/tenants/acme/users", "username=bob, role=viewer"))
    same(admin.record_of("main", "POST /muster/v1/import", NAMESPACE_BATCH)[1:],
         ("other", "console/import", "namespace=imported"))


def check_size_limit(admin: Operator) -> None:
    keys = [{"Key": f"{number:0100}", "Value": ""} for number in range(200)]
    *names, rest = admin.record_of("consul", "PUT /v1/kv/import?target=kv", keys)[3].split(", ")
    same(rest, f"and {len(keys) - len(names)} more")
    same(names, [f"key={each['Key']}" for each in keys[:len(names)]])


def test_records_name_what_was_changed() -> None:
    with node_with(STRICT) as node:
        admin = Operator(node)
        for check in (check_nacos, check_updates, check_consul, check_other_apis, check_size_limit):
            check(admin)
        assert node.server.stop(MAX_WAIT_S) == 0
        log = (node.server.data / "audit/audit.log").read_text()
        assert [json.loads(line) for line in log.splitlines()]
        assert "content" not in log and PASSWORD not in log
