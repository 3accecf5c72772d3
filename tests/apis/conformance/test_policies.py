"""No endpoint changes what the clients of a protected config get."""

import contextlib
import json
import re
import urllib.parse

from apis.conformance.endpoints import (
    CONSUL_ACLS,
    HOST,
    PASSWORD,
    STRICT,
    Endpoint,
    Node,
    Response,
    all_endpoints,
    assert_none,
    node_with,
    receive,
)
from apis.conformance.test_changes import CHANGES, can_change
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import log_in

# Other changes stop the node or contact other hosts.
ABOUT_CONFIGS = re.compile(
    r"nacos .*(/cs/(config|datum|history)|/ai/|Config\w*Request)|consul .*/(kv|txn)"
    r"|apollo .*/(apps|releases)/|conflux .*(/configs|Config$|/graphql)")
APOLLO = "/openapi/v1/envs/DEV/apps/a/clusters/default/namespaces/application"
PATH_VALUES = {"env": "DEV", "clusterName": "default", "namespaceName": "application", "id": "1",
               "key": "nacos/public/G/a"}
# Each endpoint finds its arguments among these.
QUERY = {"dataId": "a", "group": "G", "groupName": "G", "content": "new", "datumId": "a",
         "grayName": "beta", "grayType": "beta", "grayRuleExp": "127.0.0.9", "operator": "nacos",
         "promptKey": "a", "version": "1.0.0", "template": "new",
         "serverSpecification": '{"name": "a", "versionDetail": {"version": "1.0.0"}}'}
# Conflux rejects unknown fields, so the first pattern that matches selects the body.
BODIES = {
    r"conflux DELETE .*": None,
    r"conflux .*/graphql": {"query": "mutation { deleteConfig(id: 1) { success } }"},
    r"conflux .*/rollback": {"version_id": 1},
    r"conflux .*/releases": {"releases": [{"version_id": 1}]},
    r"conflux POST .*/configs": {"tenant": "a", "app": "a", "env": "DEV", "name": "b",
                                 "content": "new"},
    r"conflux (POST .*|PUT .*/envs/.*)": {"content": "new"},
    r"conflux .*": {"schema": "{}"},
    r".*": {"releaseTitle": "a", "releasedBy": "nacos"},
}
# With these arguments, the policy is the only thing that stops these endpoints.
STOPPED = [r"nacos (POST|DELETE) .*/cs/configs?", r"nacos gRPC Config(Publish|Remove)Request",
           r"nacos .*/cs/config/(gray|beta)", r"nacos POST .*/cs/datum.*",
           r"consul .* /v1/kv/\{key...\}", r"apollo .*/(\{namespaceName\}/releases|rollback)",
           r"conflux (POST|PUT) .*/(publish|rollback|releases|configs)",
           r"conflux (DELETE|PATCH|PUT) .*/(\{name\}|\{id\})"]


class Client:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.token = log_in(node.server, "nacos", PASSWORD)
        self.headers = {"authorization": f"Bearer {self.token}",
                        "x-consul-token": CONSUL_ACLS["consul.acl.tokens.initial-management"]}

    def send(self, listener: str, method: str, target: str, body: object = None) -> Response:
        link = self.node.connect(listener)
        link.request(method, target, None if body is None else json.dumps(body),
                     {"Content-Type": "application/json", **self.headers})
        return receive(link)

    def do(self, listener: str, method: str, target: str, body: object = None) -> str:
        response = self.send(listener, method, target, body)
        assert response.code < 300, f"{method} {target}: {response}"
        return response.text

    def write(self, to: Endpoint, values: dict[str, str]) -> Response:
        if to.is_http:
            path = re.sub(r"\{(\w+)[^}]*\}", lambda name: values.get(name[1], "a"), to.path)
            query = "" if to.product == "conflux" else urllib.parse.urlencode({**QUERY, **values})
            body = next(body for pattern, body in BODIES.items() if re.fullmatch(pattern, str(to)))
            return self.send(to.listener, to.method, f"{path}?{query}", body)
        if to.listener != "sdk":
            message = next(each.message for each in CHANGES if "PublishConfig" in each.pattern)
            return self.node.call_grpc(to, self.headers, message=message)[0]
        with contextlib.closing(GrpcConnection(HOST, self.node.ports["sdk"], MAX_WAIT_S)) as client:
            client.shown = {"accessToken": self.token}
            body = client.call(to.path, QUERY)[1]
        return Response(body["errorCode"], body.get("message", ""))

    def served(self) -> list[object]:
        listed = self.do("main", "GET", "/nacos/v3/admin/cs/config/list?pageNo=1&pageSize=100")
        return [re.findall(r'"(?:dataId|md5)":"[^"]*"', listed),
                self.do("main", "GET", "/nacos/v3/admin/cs/config/gray/list?dataId=a&groupName=G"),
                self.do("shared", "GET", f"{APOLLO}/releases/latest"),
                self.do("shared", "GET", "/api/v1/fetch/config/a/a/DEV/a")]


def stock(client: Client) -> dict[str, str]:
    """Makes two versions of a config in each API, and returns the IDs that endpoints need."""
    client.do("shared", "POST", "/openapi/v1/apps",
              next(each.body for each in CHANGES if each.pattern.endswith("/v1/apps")))
    key = "dataId=a&groupName=G"
    for content in ("first", "second"):
        client.do("main", "POST", f"/nacos/v3/admin/cs/config?{key}&content={content}")
        client.do("shared", "PUT", "/api/v1/tenants/a/apps/a/envs/DEV/configs/a",
                  {"content": content})
        client.do("shared", "POST", f"{APOLLO}/items", {"key": content, "value": "1"})
        release = json.loads(client.do("shared", "POST", f"{APOLLO}/releases",
                                       {"releaseTitle": "a"}))
    client.do("shared", "POST", f"{APOLLO}/items", {"key": "unreleased", "value": "1"})
    client.do("main", "POST", f"/nacos/v3/admin/cs/config/gray?{key}&content=gray&grayName=beta"
              "&grayType=beta&grayRuleExp=127.0.0.9")
    config = json.loads(client.do("main", "GET", f"/nacos/v3/admin/cs/config?{key}"))["data"]
    history = json.loads(client.do(
        "main", "GET", f"/nacos/v3/admin/cs/history/list?{key}&pageNo=1&pageSize=9"))["data"]
    return {"ids": str(config["id"]), "nid": str(history["pageItems"][-1]["id"]),
            "releaseId": str(release["id"])}


def test_no_endpoint_bypasses_a_policy() -> None:
    writing = [each for each in all_endpoints()
               if (can_change(each) or "/graphql" in each.path) and ABOUT_CONFIGS.match(str(each))]
    plan = {"stages": [{"percent": 100, "bakeSeconds": 3600}]}
    with node_with(STRICT) as node:
        client = Client(node)
        values = {**PATH_VALUES, **stock(client)}
        for api, scope in (("nacos", "public"), ("apollo", "DEV/a"), ("conflux", "a")):
            client.do("main", "PUT", f"/muster/v1/policies/policy?api={api}&scope={scope}",
                      {"rollout": plan})
        before = client.served()
        responses = {}
        for each in writing:
            responses[str(each)] = client.write(each, values)
            assert client.served() == before, f"{each}: {responses[str(each)]}"
    for pattern in STOPPED:
        chosen = {name: got for name, got in responses.items() if re.fullmatch(pattern, name)}
        assert chosen, f"nothing matches {pattern}"
        assert_none([f"{name}: {got}" for name, got in chosen.items()
                     if got.code != 202 and "the policy of" not in got.text])
